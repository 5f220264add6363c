import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestnetStatus } from '@shardnet/operator/local'
import type { LocalTestnet, Running } from '../local-testnet.ts'
import {
  hidePredecessor,
  holdDrain,
  holdStandby,
  mustHaveLedger,
  mustPassAudit,
  signalAll,
  startScale,
  untilPhase,
  upWithLedger,
} from './steps.ts'

function allOf({ validators, otherValidators }: TestnetStatus) {
  return [...validators, ...otherValidators]
}

/** Until all twelve validators have listened, none of them in a process that was killed. */
function untilRunning(testnet: LocalTestnet, killed: readonly (number | null)[] = []) {
  return testnet.untilStatus('all validators run', (status) => {
    const running = allOf(status).filter(
      ({ state, pid }) => ['running', 'standby', 'paused'].includes(state) && !killed.includes(pid),
    )
    return running.length === 12
  })
}

async function killValidators(testnet: LocalTestnet): Promise<void> {
  const alive = allOf(await untilRunning(testnet))
  signalAll(alive, 'SIGKILL')
  const killed = alive.map(({ pid }) => pid)
  await untilRunning(testnet, killed)
}

/** Returns the `up` that goes on with the resharding. */
async function killSupervisor(testnet: LocalTestnet, follower: Running): Promise<Running> {
  const { supervisor } = await testnet.status()
  process.kill(supervisor?.pid ?? assert.fail('no supervisor'), 'SIGKILL')
  await testnet.expect(follower, /^3 /)
  return testnet.start('up --detach')
}

test('a resharding keeps the ledger when all validators and the supervisor are killed in each phase', async (context) => {
  const testnet = await upWithLedger(context)
  await holdStandby(testnet)
  let follower = startScale(testnet, '1')
  await untilRunning(testnet)
  const showPredecessor = await hidePredecessor(testnet)

  await killValidators(testnet)
  await untilPhase(testnet, 'standby')
  follower = await killSupervisor(testnet, follower)
  await follower.says(/standby 0\/4 .*predecessor.json\s+names\s+no\s+validator/s)
  await testnet.expect('send', /^0 /)

  await holdDrain(testnet)
  await showPredecessor()
  await untilPhase(testnet, 'draining', /waits for shard 1/)
  await hidePredecessor(testnet)
  await killValidators(testnet)
  await untilPhase(testnet, 'draining', /Attempt 1 .* waits for shard 1/)
  // The next supervisor ends the link rules that hold the drain. The audit shows the attempt.
  follower = await killSupervisor(testnet, follower)

  await follower.says(/starting 0\/4/)
  await killValidators(testnet)
  await testnet.expect('send --timeout 20s', /^3 .*Nothing was sent: .* a resharding to end/s)
  follower = await killSupervisor(testnet, follower)
  await follower.says(/starting 0\/4/)
  follower.child.kill('SIGINT')
  await follower.ended
  await testnet.expect('status', /^0 Testnet local: Stopped.*\n.*\nResharding: starting 0\/4/)
  const between = await mustPassAudit(testnet)
  assert.match(
    between,
    /decided in attempt 1.*generation 2: 1 shard, no validator has left standby/s,
  )

  await showPredecessor()
  await testnet.expect('up --detach', /^0 .*accounts with a supply of 2,000,000,000,/s)
  await mustHaveLedger(testnet)
  await mustPassAudit(testnet, 2)
})
