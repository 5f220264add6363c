import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLargeScaleGenesis, planLargeScale, ShardRun } from '@shardnet/model/parts'
import { createWorld } from '../src/adversary/byzantine-world.ts'
import { drawWorldPlan, SLOW_UPLINK } from '../src/world/world-plan.ts'

/**
 * Simulated milliseconds from one full batch at its author until all members have its body, and
 * until all have checked and logged it. `isWhole`: the author does not know its uplink.
 */
function spreadOf(size: number, uplinkMbit: number, isWhole: boolean) {
  // A little more than a batch at once; the rest is never old enough to leave.
  const load = { entries: 1, rate: 3_500_000, loadMs: 1, batchAgeMs: 1e6 }
  const plan = planLargeScale({ shards: 1, size, uplinkMbit, delayMs: 50, ...load })
  const run = new ShardRun(plan, createLargeScaleGenesis(plan), 0)
  const [author] = run.members
  assert.ok(author)
  if (isWhole) author.readUplink = () => null
  const held = new Map<object, number>()
  const logged = new Map<object, number>()
  for (const member of run.members) {
    const feed = member.feed.bind(member)
    member.feed = (input, costMs) => {
      const wakeUpMs = feed(input, costMs)
      const [batch] = member.replica.batches.entries()
      if (batch !== undefined && !held.has(member)) {
        assert.ok(batch.signed.header.length > 524_000)
        held.set(member, member.thread.freeAtMs)
      }
      // One that is ordered already leaves the pool as soon as it is durable.
      if (held.has(member) && !logged.has(member) && (batch?.status ?? 'durable') === 'durable')
        logged.set(member, member.thread.freeAtMs)
      return wakeUpMs
    }
  }
  for (let nowMs = 100; logged.size < size; nowMs += 100) {
    assert.ok(nowMs < 60_000, `${logged.size} members have the batch`)
    run.runUntil(nowMs)
  }
  const msUntil = (times: Map<object, number>) =>
    Math.round(Math.max(...times.values()) - Math.min(...held.values()))
  return { heldMs: msUntil(held), loggedMs: msUntil(logged), frames: run.activity.frames }
}

test('at 100 Mbit/s and 50 ms, 512 KiB reach 64 members five times sooner in chunks', (t) => {
  const whole = spreadOf(64, 100, true)
  const coded = spreadOf(64, 100, false)
  t.diagnostic(`whole: all have it after ${whole.heldMs} ms, logged after ${whole.loggedMs} ms`)
  t.diagnostic(`coded: all have it after ${coded.heldMs} ms, logged after ${coded.loggedMs} ms`)
  assert.deepEqual([coded.frames.chunk, coded.frames.batch], [63 * 63, undefined])
  assert.ok(whole.heldMs >= 5 * coded.heldMs)
})

test('with a fast uplink an author sends its batch whole', () => {
  const { frames } = spreadOf(16, 5_000, false)
  assert.deepEqual([frames.chunk, frames.batch], [undefined, 15])
})

test('a committee of more than 256 members gets the body in chunks from 256 carriers', () => {
  const { frames } = spreadOf(260, 100, false)
  assert.deepEqual([frames.chunk, frames.batch], [256 * 259, undefined])
})

test('loss, false chunks and Byzantine authors break nothing in worlds with chunks', () => {
  const changes = {
    kind: 'liveness',
    byzantine: 'forgers',
    hasTableFilling: false,
    isFrozen: false,
  } as const
  const shape = { shards: 1, size: 8, targetHeight: 12, uplink: SLOW_UPLINK }
  const attacks = ['chunks of another body', 'chunks of no codeword', 'two roots']
  const missed = new Set([
    ...['sent', 'decoded', 'abandoned'].map((outcome) => `chunks: ${outcome}`),
    ...attacks.map((attack) => `byzantine: ${attack}`),
    ...['bytes', 'path[]', 'rootSignature'].map((field) => `forged: chunk.chunk.${field}`),
  ])
  for (let seed = 1; seed <= 4 || missed.size > 0; seed++) {
    assert.ok(seed <= 30, [...missed].join())
    const plan = drawWorldPlan(seed, { ...changes, ...shape })
    const { violation, faults } = createWorld({
      ...plan,
      faultPhaseMs: 8_000,
      network: { ...plan.network, dropRate: 0.1 },
      load: { ...plan.load, pauseMs: 700, silentFromMs: null },
    }).run()
    assert.equal(violation, null, `seed ${seed}: ${violation?.invariant} ${violation?.message}`)
    for (const name of Object.keys(faults)) missed.delete(name)
  }
})
