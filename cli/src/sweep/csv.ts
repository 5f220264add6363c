import type { LoadResult } from '@shardnet/load-generator'
import { latencyKinds, legNames } from '@shardnet/load-generator/schema'
import {
  caveatsOf,
  isMeasured,
  latencyMeasure,
  legMeasure,
  missedReasonOf,
  otherProgramsShareOf,
  pointsOf,
  rateMeasure,
  resultOf,
} from './points.ts'
import type { Sweep, SweepRun } from './sweep.ts'

type Cell = string | number | boolean | null | undefined
type Column<Of> = readonly [name: string, cell: (of: Of) => Cell]

const capitalised = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1)
const ratio = (part: number, whole: number): number | null => (whole > 0 ? part / whole : null)

const RESULT_COLUMNS: readonly Column<LoadResult>[] = [
  ['steady', ({ steadyState: { kind } }) => (kind === 'unknown' ? null : kind === 'steady')],
  ['bottleneck', ({ bottleneck: { kind } }) => (kind === 'unknown' ? null : kind)],
  ['offeredPerSecond', (result) => (isMeasured(result) ? result.offeredPerSecond : null)],
  ['committedPerSecond', rateMeasure(false)],
  ['carriedPerSecond', rateMeasure(true)],
  ['searchLimit', ({ search }) => search?.limit],
  ['crossShare', ({ counts }) => ratio(counts.committedCrossShard, counts.committed)],
  ...latencyKinds.flatMap((kind): Column<LoadResult>[] => [
    [`${kind}P50Ms`, latencyMeasure(kind, 'p50')],
    [`${kind}P99Ms`, latencyMeasure(kind, 'p99')],
    [
      `${kind}Count`,
      ({ latency }) => latency.byKind.find((each) => each.kind === kind)?.summary.count,
    ],
  ]),
  ...legColumns('inside', legNames.slice(0, 2)),
  ...legColumns('across', legNames),
  ['failed', ({ counts }) => counts.failed],
  ['lost', ({ counts }) => counts.lost],
  ['substitutedShare', substitutedShareOf],
  ['cpuUsPerTransaction', cpuUsPerTransactionOf],
  ['otherCpuShare', otherProgramsShareOf],
  ['dense', ({ configuration: { mode } }) => (mode === undefined ? null : mode === 'dense')],
  ['sampledShards', ({ simulated }) => simulated?.sampledShards],
  ['version', ({ configuration }) => configuration.facts.find(isVersion)?.value],
]

/** The text of `sweep.csv` (RFC 4180): one row per finished run, with unknown values left empty. */
export function sweepCsv(sweep: Sweep): string {
  const fixed: readonly Column<SweepRun>[] = [
    ['repeat', ({ repeat }) => repeat],
    ['seed', ({ seed }) => seed],
    ['mode', () => sweep.mode],
    ['verdict', (run) => resultOf(run)?.verdict.kind ?? 'error'],
    ['marks', (run) => marksText(run, sweep)],
    ...RESULT_COLUMNS.map(([name, cell]): Column<SweepRun> => [
      name,
      ({ outcome }) => ('result' in outcome ? cell(outcome.result) : null),
    ]),
    ['folder', ({ folder }) => folder],
    [
      'nextRateMissed',
      ({ outcome }) => ('result' in outcome ? missedReasonOf(outcome.result) : null),
    ],
    ['error', ({ outcome }) => ('error' in outcome ? outcome.error : null)],
  ]
  const names = fixed.map(([name]) => name)
  // A varied flag such as --mode must not give two columns the same name.
  const varied = sweep.axes.map(({ name }) => (names.includes(name) ? `varied.${name}` : name))
  const rows = pointsOf(sweep)
    .flatMap(({ runs }) => runs)
    .map((run) => [...run.values, ...fixed.map(([, cell]) => cell(run))])
  return [[...varied, ...names], ...rows].map((row) => `${row.map(cellText).join(',')}\n`).join('')
}

function marksText(run: SweepRun, { mode }: Sweep): string {
  return caveatsOf(run, mode)
    .map(({ mark }) => mark)
    .join(' ')
}

function legColumns(kind: 'inside' | 'across', legs: readonly string[]): Column<LoadResult>[] {
  return legs.map((leg) => [`${kind}${capitalised(leg)}Ms`, legMeasure(kind, leg)])
}

function isVersion({ name }: { readonly name: string }): boolean {
  return name === 'shardnet' || name === 'generator image'
}

function substitutedShareOf({ generator: { substitutions }, counts }: LoadResult): number | null {
  return ratio(substitutions, Math.max(substitutions, counts.scheduled))
}

/** The processor time of all validators per committed transaction, in microseconds. */
function cpuUsPerTransactionOf({ resources, committedPerSecond }: LoadResult): number | null {
  if (resources === null || resources.validators === 0 || resources.validatorsMissing > 0)
    return null
  const committed = (committedPerSecond * (resources.toMs - resources.fromMs)) / 1_000
  return ratio(1e6 * resources.cpuSeconds, committed)
}

function cellText(cell: Cell): string {
  if (typeof cell === 'number')
    return String(Number.isInteger(cell) ? cell : Number(cell.toPrecision(7)))
  // Whitespace is collapsed to keep each row on one line. A leading apostrophe stops spreadsheets
  // from evaluating a cell that begins like a formula.
  const text = String(cell ?? '')
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/^(?=[=+@-])(?!-[\d.]+$)/, "'")
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}
