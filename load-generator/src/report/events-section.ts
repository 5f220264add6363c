import type { LoadResult } from '../result/result.ts'
import type { RunEvent } from '../result/event-shape.ts'
import type { Chart, Color } from './chart.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import { formatEventEffect } from '../verdict/effect.ts'
import { markup, type Markup } from './markup.ts'
import { renderFigureTable, renderCollapsible } from './tables.ts'

/** The label and colour of each kind of event. Earlier kinds get room for a chart label first. */
const KINDS: Readonly<Record<RunEvent['kind'], readonly [word: string, color: Color]>> = {
  pause: ['Pause', 'open'],
  fault: ['Fault', 'bad'],
  restart: ['Restart', 'orange'],
  eviction: ['Pod or machine lost', 'orange'],
  edit: ['Edit', 'open'],
  outage: ['Outage', 'orange'],
  gap: ['Not observed', 'grey'],
  stall: ['No block', 'open'],
  lateBlocks: ['Late blocks', 'open'],
  note: ['Note', 'open'],
  reconfiguration: ['Reconfiguration', 'orange'],
  connection: ['Connection', 'grey'],
  epoch: ['Epoch', 'grey'],
}
const ROUTINE = new Set<RunEvent['kind']>(['epoch', 'reconfiguration'])
const NAME_LENGTH_MAX = 44

/** Converts a run's events to the labelled vertical lines and bands of a chart over seconds. */
export function buildEventMarkers({
  events,
}: Pick<LoadResult, 'events'>): NonNullable<Chart['rules']> {
  return Object.entries(KINDS).flatMap(([kind, [word, color]]) =>
    events
      .filter((event) => event.kind === kind)
      .map(({ atMs, untilMs = atMs, text }) => {
        const name = ['pause', 'fault', 'note'].includes(kind)
          ? text.replace(/(: | \().*/s, '')
          : word
        const short = name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX)}…` : name
        return { from: atMs / 1_000, to: untilMs / 1_000, color, name: short }
      }),
  )
}

/**
 * Renders the report's table of events, each fault with its effect; collapsed if all are routine.
 */
export function renderEventsSection(result: LoadResult): Markup {
  const { events } = result
  if (events.length === 0) return markup``
  const hasEffects = events.some(({ effect }) => effect !== undefined)
  const effectHeads = hasEffects ? ['Lowest rate', 'Longest gap', 'Caught up'] : []
  const rows = events.map(({ kind, text, atMs, untilMs, effect }) => [
    markup`<span class="mark" style="border-color: var(--${KINDS[kind][1]})">${KINDS[kind][0]}</span>`,
    text,
    formatMs(atMs),
    untilMs === undefined ? '' : formatMs(untilMs),
    ...(effect ? formatEventEffect(effect) : effectHeads.map(() => '')),
  ])
  const heads = ['Event', { words: 'What' }, 'At', 'Until', ...effectHeads]
  return renderCollapsible(
    {
      id: 'events',
      title: 'Faults and events',
      gist: `${formatCount(events.length)} in this run.`,
    },
    events.some(({ kind }) => !ROUTINE.has(kind)),
    markup`<div class="tall">${renderFigureTable('Events of the run', heads, rows)}</div>`,
    effectHeads.length === 0
      ? markup``
      : markup`<p class="quiet">The gap is that between two blocks of a shard. The testnet has caught up when
        the backlog is at most about twice its level before. Faults that overlap share their effect.</p>`,
  )
}
