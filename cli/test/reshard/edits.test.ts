import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  freeze,
  holdDrain,
  holdStandby,
  mustHaveLedger,
  mustPassAudit,
  mustReach,
  startScale,
  untilPhase,
  upWithLedger,
} from './steps.ts'
import type { LocalTestnet } from '../local-testnet.ts'

const REPLACED = /^1 .*Another command has replaced this change/s

async function undo(testnet: LocalTestnet): Promise<void> {
  assert.match(await mustReach(testnet, 'scale 2', 1), /has 2 shards x 4 validators\.\n\n/)
}

async function editInStandby(testnet: LocalTestnet): Promise<void> {
  await holdStandby(testnet)
  const first = startScale(testnet, '1 --validators 5')
  await first.says(
    /standby 5\/5 .*waits\s+for\s+a\s+quorum\s+of\s+ready\s+validators\s+in\s+shard\s+0/s,
  )
  // Once pings have closed the links to the two paused validators, their peers are unready too.
  await testnet.expect('ls', /local +Unavailable: QuorumMissing, FaultActive +2 → 1 +[4-6]\/8/)
  const second = startScale(testnet, '1 --validators 4')
  await testnet.expect(first, REPLACED)
  await second.says(/standby 4\/4 +Generation 3 stands by/)
  second.child.kill('SIGINT')
  await testnet.expect(second, /^130 .*The change continues/s)
  await testnet.expect('status', /Resharding: standby 4\/4.*local-g3-shard-0-3 +standby/s)
  await undo(testnet)
  await testnet.expect('fault clear', /^0 /)
}

async function editInDrain(testnet: LocalTestnet): Promise<void> {
  const release = await holdDrain(testnet)
  const first = startScale(testnet, '1 --validators 5')
  await first.says(/Attempt 1 to drain generation 1 for generation 4 waits for shard 1/)
  await testnet.expect('status', /Resharding: draining 0\/2.*\n0\/\d +drain: stopped/s)
  const second = testnet.start('up --shards 1 --validators 4')
  await testnet.expect(first, REPLACED)
  await second.says(
    /cancelling.*Attempt 2 to drain generation 1 for generation 5 waits for shard 1/s,
  )
  await undo(testnet)
  await testnet.expect(second, REPLACED)
  await release()
  // The credit comes behind the markers of both attempts, so shard 1 has resumed too.
  await testnet.expect('send', /^0 .*credited/)
  await mustHaveLedger(testnet)
}

async function editInStart(testnet: LocalTestnet): Promise<void> {
  const release = await holdDrain(testnet)
  const first = startScale(testnet, '1')
  const { otherValidators } = await untilPhase(testnet, 'draining', /Attempt 3 .* shard 1/)
  const thaw = freeze(otherValidators.slice(2))
  await release()
  await first.says(/starting 0\/4 +Generation 6 inherits/)
  const second = startScale(testnet, '1 --validators 5')
  await testnet.expect(first, REPLACED)
  const back = startScale(testnet, '2 --validators 4')
  await testnet.expect(second, REPLACED)
  const { generations, resharding } = await testnet.status()
  assert.deepEqual(
    [resharding?.phase, ...generations.map(({ network }) => network.generation)],
    ['starting', 1, 6],
    'there is no way back, and the edits wait',
  )
  thaw()
  assert.match(await mustReach(testnet, back, 7), /a supply of 2,000,000,000,/)
}

test('a resharding can be changed and undone in each of its phases', async (context) => {
  const testnet = await upWithLedger(context)
  await editInStandby(testnet)
  await editInDrain(testnet)
  await editInStart(testnet)
  await mustHaveLedger(testnet)
  await testnet.expect('logs local-g1-shard-1-0', /^0 \S+ {2}local-g1-shard-1-0 /)
  await testnet.expect('logs local-g5-shard-1-0', /^2 .*a validator of local/)
  await mustPassAudit(testnet, 6, 7)
  const { folder } = await testnet.status()
  const kept = [1, 2, 3, 4, 5, 6, 7].filter((each) =>
    existsSync(join(folder, `generation-${each}`)),
  )
  assert.deepEqual(kept, [1, 6, 7])
})
