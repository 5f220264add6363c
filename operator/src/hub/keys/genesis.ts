/**
 * Makes the genesis of a generation in the hub. The other files of this folder keep the root
 * Secret, coordinate ceremonies and sign the owner's orders.
 *
 * With a dealer, the validators' keys derive from the testnet's root Secret (`root-secret.ts`), so
 * equal inputs give the same genesis, and a deleted ConfigMap can be built again. Thousands of keys
 * take seconds, in which the main thread has to renew the lease. The work therefore runs in a
 * worker thread, which compresses the genesis piece by piece. It is one thread, because each takes
 * 35 MiB of the operator's memory. The Testnet controller gets a genesis through
 * `genesis-cache.ts`.
 *
 * Without a dealer, this file builds the parameters of a ceremony instead. `key-coordinator.ts`
 * holds the ceremony and later registers the keys of new disks, and `key-coordinators.ts` keeps a
 * testnet's coordinators. A ceremony's genesis cannot be built again, so `genesis-copy.ts` stores
 * it a second time.
 *
 * The root Secret also yields the validators' tokens and the owner's key, with which
 * `drain-orders.ts` signs the request and the cancel of a resharding.
 */
import {
  deriveCommitteeKeys,
  deriveDataSecret,
  draftGenesis,
  type Genesis,
  computeNetworkId,
  buildProvenCommittee,
  Secret,
  type TokenSecrets,
  buildUnprovenCommittee,
  type ValidatorKeys,
} from '@shardnet/node/config'
import type { Hash } from '@shardnet/protocol/primitives'
import { createHmac } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setImmediate } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { createGzip } from 'node:zlib'
import type { Alloc } from '../../api/evm.ts'
import { loadGenesisInputs } from '../../keys/genesis-inputs.ts'
import { packCeremonyGenesis, type NetworkGenesis } from '../../objects/genesis-config-map.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'

/** Limits the genesis worker's young generation, where keys would leave 50 MB of garbage. */
const THREAD_MEMORY = { maxYoungGenerationSizeMb: 4 }

/** The inputs of a genesis. Equal inputs give the same genesis, so building it can be retried. */
export interface GenesisJob {
  readonly network: NetworkPlan
  /** The initial accounts of a testnet's Ethereum chains: the Testnet's `genesis.evm.alloc`. */
  readonly alloc?: Alloc | undefined
  /** The root secret in hexadecimal. */
  readonly rootSecret: string
  readonly instance: string
  readonly cacheFolder: string
}

/**
 * Derives the secrets for the tokens of one shard's validators. `admin` is specific to the shard,
 * and `data` is the same for all shards.
 */
export function deriveTokenSecrets(rootSecret: Secret, shard: number): TokenSecrets {
  const root = rootSecret.reveal()
  const admin = createHmac('sha256', root).update(`shardnet/admin/${shard}`).digest('hex')
  return { admin, data: deriveDataSecret(root) }
}

/**
 * Builds a genesis in a worker thread: thousands of keys take seconds, during which the main thread
 * has to renew the lease.
 */
export function buildGenesisInWorker(job: GenesisJob): Promise<NetworkGenesis> {
  return new Promise((resolve, reject) => {
    const file = new URL('genesis-worker.ts', import.meta.url)
    const worker = new Worker(file, { workerData: job, resourceLimits: THREAD_MEMORY })
    worker.once('message', (built: NetworkGenesis) => resolve(built))
    worker.once('error', reject)
    worker.once('exit', (code) => reject(new Error(`the genesis worker exited with code ${code}`)))
  })
}

/** Builds the account table and the gzipped genesis, or without a dealer its parameters. */
export async function buildGenesis(job: GenesisJob): Promise<NetworkGenesis> {
  const { network, alloc, rootSecret, instance, cacheFolder } = job
  const { stated } = await loadGenesisInputs(network, alloc, cacheFolder)
  const secret = new Secret(new Uint8Array(Buffer.from(rootSecret, 'hex')))
  const draft = draftGenesis({ ...stated, instance, rootSecret: secret })
  if (network.keys !== undefined) return packCeremonyGenesis(network, draft)
  // Yield after each committee: the native memory of its keys is freed only between turns of the
  // event loop.
  const keys: ValidatorKeys[][] = []
  for (let shard = 0; shard < draft.shards; shard++) {
    keys.push(deriveCommitteeKeys(secret, shard, draft.validatorsPerShard))
    await setImmediate()
  }
  const networkId = computeNetworkId({ ...draft, committees: keys.map(buildUnprovenCommittee) })
  const genesis = await pipeline(streamGenesisJson(draft, keys, networkId), createGzip(), buffer)
  return { network, networkId, ownerKey: draft.ownerKey, genesis }
}

/**
 * Streams the JSON of a genesis, one committee at a time, so that it is never in memory as a whole.
 * That of the largest network has 19 MB.
 */
async function* streamGenesisJson(
  { committees: _none, ...draft }: Genesis,
  keys: readonly (readonly ValidatorKeys[])[],
  networkId: Hash,
): AsyncGenerator<string> {
  yield `${JSON.stringify(draft).slice(0, -1)},"committees":[`
  for (const [shard, seats] of keys.entries()) {
    yield (shard === 0 ? '' : ',') + JSON.stringify(buildProvenCommittee(seats, shard, networkId))
    await setImmediate()
  }
  yield ']}\n'
}
