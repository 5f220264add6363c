import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { ApiClient, type Verb } from '../../src/client/api-client.ts'

// Kubernetes answers a list so in the first seconds after a CRD is installed.
test('a request to a busy API server is repeated as often as the client allows', async (context) => {
  let busy = 0
  const server = createServer((_, response) => {
    if (busy-- <= 0) return response.end('{}')
    const body = JSON.stringify({ message: 'storage is (re)initializing' })
    return response.writeHead(429, { 'retry-after': '0' }).end(body)
  }).listen(0, '127.0.0.1')
  context.after(() => server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const access = { server: `http://127.0.0.1:${port}`, requestOptions: async () => ({}) }
  const ask = (refusals: number, options = {}, verb: Verb = 'list') => {
    busy = refusals
    return new ApiClient(access, options).request({ verb, path: '/' })
  }
  assert.deepEqual(await ask(10), {})
  await assert.rejects(ask(11), { status: 429 })
  await assert.rejects(ask(1, { busyRetriesMax: 0 }), { status: 429 })
  await assert.rejects(ask(1, {}, 'delete'), { status: 429 })
})
