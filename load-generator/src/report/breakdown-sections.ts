import { stepNames, type Breakdown, type ValidatorRow } from '../result/breakdown-shape.ts'
import { formatShare } from '../result/breakdown-text.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import type { LoadResult } from '../result/result.ts'
import { renderStackedBar } from './latency-sections.ts'
import { markup, type Markup } from './markup.ts'
import { renderFigureTable, renderHtmlSection } from './tables.ts'

/** Renders the report's section with the mean latency as a bar of its steps; empty if unknown. */
export function renderLatencyByStep({ breakdown }: LoadResult): Markup {
  const stepsMs = breakdown?.stepsMs ?? null
  if (stepsMs === null) return markup``
  const parts = stepNames.map((name) => ({ name, ms: stepsMs[name] }))
  const totalMs = parts.reduce((sum, { ms }) => sum + ms, 0)
  return renderHtmlSection(
    'steps',
    'Latency by step',
    markup`<h3>Mean: ${formatMs(totalMs)}</h3>${renderStackedBar(parts, totalMs)}
      <p class="quiet">Admission lasts until a validator has checked a transaction, batching until
      its batch leaves, ordering until its block is committed, and execution until that is executed.
      Ordering includes the way from the generator and back. Relay is the wait for the payee’s
      shard, averaged over all transactions.</p>`,
  )
}

/** Renders the report's table with a row for each validator; empty without their metrics. */
export function renderValidatorRows({ breakdown }: LoadResult): Markup {
  if (breakdown === undefined) return markup``
  const heads = ['Validator', 'CPU cores', 'Waiting for CPU', 'In fsync', 'One fsync']
  const rows = breakdown.validators.map((row) => buildCells(row, breakdown))
  return renderHtmlSection(
    'validator-rows',
    'Validators',
    renderFigureTable(
      'Validators',
      [...heads, 'Round trip', 'Turns skipped', 'Blocks behind', 'Entered', 'Their latency'],
      rows,
    ),
    markup`<p class="quiet">${describeSelection(breakdown)} A validator’s turn is a view in which it
      is to propose, and its round trip lasts from its proposal to the votes of a quorum. The latency
      of the transactions that entered there is their mean until the payer’s block was confirmed.</p>`,
  )
}

function describeSelection({ validators, validatorsRead, validatorsInAll }: Breakdown): string {
  const all = formatCount(validatorsInAll)
  return [
    validators.length < validatorsInAll &&
      `These are the ${validators.length} most unusual of ${all} validators.`,
    validatorsRead < validatorsInAll && `The metrics of ${validatorsRead} were read.`,
  ]
    .filter(Boolean)
    .join(' ')
}

function buildCells(row: ValidatorRow, { standout }: Breakdown): (string | Markup)[] {
  const marks: readonly string[] =
    standout?.kind === 'validator' && standout.name === row.name
      ? ['name', standout.cause, ...standout.signs]
      : standout?.kind === 'shard' && standout.shard === row.shard
        ? ['name', 'latency']
        : []
  const cell = (mark: string, value: number | null, format: (value: number) => string) => {
    const text = value === null ? '–' : format(value)
    return marks.includes(mark) ? markup`<mark>${text}</mark>` : text
  }
  const unanswered = row.unansweredShare ?? 0
  const name = unanswered > 0 ? `${row.name} (${formatShare(unanswered)} unanswered)` : row.name
  const ofTurns = (skipped: number) => `${formatCount(skipped)} of ${formatCount(row.turns ?? 0)}`
  return [
    cell('name', 0, () => name),
    cell('busy', row.cpuCores, (cores) => cores.toFixed(2)),
    cell('cpu', row.cpuWaitShare, formatShare),
    cell('disk', row.fsyncShare, formatShare),
    cell('disk', row.fsyncMs, formatMs),
    cell('roundTrip', row.roundTripMs, formatMs),
    cell('skips', row.turnsSkipped, ofTurns),
    cell('lag', row.lagBlocks, formatCount),
    cell('', row.entered || null, formatCount),
    cell('latency', row.latencyMs, formatMs),
  ]
}
