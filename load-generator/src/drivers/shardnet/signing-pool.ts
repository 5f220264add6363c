import { createAccountSeeder } from '@shardnet/client/genesis'
import { Tinypool } from 'tinypool'
import { LoadError, type LoadNetwork } from '../../common/network.ts'
import {
  isPlannedDeal,
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
  type PlanRows,
} from './plan-row.ts'
import type { EncodedJob, SignedFor, SigningJob, SigningSettings, Unsigned } from './signing-job.ts'
import { computePayloadBytesMax, type Workload } from '../../workload/workload.ts'

const WORKER_FILE = new URL('./signing-worker.ts', import.meta.url)
/** The jobs queued at each worker, so that it never waits for a busy main thread. */
const JOBS_PER_WORKER = 16
const ENCODED_PER_JOB = 256
const SEED_BYTES = 32

/** Signs planned transactions in worker threads, so that signing never delays a send. */
export class SigningPool {
  readonly #network: LoadNetwork
  readonly #pool: Tinypool
  #failure: Error | null = null

  constructor(network: LoadNetwork, workload: Workload, workers: number) {
    this.#network = network
    this.#pool = new Tinypool({
      filename: WORKER_FILE.href,
      name: 'sign',
      workerData: buildSigningSettings(network, workload),
      minThreads: workers,
      maxThreads: workers,
      concurrentTasksPerWorker: JOBS_PER_WORKER,
    })
    // A worker that could not start had no job to reject: closing the pool rejects those that wait.
    this.#pool.on('error', (error: Error) => {
      this.#failure ??= error
      void this.close()
    })
  }

  /**
   * Signs planned transactions in a worker thread, and returns their bytes concatenated.
   * @throws {LoadError} when a worker failed, or the pool was closed meanwhile.
   */
  sign(rows: PlanRows, signedFor: SignedFor): Promise<Uint8Array<ArrayBuffer>> {
    return this.#run(createSigningJob(rows, this.#network, signedFor))
  }

  /**
   * Signs encoded transactions in worker threads, and returns the bytes of each.
   * @throws {LoadError} like `sign`.
   */
  async signEncoded(all: readonly Unsigned[], signedFor: SignedFor): Promise<Uint8Array[]> {
    const network = { networkId: signedFor.networkId, shards: signedFor.shards }
    const jobs = Array.from({ length: Math.ceil(all.length / ENCODED_PER_JOB) }, async (_, job) => {
      const unsigned = all.slice(job * ENCODED_PER_JOB, (job + 1) * ENCODED_PER_JOB)
      const payers = unsigned.map(({ payer }) => payer)
      const seeds = deriveSeeds(payers, this.#network)
      const bytes = await this.#run({ network, unsigned, seeds })
      let offset = 0
      return unsigned.map(({ transaction }) =>
        bytes.subarray(offset, (offset += transaction.length)),
      )
    })
    return (await Promise.all(jobs)).flat()
  }

  async #run(job: SigningJob | EncodedJob): Promise<Uint8Array<ArrayBuffer>> {
    try {
      if (this.#failure !== null) throw this.#failure
      // Tinypool takes a list, but infers its type from another overload of `postMessage`.
      return await this.#pool.run(job, { transferList: [job.seeds.buffer] as never })
    } catch (error) {
      throw new LoadError('signing', 'a signing worker exited', { cause: this.#failure ?? error })
    }
  }

  async close(): Promise<void> {
    await this.#pool.destroy()
  }
}

/**
 * Makes a worker's job of signing planned transactions, with the key seeds of their payers in the
 * genesis of `network`.
 */
export function createSigningJob(
  rows: PlanRows,
  network: LoadNetwork,
  { networkId, shards }: SignedFor,
): SigningJob {
  const payers: number[] = []
  for (let i = 0; i < rows.length / PLAN_COLUMNS; i++) {
    payers.push(readPlannedTransactionField(rows, i, planColumn.payer))
    if (isPlannedDeal(rows, i)) payers.push(readPlannedTransactionField(rows, i, planColumn.payee))
  }
  return { network: { networkId, shards }, rows, seeds: deriveSeeds(payers, network) }
}

function deriveSeeds(payers: readonly number[], { genesisSeed, accounts }: LoadNetwork) {
  const seedOf = createAccountSeeder(genesisSeed)
  const seeds = new Uint8Array(payers.length * SEED_BYTES)
  for (const [at, account] of payers.entries()) {
    const seed = seedOf(Math.floor(account / accounts.perShard), account % accounts.perShard)
    seeds.set(seed, at * SEED_BYTES)
  }
  return seeds
}

export function buildSigningSettings(network: LoadNetwork, workload: Workload): SigningSettings {
  const accountTable = new SharedArrayBuffer(network.accountTable.length)
  new Uint8Array(accountTable).set(network.accountTable)
  return {
    accountTable,
    payloadBytesMax: computePayloadBytesMax(workload),
    fee: workload.fee,
    seed: workload.seed,
  }
}
