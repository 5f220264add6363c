/**
 * Reads the validators' use of resources during a run.
 *
 * A client sees that a testnet is slow, but not why. So the engine (`engine/measure.ts`) has the
 * validators' Prometheus metrics read at intervals during a run. `scrape.ts` fetches them, and
 * `reading.ts` picks the totals that the analysis needs. Each reading also has the processor time
 * of the generator and, if all validators are on loopback, of the whole machine, so that the
 * analysis can estimate the share of other programs.
 *
 * Reading must not disturb the run. Of more than 64 validators an evenly spread sample is read, and
 * a validator that does not answer within three seconds is left out of that reading. While a run is
 * paused for a resharding, polling stops. It goes on with the validators that serve afterwards.
 */
import type { Target } from '@shardnet/node/follow'
import { cpus } from 'node:os'
import { mergeValidatorAddresses } from '../common/network.ts'
import { extractValidatorReading, type Reading, type ValidatorReading } from './reading.ts'
import { scrapeMetrics } from './scrape.ts'

/** The maximum number of validators that are read. An even sample stands for a larger testnet. */
const SAMPLE_MAX = 64
const SCRAPE_TIMEOUT_MS = 3_000
const READINGS_MAX = 720
/** The wait before a successor's metrics are read, so that its first commits are not delayed. */
const AFTER_PAUSE_MS = 1_000

export class MetricsWatch {
  #targets: readonly Target[]
  #stage = 0
  #everyMs = 0
  #isSuspended = false
  readonly #elapsedMs: () => number
  readonly #listTargets: () => readonly Target[]
  readonly #readings: Reading[] = []
  readonly #abort = new AbortController()
  readonly #isOneMachine: boolean
  #timer: NodeJS.Timeout | undefined
  #turn: Promise<void> = Promise.resolve()

  /**
   * Creates a poller of the validators' metrics.
   * @param listTargets lists the latest addresses of the present stage's validators.
   */
  constructor(
    targets: readonly Target[],
    elapsedMs: () => number,
    listTargets: () => readonly Target[],
  ) {
    this.#listTargets = listTargets
    this.#targets = sampleTargets(targets)
    this.#elapsedMs = elapsedMs
    this.#isOneMachine = targets.every(isLoopbackTarget)
  }

  /** Whether all validators are on loopback, and so share this machine with the generator. */
  get isOneMachine(): boolean {
    return this.#isOneMachine
  }

  get readings(): readonly Reading[] {
    return this.#readings
  }

  /** Reads the validators' metrics now, and then every `everyMs`. */
  start(everyMs: number): void {
    this.#everyMs = everyMs
    this.read()
    this.#timer = setInterval(() => this.read(), everyMs)
  }

  /**
   * Reads the validators' metrics once more when a resharding pause begins, and suspends polling.
   */
  suspend(): void {
    clearInterval(this.#timer)
    this.read()
    this.#isSuspended = true
  }

  /**
   * Resumes polling the metrics shortly after a resharding pause, with the successor's validators
   * if `targets` is given.
   */
  resume(targets: readonly Target[] | null): void {
    this.#isSuspended = false
    this.#timer = setTimeout(() => this.start(this.#everyMs), AFTER_PAUSE_MS)
    if (targets === null) return
    if (this.#targets.length > 0) this.#targets = sampleTargets(targets)
    this.#stage += 1
  }

  /**
   * Queues one more reading of the validators' metrics after those in progress. Does nothing while
   * polling is suspended.
   */
  read(): void {
    if (this.#isSuspended) return
    // The sample stays the same, because readings are compared by position.
    const targets = mergeValidatorAddresses(this.#targets, this.#listTargets()).slice(
      0,
      this.#targets.length,
    )
    const stage = this.#stage
    this.#turn = this.#turn.then(() => this.#readAll(targets, stage))
  }

  /** Stops polling the validators' metrics, takes a last reading, and returns all readings. */
  async stop(): Promise<readonly Reading[]> {
    clearInterval(this.#timer)
    this.read()
    await this.#turn
    return this.#readings
  }

  /** Stops polling at once, and aborts the requests in progress. */
  close(): void {
    clearInterval(this.#timer)
    this.#abort.abort()
  }

  async #readAll(targets: readonly Target[], stage: number): Promise<void> {
    if (this.#abort.signal.aborted || this.#readings.length >= READINGS_MAX) return
    const atMs = this.#elapsedMs()
    const { user, system } = process.cpuUsage()
    const machineCpuSeconds = this.#isOneMachine ? readMachineCpuSeconds() : null
    const validators = await Promise.all(targets.map((target) => this.#readOne(target)))
    const generatorCpuSeconds = (user + system) / 1e6
    const cpu = { generatorCpuSeconds, machineCpuSeconds }
    this.#readings.push({ atMs, stage, validators, polled: targets, ...cpu })
  }

  /** Reads one validator's metrics; null if it does not answer. */
  async #readOne(target: Target): Promise<ValidatorReading | null> {
    const signal = AbortSignal.any([this.#abort.signal, AbortSignal.timeout(SCRAPE_TIMEOUT_MS)])
    try {
      const scrape = await scrapeMetrics(target.httpAddress, signal)
      return { ...extractValidatorReading(target, scrape), answeredMs: this.#elapsedMs() }
    } catch {
      return null
    }
  }
}

function sampleTargets(targets: readonly Target[]): readonly Target[] {
  if (targets.length <= SAMPLE_MAX) return targets
  return Array.from({ length: SAMPLE_MAX }, (_, i) => {
    return targets[Math.floor((i * targets.length) / SAMPLE_MAX)]
  }).filter((target) => target !== undefined)
}

function isLoopbackTarget({ httpAddress }: Target): boolean {
  return /^(127\.\d+\.\d+\.\d+|localhost|\[::1\]):\d+$/.test(httpAddress)
}

function readMachineCpuSeconds(): number {
  let milliseconds = 0
  for (const { times } of cpus()) milliseconds += times.user + times.nice + times.sys + times.irq
  return milliseconds / 1_000
}
