import type { Reconfiguration } from '../result/reconfiguration-shape.ts'
import { captureText, longestPauseMsOf, reconfiguredText } from '../result/reconfiguration-text.ts'
import type { LoadResult } from '../result/result.ts'
import { countText, timeText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { figureTable, fold } from './tables.ts'

/** Each change of the committees with its cost; empty if the run met none and missed none. */
export function reconfigurationSection(result: LoadResult): Markup {
  const { reconfigurations: all = [], configuration, series } = result
  const text = reconfiguredText(result)
  if (text === null) return markup``
  const heading = { id: 'reconfigurations', title: 'Reconfigurations' }
  if (all.length === 0) return fold(heading, true, markup`<p>There was ${text}.</p>`)
  const heads = ['Configuration', 'At', { words: 'Randomness' }, 'Moved', 'Longest pause']
  const rows = all.map((one) => [
    countText(one.configuration),
    timeText(one.atMs),
    `${one.randomness.slice(0, 16)}…`,
    countText(one.moved),
    timeText(longestPauseMsOf(one)),
    `${one.pausesMs.filter((each) => each !== null).length} of ${one.pausesMs.length}`,
    timeText(latencyAround(one, series)),
  ])
  const table = figureTable(
    'Reconfigurations',
    [...heads, 'Shards measured', '99th percentile'],
    rows,
  )
  return fold(
    { ...heading, gist: `The testnet reconfigured ${text}.` },
    false,
    markup`<p class="quiet">
      A shard's pause is its longest gap between blocks
      with transactions until each newcomer has proposed one, so at a low rate it is mostly the
      wait for an arrival. The percentile is the highest of the latency plot around that time.
      A validator that is drawn into its own shard stays, so a configuration may move nobody.
      One that replaces keys moves nobody, and keeps the randomness of the one before.
    </p>
    <div class="tall">${table}</div>
    <p>${captureText(configuration.shards, configuration.validatorsPerShard)}.
      <code>shardnet committees</code> computes this for other sizes and shares.</p>`,
  )
}

function latencyAround(one: Reconfiguration, series: LoadResult['series']): number | null {
  const reachMs = (longestPauseMsOf(one) ?? 0) + series.intervalMs
  const near = series.timeMs.flatMap((atMs, i) =>
    Math.abs(atMs - one.atMs) <= reachMs
      ? series.latencyByKind.flatMap(({ p99Ms }) => p99Ms[i] ?? [])
      : [],
  )
  return near.length === 0 ? null : Math.max(...near)
}
