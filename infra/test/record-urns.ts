/**
 * Writes the URNs of every shipped stack to the file that its argument names, for the corpus, and
 * their settings to `pulumi-stacks.json` beside it.
 */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { MockRunner } from './mock-runner.ts'
import { stackOf } from './stack-file.ts'
import { listShippedStacks, listStackUrns } from './stack-urns.ts'

const file = process.argv[2] ?? assert.fail('usage: record-urns.ts FILE')
const runner = new MockRunner()
try {
  const stacks = await Promise.all(
    listShippedStacks().map(async (stack) => [
      stack,
      (await listStackUrns(runner, stack, stackOf(stack))).urns,
    ]),
  )
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(stacks), null, 2)}\n`)
  const settings = Object.fromEntries(listShippedStacks().map((stack) => [stack, stackOf(stack)]))
  writeFileSync(join(dirname(file), 'pulumi-stacks.json'), `${JSON.stringify(settings, null, 2)}\n`)
} finally {
  await runner.close()
}
