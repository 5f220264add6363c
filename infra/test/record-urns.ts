/** Writes the URNs of every shipped stack to the file that its argument names, for the corpus. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { MockRunner } from './mock-runner.ts'
import { listShippedStacks, listStackUrns } from './stack-urns.ts'

const file = process.argv[2] ?? assert.fail('usage: record-urns.ts FILE')
const runner = new MockRunner()
try {
  const stacks = await Promise.all(
    listShippedStacks().map(async (stack) => [stack, await listStackUrns(runner, stack)]),
  )
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(stacks), null, 2)}\n`)
} finally {
  await runner.close()
}
