import { describeResultRefusal, parseStoredResult } from '@shardnet/load-generator/schema'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveUserPath } from '../process/place.ts'
import { checkOverwritesUserFiles, followLinks, isResultFile } from '../results/report-files.ts'
import {
  checkNoGzipSuffix,
  isStream,
  isWritableFile,
  isWritableFolder,
  readFileArgument,
  writeFileArgument,
} from './typed-file.ts'

const OUTPUT_BYTES_MAX = 256 * 2 ** 20

/**
 * Writes indented JSON to a FILE.
 * @throws {InputError} when the file holds something else than earlier output.
 */
export function writeJson(target: string, value: unknown): void {
  throwIfProblems(checkOutputPaths({ json: target }))
  writeFileArgument(target, `${JSON.stringify(value, null, 2)}\n`, true)
}

/** Checks before a run that `--json` and `--out` can be written; creates nothing. */
export function checkOutputPaths({
  json,
  out,
}: {
  readonly json?: string
  readonly out?: string
}): readonly string[] {
  const problems = [...checkNoGzipSuffix(json ?? '-', '--json')]
  if (json !== undefined && json !== '-' && !isWritableFile(resolveUserPath(json, '--json')))
    problems.push(
      formatFlagProblem('--json', 'a file that can be written, or -', JSON.stringify(json)),
    )
  else if (json !== undefined && json !== '-' && !holdsOnlyOutput(resolveUserPath(json))) {
    const got = `${JSON.stringify(json)}, which exists and has other content`
    problems.push(formatFlagProblem('--json', 'a new file, one that --json wrote, or -', got))
  } else if (json !== undefined && json !== '-')
    problems.push(...checkUnreadableResult(resolveUserPath(json)))
  if (out === '-' || (out !== undefined && !isWritableFolder(resolveUserPath(out, '--out'))))
    problems.push(formatFlagProblem('--out', 'a folder that can be written', JSON.stringify(out)))
  else if (out !== undefined) {
    const files = ['result.json', 'report.html'].map((name) => join(resolveUserPath(out), name))
    problems.push(...checkOverwritesUserFiles(files))
  }
  return problems
}

/** Returns an error line if `--json` would overwrite a result that this build cannot read. */
function checkUnreadableResult(file: string): readonly string[] {
  if (isStream(file) || !isResultFile(followLinks(file))) return []
  const reading = parseStoredResult(readFileArgument(file))
  if (reading.kind === 'read') return []
  return [`--json: ${file} is not overwritten: ${describeResultRefusal(reading)}`]
}

/**
 * Whether `--json` may overwrite the file: it is missing, empty, a stream or earlier output. This
 * protects the manifest in `up --json testnet.yaml`.
 */
function holdsOnlyOutput(file: string): boolean {
  const stat = statSync(file, { throwIfNoEntry: false })
  if (stat === undefined || stat.size === 0 || isStream(file)) return true
  try {
    const text = stat.size > OUTPUT_BYTES_MAX ? '' : readFileArgument(file)
    const value: unknown = JSON.parse(text)
    const isManifest = Object.hasOwn(value ?? {}, 'apiVersion')
    return !isManifest && text === `${JSON.stringify(value, null, 2)}\n`
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof InputError) return false
    throw error
  }
}

/** The stream for human-readable output: standard output, unless `--json -` takes that. */
export function chooseTextOutputStream(json: string | undefined): NodeJS.WriteStream {
  return json === '-' ? process.stderr : process.stdout
}
