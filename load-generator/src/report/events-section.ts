import type { LoadResult } from '../result/result.ts'
import type { ResultMark } from '../result/series-shape.ts'
import type { Chart, Color } from './chart.ts'
import { countText, rateText, timeText } from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { figureTable, fold } from './tables.ts'

/** The word and colour of each kind of event, in the order in which they get room for a name. */
const KINDS: Readonly<Record<ResultMark['kind'], readonly [word: string, color: Color]>> = {
  pause: ['Pause', 'open'],
  fault: ['Fault', 'bad'],
  restart: ['Restart', 'orange'],
  clock: ['Clock', 'open'],
  note: ['Note', 'open'],
  reconfiguration: ['Reconfiguration', 'orange'],
  connection: ['Connection', 'grey'],
  phase: ['Phase', 'grey'],
  epoch: ['Epoch', 'grey'],
}
const ROUTINE = new Set<ResultMark['kind']>(['epoch', 'phase', 'reconfiguration'])
const NAME_LENGTH_MAX = 44
/** How long after its end a fault may begin to show in the backlog. */
const EFFECT_DELAY_MS = 5_000

/** The events of a run as named rules of a chart over seconds. */
export function rulesOf({ marks }: LoadResult): NonNullable<Chart['rules']> {
  return Object.entries(KINDS).flatMap(([kind, [word, color]]) =>
    marks
      .filter((mark) => mark.kind === kind)
      .map(({ atMs, untilMs = atMs, text }) => {
        const name = ['pause', 'fault', 'note'].includes(kind)
          ? text.replace(/(: | \().*/s, '')
          : word
        const short = name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}…` : name
        return { from: atMs / 1_000, to: untilMs / 1_000, color, name: short }
      }),
  )
}

/** The events of a run in order, each fault with its effect; folded if all of them are routine. */
export function eventsSection(result: LoadResult): Markup {
  const { marks } = result
  if (marks.length === 0) return markup``
  const hasEffect = ({ kind }: ResultMark) => kind === 'fault' || kind === 'restart'
  const effectHeads = marks.some(hasEffect) ? ['Lowest rate', 'Recovered'] : []
  const rows = marks
    .toSorted((a, b) => a.atMs - b.atMs)
    .map((mark) => [
      markup`<span class="mark" style="border-color: var(--${KINDS[mark.kind][1]})">${KINDS[mark.kind][0]}</span>`,
      mark.text,
      timeText(mark.atMs),
      mark.untilMs === undefined ? '' : timeText(mark.untilMs),
      ...(hasEffect(mark) ? effectOf(mark, result) : effectHeads.map(() => '')),
    ])
  const heads = ['Event', { words: 'What' }, 'At', 'Until', ...effectHeads]
  return fold(
    { id: 'events', title: 'Faults and events', gist: `${countText(marks.length)} in this run.` },
    marks.some(({ kind }) => !ROUTINE.has(kind)),
    markup`<div class="tall">${figureTable('Events of the run', heads, rows)}</div>`,
    effectHeads.length === 0
      ? markup``
      : markup`<p class="quiet">Recovery is the time from the start of a fault until the backlog was
        at most about twice its level before. Faults that overlap share their effect.</p>`,
  )
}

/** The lowest committed rate from a fault's start to the recovery, and the time that this took. */
function effectOf({ atMs, untilMs = atMs }: ResultMark, result: LoadResult): readonly string[] {
  const { timeMs, intervalMs, committed, backlog } = result.series
  // After the schedule, the rate falls and the backlog drains whatever the fault does.
  const loadEndMs = (result.resharding?.stages.at(-1) ?? result).window.toMs
  const rows = timeMs
    .map((ms, i) => ({ endMs: ms + intervalMs, count: committed[i] ?? 0, open: backlog[i] ?? 0 }))
    .filter(({ endMs }) => endMs <= loadEndMs)
  const before = rows.filter(({ endMs }) => endMs <= atMs).map(({ open }) => open)
  const recent = before.slice(-10).toSorted((a, b) => a - b)
  const median = recent[Math.floor(recent.length / 2)]
  const after = rows.slice(before.length)
  if (median === undefined || after.length === 0) return ['–', '–']
  // The constant keeps random arrivals at a low rate from counting as an effect.
  const isHigh = ({ open }: { readonly open: number }) => open > 2 * median + 5
  const during = after.filter(({ endMs }) => endMs - intervalMs <= untilMs + EFFECT_DELAY_MS)
  const lastHigh = during.findLastIndex(isHigh)
  const recovery = after.findIndex((row, i) => i > lastHigh && !isHigh(row))
  const affected = lastHigh < 0 ? during : after.slice(0, recovery < 0 ? undefined : recovery)
  const lowest = `${rateText((Math.min(...affected.map(({ count }) => count)) * 1_000) / intervalMs)}/s`
  if (lastHigh < 0) return [lowest, 'no backlog']
  const endMs = after[recovery]?.endMs
  return [
    lowest,
    endMs === undefined ? 'not before the load ended' : `after ${timeText(endMs - atMs)}`,
  ]
}
