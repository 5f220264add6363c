import { randomBytes } from 'node:crypto'
import { hexOf, must, type Hash } from '@shardnet/protocol/primitives'
import type { Committee } from '@shardnet/protocol/wire'
import { loadNodeSetup } from '../src/config/node-setup.ts'
import { ProvenKeys } from '../src/config/proven-keys.ts'
import { peerKeyOfSeed } from '../src/config/validator-keys.ts'
import { PeerNetwork } from '../src/host/network/peer-network.ts'

const WARM_UP_CALLS = 20
const MEASURED_CALLS = 50
const FRAME_BYTES = 1_000

/**
 * Milliseconds of CPU time for a validator's first contact with another shard: checking the proofs
 * of possession of one committee, and a connection with its handshake (both ends).
 * @param configFile as returned by `saveLargeNetwork`.
 */
export async function measureFirstContacts(configFile: string) {
  const { config, genesis, networkId } = await loadNodeSetup(configFile)
  const before = process.cpuUsage()
  new ProvenKeys(genesis, networkId, config.genesisFile).checkAtStart(config.shard)
  const committeeProofsMs = millisecondsSince(before)
  return { committeeProofsMs, foreignHandshakeMs: await measureHandshake(networkId) }
}

/** Validators of other shards send one frame each to the same receiver, all in this process. */
async function measureHandshake(networkId: Hash): Promise<number> {
  const seeds = Array.from({ length: 1 + WARM_UP_CALLS + MEASURED_CALLS }, () => randomBytes(32))
  const committees = seeds.map((seed, shard): Committee => {
    return { shard, epoch: 0, members: [{ blsKey: '', peerKey: hexOf(peerKeyOfSeed(seed)) }] }
  })
  const listen = { host: '127.0.0.1', port: 0 }
  const networks = seeds.map((peerSeed, shard) => {
    const self = { shard, validator: 0 }
    return new PeerNetwork({ self, peerSeed, networkId, committees, listen, addressBook: [] })
  })
  let arrival = Promise.withResolvers<void>()
  const call = async (caller: PeerNetwork): Promise<void> => {
    const { host, port } = must(networks[0], 'a receiver').listenAddress
    arrival = Promise.withResolvers()
    caller.updateAddressBook([{ shard: 0, validator: 0, address: `${host}:${port}` }])
    caller.send({ shard: 0, validator: 0 }, 'crossshard', new Uint8Array(FRAME_BYTES))
    await arrival.promise
  }
  try {
    for (const network of networks) {
      network.onFrame(() => arrival.resolve())
      await network.start()
    }
    for (const caller of networks.slice(1, -MEASURED_CALLS)) await call(caller)
    const before = process.cpuUsage()
    for (const caller of networks.slice(-MEASURED_CALLS)) await call(caller)
    return millisecondsSince(before) / MEASURED_CALLS
  } finally {
    await Promise.all(networks.map((network) => network.stop()))
  }
}

function millisecondsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}
