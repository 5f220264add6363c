import type { OpenDriver } from '../engine/driver.ts'
import { DRAIN_MS_MAX } from '../engine/measure.ts'
import { type EngineOptions, runOpenLoop } from '../engine/run.ts'
import { LoadError } from '../common/network.ts'
import { groupFailures, exceedsFailureLimit } from '../verdict/failures.ts'
import { prepareRun } from '../verdict/judged-run.ts'
import { hasStalled } from '../verdict/progress.ts'
import type { EarlyEnd } from '../result/resharding-shape.ts'
import { formatCount } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Search, Trial } from '../result/search-shape.ts'
import { hasAccountMoves } from '../workload/moves.ts'
import { reseedWorkload } from '../workload/workload.ts'
import {
  DEFAULT_OVERLOAD,
  analyseOverload,
  stretchOverloadPlan,
  type OverloadPlan,
} from './overload.ts'
import {
  recordSearchTrial,
  BLOCK_INTERVAL_MS_MAX,
  findHighestSustainedRate,
  limitSearchToTrace,
  planSearchStep,
  summarizeSearch,
  startSearch,
  computeTrialMs,
  type SearchOptions,
  type SearchState,
} from './search.ts'
import { extractTrialFigures } from './trial-figures.ts'

/** The options of a search for the highest rate that a testnet sustains. */
export interface KneeSearchOptions extends EngineOptions {
  readonly search: SearchOptions
  /** The overload test that follows the search; null to skip it. */
  readonly overload?: OverloadPlan | null
  /** The arrival process of the trials; Poisson by default. */
  readonly process?: 'poisson' | 'constant'
  /** Called before each trial and before the overload, with how long it lasts. */
  readonly onTrialStart?: (forMs: number) => void
  readonly onTrial?: (trial: Trial, run: LoadFigures) => void
  readonly onPhase?: (text: string) => void
}

const OVERLOAD_DRAIN_MS_MAX = 120_000
const IN_FLIGHT_MAX = 400_000

/** The time allowed for signing the transactions of a trial in advance. */
const SIGNING_MS_MAX = 60_000

/** An upper bound on the duration of a search with its overload, in milliseconds. */
export function searchMsMax({
  search,
  overload,
}: Required<Pick<KneeSearchOptions, 'search' | 'overload'>>): number {
  const trialMs = computeTrialMs({ ...startSearch(search), blockIntervalMs: BLOCK_INTERVAL_MS_MAX })
  const trialsMs = search.trialsMax * (SIGNING_MS_MAX + trialMs + computeDrainMs(trialMs))
  if (overload === null) return trialsMs
  const { beforeMs, forMs, afterMs } = stretchOverloadPlan(overload, BLOCK_INTERVAL_MS_MAX)
  return trialsMs + SIGNING_MS_MAX + beforeMs + forMs + afterMs + computeOverloadDrainMs(forMs)
}

/**
 * Returns a trial's longest wait for final statuses. A trial offers at most twice a rate that was
 * sustained.
 */
function computeDrainMs(trialMs: number): number {
  return Math.max(DRAIN_MS_MAX, 2 * trialMs)
}

/**
 * Returns an overload's longest wait for final statuses: twelve times its length, two minutes at
 * least.
 */
function computeOverloadDrainMs(forMs: number): number {
  return Math.max(OVERLOAD_DRAIN_MS_MAX, 12 * forMs)
}

/** Runs the trials of a search through a driver, and then the overload. See `runSearch`. */
export async function findKnee(
  openDriver: OpenDriver,
  options: KneeSearchOptions,
): Promise<LoadFigures> {
  const startMs = performance.now()
  let state = startSearch(limitSearchToTrace(options.search, options.workload.replay))
  /** For each rate of a search, the figures of the last trial that met the objective. */
  const met = new Map<number | undefined, LoadFigures>()
  /** The trials that lost transactions or stalled, which only an overload excuses. */
  const broken: { readonly rate: number; readonly run: LoadFigures }[] = []
  let last: LoadFigures | null = null
  for (let step = planSearchStep(state); ; step = planSearchStep(state)) {
    if (step.kind === 'end' || last?.interrupted === true) {
      const ending: Ending =
        step.kind === 'end' && last?.interrupted !== true
          ? { limit: step.limit, knee: step.knee, endedBecause: step.because }
          : { limit: 'interrupted', knee: null, endedBecause: 'The search was interrupted.' }
      const carried = findHighestSustainedRate(state.trials)?.carried
      const result = met.get(carried) ?? last
      if (result === null) throw new LoadError('unreachable', 'no trial was run')
      const unexcused = broken.find(({ rate }) => rate <= (carried ?? 0))
      if (unexcused !== undefined) {
        const endedBecause = `A trial at ${formatCount(unexcused.rate)}/s, which is no overload, lost transactions or stalled.`
        const search = summarizeSearch(state, { ...ending, limit: 'spoilt', endedBecause }, null)
        return { ...unexcused.run, search }
      }
      const fromMs = performance.now() - startMs
      const { run, overload } = await runOverloadTest(openDriver, options, {
        ...ending,
        fromMs,
        blockIntervalMs: state.blockIntervalMs,
      })
      if (run !== null && wasPaused(run)) return buildAbortedSearch(run, state)
      const spoilt = run && endSearchIfSpoilt(run, state, ending.knee)
      if (spoilt !== null) return spoilt
      return {
        ...result,
        interrupted: ending.limit === 'interrupted' || run?.interrupted === true,
        elapsedMs: performance.now() - startMs,
        search: summarizeSearch(state, ending, overload),
      }
    }
    const { rate, purpose } = step
    const fromMs = performance.now() - startMs
    const forMs = computeTrialMs(state, step)
    options.onTrialStart?.(forMs)
    last = await runOpenLoop(openDriver, {
      drainMsMax: computeDrainMs(forMs),
      ...options,
      // Signing during a trial would take the cores that it measures.
      signs: 'before',
      workload: reseedWorkload(options.workload, state.trials.length),
      arrivals: { process: options.process ?? 'poisson', schedule: [{ rate, forMs }] },
    })
    if (wasPaused(last)) return buildAbortedSearch(last, state)
    if (last.interrupted) continue
    const spoilt = endSearchIfSpoilt(last, state, null)
    if (spoilt !== null) return spoilt
    if (hasLostOrStalled(last)) broken.push({ rate, run: last })
    state = recordSearchTrial(state, { rate, purpose, fromMs }, extractTrialFigures(last))
    const trial = state.trials.at(-1)
    if (trial?.outcome === 'met') met.set(rate, last)
    if (trial !== undefined) options.onTrial?.(trial, last)
  }
}

type Ending = Pick<Search, 'limit' | 'knee' | 'endedBecause'>

/**
 * Whether a resharding paused a run. It reads the events, since a load on Ethereum chains has no
 * stages.
 */
function wasPaused({ events }: LoadFigures): boolean {
  return events.some(({ kind }) => kind === 'pause')
}

function hasLostOrStalled(run: LoadFigures): boolean {
  return run.counts.lost > run.configuration.criteria.lostMax || hasStalled(prepareRun(run))
}

/** The figures of a search that a resharding aborted: its trials would measure two networks. */
function buildAbortedSearch(run: LoadFigures, state: SearchState): LoadFigures {
  const { resharding } = run
  const reason = 'A resharding paused the testnet, and a search measures one network'
  const ending: Ending = { limit: 'interrupted', knee: null, endedBecause: `${reason}.` }
  const earlyEnd: EarlyEnd =
    resharding?.earlyEnd?.kind === 'stuck' ? resharding.earlyEnd : { kind: 'aborted', reason }
  const search = summarizeSearch(state, ending, null)
  return { ...run, resharding: resharding && { ...resharding, earlyEnd }, search }
}

/**
 * Returns the final figures of a search if this run says nothing about its rate, as when
 * transactions failed for another cause than overload, or were not observed. Null if the search can
 * go on.
 */
function endSearchIfSpoilt(
  run: LoadFigures,
  state: SearchState,
  knee: Search['knee'],
): LoadFigures | null {
  if (run.interrupted) return null
  const { counts, configuration } = run
  const endSearch = (endedBecause: string): LoadFigures => ({
    ...run,
    search: summarizeSearch(state, { limit: 'spoilt', knee, endedBecause }, null),
  })
  if (run.chain?.agreement.findings.length) return endSearch('The endpoints disagree.')
  if (run.chain?.surplus?.count) return endSearch('Blocks have writes that were not submitted.')
  if (run.scenario?.outcome === 'broken') return endSearch('The invariant is broken.')
  const failed = endSearch('Transactions failed for another cause than their rate.')
  if (
    exceedsFailureLimit(groupFailures(failed), counts.sent, configuration.criteria.failedShareMax)
  )
    return failed
  const unseen = `${run.chain === undefined ? 'A shard' : 'The chain'} was not observed.`
  return counts.unobserved > 0 ? endSearch(unseen) : null
}

async function runOverloadTest(
  openDriver: OpenDriver,
  options: KneeSearchOptions,
  searched: Ending & Pick<SearchState, 'blockIntervalMs'> & { readonly fromMs: number },
): Promise<{ readonly run: LoadFigures | null; readonly overload: Search['overload'] }> {
  const { limit, knee, fromMs, blockIntervalMs } = searched
  const asked = options.overload === undefined ? DEFAULT_OVERLOAD : options.overload
  // An overload would outlast a trace that can be sent only once.
  if (
    asked === null ||
    knee === null ||
    limit === 'interrupted' ||
    hasAccountMoves(options.workload.replay)
  )
    return { run: null, overload: null }
  const plan = stretchOverloadPlan(asked, Math.min(blockIntervalMs ?? 0, BLOCK_INTERVAL_MS_MAX))
  options.onPhase?.(`Offering ${plan.factor} times the highest rate for ${plan.forMs / 1_000} s`)
  options.onTrialStart?.(plan.beforeMs + plan.forMs + plan.afterMs)
  const run = await runOverloaded(openDriver, options, knee.value, plan)
  return { run, overload: run.interrupted ? null : analyseOverload(run, knee.value, plan, fromMs) }
}

/** Overloads a testnet whose knee is known, and watches it recover. */
async function runOverloaded(
  openDriver: OpenDriver,
  options: EngineOptions,
  knee: number,
  plan: OverloadPlan,
): Promise<LoadFigures> {
  const rate = Math.max(1, Math.round(plan.factor * knee))
  const ordinary = Math.max(1, Math.round(plan.ordinaryShare * knee))
  return runOpenLoop(openDriver, {
    ...options,
    arrivals: {
      process: 'poisson',
      schedule: [
        { rate: ordinary, forMs: plan.beforeMs },
        { rate, forMs: plan.forMs },
        { rate: ordinary, forMs: plan.afterMs },
      ],
    },
    signs: 'before',
    inFlightMax: IN_FLIGHT_MAX,
    drainMsMax: computeOverloadDrainMs(plan.forMs),
  })
}
