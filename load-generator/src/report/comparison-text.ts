/** The wording of a comparison, shared by the terminal, Markdown and the benchmarks page. */
import { DRIFT_FACTOR_MAX, HISTORY_RUNS_MIN } from '../analysis/history.ts'
import type { Change } from '../analysis/paired.ts'
import type { ComparedMetric, Comparison } from './compare.ts'
import { labelMetric, formatMetricValue, findRunMetric } from './run-metrics.ts'
import { VERDICT_WORDS } from './verdict-words.ts'

/** The words for the outcome of a metric or of a comparison. */
export const OUTCOME_WORDS: Readonly<Record<ComparedMetric['outcome'], string>> = {
  better: 'better',
  worse: 'worse',
  same: 'the same',
  expected: 'as expected',
  differs: 'differs',
  undecided: 'undecided',
}

const formatRatio = (ratio: number): string =>
  ratio >= 100 ? ratio.toFixed(0) : ratio.toPrecision(3)

/** Formats a ratio with its interval, such as `1.24 (1.19 to 1.30)`. */
export function formatRatioWithInterval(change: Change): string {
  const interval = `${formatRatio(change.low)} to ${formatRatio(change.high)}`
  return `${formatRatio(change.value)}${Number.isFinite(change.high) ? ` (${interval})` : ''}`
}

/** Formats a metric's table row: its name, both means, the change, its range and the outcome. */
export function formatMetricCells(
  compared: ComparedMetric,
  { metrics }: Comparison,
): readonly string[] {
  const { before, after, change, outcome } = compared
  const metric = findRunMetric(compared.name)
  const format = (figure: number): string =>
    change?.kind === 'ratio'
      ? formatRatio(figure)
      : `${figure < 0 ? '−' : '+'}${formatMetricValue(metric, Math.abs(figure))}`
  const { low = null, high = null } = compared.expected ?? change ?? {}
  const lower = low === null ? null : format(low)
  const upper = high === null ? null : format(high)
  const open = lower === null ? upper && `at most ${upper}` : `at least ${lower}`
  return [
    labelMetric(metric, metrics),
    formatMetricValue(metric, before ?? Infinity),
    formatMetricValue(metric, after ?? Infinity),
    change === null ? '–' : `${format(change.value)}${change.kind === 'ratio' ? ' ×' : ''}`,
    lower !== null && upper !== null ? `${lower} to ${upper}` : (open ?? '–'),
    OUTCOME_WORDS[outcome],
  ]
}

/** Lists the metrics worth a table row: those that changed, or that have a better direction. */
export function listNotableMetrics({ metrics }: Comparison): readonly ComparedMetric[] {
  return metrics.filter(({ name, before, after }) => findRunMetric(name).better || before !== after)
}

/** Describes a comparison's outcome and its reasons, calling the sides `before` and `after`. */
export function describeComparisonOutcome(
  comparison: Comparison,
  before: string,
  after: string,
): string {
  const { outcome, verdicts, metrics, tolerance } = comparison
  const [first, second] = [verdicts.before, verdicts.after].map((kinds) =>
    kinds
      .map((kind) => VERDICT_WORDS[kind].toLowerCase())
      .sort()
      .join(' and '),
  )
  const ofRuns = `verdicts: ${before} ${first}, ${after} ${second}`
  const heads = {
    better: `${after} is better than ${before}`,
    worse: `${after} is worse than ${before}`,
    same: `${after} is the same as ${before}, within ${formatShare(tolerance)}`,
    expected: `${after} is as expected from ${before}`,
    undecided: `It is undecided whether ${after} is better or worse than ${before}`,
  }
  const judged = metrics.filter(({ isJudged }) => isJudged)
  const details = judged.map(
    (each) => `${labelMetric(findRunMetric(each.name), metrics)}: ${OUTCOME_WORDS[each.outcome]}`,
  )
  const reasons = [...(first === 'passed' && second === first ? [] : [ofRuns]), ...details]
  return reasons.length === 0 ? heads[outcome] : `${heads[outcome]} (${reasons.join('; ')})`
}

/** Says by which rule runs without pairs were judged against the side `before`; else null. */
export function describeHistoryRule({ rule, before: runs }: Comparison, before: string) {
  if (rule === 'history')
    return `Rule: a figure is worse outside the prediction interval of the ${runs.length} runs of ${before}, which ends at a factor of ${DRIFT_FACTOR_MAX} at most`
  if (rule === 'factor')
    return `Rule: a figure is worse from a factor of ${DRIFT_FACTOR_MAX} on. To find smaller changes, give ${before} at least ${HISTORY_RUNS_MIN} passed runs of one testnet and load`
  return null
}

function formatShare(share: number): string {
  return `${Number((100 * share).toPrecision(2))} %`
}

/**
 * Describes the smallest change that a comparison's rounds would detect. Returns null without pairs
 * or a judged ratio.
 */
export function describeDetectableChange({
  sensitivity,
  pairs,
  metrics,
}: Comparison): string | null {
  if (sensitivity === null)
    return pairs === 1
      ? 'One round does not show how much rounds differ, and any interval is that within its two runs'
      : null
  const { share, smallerShare, roundsNeeded } = sensitivity
  const name = labelMetric(findRunMetric(sensitivity.metric), metrics)
  if (share === 0) return `All ${pairs} rounds gave the same ratio`
  const needs = roundsNeeded === null ? 'is out of reach' : `needs about ${roundsNeeded} rounds`
  const change =
    share > 1 ? 'only a change of more than a factor of 2' : `a change of ${formatShare(share)}`
  return `These ${pairs} rounds would show ${change} in the ${name}; ${formatShare(smallerShare)} ${needs}`
}
