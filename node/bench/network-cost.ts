import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { generateKeyPairSync } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { domainHash, must } from '@shardnet/protocol/primitives'
import type { Committee } from '@shardnet/protocol/wire'
import { PeerNetwork } from '../src/host/network/peer-network.ts'

const RECEIVER = { shard: 0, validator: 1 }
const FRAME_BYTES = 262_144
const FRAMES = 200

interface Setup {
  readonly seeds: readonly string[]
  readonly committees: readonly Committee[]
}

/**
 * Microseconds of CPU time, at both ends together, for a kilobyte in frames of 256 KiB between two
 * processes on loopback. The link is authenticated, encrypted and multiplexed as between
 * validators.
 */
export async function measureNetworkCost(): Promise<number> {
  const setup = createSetup()
  const child = fork(fileURLToPath(import.meta.url))
  try {
    child.send(setup)
    const [{ address }] = await answerOf<{ address: string }>(child)
    const network = networkOf(setup, 0, [{ ...RECEIVER, address }])
    network.onFrame(() => undefined)
    await network.start()
    try {
      return await sendFrames(network, child)
    } finally {
      await network.stop()
    }
  } finally {
    child.disconnect()
  }
}

async function sendFrames(network: PeerNetwork, child: ChildProcess): Promise<number> {
  // The handshake is not measured.
  const connected = answerOf(child)
  network.send(RECEIVER, 'consensus', new Uint8Array(1))
  await connected
  const frame = new Uint8Array(FRAME_BYTES).fill(7)
  const before = process.cpuUsage()
  const received = answerOf<{ cpuMicroseconds: number }>(child)
  for (let sent = 0; sent < FRAMES;) {
    if (network.send(RECEIVER, 'data', frame)) sent++
    else await pause(1)
    if (sent % 64 === 0) await new Promise(setImmediate)
  }
  const [{ cpuMicroseconds }] = await received
  const { user, system } = process.cpuUsage(before)
  return (user + system + cpuMicroseconds) / ((FRAMES * FRAME_BYTES) / 1_000)
}

function answerOf<T>(child: ChildProcess): Promise<[T]> {
  // What our own child process sends is ours.
  return once(child, 'message') as Promise<[T]>
}

function createSetup(): Setup {
  const pairs = [0, 1].map(() => {
    const { privateKey, publicKey } = generateKeyPairSync('ed25519')
    const seed = privateKey.export({ format: 'der', type: 'pkcs8' }).subarray(-32).toString('hex')
    return {
      seed,
      peerKey: publicKey.export({ format: 'der', type: 'spki' }).subarray(-32).toString('hex'),
    }
  })
  const members = pairs.map(({ peerKey }) => ({ blsKey: '00'.repeat(48), peerKey }))
  return { seeds: pairs.map(({ seed }) => seed), committees: [{ shard: 0, epoch: 0, members }] }
}

function networkOf(
  setup: Setup,
  validator: number,
  addressBook: { shard: number; validator: number; address: string }[],
) {
  return new PeerNetwork({
    self: { shard: 0, validator },
    peerSeed: Buffer.from(must(setup.seeds[validator], 'both ends have a seed'), 'hex'),
    networkId: domainHash('bench/network', new Uint8Array(0)),
    committees: setup.committees,
    listen: { host: '127.0.0.1', port: 0 },
    addressBook,
  })
}

/** The child process: reports the first frame, and its CPU time from there to the last one. */
async function receive(): Promise<void> {
  const [setup] = (await once(process, 'message')) as [Setup]
  const network = networkOf(setup, 1, [])
  let left = FRAMES
  let before = process.cpuUsage()
  network.onFrame((_from, purpose) => {
    if (purpose === 'consensus') {
      before = process.cpuUsage()
      process.send?.('connected')
    } else if (--left === 0) {
      const { user, system } = process.cpuUsage(before)
      process.send?.({ cpuMicroseconds: user + system })
    }
  })
  await network.start()
  process.once('disconnect', () => process.exit(0))
  const { host, port } = network.listenAddress
  process.send?.({ address: `${host}:${port}` })
}

if (import.meta.main) await receive()
