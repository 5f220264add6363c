import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import { beginTagSearch } from '../../src/host/rpc/tag-lookups.ts'
import { awaitWatchedTags } from '../../src/host/rpc/watch-lookups.ts'
import { FakeApi } from './fixture.ts'

test('a watch waits for a block with one of its tags, for its time, or until its work is spent', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const api = new FakeApi()
  const commit = (event: Uint8Array) =>
    api.ring.push({ height: ++api.height, blockHash: ZERO_HASH, digest: ZERO_HASH, event })
  const tagOf = (name: string) => Buffer.from(name.padEnd(8))
  const ended: string[] = []
  const watch = (name: string, waitMs: number, fromHeight: number, ...tags: string[]) => {
    const questions = tags.map((tag) => ({ tag: tagOf(tag).toHex(), fromHeight }))
    const waiting = awaitWatchedTags(api, { questions, waitMs }, async (search) => search())
    void waiting.then(() => ended.push(name))
  }
  const after = async (step: () => unknown) => {
    step()
    await nextTurn()
    return ended.splice(0)
  }
  commit(tagOf('old'))
  watch('impatient', 0, 1, 'never')
  watch('known', 500, 1, 'never', 'old')
  watch('third', 500, 1, 'never', 'new')
  watch('brief', 100, 2, 'old')
  watch('long', 500, 1, 'never')
  assert.deepEqual(await after(() => commit(tagOf('other'))), ['impatient', 'known'])
  assert.deepEqual(await after(() => commit(tagOf('new'))), ['third'])
  assert.deepEqual(await after(() => t.mock.timers.tick(100)), ['brief'])
  assert.deepEqual(await after(() => commit(new Uint8Array(1_000_000))), ['long'])
})

test('the searches of one call share a budget, and the first one gets through the whole ring', () => {
  const api = new FakeApi()
  for (let block = 0; block < 4; block++) api.commit(1_000_000)
  const search = beginTagSearch(api.ring, api)
  const reached = Array.from(
    { length: 8 },
    () => search({ tag: 'fedcba9876543210', fromHeight: 1 }).toHeight,
  )
  assert.deepEqual(reached, [4, 4, 4, 4, 4, 1, 0, 0])
})
