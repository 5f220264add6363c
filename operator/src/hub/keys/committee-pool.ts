import {
  committeeKeysOf,
  type Genesis,
  networkIdOf,
  provenCommittee,
  Secret,
  unprovenCommittee,
  type ValidatorKeys,
} from '@shardnet/node/config'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { on } from 'node:events'
import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'

/** The input of one worker. The network id depends on the keys of all workers and is sent later. */
export interface CommitteeJob {
  /** The root secret in hexadecimal. */
  readonly rootSecret: string
  readonly shards: readonly number[]
  readonly validatorsPerShard: number
}

export type Committee = Genesis['committees'][number]

/** Consumes the committees with their proofs of possession, in shard order. */
type CommitteesUse<Result> = (networkId: Hash, proven: AsyncIterable<Committee>) => Promise<Result>

/** Starting a worker costs as much as the keys and proofs of a few hundred validators. */
const VALIDATORS_PER_THREAD_MIN = 500
const THREADS_MAX = 8

/** The heap limit of a worker, without which key derivation leaves 50 MB of garbage in each. */
export const THREAD_MEMORY = { maxYoungGenerationSizeMb: 4 }

/**
 * Derives the keys and proofs of possession of all committees in a worker pool; each validator
 * takes about 2 ms of CPU time. Committees are streamed to `use`, because those of the largest
 * network take 20 MB.
 */
export async function buildCommittees<Result>(
  draft: Genesis,
  rootSecret: string,
  use: CommitteesUse<Result>,
): Promise<Result> {
  const { shards, validatorsPerShard } = draft
  const numbers = Array.from({ length: shards }, (_, shard) => shard)
  const worthwhile = Math.ceil((shards * validatorsPerShard) / VALIDATORS_PER_THREAD_MIN)
  const size = Math.min(availableParallelism(), THREADS_MAX, shards, worthwhile)
  const jobs = Array.from({ length: size }, (_, index) => {
    const mine = numbers.filter((shard) => shard % size === index)
    return { rootSecret, shards: mine, validatorsPerShard }
  })
  const [only] = jobs
  if (only !== undefined && size === 1) {
    const [committees, prove] = await deriveCommittees(only)
    const networkId = networkIdOf({ ...draft, committees })
    return use(networkId, prove(networkId))
  }
  const pool = jobs.map((job) => new CommitteeWorker(job))
  try {
    const networkId = await networkIdBy(pool, draft)
    return await use(networkId, provenBy(pool, networkId, shards))
  } finally {
    await Promise.all(pool.map((worker) => worker.terminate()))
  }
}

async function networkIdBy(pool: readonly CommitteeWorker[], draft: Genesis): Promise<Hash> {
  const unproven = await Promise.all(pool.map((worker) => worker.committees()))
  const committees = unproven.flat().sort((one, other) => one.shard - other.shard)
  return networkIdOf({ ...draft, committees })
}

/** Shards are assigned to workers round robin, and each worker answers in shard order. */
async function* provenBy(
  pool: readonly CommitteeWorker[],
  networkId: Hash,
  shards: number,
): AsyncGenerator<Committee> {
  for (const worker of pool) worker.prove(networkId)
  for (let shard = 0; shard < shards; shard++) {
    const worker = must(pool[shard % pool.length], 'each shard has a thread')
    yield await worker.nextProven()
  }
}

/** One worker thread, with a queue of its messages. */
class CommitteeWorker {
  readonly #worker: Worker
  readonly #answers: AsyncIterator<unknown[], undefined>

  constructor(workerData: CommitteeJob) {
    const file = new URL('committee-worker.ts', import.meta.url)
    this.#worker = new Worker(file, { workerData, resourceLimits: THREAD_MEMORY })
    this.#answers = on(this.#worker, 'message', { close: ['exit'] })
  }

  async committees(): Promise<readonly Committee[]> {
    return (await this.#next()) as readonly Committee[]
  }

  prove(networkId: Hash): void {
    this.#worker.postMessage(networkId, [])
  }

  async nextProven(): Promise<Committee> {
    return (await this.#next()) as Committee
  }

  async terminate(): Promise<void> {
    await this.#worker.terminate()
  }

  async #next(): Promise<unknown> {
    const { value } = await this.#answers.next()
    return must(value, 'a worker answers before it ends')[0]
  }
}

/**
 * The work of one thread: its committees without proofs, and a generator that adds the proofs once
 * the network id is known. It yields to the event loop after each committee, because native key
 * memory is freed only then.
 */
export async function deriveCommittees(
  job: CommitteeJob,
): Promise<readonly [Committee[], (networkId: Hash) => AsyncGenerator<Committee>]> {
  const { rootSecret, shards, validatorsPerShard } = job
  const secret = new Secret(new Uint8Array(Buffer.from(rootSecret, 'hex')))
  const seats: { readonly shard: number; readonly keys: ValidatorKeys[] }[] = []
  for (const shard of shards) {
    seats.push({ shard, keys: committeeKeysOf(secret, shard, validatorsPerShard) })
    await setImmediate()
  }
  return [
    seats.map(({ shard, keys }) => unprovenCommittee(keys, shard)),
    async function* prove(networkId) {
      for (const { shard, keys } of seats) {
        yield provenCommittee(keys, shard, networkId)
        await setImmediate()
      }
    },
  ]
}
