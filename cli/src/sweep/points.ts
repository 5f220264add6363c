import type { LoadResult } from '@shardnet/load-generator'
import { VERDICT_WORDS } from '@shardnet/load-generator/report'
import { latencyKinds } from '@shardnet/load-generator/schema'
import type { Sweep, SweepMode, SweepRun } from './sweep.ts'

/** The kinds of transaction whose latencies are kept apart. */
export type Kind = (typeof latencyKinds)[number]

/** What a reader must know about a point, with the sign that plots and tables put beside it. */
export const MARKS = {
  failed: { sign: '†', words: 'a run failed or has no valid result' },
  unsteady: { sign: '*', words: 'a run was not steady, or too short to tell' },
  sharedProcessor: { sign: '‡', words: 'the processor that all validators share was full' },
  searchOpen: { sign: '§', words: 'a search ended before it found the limit' },
  sampled: { sign: 's', words: 'only a sample of the shards was simulated' },
} as const
export type Mark = keyof typeof MARKS

/** A mark of one run, with its reason in words. */
export interface Caveat {
  readonly mark: Mark
  readonly why: string
}

/** One combination of the axes' values, with those of its repeats that have ended. */
export interface Point {
  readonly values: readonly string[]
  readonly runs: readonly SweepRun[]
  /** Those that are valid. */
  readonly results: readonly LoadResult[]
  /** The marks of all its runs together. */
  readonly marks: readonly Mark[]
}

/** A figure over the repeats of a point. */
export interface Spread {
  readonly mean: number
  readonly min: number
  readonly max: number
}

/** Reads one figure from a result; null if it is not known. */
export type Measure = (result: LoadResult) => number | null

/** The result of a run; null if an error left it without one. */
export function resultOf({ outcome }: SweepRun): LoadResult | null {
  return 'result' in outcome ? outcome.result : null
}

/** Whether a run took place as written. If not, its figures do not belong to its point. */
export function isValid({ verdict }: LoadResult): boolean {
  return verdict.kind !== 'invalid'
}

/** The points of which a run has ended, in the order of the axes' values. */
export function pointsOf({ axes: [first, second], runs, mode }: Sweep): readonly Point[] {
  const all = (first?.values ?? []).flatMap((x) => second?.values.map((y) => [x, y]) ?? [[x]])
  return all.flatMap((values) => {
    const own = runs
      .filter((run) => values.every((value, axis) => run.values[axis] === value))
      .toSorted((a, b) => a.repeat - b.repeat)
    if (own.length === 0) return []
    const results = own.flatMap((run) => resultOf(run) ?? []).filter(isValid)
    const marks = marksAmong(own.flatMap((run) => caveatsOf(run, mode).map(({ mark }) => mark)))
    return { values, runs: own, results, marks }
  })
}

/** Each of these marks once, in the order of `MARKS`. */
export function marksAmong(marks: readonly Mark[]): readonly Mark[] {
  return (Object.keys(MARKS) as Mark[]).filter((mark) => marks.includes(mark))
}

/** A mark's sign with its meaning, as a line of a footnote. */
export function markText(mark: Mark): string {
  return `${MARKS[mark].sign}: ${MARKS[mark].words}`
}

/** The signs of these marks, such as `*‡`. */
export function signsOf(marks: readonly Mark[]): string {
  return marks.map((mark) => MARKS[mark].sign).join('')
}

/** The mean and range of a figure over the repeats that have it; null if none has. */
export function spreadOf({ results }: Point, measure: Measure): Spread | null {
  const values = results.flatMap((result) => measure(result) ?? [])
  if (values.length === 0) return null
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length
  return { mean, min: Math.min(...values), max: Math.max(...values) }
}

/** Transactions per second: those committed, or the highest rate that a search found. */
export function rateMeasure(isSearch: boolean): Measure {
  return (result) => {
    if (isSearch) return result.search?.knee?.value ?? null
    return isMeasured(result) ? result.committedPerSecond : null
  }
}

/** Why a search missed the lowest rate above the one that it found; null if it missed none. */
export function missedReasonOf({ search }: LoadResult): string | null {
  const above = (search?.trials ?? [])
    .filter(({ outcome, rate }) => outcome !== 'met' && rate > (search?.knee?.value ?? 0))
    .toSorted((a, b) => a.rate - b.rate)
  return above[0]?.reason ?? null
}

/** Whether the run lasted beyond its warm-up. The rates of one that did not are 0 in its result. */
export function isMeasured({ window }: LoadResult): boolean {
  return window.toMs > window.fromMs
}

/** A percentile of the latency of one kind, in milliseconds. */
export function latencyMeasure(kind: Kind, percentile: 'p50' | 'p99'): Measure {
  return ({ latency }) =>
    latency.byKind.find((each) => each.kind === kind)?.summary[`${percentile}Ms`] ?? null
}

/** The mean of one leg of one kind, in milliseconds. */
export function legMeasure(kind: Kind, leg: string): Measure {
  return ({ latency }) => {
    const legs = latency.byKind.find((each) => each.kind === kind)?.legs
    return legs?.means.find((each) => each.leg === leg)?.meanMs ?? null
  }
}

/** The kinds of which any transaction committed in any run. */
export function kindsOf(points: readonly Point[]): readonly Kind[] {
  return latencyKinds.filter((kind) =>
    points.some((point) => spreadOf(point, latencyMeasure(kind, 'p50')) !== null),
  )
}

/** The verdict of a run as it is shown. */
export function verdictText(run: SweepRun): string {
  const result = resultOf(run)
  return result === null ? 'No result' : VERDICT_WORDS[result.verdict.kind]
}

/** Why the figures of a run cannot be taken at face value; empty if they can. */
export function caveatsOf({ outcome }: SweepRun, mode: SweepMode): readonly Caveat[] {
  if ('error' in outcome) return [{ mark: 'failed', why: outcome.error }]
  const { verdict, steadyState, generator, search, simulated } = outcome.result
  const isOpen = search !== null && search.limit !== 'testnet' && search.limit !== 'floor'
  // The trial of a search is often too short to tell, and the search has judged it by itself.
  const accepted = search === null ? ['steady'] : ['steady', 'unknown']
  const isSteady = accepted.includes(steadyState.kind) && !generator.wasLimit
  // These verdicts may only repeat that the run was not steady, which has its own mark.
  const isOnlyUnsteady =
    !isSteady && ['notSteady', 'generatorLimited', 'undecided'].includes(verdict.kind)
  const isSample = simulated !== undefined && simulated.sampledShards < simulated.shards
  const reasons: Record<Mark, readonly string[] | false> = {
    failed: verdict.kind !== 'passed' && !isOnlyUnsteady && verdict.reasons,
    unsteady: !isSteady && [...steadyState.reasons, ...generator.reasons],
    sharedProcessor: mode === 'local' && fullProcessorTexts(outcome.result),
    searchOpen: isOpen && [search.endedBecause],
    sampled: isSample && [
      `${simulated.sampledShards} of ${simulated.shards} shards were simulated`,
    ],
  }
  return (Object.keys(MARKS) as Mark[]).flatMap((mark) => {
    const texts = reasons[mark]
    return texts === false ? [] : { mark, why: [...new Set(texts)].join('; ') }
  })
}

/**
 * Describes the machine's processor, or the one thread of dense mode, if it was full; false if not.
 * A search reports a trial below its limit, so its load is scaled up to the end of the interval.
 */
function fullProcessorTexts(result: LoadResult): readonly string[] | false {
  const { bottleneck, configuration, search, offeredPerSecond } = result
  const scale = Math.max(1, (search?.knee?.high ?? 0) / Math.max(1, offeredPerSecond))
  const shared = configuration.mode === 'dense' ? ['cpu', 'eventLoop', 'signatures'] : ['cpu']
  const full = bottleneck.loads.filter(
    ({ kind, load, limit }) => shared.includes(kind) && (load ?? 0) * scale >= limit,
  )
  const others = otherCpuShareOf(result) ?? 0
  const note =
    others < 0.1 ? [] : [`other programs took ${Math.round(100 * others)} % of the machine`]
  return full.length > 0 && [...full.map(({ text }) => text), ...note]
}

/** The share of the machine's processor that neither the validators nor the generator used. */
export function otherCpuShareOf({ resources }: LoadResult): number | null {
  if (resources === null || resources.validatorsMissing > 0) return null
  const { machineCpuSeconds, generatorCpuSeconds, cpuSeconds, cores, fromMs, toMs } = resources
  if (machineCpuSeconds === null || generatorCpuSeconds === null || cores === null) return null
  const otherSeconds = Math.max(0, machineCpuSeconds - cpuSeconds - generatorCpuSeconds)
  return toMs > fromMs ? (1_000 * otherSeconds) / (cores * (toMs - fromMs)) : null
}
