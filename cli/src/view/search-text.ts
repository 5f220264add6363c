import type { LoadResult, Trial } from '@shardnet/load-generator'
import {
  areKindsNamed,
  describeKnee,
  describeRecovery,
  isKneeHigher,
  trialLatenciesOf,
} from '@shardnet/load-generator/schema'
import { countText, latencyText, tableText } from './format.ts'
import { wrappedTable } from './wrap.ts'

type Search = NonNullable<LoadResult['search']>

const outcomeText = ({ outcome }: Trial): string =>
  outcome === 'generatorLimited' ? 'generator limited' : outcome

/** One trial in one line. */
export function trialText(trial: Trial): string {
  const kinds = trial.latencyByKind
  const parts = [
    `Trial ${trial.number}`,
    `${countText(trial.rate)}/s`,
    ...kinds.map(({ kind, p50Ms, p99Ms }) => {
      const name = areKindsNamed(kinds) ? `${kind} ` : ''
      return `${name}p50 ${latencyText(p50Ms)}  p99 ${latencyText(p99Ms)}`
    }),
    `${outcomeText(trial)}: ${trial.reason}`,
  ]
  return parts.join('  ')
}

/** The curve, the knee and the overload. */
export function searchText(search: Search): string {
  const trials = search.trials.toSorted((a, b) => a.rate - b.rate)
  const kinds = trialLatenciesOf(trials)
  const heads = kinds.flatMap(({ kind }) =>
    ['P50', 'P99'].map((head) => (areKindsNamed(kinds) ? `${head} ${kind.toUpperCase()}` : head)),
  )
  const rows = trials.map((trial, i) => [
    `${countText(trial.offeredPerSecond)}/s`,
    `${countText(trial.committedPerSecond)}/s`,
    ...kinds.flatMap(({ p50Ms, p99Ms }) => [p50Ms, p99Ms].map((ms) => latencyText(ms[i] ?? null))),
    outcomeText(trial),
  ])
  const { knee, overload } = search
  const least = isKneeHigher(search.limit) ? 'at least ' : ''
  const kneeText =
    knee === null
      ? 'none found'
      : `${least}${countText(knee.value)}/s committed: ${describeKnee(knee)}`
  const table =
    rows.length === 0 ? [] : [tableText([['OFFERED', 'COMMITTED', ...heads, ''], ...rows]), '']
  // The padding aligns these rows with those of the summary.
  const results = [['Knee'.padEnd(12), `${kneeText}. ${search.endedBecause}`]]
  if (overload !== null) {
    const during = (100 * overload.goodputDuringShare).toFixed(0)
    const after = (100 * overload.goodputAfterShare).toFixed(0)
    results.push([
      'Overload',
      `${countText(overload.offeredPerSecond)}/s offered: ${during} % of the knee rate committed during the overload, ${after} % of the offered rate after it; ${describeRecovery(overload)}`,
    ])
  }
  return [...table, wrappedTable(results)].join('\n')
}
