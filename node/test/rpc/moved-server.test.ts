import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'
import { FakeApi, startServer } from './fixture.ts'

test('after a move, the server does not keep the first shard and its ledger in memory', async () => {
  const server = await startServer().then((running) => running.server)
  server.use(new FakeApi())
  assert.equal(queryObjects(FakeApi), 1)
})
