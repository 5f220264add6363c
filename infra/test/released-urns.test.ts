import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { z } from 'zod'
import { MockRunner } from './mock-runner.ts'
import { listStackUrns } from './stack-urns.ts'

const CORPUS = join(import.meta.dirname, '..', '..', 'verification', 'corpus')
const UrnsByStack = z.record(z.string(), z.array(z.string()).min(1))

const runner = new MockRunner()
after(() => runner.close())

const files = globSync('*/pulumi-urns.json', { cwd: CORPUS })
assert.ok(files.length > 0, `${CORPUS} has no URNs`)

for (const file of files) {
  const recorded = UrnsByStack.parse(JSON.parse(readFileSync(join(CORPUS, file), 'utf8')))
  const settings = JSON.parse(
    readFileSync(join(CORPUS, dirname(file), 'pulumi-stacks.json'), 'utf8'),
  )
  for (const [stack, urns] of Object.entries(recorded))
    test(`the stack ${stack} of ${dirname(file)} keeps the URN of every resource`, async () => {
      const present = new Set(
        Object.values(await listStackUrns(runner, stack, settings[stack])).flat(),
      )
      const lost = urns.filter((urn) => !present.has(urn))
      assert.deepEqual(lost, [], 'an update would delete these resources')
    })
}
