import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { decodeClientFrame, encodeServerFrame } from '@shardnet/node/client'
import type { Hash } from '@shardnet/protocol/primitives'
import { type WebSocket, WebSocketServer } from 'ws'
import { Waker } from '../src/host/waker.ts'

const id = { shard: 0, validator: 0 }
const welcome = { id, ...id, networkId: 'a'.repeat(64) as Hash, configuration: 0, height: 0 }

test('a subscription that keeps a shard awake is renewed until it is not wanted', async (t) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  t.after(() => server.close())
  await once(server, 'listening')
  const nextSubscriber = async (): Promise<WebSocket> => {
    const [socket, request] = await once(server, 'connection')
    socket.send(encodeServerFrame({ kind: 'welcome', ...welcome }))
    const [frame] = await once(socket, 'message')
    assert.doesNotMatch(request.url, /passive/)
    assert.partialDeepStrictEqual(decodeClientFrame(frame), { value: { kind: 'subscribe' } })
    return socket
  }
  const waker = new Waker()
  waker.subscribeTo(new Set([`127.0.0.1:${(server.address() as AddressInfo).port}`]))
  ;(await nextSubscriber()).terminate()
  const second = await nextSubscriber()
  waker.subscribeTo(new Set())
  await once(second, 'close')
})
