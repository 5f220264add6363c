import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createConnection } from 'node:net'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, afterEach, before, test } from 'node:test'
import * as fc from 'fast-check'
import { WebSocket } from 'ws'
import { loadAddressBook } from '../../src/config/node-config.ts'
import { loadValidatorKeys } from '../../src/config/validator-keys.ts'
import { computeNetworkId } from '@shardnet/client/genesis'
import { streamProtocolName, PURPOSES } from '../../src/host/network/purpose.ts'
import { REQUEST_DEPTH_MAX } from '../../src/host/rpc/request-json.ts'
import { dial, startRawPeer } from '../network/raw-peer.ts'
import { arbitraries, damage, damaged } from '@shardnet/protocol/testing/wire'
import { codecs } from '../wire/support/all-codecs.ts'
import { clientKinds } from '../wire/support/stream-arbitraries.ts'
import { ask, ProcessTestnet, type TestValidator } from './testnet.ts'
import { until } from '../until.ts'

/**
 * The decoders' fuzz against a real process: whatever comes to its ports, it must neither end nor
 * find a mistake of its own.
 */
const SEED = Number(process.env['SHARDNET_SEED'] ?? Date.now() % 1_000_000)

let testnet: ProcessTestnet
let parent = ''
let seat: TestValidator
let hasEnded = false

before(async () => {
  parent = await mkdtemp(join(tmpdir(), 'shardnet-hostile-'))
  testnet = await ProcessTestnet.create(parent, {
    shards: 1,
    validatorsPerShard: 4,
    accountsPerShard: 50,
  })
  seat = testnet.seat(0, 0)
  await testnet.start(seat)
  seat.child?.once('exit', () => (hasEnded = true))
})

afterEach(async () => {
  const log = testnet.logOf(seat)
  assert.equal(hasEnded, false, `seed ${SEED}: the validator ended\n${log.slice(-3_000)}`)
  assert.equal((await ask(seat, 'shardnet_status'))['shard'], 0)
  assert.doesNotMatch(log, /"level":[56]0/, `seed ${SEED}`)
})

after(async () => {
  await testnet.end()
  await rm(parent, { recursive: true, force: true })
})

function sample<T>(arbitrary: fc.Arbitrary<T>, numRuns: number): Promise<readonly T[]> {
  return fc.sample(arbitrary, { seed: SEED, numRuns })
}

const methods = [
  'status',
  'getBlock',
  'getTransaction',
  'subscribe',
  'unsubscribe',
  'sendTransaction',
]
/** With the request's own object, the deepest is one level beyond the bound. */
const deep = fc.nat(REQUEST_DEPTH_MAX).map((depth) => `${'['.repeat(depth)}1${']'.repeat(depth)}`)
const anything = fc.oneof(
  { weight: 8, arbitrary: fc.json() },
  { weight: 3, arbitrary: fc.constantFrom('{}', '1e999', '-0', '{"__proto__":{}}') },
  { weight: 1, arbitrary: deep },
)
/** JSON-RPC, with random damage. */
const requests = fc
  .tuple(fc.constantFrom(...methods), anything, anything, anything, fc.option(damage, { freq: 2 }))
  .map(([method, params, id, more, how]) => {
    const text = `{"jsonrpc":"2.0","id":${id},"method":"shardnet_${method}","params":${params},"more":${more}}`
    return how === null ? Buffer.from(text) : damaged(Buffer.from(text), how)
  })

/** Sends each message; a connection that was closed for one is replaced. */
async function sendAll(path: string, messages: readonly (string | Uint8Array)[]): Promise<void> {
  let socket: WebSocket | null = null
  for (const message of messages) {
    if (socket?.readyState !== WebSocket.OPEN) {
      socket = new WebSocket(`ws://${seat.http}${path}`, { perMessageDeflate: false })
      socket.on('error', () => undefined)
      await Promise.race([once(socket, 'open'), once(socket, 'close')])
    }
    await new Promise((resolve) => socket?.send(message, resolve))
  }
  // What was sent before it was read when this is answered, or the connection ends.
  const answered = socket === null ? [] : [once(socket, 'pong'), once(socket, 'close')]
  socket?.ping()
  await Promise.race(answered)
  socket?.terminate()
}

test('a validator survives damaged and oversized HTTP requests, and bytes that are not HTTP', async () => {
  const headers = { 'content-type': 'application/json' }
  const [host, port] = seat.http.split(':')
  const line = Buffer.from('GET /livez HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\n\r\n')
  const post = async (request: Uint8Array): Promise<void> => {
    const body = Buffer.from(request)
    const response = await fetch(`http://${seat.http}/`, { method: 'POST', headers, body })
    await response.arrayBuffer()
  }
  const connect = async (bytes: Uint8Array): Promise<void> => {
    const socket = createConnection({ host, port: Number(port) })
    socket.on('error', () => undefined)
    socket.resume()
    socket.end(bytes)
    // `once` would fail at a reset, which is a fair answer to such bytes.
    await new Promise((resolve) => socket.once('close', resolve))
  }
  const bodies = await sample(requests, 100)
  const damages = await sample(damage, 50)
  await Promise.all([...bodies.map(post), ...damages.map((how) => connect(damaged(line, how)))])
})

test('a validator survives damaged WebSocket messages, as text and as bytes', async () => {
  const bytes = await sample(requests, 100)
  await sendAll('/', [...bytes.map((message) => Buffer.from(message).toString('latin1')), ...bytes])
})

test('a validator survives damaged frames on the binary stream', async () => {
  const frames = await sample(fc.tuple(fc.oneof(...Object.values(clientKinds)), damage), 300)
  await sendAll(
    '/stream',
    frames.flatMap(([frame, how]) => {
      const bytes = codecs.clientFrame.encode(frame)
      return [bytes, damaged(bytes, how)]
    }),
  )
})

test('a validator survives damaged peer messages from a committee member', async () => {
  const keys = await loadValidatorKeys(
    join(dirname(testnet.seat(0, 1).configFile), 'validator.key'),
  )
  const member = await startRawPeer(keys.peerSeed.reveal(), computeNetworkId(testnet.genesis))
  const { peers: book } = await loadAddressBook(join(testnet.folder, 'peers.json'))
  const { address = '' } = book.find(({ validator }) => validator === 0) ?? {}
  const connection = await dial(member, address)
  const messages = await sample(fc.tuple(arbitraries.peerMessage, damage, fc.boolean()), 500)
  let sent = 0
  for (const purpose of PURPOSES) {
    const stream = await connection.newStream(streamProtocolName(purpose))
    for (const [message, how, isWhole] of messages) {
      const bytes = codecs.peerMessage.encode(message)
      const frame = isWhole ? bytes : damaged(bytes, how)
      if (frame.length === 0) continue
      const prefix = Buffer.alloc(4)
      prefix.writeUInt32BE(frame.length)
      if (!stream.send(Buffer.concat([prefix, frame]))) await stream.onDrain()
      sent++
    }
  }
  await until(`${sent} received frames`, async () => {
    if ((await receivedFrames()) >= sent) return true
    assert.equal(hasEnded, false)
    return false
  })
})

/** Frames that the validator took from its peers. */
async function receivedFrames(): Promise<number> {
  const text = await (await fetch(`http://${seat.http}/metrics`)).text()
  const series = text.matchAll(/^shardnet_network_received_frames_total\{[^}]*\} (\d+)$/gm)
  return [...series].reduce((sum, [, count]) => sum + Number(count), 0)
}
