import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { ALICE, at, hashOf, type Hex, openChain, sign, START_TIME, words } from './eth-chain.ts'

/** A chain on a virtual clock, whose blocks have the time of that clock. */
async function start(t: TestContext) {
  const chain = await openChain(t)
  const time = { wallMs: 1_000 * START_TIME, pausedMs: 0 }
  chain.clock.wallMs = () => time.wallMs
  chain.clock.pause = async (ms) => {
    time.wallMs += ms
    time.pausedMs += ms
  }
  /** Sends 60 transactions with their estimates, and counts those that fail. */
  const failuresOf = async (to: Hex) => {
    let failures = 0
    for (let nonce = 0; nonce < 60; nonce++) {
      const gas = BigInt(await chain.ask<Hex>('eth_estimateGas', { from: ALICE, to }))
      const raw = sign(nonce, { to, gas })
      time.wallMs += 130
      await chain.mineAt(Math.floor(time.wallMs / 1_000), [raw])
      const { status } = await chain.ask('eth_getTransactionReceipt', hashOf(raw))
      if (status !== '0x1') failures++
    }
    return failures
  }
  return { ...chain, time, failuresOf }
}

test('an estimate that holds only in a new second is answered when that has begun', async (t) => {
  const { failuresOf } = await start(t)
  assert.equal(await failuresOf(at.checkpoint), 0)
})

test('an estimate covers the gas of a new second, and does not wait for that', async (t) => {
  const { failuresOf, time } = await start(t)
  assert.deepEqual([await failuresOf(at.stamper), time.pausedMs], [0, 0])
})

test('an estimate fails at once if the time of the head is far ahead and stays', async (t) => {
  const { mineAt, refusal, time } = await start(t)
  await mineAt(START_TIME + 30, [sign(0, { to: at.checkpoint })])
  assert.equal(await refusal('eth_estimateGas', { to: at.checkpoint }), '3 execution reverted')
  assert.equal(time.pausedMs, 0)
})

test('a pending call and a given time are not moved to the next second', async (t) => {
  const { ask, mineAt, refusal } = await start(t)
  await mineAt(START_TIME, [sign(0, { to: at.checkpoint })])
  assert.equal(await ask('eth_call', { to: at.clock }, 'pending'), words(2, START_TIME))
  const given = ['latest', null, { time: `0x${START_TIME.toString(16)}` }]
  assert.match(await refusal('eth_estimateGas', { to: at.checkpoint }, ...given), /^3 /)
})
