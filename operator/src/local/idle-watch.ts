import { durationMs } from '@shardnet/load-generator/schema'
import { catalogue, parseMetrics } from '@shardnet/node/metrics'
import type { Testnet } from '../api/testnet.ts'
import type { ValidatorStatus } from './state/testnet-status.ts'

const ANSWER_MS = 2_000
const POLLS_PER_TIME = 5
const POLL_EVERY_MS_MAX = 30_000

/**
 * Measures how long a local testnet has executed no transaction. It polls only if `idleAfter` is
 * set.
 */
export class IdleWatch {
  #busyAtMs = performance.now()
  #results = 0

  /** Milliseconds since the last poll that found a new transaction, or since the start. */
  idleMs(): number {
    return performance.now() - this.#busyAtMs
  }

  /** Polls one validator of each shard. Returns the milliseconds until the next poll. */
  async poll({ spec }: Testnet, validators: readonly ValidatorStatus[]): Promise<number> {
    if (spec.idleAfter === undefined) return Number.POSITIVE_INFINITY
    const ready = validators.filter(({ state }) => state === 'running')
    const endpoints = new Map(ready.map(({ shard, httpAddress }) => [shard, httpAddress]))
    const counts = await Promise.all([...endpoints.values()].map(resultsOf))
    const results = counts.reduce((sum, count) => sum + count, 0)
    // A silent or lagging validator reports less, so only an increase counts.
    if (results > this.#results) this.#busyAtMs = performance.now()
    this.#results = Math.max(results, this.#results)
    return Math.min(POLL_EVERY_MS_MAX, durationMs(spec.idleAfter) / POLLS_PER_TIME)
  }
}

/** Transactions that a validator has executed since its start; 0 when it does not answer. */
async function resultsOf(httpAddress: string): Promise<number> {
  try {
    const response = await fetch(`http://${httpAddress}/metrics`, {
      signal: AbortSignal.timeout(ANSWER_MS),
    })
    // A block of an idle shard adds no result.
    return parseMetrics(await response.text()).total(catalogue.results.name)
  } catch {
    return 0 // It may be restarting: the next look tells.
  }
}
