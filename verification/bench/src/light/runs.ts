import { PROJECT_ROOT } from '@shardnet/cli'
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { BenchError } from '../bench-error.ts'
import { benchHome, mustBeLinux, VALIDATORS } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import { buildCometbft, withCometbft } from '../peers/cometbft-network.ts'
import { CometbftOpenLoad } from '../peers/cometbft-open-load.ts'
import { settingsText } from '../peers/cometbft-settings.ts'
import { OUR_SYSTEM } from '../peers/round.ts'
import { meanPssMegabytes } from '../process-readings.ts'
import { cellText } from '../cell-text.ts'
import { OTHERS_SHARE_MAX, type Timing } from '../window.ts'
import {
  backlogOf,
  type LoadOutcome,
  type Reading,
  type RunningSystem,
  sampledDuring,
  UNMEASURED,
  usageOf,
} from './reading.ts'
import { runStart, withShardnet } from './shardnet-system.ts'
import { BASELINE, type NetworkTrial, type Trial } from './trials.ts'

/** The load generator's own limit: a later sending makes latency its figure, not the system's. */
const LATENESS_P99_MAX_MS = 100
const START_SECONDS = 30
/**
 * A process that falls idle first collects the garbage of its start, and a sleeping shard makes a
 * block every 9 s.
 */
const IDLE_TIMING: Timing = { warmUpMs: 45_000, windowMs: 45_000 }

/** Runs trials of either system in one pair, and reports what makes their figures unreliable. */
export class TrialRunner {
  readonly #context: BenchContext
  readonly #timing: Timing
  readonly #cometbft: string | null

  /** Builds and warms up what these trials need. @throws {InputError} without Linux or Go. */
  static async prepare(
    context: BenchContext,
    trials: readonly Trial[],
    byDefault: Timing,
  ): Promise<TrialRunner> {
    const { signal, note, baseline } = context
    mustBeLinux()
    note('file system', (await benchHome()).fileSystem)
    note(BASELINE, baseline?.commit ?? 'none was given (--against)')
    const needsCometbft = trials.some(({ kind }) => kind === 'cometbft')
    const cometbft = needsCometbft ? await buildCometbft(signal) : null
    const runner = new TrialRunner(context, { ...byDefault, ...context.options }, cometbft)
    if (context.repetition === 1) await runner.#fillCaches(trials)
    return runner
  }

  private constructor(context: BenchContext, timing: Timing, cometbft: string | null) {
    this.#context = context
    this.#timing = timing
    this.#cometbft = cometbft
  }

  /**
   * Starts a network, warms it up and measures it at a rate, and appends the reading to the table.
   * A rate of 0 is an idle network; without a rate only the start is measured.
   */
  async run(trial: Trial, rate: number | null): Promise<Reading> {
    const reading = await this.#read(trial, rate)
    const { repetition: pair, tables } = this.#context
    const { system, testnet } = trial
    tables.lightRuns.push({ pair, system, testnet, offeredPerSecond: rate, ...reading })
    this.#report(`${nameOf(trial)}${rate ? `, ${rate}/s` : ''}`, reading)
    return reading
  }

  async #read(trial: Trial, rate: number | null): Promise<Reading> {
    let firstBlockSeconds: number | null = null
    try {
      if (trial.kind === 'start') return await this.#measureStart(trial)
      return await this.#withSystem(trial, async (system) => {
        firstBlockSeconds = system.firstBlockSeconds
        if (rate === null) return { ...UNMEASURED, firstBlockSeconds }
        await this.#offer(system, rate, this.#timingAt(rate).warmUpMs)
        return { ...(await this.#measure(trial, system, rate)), firstBlockSeconds }
      })
    } catch (error) {
      this.#context.signal.throwIfAborted()
      if (!(error instanceof BenchError || isProcessGone(error))) throw error
      const problem = firstBlockSeconds === null ? 'did not start' : 'failed under load'
      this.#context.log(error.message)
      this.#warn(`${nameOf(trial)} ${problem}`)
      return { ...UNMEASURED, firstBlockSeconds, problem }
    }
  }

  /** The first start of a tree installs, bundles and compiles, which no later one does. */
  async #fillCaches(trials: readonly Trial[]): Promise<void> {
    const ours = trials.filter((trial) => trial.kind !== 'cometbft')
    for (const [system, own] of Map.groupBy(ours, (trial) => trial.system))
      for (const mode of new Set(own.map((each) => ('mode' in each ? each.mode : 'processes')))) {
        this.#context.log(`${system}: one start in the mode ${mode} that is not measured`)
        const setup = { validators: VALIDATORS, mode }
        await withShardnet(this.#sideOf(system), setup, async () => {}).catch((error: unknown) => {
          // The trials will say that it does not start.
          if (!(error instanceof BenchError)) throw error
        })
      }
  }

  #sideOf(system: string) {
    const { signal, baseline } = this.#context
    const tree = system === OUR_SYSTEM ? PROJECT_ROOT : must(baseline, 'it was given').tree
    return { tree, signal }
  }

  #withSystem(
    trial: NetworkTrial,
    work: (system: RunningSystem) => Promise<Reading>,
  ): Promise<Reading> {
    if (trial.kind === 'shardnet') return withShardnet(this.#sideOf(trial.system), trial, work)
    const { signal, note } = this.#context
    const program = must(this.#cometbft, 'it was built')
    return withCometbft({ ...trial, program, signal }, async (network, untilEnd) => {
      note('CometBFT', network.version)
      note(nameOf(trial), settingsText(trial.settings))
      const load = await CometbftOpenLoad.open(network, untilEnd)
      return work({ ...network, offer: (each) => load.offer(each) })
    })
  }

  #timingAt(rate: number): Timing {
    return rate === 0 ? { ...IDLE_TIMING, ...this.#context.options } : this.#timing
  }

  async #offer(system: RunningSystem, rate: number, forMs: number): Promise<LoadOutcome | null> {
    const { signal, repetition: seed } = this.#context
    return rate === 0 ? delay(forMs, null, { signal }) : system.offer({ rate, forMs, seed })
  }

  async #measure(trial: NetworkTrial, system: RunningSystem, rate: number): Promise<Reading> {
    const { pids } = system
    const { windowMs } = this.#timingAt(rate)
    const sampled = await sampledDuring(pids, () => this.#offer(system, rate, windowMs))
    const { result: outcome, samples } = sampled
    const memoryMegabytes = (meanPssMegabytes(pids) * pids.length) / livingIn(trial)
    if (outcome === null) return { ...UNMEASURED, ...usageOf(samples, 0), memoryMegabytes }
    const { fromMs, toMs } = outcome.window
    const inWindow = samples.filter(({ elapsedMs }) => elapsedMs >= fromMs && elapsedMs <= toMs)
    const { cores, othersShare } = usageOf(inWindow, outcome.generatorCores)
    const reading = { ...this.#latencyOf(trial, outcome, windowMs), othersShare }
    return reading.problem === '' ? { ...reading, cores, memoryMegabytes } : reading
  }

  async #measureStart(trial: Trial): Promise<Reading> {
    // Without --window it is the command as people type it.
    const { windowMs } = this.#context.options
    const forMs = windowMs === undefined ? 1_000 * START_SECONDS : this.#timing.warmUpMs + windowMs
    const flags = windowMs === undefined ? [] : ['--duration', `${forMs}ms`]
    return this.#latencyOf(trial, await runStart(this.#sideOf(trial.system), flags), forMs)
  }

  #latencyOf(trial: Trial, outcome: LoadOutcome, forMs: number): Reading {
    const backlog = backlogOf(outcome, forMs)
    if (backlog !== null) return { ...UNMEASURED, problem: `did not keep up: ${backlog}` }
    const { scheduled, committed, latenessP99Ms } = outcome
    const name = `${nameOf(trial)}, about ${Number(((1_000 * scheduled) / forMs).toPrecision(2))}/s`
    if (committed < scheduled)
      this.#warn(`${name}: ${scheduled - committed} transactions were not committed`)
    if (latenessP99Ms > LATENESS_P99_MAX_MS)
      this.#warn(`${name}: 1 % of the sends left ${Math.round(latenessP99Ms)} ms late or later`)
    return { ...UNMEASURED, ...outcome.latency }
  }

  #report(name: string, reading: Reading): void {
    const { firstBlockSeconds, p50Ms, p99Ms, cores, memoryMegabytes, othersShare } = reading
    const figures = { 'first block s': firstBlockSeconds, 'p50 ms': p50Ms, 'p99 ms': p99Ms }
    const parts = Object.entries({ ...figures, cores, MB: memoryMegabytes })
      .filter(([, value]) => value !== null)
      .map(([title, value]) => `${title} ${cellText(value)}`)
    this.#context.log(`${name}: ${[...parts, reading.problem].filter(Boolean).join(', ')}`)
    if (othersShare !== null && othersShare > OTHERS_SHARE_MAX)
      this.#warn(`${name}: other processes took ${Math.round(100 * othersShare)} % of the CPU`)
  }

  #warn(problem: string): void {
    this.#context.warn(`pair ${this.#context.repetition}, ${problem}`)
  }
}

function nameOf({ system, testnet }: Trial): string {
  return `${system}, ${testnet}`
}

function livingIn(trial: NetworkTrial): number {
  return trial.validators - (trial.kind === 'shardnet' && trial.hasDead ? 1 : 0)
}

/** From a file below /proc of a validator that has ended. */
function isProcessGone(error: unknown): error is Error {
  if (!(error instanceof Error && 'code' in error)) return false
  return error.code === 'ESRCH' || (error.code === 'ENOENT' && error.message.includes('/proc/'))
}
