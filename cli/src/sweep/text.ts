import { formatMetricValue, findRunMetric, formatMs } from '@shardnet/load-generator/report'
import { listFigureCaveats } from '@shardnet/load-generator/schema'
import { getOutputWidth, formatColumns } from '../view/format.ts'
import { wrapSentences } from '../view/wrap.ts'
import {
  sortUniqueCaveatMarks,
  formatCaveatFootnote,
  splitMetricsByVariation,
  type Point,
  groupRunsIntoPoints,
  chooseRateMetric,
  formatCaveatSigns,
  computeMeanAndRange,
  formatRunVerdict,
  describeSearchEndings,
  describeSweepWorkload,
} from './points.ts'
import type { Sweep, SweepRun } from './sweep.ts'

/**
 * Formats a sweep as a table for the terminal, with the means of each point in a row. The columns
 * are the metrics that differ between the points, as far as they fit. Notes below it give the
 * others.
 */
export function formatSweepTable(sweep: Sweep): string {
  const points = groupRunsIntoPoints(sweep)
  if (points.length === 0) return 'No run has ended yet.'
  const { differing, alike } = splitMetricsByVariation(sweep, points)
  const formatMetricsTable = (count: number) => {
    const shown = differing.slice(0, count)
    const heads = [...shown.map(({ title }) => title), 'verdict'].map((head) => head.toUpperCase())
    const rows = points.map((point) => [
      ...point.values,
      ...shown.map((metric) =>
        formatMetricValue(metric, computeMeanAndRange(point, metric.of)?.mean ?? null),
      ),
      `${formatVerdicts(point)} ${formatCaveatSigns(point.marks)}`,
    ])
    return formatColumns([[...sweep.axes.map(({ name }) => name), ...heads], ...rows])
  }
  const fits = (text: string) => text.split('\n').every(({ length }) => length <= getOutputWidth())
  let count = differing.length
  while (count > 1 && !fits(formatMetricsTable(count))) count--
  const beyond = differing.slice(count).map(({ title }) => title)
  const folded = alike.map((metric) => {
    const results = points.flatMap((point) => point.results)
    return `${metric.title} ${formatMetricValue(metric, computeMeanAndRange({ results }, metric.of)?.mean ?? null)}`
  })
  const notes = [
    ...(beyond.length > 0 ? [`These differ too, and are in the CSV: ${beyond.join(', ')}.`] : []),
    ...(folded.length > 0 ? [`Alike at all points: ${folded.join(', ')}.`] : []),
    ...listRateNotes(sweep, points),
    ...describeSweepWorkload(points),
    ...(sweep.repeats === 1 && points.length > 1
      ? [
          'Each point is one run, and runs differ by chance: --repeat 3 shows how much, and --baseline compares them.',
        ]
      : []),
    ...(sweep.mode === 'simulated' ? ['These figures are simulated, not measured.'] : []),
  ]
  const marks = sortUniqueCaveatMarks(points.flatMap((point) => point.marks)).map(
    formatCaveatFootnote,
  )
  return [formatMetricsTable(count), ...marks, '', wrapSentences(...notes)].join('\n').trimEnd()
}

/** The share of the offered rate that must commit for a run of a sweep to count as keeping up. */
const KEPT_UP_SHARE = 0.95

/** Lists what a reader has to know about the rates of a sweep's points. */
export function listRateNotes({ isSearch }: Sweep, points: readonly Point[]): readonly string[] {
  if (isSearch)
    return [
      ...describeSearchEndings(points),
      'Latencies are those at the highest rate of each point, not at one rate.',
    ]
  const results = points.flatMap((point) => point.results)
  const keepsUp = results.every(
    ({ committedPerSecond, offeredPerSecond, events }) =>
      committedPerSecond > KEPT_UP_SHARE * offeredPerSecond &&
      events.every(({ kind }) => kind !== 'fault'),
  )
  return keepsUp && results.length > 0
    ? ['Throughput is the offered rate at every point; add --search to find the limit.']
    : []
}

/** Formats the figures and the verdict of a run as one line. */
export function formatRunSummary(run: SweepRun, isSearch: boolean): string {
  const { outcome } = run
  if ('error' in outcome) return `no result: ${outcome.error.replaceAll(/\s+/g, ' ').trim()}`
  const { latency, verdict } = outcome.result
  const metric = chooseRateMetric({ isSearch })
  const rate = metric.of(outcome.result)
  const medians = latency.byKind.map(({ kind, summary }) => `${formatMs(summary.p50Ms)} ${kind}`)
  const gapMs = findRunMetric('blockGapMs').of(outcome.result)
  const reasons = verdict.kind === 'passed' ? [] : verdict.reasons.slice(0, 1)
  const marks =
    rate === null || ['notSteady', 'overloaded'].includes(verdict.kind)
      ? []
      : listFigureCaveats(outcome.result)
  const marked = marks.length === 0 ? '' : ` (${marks.join(', ')})`
  return [
    `${rate === null ? 'no rate' : formatMetricValue(metric, rate)} ${metric.title}${marked}`,
    ...(medians.length === 0 ? [] : [`p50 ${medians.join(', ')}`]),
    ...(gapMs === null
      ? []
      : [`longest gap ${formatMetricValue(findRunMetric('blockGapMs'), gapMs)}`]),
    [formatRunVerdict(run).toLowerCase(), ...reasons].join(': '),
  ].join('; ')
}

/**
 * Formats the verdicts of the runs of a sweep's point, such as `passed` or `2 passed, 1 not
 * steady`.
 */
function formatVerdicts({ runs }: Point): string {
  return [...Map.groupBy(runs, (run) => formatRunVerdict(run).toLowerCase())]
    .map(([word, same]) => (runs.length === 1 ? word : `${same.length} ${word}`))
    .join(', ')
}
