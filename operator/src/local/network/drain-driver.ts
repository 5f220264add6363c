import type { GenesisTrust } from '@shardnet/client/proofs'
import { parseGenesis } from '@shardnet/node/config'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { readFile } from 'node:fs/promises'
import type { ProvedDrain } from '../../api/resharding.ts'
import { errorMessage } from '../../common/error-message.ts'
import {
  compareDrains,
  chooseDrainSubmission,
  hasDrainOutcome,
} from '../../plan/resharding/drain.ts'
import { toProvedDrain, WAITS_FOR_MAX } from '../../plan/resharding/validator-reports.ts'
import type { SignedRequest } from '../state/testnet-state.ts'
import type { ValidatorSet } from '../processes/validator-set.ts'

/** The inputs of a `DrainDriver`: the genesis file, and the callback for proved drains. */
export interface DrainContext {
  readonly genesisFile: string
  /** Called with each newly proved drain state of shard 0, which the callee has to store. */
  readonly onProved: (drain: ProvedDrain) => void
}

/** A generation's signed drain request, with its progress so far. */
export interface DrainState {
  readonly signed: SignedRequest
  readonly proved: ProvedDrain | undefined
  /** The status reports of the validators that sit in shard 0. */
  readonly reports: ReturnType<ValidatorSet['reports']>
  readonly timeoutMs: number
}

const SUBMIT_EVERY_MS = 2_000
const ANSWER_MS = 5_000

/**
 * Submits a generation's drain request or its cancellation to shard 0, and proves the outcome. It
 * follows no plan, so an overdue drain is cancelled in a paused testnet too.
 */
export class DrainDriver {
  readonly #context: DrainContext
  #trust: GenesisTrust | undefined
  readonly #proving = new Set<string>()
  /**
   * The number, start time and awaited shards of the current drain attempt. Its timeout restarts
   * when the supervisor does.
   */
  #known = { attempt: 0, sinceMs: 0, waitsFor: [] as readonly number[] }
  #submitted = { transaction: '', atMs: 0 }

  constructor(context: DrainContext) {
    this.#context = context
  }

  /** Returns the shards that shard 0 waits for, or last waited for, in a drain attempt. */
  waitsFor(attempt: number): number[] {
    return attempt === this.#known.attempt ? [...this.#known.waitsFor] : []
  }

  /**
   * Starts the due submission of a drain request or its cancellation, and the proof of its outcome,
   * without waiting for them.
   */
  drive({ signed, proved, reports, timeoutMs }: DrainState): void {
    const { attempt } = signed.request
    if (hasDrainOutcome(attempt, proved)) return
    const nowMs = performance.now()
    if (this.#known.attempt !== attempt) this.#known = { attempt, sinceMs: nowMs, waitsFor: [] }
    let furthest = proved
    for (const { address, report } of reports) {
      const { drain } = report
      if (drain === null || drain.attempt < attempt) continue
      const reported = pickDrainFields(drain)
      if (proved === undefined || compareDrains(reported, proved) > 0) void this.#prove(address)
      if (furthest !== undefined && compareDrains(reported, furthest) < 0) continue
      furthest = reported
      if (drain.waitsFor.length > 0) this.#known.waitsFor = drain.waitsFor.slice(0, WAITS_FOR_MAX)
    }
    const due = chooseDrainSubmission(
      signed.request,
      proved,
      nowMs - this.#known.sinceMs >= timeoutMs,
    )
    if (due === null || reports.length === 0) return
    const transaction = due === 'request' ? signed.transaction : signed.cancel
    const { transaction: last, atMs } = this.#submitted
    if (transaction === last && nowMs < atMs + SUBMIT_EVERY_MS) return
    this.#submitted = { transaction, atMs: nowMs }
    for (const { address } of reports) void submitDrainTransaction(address, transaction)
  }

  async #prove(address: string): Promise<void> {
    if (this.#proving.has(address)) return
    this.#proving.add(address)
    try {
      const { RpcClient } = await import('@shardnet/client/rpc')
      const { verifyDrain } = await import('@shardnet/client/proofs')
      const { createNativeTrust } = await import('@shardnet/node/client')
      const { StopSearch } = await import('../../common/pause-times.ts')
      const { genesisFile, onProved } = this.#context
      this.#trust ??= createNativeTrust(
        parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile),
      )
      // An outcome is final, however old its header is.
      const limits = { timeoutMs: ANSWER_MS, ageMsMax: Number.POSITIVE_INFINITY }
      const client = new RpcClient(address, { timeoutMs: ANSWER_MS })
      const found = await verifyDrain(0, this.#trust, { client, ...limits })
      if (found.kind === 'invalid' || found.drain === null) return
      const drain = toProvedDrain(found.drain)
      const search = new StopSearch(drain.attempt, found.header.height)
      const stoppedAtMs = drain.round === 'decided' ? await search.ask(client) : null
      const waitsFor = this.waitsFor(drain.attempt)
      onProved({ ...drain, waitsFor, ...(stoppedAtMs !== null && { stoppedAtMs }) })
    } catch (error) {
      console.error(`No proof of the drain from ${address}: ${errorMessage(error)}`)
    } finally {
      this.#proving.delete(address)
    }
  }
}

/** Reduces a validator's report of a drain to the fields that the planner reads. */
export function pickDrainFields(
  drain: Pick<ProvedDrain, 'attempt' | 'round' | 'successor'> & {
    readonly overfullShard: number | null
  },
): ProvedDrain {
  const { attempt, round, successor, overfullShard } = drain
  return { attempt, round, successor, ...(overfullShard === null ? {} : { overfullShard }) }
}

async function submitDrainTransaction(address: string, transaction: string): Promise<void> {
  const { extractRpcErrorCode, RpcCallError, RpcClient } = await import('@shardnet/client/rpc')
  try {
    await new RpcClient(address).sendTransaction(bytesOfHex(transaction), { timeoutMs: ANSWER_MS })
  } catch (error) {
    // It is submitted again until shard 0 proves that it took effect, so copies are refused.
    const code = error instanceof RpcCallError ? extractRpcErrorCode(error) : null
    if (code === 'NONCE_TAKEN' || code === 'NONCE_USED') return
    console.error(`The drain request was not accepted by ${address}: ${errorMessage(error)}`)
  }
}
