import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'
import { FakeApi, startServer } from './fixture.ts'

test('after a move, the server does not keep the first shard and its ledger in memory', async () => {
  // Other tests in this process have instances of the base class.
  class CountedApi extends FakeApi {}
  const server = await startServer({}, { api: new CountedApi() }).then((running) => running.server)
  server.use(new CountedApi())
  assert.equal(queryObjects(CountedApi), 1)
})
