import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import type { Stream } from '@libp2p/interface'
import { receiveDirectly } from '../../src/host/network/direct-stream.ts'
import { startRawPeer } from './raw-peer.ts'

const PROTOCOL = '/test/1'

test('a paused stream hands nothing over, and then everything in order', async () => {
  const a = await startRawPeer(new Uint8Array(32).fill(1))
  const b = await startRawPeer(new Uint8Array(32).fill(2))
  let onStream: (stream: Stream) => void = () => undefined
  await b.handle(PROTOCOL, (stream) => onStream(stream))
  const open = () =>
    Promise.all([
      new Promise<Stream>((resolve) => (onStream = resolve)),
      a.dialProtocol(b.getMultiaddrs(), PROTOCOL),
    ])
  const [inbound, outbound] = await open()
  const [markIn, markOut] = await open()
  const received: number[] = []
  receiveDirectly(inbound)
  inbound.addEventListener('message', ({ data }) => received.push(...data.subarray()))
  // Both streams share a connection: the mark arrives after the byte.
  const send = async (byte: number): Promise<void> => {
    outbound.send(Uint8Array.of(byte))
    markOut.send(Uint8Array.of(0))
    await once(markIn, 'message')
  }
  await send(1)
  inbound.pause()
  await send(2)
  assert.deepEqual(received, [1])
  inbound.resume()
  await send(3)
  assert.deepEqual(received, [1, 2, 3])
})
