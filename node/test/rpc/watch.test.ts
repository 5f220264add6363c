import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { beginTagSearch } from '../../src/host/rpc/tag-lookups.ts'
import { awaitWatchedBlock } from '../../src/host/rpc/watch-lookups.ts'
import { FakeApi } from './fixture.ts'

test('a watch waits for the lowest block that it asks about, or for its time', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const api = new FakeApi()
  api.commit()
  const ended: string[] = []
  const watch = (name: string, waitMs: number, ...heights: number[]) => {
    const questions = heights.map((fromHeight) => ({ fromHeight }))
    void awaitWatchedBlock(api, { questions, waitMs }).then(() => ended.push(name))
  }
  const after = async (step: () => unknown) => {
    step()
    await nextTurn()
    return ended.splice(0)
  }
  watch('known', 500, 9, 1)
  watch('impatient', 0, 9)
  watch('third', 500, 9, 3)
  watch('far', 500, 9)
  assert.deepEqual(await after(() => api.commit()), ['known', 'impatient'])
  assert.deepEqual(await after(() => api.commit()), ['third'])
  assert.deepEqual(await after(() => t.mock.timers.tick(500)), ['far'])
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
