import { collectRunFacts, InputError, PROJECT_ROOT } from '@shardnet/cli'
import { activeSignatureKernel } from '@shardnet/node/signatures'
import { writeFileSync } from 'node:fs'
import { must } from '@shardnet/protocol/primitives'
import type { BenchResult } from './bench-result.ts'
import { tabulateBench } from './bench-table.ts'
import { commandLineOf, type MeasureCommand } from './flags.ts'
import { git } from './git.ts'
import { type Recording, recordingFile } from './recording.ts'
import { benchSections } from './sections.ts'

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
  // Processors of one name differ in their vector instructions, which decide the highest rates.
  const kernel = activeSignatureKernel().name
  return {
    date: new Date().toISOString().slice(0, 10),
    machine: `${fact('processor')}, Node ${fact('Node.js')}, signature kernel ${kernel}`,
  }
}

/** Replaces the recording of one section, and returns its file. */
export function saveRecording(name: string, recording: Recording): string {
  const file = recordingFile(name)
  writeFileSync(file, `${JSON.stringify(recording, null, 2)}\n`)
  return file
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
