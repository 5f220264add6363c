import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import { drainRound, type CommitEvent } from '@shardnet/protocol/wire'
import { DrainWatch } from '../src/drivers/shardnet/drain-watch.ts'

/** A watch of shards in these rounds and attempts. */
function watchOf(...shards: readonly (readonly [keyof typeof drainRound, number] | null)[]) {
  const watch = new DrainWatch(shards.length)
  for (const [shard, at] of shards.entries()) {
    if (at === null) continue
    const target = { successor: ZERO_HASH, shards: 4, escrows: 0, overfullShard: null }
    const drain = { ...target, round: drainRound[at[0]], attempt: at[1] }
    watch.onEvent({ shard, drain } as CommitEvent)
  }
  return watch
}

test('a network has ended when shard 0 has decided and all others drained in that attempt', () => {
  assert.equal(watchOf(['decided', 2], ['drained', 2]).decision?.attempt, 2)
  assert.equal(watchOf(['drained', 2], ['drained', 2]).decision, null)
  assert.equal(watchOf(['decided', 2], ['flushed', 2]).decision, null)
  assert.equal(watchOf(['decided', 2], ['drained', 1]).decision, null, 'it has executed since')
  assert.equal(watchOf(['decided', 2], null).decision, null)
})

test('a shard that has not yet seen a cancel does not keep the load paused', () => {
  assert.equal(watchOf(null, null).isStopped, false)
  assert.equal(watchOf(null, ['stopped', 1]).isStopped, true)
  assert.equal(watchOf(['open', 1], ['stopped', 1]).isStopped, false)
  assert.equal(watchOf(['open', 1], ['stopped', 2]).isStopped, true)
})
