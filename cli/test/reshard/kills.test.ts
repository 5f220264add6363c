import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestnetStatus } from '@shardnet/operator/local'
import type { Running } from '../shardnet.ts'
import { ScaledTestnet, signalAll } from './scaled-testnet.ts'

function allOf({ validators, otherValidators }: TestnetStatus) {
  return [...validators, ...otherValidators]
}

/** Until all twelve validators have listened, none of them in a process that was killed. */
function untilRunning(testnet: ScaledTestnet, killed: readonly (number | null)[] = []) {
  return testnet.until('all validators run', (status) => {
    const running = allOf(status).filter(
      ({ state, pid }) => ['running', 'standby', 'paused'].includes(state) && !killed.includes(pid),
    )
    return running.length === 12
  })
}

async function killValidators(testnet: ScaledTestnet): Promise<void> {
  const alive = allOf(await untilRunning(testnet))
  signalAll(alive, 'SIGKILL')
  const killed = alive.map(({ pid }) => pid)
  await untilRunning(testnet, killed)
}

/** Returns the `up` that goes on with the resharding. */
async function killSupervisor(testnet: ScaledTestnet, follower: Running): Promise<Running> {
  const { supervisor } = await testnet.status()
  process.kill(supervisor?.pid ?? assert.fail('no supervisor'), 'SIGKILL')
  await testnet.expect(follower, /^3 /)
  return testnet.start('up --detach')
}

test('a resharding keeps the ledger when all validators and the supervisor are killed in each phase', async (context) => {
  const testnet = await ScaledTestnet.up(context)
  await testnet.holdStandby()
  let follower = testnet.scale('1')
  await untilRunning(testnet)
  const showPredecessor = await testnet.hidePredecessor()

  await killValidators(testnet)
  await testnet.untilPhase('standby')
  follower = await killSupervisor(testnet, follower)
  await follower.says(/standby 0\/4 .*predecessor.json names no validator/)
  await testnet.expect('send', /^0 /)

  await testnet.holdDrain()
  await showPredecessor()
  await testnet.untilPhase('draining', /waits for shard 1/)
  await testnet.hidePredecessor()
  await killValidators(testnet)
  await testnet.untilPhase('draining', /Attempt 1 .* waits for shard 1/)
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
  const between = await testnet.mustPassAudit()
  assert.match(
    between,
    /decided in attempt 1.*generation 2: 1 shard, no validator has left standby/s,
  )

  await showPredecessor()
  await testnet.expect('up --detach', /^0 .*accounts with a supply of 2,000,000,000,/s)
  await testnet.mustHaveLedger()
  await testnet.mustPassAudit(2)
})
