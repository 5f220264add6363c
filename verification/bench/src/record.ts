import { collectRunFacts, InputError, PROJECT_ROOT } from '@shardnet/cli'
import { writeFileSync } from 'node:fs'
import { must } from '@shardnet/protocol/primitives'
import { BenchError } from './bench-error.ts'
import type { BenchResult } from './bench-result.ts'
import { figureDefinitions } from './figures.ts'
import { commandLineOf, type MeasureCommand } from './flags.ts'
import { git } from './git.ts'
import { type Recording, recordingFile, type Summary } from './recording.ts'
import { type Cell, cellText, spreadText } from './cell-text.ts'
import { benchSections, type FigureColumns, type Shown, type TableColumns } from './sections.ts'
import { titleOf } from './tables.ts'

/**
 * The short hash of HEAD.
 * @throws {InputError} when files differ from it or are untracked, other than pages and recorded
 * results.
 */
export function committedHead(root = PROJECT_ROOT): string {
  const ignored = [':!*.md', ':!docs/pictures', ':!verification/bench/results']
  const list = (...words: string[]): string => git('-C', root, ...words, '--', '.', ...ignored)
  const files = list('diff', '--name-only', 'HEAD') || list('ls-files', '-o', '--exclude-standard')
  const [changed = ''] = files.split('\n')
  if (changed === '') return git('-C', root, 'rev-parse', '--short=7', 'HEAD')
  throw new InputError([`--record: expected committed sources, got a change of ${changed}`])
}

/** Today's date and this machine, as a recording names them. */
export function describeOccasion(): Pick<Recording, 'date' | 'machine'> {
  const facts = collectRunFacts({})
  const fact = (wanted: string) => facts.find(({ name }) => name === wanted)?.value
  return {
    date: new Date().toISOString().slice(0, 10),
    machine: `${fact('processor')}, Node ${fact('Node.js')}`,
  }
}

/** Replaces the recording of one section, and returns its file. */
export function saveRecording(name: string, recording: Recording): string {
  const file = recordingFile(name)
  writeFileSync(file, `${JSON.stringify(recording, null, 2)}\n`)
  return file
}

/** @throws {BenchError} if there is any of these reasons to distrust a result. */
export function refuseUnreliable(reasons: readonly string[]): void {
  if (reasons.length > 0) throw new BenchError(`its result is unreliable: ${reasons.join('; ')}`)
}

/**
 * Replaces the recording of each bench that the command names, and returns the files.
 * @throws {BenchError} for an unreliable result.
 */
export function record(command: MeasureCommand, result: BenchResult, commit: string): string[] {
  return command.names.flatMap((bench) =>
    benchSections
      .filter((section) => (section.bench ?? section.name) === bench)
      .map(({ name, shown }) => {
        const table = tabulateBench(must(shown, 'its section has a table'), result)
        const source = { command: commandLineOf(bench, command), commit, ...describeOccasion() }
        return saveRecording(name, { ...source, ...table, notes: [] })
      }),
  )
}

/** Makes the table of a bench's result. @throws {BenchError} if that is unreliable. */
export function tabulateBench(shown: Shown, result: BenchResult): Summary {
  refuseUnreliable(result.problems)
  return 'figures' in shown ? figureTable(shown, result) : groupedTable(shown, result)
}

function figureTable({ figures }: FigureColumns, result: BenchResult): Summary {
  const rows = figures.flatMap((name) => {
    // A machine without vector arithmetic has no figures to compare with `native-portable`.
    const values = result.figures[name]?.values
    if (values === undefined) return []
    const { label, unit } = figureDefinitions[name]
    return [[label, unit === 'ratio' ? spreadText(values) : `${spreadText(values)} ${unit}`]]
  })
  return { columns: ['Figure', 'Measured'], rows }
}

/** Rows that agree in the key columns are repetitions, and become one row. */
function groupedTable({ table, keys, values }: TableColumns, result: BenchResult): Summary {
  const all: readonly Readonly<Record<string, Cell>>[] = result.tables[table]
  const groups = Map.groupBy(all, (row) => keys.map((key) => cellText(row[key] ?? null)).join('|'))
  const rows = [...groups].map(([key, group]) => [
    ...key.split('|'),
    ...values.map((column) =>
      spreadText(group.map((row) => row[column]).filter((cell) => typeof cell === 'number')),
    ),
  ])
  return { columns: [...keys, ...values].map((column) => titleOf(table, column)), rows }
}
