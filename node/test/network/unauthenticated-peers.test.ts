import assert from 'node:assert/strict'
import { createConnection } from 'node:net'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { test } from 'node:test'
import { domainHash } from '@shardnet/protocol/primitives'
import { FRAME_BYTES_MAX } from '@shardnet/protocol/wire'
import {
  boundedYamux,
  STREAM_WINDOW_BYTES_MAX,
  UNSENT_BYTES_MAX,
} from '../../src/host/network/bounded-yamux.ts'
import { FrameReader } from '../../src/host/network/frame-reader.ts'
import { streamProtocolName, PURPOSES } from '../../src/host/network/purpose.ts'
import { committeesOf, NETWORK_ID, peerSeedOf, startPeers, TestPeer } from './fixture.ts'
import { belowMuxer, closed, dial, listenAddressOf, startRawPeer } from './raw-peer.ts'
import { until } from '../until.ts'

const A = { shard: 0, validator: 0 }
const B = { shard: 0, validator: 1 }
const C = { shard: 0, validator: 2 }

async function startPair(): Promise<[TestPeer, TestPeer]> {
  const [a, b] = await startPeers(committeesOf(1, 4), [A, B])
  assert.ok(a && b)
  return [a, b]
}

/** The pair still talks, both ways. */
async function assertAlive(a: TestPeer, b: TestPeer): Promise<void> {
  const before = [a.count('data', B), b.count('data', A)]
  a.network.send(B, 'data', Uint8Array.of(1))
  b.network.send(A, 'data', Uint8Array.of(1))
  await a.when(() => a.count('data', B) === (before[0] ?? 0) + 1)
  await b.when(() => b.count('data', A) === (before[1] ?? 0) + 1)
}

test('a key without a seat is refused after the handshake', async () => {
  const [a, b] = await startPair()
  const outsider = await startRawPeer(randomBytes(32))
  const connection = await dial(outsider, a.address)
  await closed(connection)
  await assert.rejects(connection.newStream(streamProtocolName('consensus')))
  assert.equal(a.network.refusedConnections, 1)
  await assertAlive(a, b)
  assert.ok(a.frames.every(({ from }) => from.validator === 1))
})

test('the right key in another network fails in the handshake', async () => {
  const [a, b] = await startPair()
  const foreigner = await startRawPeer(
    peerSeedOf(C),
    domainHash('test/other-network', Uint8Array.of(1)),
  )
  await assert.rejects(dial(foreigner, a.address))
  await assertAlive(a, b)
})

test('another validator at the address of a seat does not get its frames', async () => {
  const committees = committeesOf(1, 4)
  const impostor = new TestPeer({ self: C, committees })
  await impostor.network.start()
  const a = new TestPeer({
    self: A,
    committees,
    addressBook: [{ ...B, address: impostor.address }],
  })
  await a.network.start()
  a.network.send(B, 'consensus', Uint8Array.of(7))
  const statusOfB = () => a.network.peers().find(({ validator }) => validator === 1)
  await until('a failed dial', () => statusOfB()?.lastError !== null, { everyMs: 1 })
  assert.match(statusOfB()?.lastError ?? '', /does not match expected remote peer id/)
  assert.equal(impostor.frames.length, 0)
  // The right validator at the right place gets what waited.
  const b = new TestPeer({ self: B, committees })
  await b.network.start()
  a.network.updateAddressBook([{ ...B, address: b.address }])
  await b.when(() => b.frames.length === 1)
  assert.equal(impostor.frames.length, 0)
})

test('garbage on the TCP port harms nobody', async () => {
  const [a, b] = await startPair()
  const { host, port } = a.network.listenAddress
  const greetings = [
    Buffer.alloc(0),
    Buffer.from('GET / HTTP/1.1\r\n\r\n'),
    Buffer.from([0x13, ...Buffer.from('/multistream/1.0.0\n'), 0xff, 0xff, 0xff, 0xff, 0xff, 0xff]),
    Buffer.concat([
      Buffer.from([0x13]),
      Buffer.from('/multistream/1.0.0\n'),
      Buffer.from([7]),
      Buffer.from('/noise\n'),
      randomBytes(4096),
    ]),
    ...Array.from({ length: 20 }, () => randomBytes(10_000)),
  ]
  await Promise.all(
    greetings.map(async (greeting) => {
      const socket = createConnection({ host, port })
      socket.on('error', () => undefined)
      await once(socket, 'connect')
      const ended = new Promise((resolve) => socket.once('close', resolve))
      socket.end(greeting)
      socket.resume()
      await ended
    }),
  )
  await assertAlive(a, b)
})

test('unauthenticated peers who connect and say nothing keep no validator out', async () => {
  const committees = committeesOf(1, 4)
  const b = new TestPeer({ self: B, committees })
  await b.network.start()
  const { host, port } = b.network.listenAddress
  const idlers = Array.from({ length: 700 }, () => {
    const socket = createConnection({ host, port })
    socket.on('error', () => undefined)
    return socket
  })
  await Promise.all(idlers.map((socket) => once(socket, 'connect')))
  const a = new TestPeer({ self: A, committees, addressBook: [{ ...B, address: b.address }] })
  await a.network.start()
  a.network.send(B, 'data', Uint8Array.of(1))
  const errorOfB = () => a.network.peers().find(({ validator }) => validator === 1)?.lastError
  const isOver = () => b.count('data', A) > 0 || errorOfB() !== null
  await until('the end of the first dial', isOver, { everyMs: 1 })
  assert.equal(errorOfB(), null, 'the first attempt succeeds')
  for (const socket of idlers) socket.destroy()
})

test('a committee member who sends a frame length out of bounds loses its stream', async () => {
  const [a, b] = await startPair()
  const byzantine = await startRawPeer(peerSeedOf(C))
  const connection = await dial(byzantine, a.address)
  for (const length of [FRAME_BYTES_MAX + 1, 0]) {
    const stream = await connection.newStream(streamProtocolName('data'))
    const good = Buffer.from([0, 0, 0, 2, 5, 5])
    const bad = Buffer.alloc(1004)
    bad.writeUInt32BE(length)
    const ended = new Promise((resolve) =>
      stream.addEventListener('close', resolve, { once: true }),
    )
    stream.send(Buffer.concat([good, bad]))
    await ended
  }
  assert.equal(a.network.traffic.data.streamsRefused, 2)
  assert.equal(a.count('data', C), 2, 'the frames before the bad length count')
  await assertAlive(a, b)
})

test('a committee member whose data frame exceeds the length bound loses its connection', async () => {
  const [a, b] = await startPair()
  const byzantine = await startRawPeer(peerSeedOf(C))
  const connection = await dial(byzantine, a.address)
  const header = Buffer.alloc(12)
  header.writeUInt32BE(1, 4)
  header.writeUInt32BE(STREAM_WINDOW_BYTES_MAX + 1, 8)
  belowMuxer(connection).send(header)
  await closed(connection)
  await assertAlive(a, b)
})

test('a connection that holds more unsent bytes than its streams can cause is closed', async () => {
  const [a, b] = await startPair()
  const ours = await startRawPeer(peerSeedOf(C), NETWORK_ID, boundedYamux())
  const below = belowMuxer(await dial(ours, a.address))
  // As behind a full socket.
  below.writableNeedsDrain = true
  below.send(new Uint8Array(UNSENT_BYTES_MAX))
  assert.equal(below.status, 'open')
  below.send(new Uint8Array(1))
  assert.equal(below.status, 'aborted')
  await assertAlive(a, b)
})

test('a committee member whose encrypted message is invalid loses its connection', async () => {
  const [a, b] = await startPair()
  const byzantine = await startRawPeer(peerSeedOf(C))
  // Without a tag, and with a false one for each of the two ciphers.
  for (const length of [15, 16, 767, 65_535]) {
    const connection = await dial(byzantine, a.address)
    const message = Buffer.alloc(2 + length, 7)
    message.writeUInt16BE(length)
    belowMuxer(connection).stream.send(message)
    await closed(connection)
  }
  await assertAlive(a, b)
})

test('a committee member who opens stream after stream keeps the newest of each purpose', async () => {
  const [a, b] = await startPair()
  const byzantine = await startRawPeer(peerSeedOf(C))
  const connection = await dial(byzantine, a.address)
  const first = await connection.newStream(streamProtocolName('sync'))
  const replaced = new Promise((resolve) =>
    first.addEventListener('close', resolve, { once: true }),
  )
  const frame = Buffer.from([0, 0, 0, 1, 7])
  first.send(frame)
  await a.when(() => a.count('sync', C) === 1)
  const second = await connection.newStream(streamProtocolName('sync'))
  second.send(frame)
  await a.when(() => a.count('sync', C) === 2)
  await replaced
  assert.equal(second.status, 'open')
  const more = await Promise.allSettled(
    Array.from({ length: 60 }, () =>
      connection.newStream(streamProtocolName('sync'), { maxOutboundStreams: 1000 }),
    ),
  )
  assert.ok(more.some(({ status }) => status === 'rejected'))
  await assertAlive(a, b)
})

test('a stream that the peer resets is opened again, and the frame that it had in part goes out whole', async () => {
  const other = await startRawPeer(peerSeedOf(B))
  const frame = new Uint8Array(FRAME_BYTES_MAX).fill(9)
  const received = Promise.withResolvers<Uint8Array>()
  let streams = 0
  // All purposes are served, so that no retry of another one helps.
  for (const purpose of PURPOSES) {
    if (purpose !== 'data') await other.handle(streamProtocolName(purpose), () => undefined)
  }
  await other.handle(streamProtocolName('data'), (stream) => {
    const isFirst = ++streams === 1
    const reader = new FrameReader(FRAME_BYTES_MAX)
    stream.addEventListener('message', ({ data }) => {
      if (isFirst) stream.abort(new Error('not this one'))
      else reader.read(data, received.resolve)
    })
  })
  const { port } = listenAddressOf(other)
  const addressBook = [{ ...B, address: `127.0.0.1:${port}` }]
  const a = new TestPeer({ self: A, committees: committeesOf(1, 4), addressBook })
  await a.network.start()
  a.network.send(B, 'data', frame)
  assert.deepEqual(Buffer.compare(await received.promise, frame), 0)
  assert.equal(streams, 2)
  assert.equal(a.network.peers().find(({ validator }) => validator === 1)?.isConnected, true)
})
