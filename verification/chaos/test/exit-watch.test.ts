import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalTestnet } from '@shardnet/cli/testing'
import { ExitWatch } from '../src/testnet/exit-watch.ts'

test('an exit watch reports a violation if its last poll gets no answer', async (context) => {
  const violations: string[] = []
  const nobody = LocalTestnet.forTest(context)
  const watch = new ExitWatch(nobody, (violation) => void violations.push(violation))
  await watch.close()
  assert.equal(violations.length, 1)
  assert.match(violations[0] ?? '', /^how validators ended could not be seen: /)
})
