import assert from 'node:assert/strict'
import { once } from 'node:events'
import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { queryObjects } from 'node:v8'
import { WebSocket } from 'ws'
import { readBody } from '../../src/host/common/read-body.ts'
import { startServer } from './fixture.ts'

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
    socket.send('{"jsonrpc":"2.0","id":1,"method":"shardnet_status"}')
    return new Promise((resolve) => socket.once('message', resolve).once('close', resolve))
  }
  assert.match(String(await outcomeOf(8)), /"result"/)
  assert.equal(await outcomeOf(9), 1008)
})
