import assert from 'node:assert/strict'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { createConnection, type Socket } from 'node:net'
import { test } from 'node:test'
import { WebSocket } from 'ws'
import { RpcClient } from '@shardnet/client/rpc'
import { startServer, valueOf, type Running } from './fixture.ts'
import { until } from '../until.ts'

async function untilConnections({ metrics }: Running, kind: string, count: number): Promise<void> {
  const poll = () => valueOf(metrics, `shardnet_rpc_connections{kind="${kind}"}`)
  await until(`${count} connections of ${kind}`, poll, { holds: (seen) => seen === count })
}

test('a socket error during an upgrade closes only that connection', async (t) => {
  const running = await startServer()
  const accepted = Promise.withResolvers<Socket>()
  const onAccepted = (message: unknown) => accepted.resolve((message as { socket: Socket }).socket)
  subscribe('net.server.socket', onAccepted)
  t.after(() => unsubscribe('net.server.socket', onAccepted))
  const client = createConnection({ host: '127.0.0.1', port: running.port })
  const socket = await accepted.promise
  await untilConnections(running, 'http', 1)
  // The upgrade is parsed, and then waits for its turn.
  socket.once('data', () => running.server.setPaused(true))
  client.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')
  await untilConnections(running, 'http', 0)

  try {
    socket.emit('error', new Error('injected by the test'))
    assert.equal(socket.destroyed, true)
  } finally {
    // The server cannot stop while this connection is open.
    socket.destroy()
    client.destroy()
  }
  running.server.setPaused(false)
  assert.equal((await new RpcClient(running.address).get('/livez')).ok, true)
  assert.deepEqual(running.errors, [])
})

test('lookups that still wait when their client leaves are not carried out', async () => {
  const running = await startServer()
  const disk = Promise.withResolvers<() => null>()
  const full = Promise.withResolvers<void>()
  let begun = 0
  running.api.lookups.shardnet_getBlock = () => {
    if (++begun === 8) full.resolve()
    return disk.promise
  }
  const socket = new WebSocket(`ws://${running.address}/`)
  await once(socket, 'open')
  const call = { jsonrpc: '2.0', method: 'shardnet_getBlock', params: { height: 1 } }
  socket.send(JSON.stringify(Array.from({ length: 10 }, (_, id) => ({ ...call, id }))))
  await full.promise
  socket.terminate()
  await untilConnections(running, 'subscribe', 0)
  disk.resolve(() => null)
  await new RpcClient(running.address).status()
  assert.equal(begun, 8)
})

test('what waits for the slowest call of a batch counts against the buffer limit', async () => {
  const running = await startServer({ bufferBytesMax: 500_000 })
  const value = '00'.repeat(100_000)
  running.api.lookups.shardnet_getCell = () => ({ height: 1, value, proof: null })
  running.api.lookups.shardnet_getBlock = () => new Promise(() => undefined)
  const slow = { jsonrpc: '2.0', id: 1, method: 'shardnet_getBlock', params: { height: 1 } }
  const large = { ...slow, method: 'shardnet_getCell', params: { key: '01'.repeat(32) } }
  const batch = JSON.stringify([large, large, large, slow])
  for (const body of [batch, JSON.stringify(slow).padEnd(600_000)]) {
    const headers = { 'content-type': 'application/json' }
    const request = { method: 'POST', headers, body, signal: AbortSignal.timeout(30_000) }
    await assert.rejects(fetch(`http://${running.address}`, request), /fetch failed/)
  }
  const socket = new WebSocket(`ws://${running.address}/`)
  await once(socket, 'open')
  socket.send(batch)
  await until('the WebSocket is closed', () => socket.readyState === WebSocket.CLOSED)
})
