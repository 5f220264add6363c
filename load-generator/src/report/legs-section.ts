import { withKindWords, type Legs } from '../result/latency-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { percentText, timeText } from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { section } from './tables.ts'

/** The report's section with a stacked bar of mean latency by leg for each transaction kind. */
export function legsSection({ latency: { byKind } }: LoadResult): Markup {
  const known = byKind.flatMap(({ kind, legs }) => (legs === null ? [] : { kind, legs }))
  if (known.length === 0) return markup``
  const longestMs = Math.max(1, ...known.map(({ legs }) => totalMsOf(legs)))
  const bars = known.map(({ kind, legs }) => {
    const parts = legs.means.map(({ leg, meanMs }) => {
      const percent = ((100 * meanMs) / longestMs).toFixed(1)
      return markup`<span class="${leg}" style="width: ${percent}%"></span>`
    })
    const names = legs.means.map(
      ({ leg, meanMs }) => markup`<li><span class="${leg}"></span>${leg} ${timeText(meanMs)}</li>`,
    )
    return markup`<h3>${withKindWords('Mean', kind, byKind)}: ${timeText(totalMsOf(legs))}</h3>
      <div class="legs" aria-hidden="true">${parts}</div>
      <ul class="leg-names">${names}<li class="quiet">${percentText(legs.clampedShare)} clamped</li></ul>`
  })
  return section(
    'legs',
    'Latency by leg',
    markup`<p class="quiet">A transaction is proposed at the time of its payer’s block, and executed
      when f + 1 validators have confirmed that block. Across shards it is then relayed until the
      time of the crediting block, and credited when that is confirmed. Block times come from the
      proposers’ clocks: one that lies outside its neighbours is clamped between them.</p>
      ${bars}`,
  )
}

function totalMsOf({ means }: Legs): number {
  return means.reduce((sum, { meanMs }) => sum + meanMs, 0)
}
