import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { WebSocket } from 'ws'
import { startServer } from './fixture.ts'

const APP = 'https://app.example.com'
const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'shardnet_status' })
const REQUESTS = ['OPTIONS /', 'POST /', 'GET /', 'GET /metrics', 'GET /data', 'OPTIONS /data']

/** The requests whose answer a browser would show to a page of that origin. */
async function sharedWith(address: string, origin: string): Promise<string[]> {
  const shared: string[] = []
  for (const request of REQUESTS) {
    const [method = '', path] = request.split(' ')
    const init = { method, headers: { origin, 'content-type': 'application/json' } }
    const response = await fetch(
      `http://${address}${path}`,
      method === 'POST' ? { ...init, body } : init,
    )
    await response.arrayBuffer()
    if (response.ok && response.headers.get('access-control-allow-origin') === origin)
      shared.push(request)
  }
  const socket = new WebSocket(`ws://${address}/`, { origin })
  await once(socket, 'open').then(
    () => shared.push('WebSocket'),
    () => null,
  )
  socket.terminate()
  return shared
}

test('only the origins that are named get JSON-RPC, and nothing else', async () => {
  const rpc = ['OPTIONS /', 'POST /', 'WebSocket']
  const cases = [
    [[], APP, []],
    [[APP], APP, rpc],
    [[APP], `${APP}.example.org`, []],
    [['*'], APP, rpc],
  ] as const
  for (const [corsOrigins, origin, expected] of cases) {
    const { address } = await startServer({}, { corsOrigins })
    assert.deepEqual(
      await sharedWith(address, origin),
      expected,
      `${corsOrigins.join()} for ${origin}`,
    )
  }
})

test('a page whose name was rebound to this port needs its origin named too', async () => {
  const statusFor = async (corsOrigins: string[], origin?: string) => {
    const url = `http://${(await startServer({}, { corsOrigins })).address}`
    const headers = { origin: origin ?? url, 'content-type': 'application/json' }
    return (await fetch(url, { method: 'POST', headers, body })).status
  }
  const statuses = [await statusFor([APP]), await statusFor([APP], 'null'), await statusFor(['*'])]
  assert.deepEqual(statuses, [403, 403, 200])
})
