import assert from 'node:assert/strict'
import { once } from 'node:events'
import { IncomingMessage, ServerResponse } from 'node:http'
import { type AddressInfo, connect, Socket } from 'node:net'
import { test, type TestContext } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { queryObjects } from 'node:v8'
import { WebSocket } from 'ws'
import { FairScheduler } from '../../src/host/common/fair-scheduler.ts'
import { readBody } from '../../src/host/common/read-body.ts'
import { Connections, HttpClient } from '../../src/host/rpc/connections.ts'
import { createHttpServer, listen } from '../../src/host/rpc/http-server.ts'
import { resolveRpcLimits } from '../../src/host/rpc/rpc-limits.ts'
import { startServer } from './fixture.ts'

const CALL = '{"jsonrpc":"2.0","id":1,"method":"shardnet_status"}'

function createConnections(): Connections {
  const turns = new FairScheduler({ share: { least: 1, most: 1 }, burstMs: 50 })
  return new Connections(resolveRpcLimits(), turns, (socket) => socket.destroy())
}

test('a body is joined without keeping its chunks', async () => {
  class Chunk extends Uint8Array {}
  const message = new IncomingMessage(new Socket())
  const body = readBody(message, 100)
  const bytes = Buffer.from(Array.from({ length: 100 }, (_, at) => at))
  bytes.forEach((byte) => message.emit('data', Chunk.of(byte)))
  assert.equal(queryObjects(Chunk), 0)
  message.push(null)
  assert.deepEqual(await body, { kind: 'body', bytes })
})

const ENDINGS = {
  body: (message: IncomingMessage) => message.push(null),
  tooLarge: (message: IncomingMessage) => message.push('d'),
  gone: (message: IncomingMessage) => message.destroy(new Error('aborted')),
}

for (const [kind, end] of Object.entries(ENDINGS))
  test(`after the outcome "${kind}", a message has no listener that keeps its bytes`, async () => {
    const message = new IncomingMessage(new Socket())
    const body = readBody(message, 3)
    message.push('abc')
    await nextTurn()
    end(message)
    assert.equal((await body).kind, kind)
    assert.deepEqual(message.eventNames(), [])
  })

test('a WebSocket message may have one fragment for every 512 bytes of its limit', async () => {
  const { address } = await startServer({ bodyBytesMax: 4_096 })
  const socket = new WebSocket(`ws://${address}/`)
  await once(socket, 'open')
  const outcomeOf = (fragments: number) => {
    for (let sent = 1; sent < fragments; sent++) socket.send(' ', { fin: false })
    socket.send(CALL)
    return new Promise((resolve) => socket.once('message', resolve).once('close', resolve))
  }
  assert.match(String(await outcomeOf(8)), /"result"/)
  assert.equal(await outcomeOf(9), 1008)
})

/** Connects to a server that reads no body, so that all parts of one stay in its memory. */
async function connectToIdleServer(context: TestContext) {
  const limits = resolveRpcLimits({ requestTimeoutMs: 600_000, idleTimeoutMs: 600_000 })
  const connections = createConnections()
  const server = createHttpServer(limits, connections)
  server.on('request', (message, response) => connections.onRequest(message.socket, response))
  await listen(server, '127.0.0.1', 0)
  const port = (server.address() as AddressInfo).port
  const socket = connect({ host: '127.0.0.1', port, noDelay: true }).resume()
  context.after(() => server.close().closeAllConnections())
  /** Sends a body, each read only once the last has arrived. Returns the bytes that were kept. */
  return async (reads: readonly string[]): Promise<number | 'closed'> => {
    socket.write('POST / HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n\r\n')
    const [message, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse]
    let sent = 0
    for (const text of reads) {
      socket.write(text.replaceAll(/./g, '1\r\n$&\r\n'))
      sent += text.length
      while (message.readableLength < sent && !message.socket.destroyed) await nextTurn()
    }
    if (message.socket.destroyed) return 'closed'
    const kept = message.readableLength
    socket.write('0\r\n\r\n')
    await once(message.resume(), 'end')
    await once(response.end(), 'close')
    return kept
  }
}

test('each body of a connection may arrive in 4,096 socket reads', async (context) => {
  const send = await connectToIdleServer(context)
  const sendSingly = (bytes: number) => send(Array.from({ length: bytes }, () => 'a'))
  assert.deepEqual(
    [await sendSingly(4_096), await sendSingly(99), await sendSingly(4_097)],
    [4_096, 99, 'closed'],
  )
})

test('the chunks of one socket read are kept, and counted, as one part', async (context) => {
  const send = await connectToIdleServer(context)
  assert.equal(await send(Array.from({ length: 10 }, () => 'a'.repeat(1_000))), 10_000)
})

for (const kind of ['send', 'ping'] as const)
  test(`each waiting ${kind} of a WebSocket counts against the limit for all clients`, async () => {
    const { address } = await startServer({ bufferBytesMax: 50_000 })
    const socket = new WebSocket(`ws://${address}/`)
    const upgraded = once(socket, 'upgrade') as Promise<[IncomingMessage]>
    const [[{ socket: tcp }]] = await Promise.all([upgraded, once(socket, 'open')])
    // They arrive in one read, and so all wait before the first has its turn.
    tcp.cork()
    for (let sent = 0; sent < 4_096; sent++) socket[kind]('0')
    tcp.uncork()
    await once(socket, 'close')
  })

test('the parts of all clients are bounded within one turn of the event loop', () => {
  const connections = createConnections()
  const sockets = Array.from({ length: 256 }, () => new Socket())
  for (const socket of sockets) {
    connections.open(socket)
    for (let part = 0; part < 1_024; part++) connections.admitPart(socket)
  }
  connections.stop()
  assert.equal(sockets.filter(({ destroyed }) => !destroyed).length, 128)
})

test('an unsent write counts for more than its bytes', () => {
  const socket = new Socket()
  socket.cork()
  for (const byte of 'abc') socket.write(byte)
  assert.equal(new HttpClient(socket, (parse) => parse()).heldBytes, 3 * (1 + 256))
})

test('a client that is disconnected loses its unread chunks at once', () => {
  const connections = createConnections()
  const message = new IncomingMessage(new Socket())
  connections.open(message.socket)
  connections.onRequest(message.socket, new ServerResponse(message))
  while (connections.admitPart(message.socket)) message.push('a')
  assert.equal(message.readableLength, 0)
})
