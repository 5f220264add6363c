import type { LoadResult, Trial } from '@shardnet/load-generator'
import {
  needsKindLabels,
  describeKnee,
  describeOverloadRecovery,
  isKneeLowerBound,
  collectTrialLatencies,
} from '@shardnet/load-generator/schema'
import { formatWholeNumber, formatLatencyMs, formatColumns } from './format.ts'
import { formatWrappedTable } from './wrap.ts'

type Search = NonNullable<LoadResult['search']>

const formatOutcome = ({ outcome }: Trial): string =>
  outcome === 'generatorLimited' ? 'generator limited' : outcome

/** Formats one trial of a search as a line with its rate, latencies and outcome. */
export function formatTrialLine(trial: Trial): string {
  const kinds = trial.latencyByKind
  const parts = [
    `Trial ${trial.number}`,
    `${formatWholeNumber(trial.rate)}/s`,
    ...kinds.map(({ kind, p50Ms, p99Ms }) => {
      const name = needsKindLabels(kinds) ? `${kind} ` : ''
      return `${name}p50 ${formatLatencyMs(p50Ms)}  p99 ${formatLatencyMs(p99Ms)}`
    }),
    `${formatOutcome(trial)}: ${trial.reason}`,
  ]
  return parts.join('  ')
}

/**
 * Formats the result of a search: a table of its trials, the highest rate, and
 * the overload test.
 */
export function formatSearchResult(search: Search): string {
  const trials = search.trials.toSorted((a, b) => a.rate - b.rate)
  const kinds = collectTrialLatencies(trials)
  const heads = kinds.flatMap(({ kind }) =>
    ['P50', 'P99'].map((head) => (needsKindLabels(kinds) ? `${head} ${kind.toUpperCase()}` : head)),
  )
  const rows = trials.map((trial, i) => [
    `${formatWholeNumber(trial.offeredPerSecond)}/s`,
    `${formatWholeNumber(trial.committedPerSecond)}/s`,
    ...kinds.flatMap(({ p50Ms, p99Ms }) =>
      [p50Ms, p99Ms].map((ms) => formatLatencyMs(ms[i] ?? null)),
    ),
    formatOutcome(trial),
  ])
  const { knee, overload } = search
  const least = isKneeLowerBound(search.limit) ? 'at least ' : ''
  const kneeText =
    knee === null
      ? 'none found'
      : `${least}${formatWholeNumber(knee.value)}/s${knee.estimate ? '' : ' committed'}: ${describeKnee(knee)}`
  const table =
    rows.length === 0 ? [] : [formatColumns([['OFFERED', 'COMMITTED', ...heads, ''], ...rows]), '']
  const results = [['Highest rate', `${kneeText}. ${search.endedBecause}`]]
  if (overload !== null) {
    const during = (100 * overload.goodputDuringShare).toFixed(0)
    const after = (100 * overload.goodputAfterShare).toFixed(0)
    results.push([
      'Overload',
      `${formatWholeNumber(overload.offeredPerSecond)}/s offered: ${during} % of the highest rate committed during the overload, ${after} % of the offered rate after it; ${describeOverloadRecovery(overload)}`,
    ])
  }
  return [...table, formatWrappedTable(results)].join('\n')
}
