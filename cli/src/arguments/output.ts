import { describeResultRefusal, parseStoredResult } from '@shardnet/load-generator/schema'
import { statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveUserPath } from '../process/place.ts'
import { keepUnknownFile, recordOutput, setResultFileAside } from '../results/earlier-outputs.ts'
import {
  checkOverwritesUserFiles,
  followLinks,
  isReportFile,
  isResultFile,
} from '../results/report-files.ts'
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
 * Writes indented JSON to a FILE. A result in that file is moved aside, unless it is this value.
 * JSON that only looks like earlier output is kept beside it.
 * @throws {InputError} when the file holds something else than earlier output.
 */
export function writeJson(target: string, value: unknown): void {
  const text = `${JSON.stringify(value, null, 2)}\n`
  const file = target === '-' ? null : findResultFile(resolveUserPath(target, '--json'))
  if (file !== null && holdsSameResult(file, text)) return
  throwIfProblems(checkOutputPaths({ json: target }))
  if (file !== null) setResultFileAside(file)
  const path = target === '-' ? null : resolveUserPath(target, '--json')
  if (path === null || isStream(path)) return writeFileArgument(target, text, true)
  const kept = keepUnknownFile(path)
  if (kept !== null) process.stderr.write(`What ${target} held is kept in ${kept}\n`)
  writeFileArgument(target, text, true)
  recordOutput(path, text)
}

/** The file that a path leads to, if that holds a result of any format; else null. */
function findResultFile(path: string): string | null {
  if (!isWritableFile(path) || isStream(path)) return null
  const file = followLinks(path)
  return isResultFile(file) ? file : null
}

function holdsSameResult(file: string, text: string): boolean {
  const stored = parseStoredResult(readFileArgument(file))
  return stored.kind === 'read' && isDeepStrictEqual(stored, parseStoredResult(text))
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
    problems.push(...checkKeptResult(resolveUserPath(json)))
  if (out === '-' || (out !== undefined && !isWritableFolder(resolveUserPath(out, '--out'))))
    problems.push(formatFlagProblem('--out', 'a folder that can be written', JSON.stringify(out)))
  else if (out !== undefined) {
    const files = ['result.json', 'report.html'].map((name) => join(resolveUserPath(out), name))
    problems.push(...checkOverwritesUserFiles(files))
  }
  return problems
}

/**
 * Returns an error line if `--json` would replace a result that this build cannot read, or that of
 * a report. The latter is what `report show --json run/result.json` asks for by mistake.
 */
function checkKeptResult(path: string): readonly string[] {
  const file = findResultFile(path)
  if (file === null) return []
  const reading = parseStoredResult(readFileArgument(file))
  if (reading.kind !== 'read')
    return [`--json: ${path} is not overwritten: ${describeResultRefusal(reading)}`]
  const isOfReport =
    basename(file) === 'result.json' && isReportFile(join(dirname(file), 'report.html'))
  const got = `${path}, which is the result of a report`
  return isOfReport ? [formatFlagProblem('--json', 'a file to write, or -', got)] : []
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
