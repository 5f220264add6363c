import { regionsText } from '../result/regions-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { markup, type Markup } from './markup.ts'
import { figureTable, section } from './tables.ts'

/** The table's round trips beside the measured ones; empty if the run emulated no regions. */
export function regionsSection({ regions }: LoadResult): Markup {
  if (regions === undefined) return markup``
  const rows = regions.pairs.map(({ a, b, roundTripMs, measuredMs }) => [
    a === b ? `inside ${a}` : `${a} and ${b}`,
    `${roundTripMs.toFixed(1)} ms`,
    measuredMs === null ? '–' : `${measuredMs.toFixed(1)} ms`,
  ])
  return section(
    'regions',
    'Regions',
    markup`<p>The testnet emulated regions on one machine, with ${regionsText(regions)}.</p>
    <div class="tall">${figureTable('Round trips', [{ words: 'Round trip' }, 'Table', 'Measured'], rows)}</div>
    <p class="quiet">
      The table is from ${regions.source}. A measured figure is the shortest of three pings between
      two validators before the load, so it includes their processing and any fault of that time.
      A dash means that no two validators were there to answer.
    </p>`,
  )
}
