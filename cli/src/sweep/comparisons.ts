/**
 * Compares each point of a sweep with its baseline, and formats the comparisons for the terminal
 * and as Markdown.
 */
import {
  compareRuns,
  type Comparison,
  describeComparisonOutcome,
  describeDetectableChange,
  escapeMarkdown,
  formatTable,
  formatMetricCells,
  listNotableMetrics,
} from '@shardnet/load-generator/report'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { chooseComparisonExitCode, formatComparison } from '../view/comparison-text.ts'
import { wrapSentences } from '../view/wrap.ts'
import { describeSweepDataSource, describeSharedRunSettings } from './figure.ts'
import { type Point, groupRunsIntoPoints, resultOf } from './points.ts'
import type { Sweep } from './sweep.ts'

const ERROR_LENGTH_MAX = 300

/** The first line of `sweep.md`, by which it is recognised as shardnet's file. */
export const MARKDOWN_HEAD = '<!-- shardnet sweep -->'

/**
 * The comparison of a sweep's point with the baseline point that has the same value of the other
 * axis.
 */
export interface PointComparison {
  /**
   * The baseline's value of the parameter that the sweep compares; `after` is the compared point's
   * value.
   */
  readonly before: string
  readonly after: string
  /**
   * The value of the sweep's second varied parameter at which a comparison is made, such as
   * `validators=7`; null if only one is varied.
   */
  readonly where: string | null
  readonly comparison: Comparison
}

/** Counts the runs that a sweep has yet to make. */
function countMissing({ axes, repeats, runs }: Sweep): number {
  return axes.reduce((count, { values }) => count * values.length, repeats) - runs.length
}

/**
 * Compares each point of a sweep with its baseline, if both have a result. A sweep that has not
 * ended has no comparison, since a look at some rounds would invite stopping at the wished result.
 */
export function compareSweepWithBaseline(sweep: Sweep): readonly PointComparison[] {
  const { baseline, axes } = sweep
  if (baseline === undefined || countMissing(sweep) > 0) return []
  const points = groupRunsIntoPoints(sweep)
  const { axis, value: before, tolerance, judged } = baseline
  const comparisons = axes.reduce(
    (count, { values }, index) => count * (values.length - Number(index === axis)),
    1,
  )
  return points.flatMap((point) => {
    const wanted = String(point.values.with(axis, before))
    const base = points.find(({ values }) => String(values) === wanted)
    if (base === undefined || base === point) return []
    const [ours, theirs] = [point, base].map(listResults)
    if (!ours?.length || !theirs?.length) return []
    const found = compareRuns(theirs, ours, { tolerance, judged, comparisons })
    // A run without a result may have ended as it did because of its point.
    const isWhole = ours.length === point.runs.length && theirs.length === base.runs.length
    // Only pairs can show that a point is within the tolerance.
    const outcome =
      (isWhole && found.pairs > 0) || found.outcome === 'worse' ? found.outcome : 'undecided'
    const other = axes[1 - axis]
    return {
      before,
      after: point.values[axis] ?? '',
      where: other === undefined ? null : `${other.name}=${point.values[1 - axis]}`,
      comparison: { ...found, outcome },
    }
  })
}

function listResults({ runs, values }: Point) {
  return runs.flatMap((run) => {
    const result = resultOf(run)
    return result === null ? [] : { name: `${values.join(', ')}, round ${run.repeat}`, result }
  })
}

/** The exit code of a sweep with a baseline: that of its worst comparison. */
export function judgeSweep(sweep: Sweep): ExitCode {
  const codes = compareSweepWithBaseline(sweep).map(({ comparison }) =>
    chooseComparisonExitCode(comparison),
  )
  if (codes.includes(exitCode.failed) || hasBrokenPoint(sweep)) return exitCode.failed
  const isWhole = sweep.runs.every((run) => resultOf(run) !== null)
  return isWhole && codes.every((code) => code === exitCode.passed)
    ? exitCode.passed
    : exitCode.platformFailed
}

/** Whether a point of a sweep has no result in any round, while the baseline has one in all. */
function hasBrokenPoint(sweep: Sweep): boolean {
  const { axis = 0, value } = sweep.baseline ?? {}
  const points = groupRunsIntoPoints(sweep)
  const countResults = ({ runs }: Point) => runs.filter((run) => resultOf(run) !== null).length
  const baselines = points.filter(({ values }) => values[axis] === value)
  return (
    baselines.every((point) => countResults(point) === sweep.repeats) &&
    points.some((point) => countResults(point) === 0)
  )
}

/** Describes the points of a sweep whose runs failed or have no result, with the first cause. */
function describeErrors(sweep: Sweep): readonly string[] {
  return groupRunsIntoPoints(sweep).flatMap(({ values, runs }) => {
    const errors = runs.flatMap(({ outcome }) => ('error' in outcome ? outcome.error : []))
    const failed = runs
      .flatMap((run) => resultOf(run)?.verdict ?? [])
      .filter(({ kind }) => kind === 'failed')
    const describe = (words: string, count: number, lines: readonly string[]) => {
      const cause = [...new Set(lines)]
        .map((line) => line.trim().slice(0, ERROR_LENGTH_MAX))
        .join(' … ')
      return count === 0
        ? []
        : [`${values.join(', ')} ${words} in ${count} of ${runs.length} rounds: ${cause}`]
    }
    // An error that quotes a log ends with its likely cause.
    const lines = errors[0]?.split('\n') ?? []
    const { reasons = [], quotes = [] } = failed[0] ?? {}
    return [
      ...describe('has no result', errors.length, [...lines.slice(0, 1), ...lines.slice(-1)]),
      ...describe('failed', failed.length, [
        ...reasons.slice(0, 1),
        ...quotes.slice(0, 1).map(({ text }) => text),
      ]),
    ]
  })
}

/** Describes a comparison's outcome and its sensitivity, in sentences without their full stops. */
export function summarizeComparison({
  before,
  after,
  where,
  comparison,
}: PointComparison): readonly string[] {
  const outcome = describeComparisonOutcome(comparison, before, after)
  return [
    where === null ? outcome : `At ${where}: ${outcome}`,
    describeDetectableChange(comparison) ?? [],
    comparison.warnings.filter((text) => !text.startsWith('The runs differ in')),
  ].flat()
}

/** Formats the comparisons of a sweep's points with its baseline for the terminal. */
export function formatComparisons(sweep: Sweep): string {
  const texts = compareSweepWithBaseline(sweep).map((each) => {
    const sentences = wrapSentences(...summarizeComparison(each).map((sentence) => `${sentence}.`))
    return `${formatComparison(each.comparison, each.before, each.after)}\n${sentences}`
  })
  return [...texts, ...describeErrors(sweep).map((text) => wrapSentences(text))].join('\n\n')
}

/** Renders `sweep.md`, a table for each comparison in GitHub's Markdown. */
export function renderSweepMarkdown(sweep: Sweep): string {
  const points = groupRunsIntoPoints(sweep)
  const parts = compareSweepWithBaseline(sweep).flatMap((each) => {
    const { before, after, comparison } = each
    const [outcome = '', ...others] = summarizeComparison(each).map(escapeMarkdown)
    const rows = listNotableMetrics(comparison).map((metric) =>
      formatMetricCells(metric, comparison).map((cell) => {
        const text = escapeMarkdown(cell)
        return metric.isJudged ? `**${text}**` : text
      }),
    )
    const heads = ['Metric', before, after, 'Ratio', '95 % interval', 'Outcome'].map(escapeMarkdown)
    return [`**${outcome}.**`, formatTable(heads, rows), ...others.map((text) => `${text}.`)]
  })
  const origin = [
    describeSweepDataSource(sweep, points),
    ...describeSharedRunSettings(points),
    'Bold rows decide.',
  ]
  const missing = countMissing(sweep)
  const unfinished = missing === 0 ? [] : [`The sweep has not ended: ${missing} runs are missing.`]
  const troubles = [...unfinished, ...describeErrors(sweep)].map(
    (text) => `**${escapeMarkdown(text).trim()}**`,
  )
  return `${[MARKDOWN_HEAD, ...troubles, ...parts, escapeMarkdown(origin.join(' '))].join('\n\n')}\n`
}

/** Renders `sweep.md` for a sweep that ended with an error. */
export function renderSweepError(text: string): string {
  return `${MARKDOWN_HEAD}\n\n## No result\n\n${text.replaceAll(/^/gm, '    ')}\n`
}
