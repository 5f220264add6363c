import { type Answer, Poller } from '@shardnet/node/observe'
import { isDeepStrictEqual } from 'node:util'

/** The fields of a validator's `shardnet_status` that a resharding needs. */
export type ValidatorReport = Pick<
  Answer,
  'shard' | 'accounts' | 'drain' | 'standby' | 'inherited' | 'votesFromEpoch'
> & {
  /**
   * Whether the validator is ready, as `/readyz` would report it. One that has inherited a state
   * also needs a block that can hold transactions.
   */
  readonly isReady: boolean
  /** The Unix milliseconds of that block, if the validator had it. */
  readonly resumedAtMs?: number | undefined
}

/** Minimum time between two status requests to one validator. */
export const PROBE_EVERY_MS = 200
/** The same for a validator that only waits for others to reach standby. */
const WAITING_PROBE_EVERY_MS = 1_000
const OBSTACLE_AFTER_MS = 8_000

/** Polls one validator's status. Nobody awaits a request, so a frozen validator blocks nothing. */
export class StatusProbe {
  /**
   * A validator's latest polled status; null before the first answer, and when the last request got
   * none.
   */
  report: ValidatorReport | null = null
  /** Whether the validator executed no transaction between its last two answers. */
  isIdle = false
  readonly #poller = new Poller()
  readonly #address: string
  readonly #onChange: () => void
  #isAsking = false
  #askedAtMs = Number.NEGATIVE_INFINITY
  /** The number of executed transactions in the last answer. */
  #results: number | undefined
  /** The time at which the phase of the validator's standby last changed. */
  #changedAtMs = 0
  #resumed: { readonly resumedAtMs?: number } | null = null

  constructor(address: string, onChange: () => void) {
    this.#address = address
    this.#onChange = onChange
  }

  /**
   * The reason why a successor's validator has not reached standby, such as the progress of its
   * copy of the state; null in its first 8 s, in which a normal start passes through many reasons.
   */
  get obstacle(): string | null {
    const standby = this.report?.standby
    const hasLasted = performance.now() - this.#changedAtMs >= OBSTACLE_AFTER_MS
    return standby?.phase === 'connecting' && hasLasted ? standby.waitsFor : null
  }

  /**
   * Requests a validator's status, unless a request is in flight or was just sent.
   * @param isStandby whether a resharding waits for its new validators. Those that stand by and
   * those that serve are then asked less often, which leaves the cores to those that start.
   */
  async ask(isStandby: boolean): Promise<void> {
    const nowMs = performance.now()
    const isAwaited = this.report === null || this.report.standby?.phase === 'connecting'
    const everyMs = isStandby && !isAwaited ? WAITING_PROBE_EVERY_MS : PROBE_EVERY_MS
    if (this.#isAsking || nowMs < this.#askedAtMs + everyMs) return
    this.#isAsking = true
    this.#askedAtMs = nowMs
    const report = await this.#read()
    const isNews = !isDeepStrictEqual(report, this.report)
    if (report?.standby?.phase !== this.report?.standby?.phase)
      this.#changedAtMs = performance.now()
    this.report = report
    this.#isAsking = false
    if (isNews) this.#onChange()
  }

  async #read(): Promise<ValidatorReport | null> {
    const address = this.#address
    await this.#poller.poll([{ name: address, address }])
    const answer = this.#poller.latestAnswer(address)
    this.isIdle = answer !== undefined && answer.counters.results === this.#results
    this.#results = answer?.counters.results
    if (answer === undefined) return null
    const { shard, accounts, drain, standby, inherited, votesFromEpoch, notReady } = answer
    if (inherited !== null) this.#resumed ??= await this.#fetchResumed(answer.committedHeight)
    return {
      ...this.#resumed,
      shard,
      accounts,
      drain,
      standby,
      inherited,
      votesFromEpoch,
      isReady: notReady === null && (inherited === null || this.#resumed !== null),
    }
  }

  async #fetchResumed(height: number) {
    const { RpcClient } = await import('@shardnet/client/rpc')
    const { fetchResumeTime } = await import('../../common/pause-times.ts')
    return fetchResumeTime([{ height, client: new RpcClient(this.#address) }])
  }
}
