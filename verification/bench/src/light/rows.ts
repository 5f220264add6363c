import type { Row } from '../tables.ts'
import type { Reading } from './reading.ts'
import {
  BASELINE,
  defaultCometbft,
  npmStart,
  ofBaseline,
  oneDead,
  ours,
  type Trial,
  tunedCometbft,
} from './trials.ts'

/** Transactions a second. */
const LIGHT_RATE = 100

/** One figure of shardnet, and the run that it is compared with. */
export interface LightRow {
  readonly label: string
  readonly figure: 'p50Ms' | 'cores' | 'firstBlockSeconds' | 'memoryMegabytes'
  readonly trial: Trial
  /** The run whose figure is the denominator of the row's ratio. */
  readonly reference?: Trial
  readonly isIdle?: true
}

const p50 = (of: string) => ({ label: `${of}, p50 ms`, figure: 'p50Ms' }) as const
const cores = (of: string) => ({ label: `${of}, cores`, figure: 'cores' }) as const
const firstBlock = (of: string) =>
  ({ label: `${of}, first block s`, figure: 'firstBlockSeconds' }) as const
const memory = (of: string) => ({ label: `${of}, MB each`, figure: 'memoryMegabytes' }) as const
const beside = (trial: Trial, reference = ofBaseline(trial)) => ({ trial, reference })

/** By the names that `--rows` takes. Rows that follow each other share trials. */
export const lightRows = {
  idle: { ...cores('4 idle validators'), ...beside(ours(4)), isIdle: true },
  four: { ...p50('4 validators'), ...beside(ours(4), tunedCometbft(4)) },
  dead: { ...p50('4 validators, one dead'), ...beside(oneDead, ofBaseline(ours(4))) },
  'first-block': { ...firstBlock('16 processes'), ...beside(ours(16)) },
  sixteen: { ...p50('16 processes'), ...beside(ours(16), tunedCometbft(16)) },
  'sixteen-cores': { ...cores('16 processes'), ...beside(ours(16), defaultCometbft(16)) },
  'dense-first-block': {
    ...firstBlock('16 dense'),
    ...beside(ours(16, 'dense'), defaultCometbft(16)),
  },
  'dense-memory': {
    ...memory('16 dense'),
    ...beside(ours(16, 'dense'), defaultCometbft(16)),
  },
  'dense-64': { ...p50('64 dense'), trial: ours(64, 'dense') },
  'dense-64-first-block': { ...firstBlock('64 dense'), trial: ours(64, 'dense') },
  start: { ...p50('npm start'), ...beside(npmStart) },
} as const satisfies Readonly<Record<string, LightRow>>

export type LightRowName = keyof typeof lightRows

// The keys of a constant object are what its type says.
export const lightRowNames = Object.keys(lightRows) as readonly LightRowName[]

/** A trial, and the rate that it is measured at: null for a start alone, 0 for no load. */
export interface PlannedRun {
  readonly key: string
  readonly trial: Trial
  readonly rate: number | null
}

function keyOf({ system, testnet }: Trial, { isIdle }: LightRow): string {
  return `${system}, ${testnet}${isIdle ? ', idle' : ''}`
}

/** The runs of one pair for these rows, each once, and the two of a row close together. */
export function planRuns(names: readonly LightRowName[], hasBaseline: boolean): PlannedRun[] {
  const runs = new Map<string, PlannedRun>()
  for (const name of names) {
    const row: LightRow = lightRows[name]
    for (const trial of [row.reference ?? [], row.trial].flat()) {
      if (trial.system === BASELINE && !hasBaseline) continue
      const key = keyOf(trial, row)
      const isUnloaded = row.figure === 'firstBlockSeconds' || trial.kind === 'start'
      const loaded = row.isIdle ? 0 : LIGHT_RATE
      const rate = isUnloaded ? (runs.get(key)?.rate ?? null) : loaded
      runs.set(key, { key, trial, rate })
    }
  }
  return [...runs.values()]
}

/** The figures of one row in one pair, and their ratio. `readings` has the keys of `planRuns`. */
export function compareReadings(
  name: LightRowName,
  readings: ReadonlyMap<string, Reading>,
): Omit<Row<'light'>, 'pair'> {
  const row: LightRow = lightRows[name]
  const { reference } = row
  const cellOf = (trial: Trial): number | string => {
    const reading = readings.get(keyOf(trial, row))
    if (reading === undefined) return 'no baseline given'
    return reading[row.figure] ?? (reading.problem.replace(/:.*/, '') || 'not measured')
  }
  const figure = cellOf(row.trial)
  const referenceFigure = reference === undefined ? null : cellOf(reference)
  const isComparable =
    typeof figure === 'number' && typeof referenceFigure === 'number' && referenceFigure > 0
  return {
    row: name,
    label: row.label,
    figure,
    reference: reference === undefined ? null : referenceText(row, reference),
    referenceFigure,
    ratio: isComparable ? figure / referenceFigure : null,
  }
}

function referenceText({ trial }: LightRow, { system }: Trial): string {
  return trial === oneDead ? `${system}, none dead` : system
}
