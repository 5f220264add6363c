import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { flagProblem, InputError } from './input-error.ts'
import { mayWrite, resolveTyped } from './place.ts'
import { foreignFileProblems } from './run/report-files.ts'

const OUTPUT_BYTES_MAX = 256 * 2 ** 20

/**
 * Writes indented JSON to a file, creating its folder, or to standard output for `-`.
 * @throws {InputError} when the file holds something else than earlier output.
 */
export function writeJson(target: string, value: unknown): void {
  const text = `${JSON.stringify(value, null, 2)}\n`
  if (target === '-') {
    process.stdout.write(text)
    return
  }
  const problems = placeProblemsOf({ json: target })
  if (problems.length > 0) throw new InputError(problems)
  const file = resolveTyped(target)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}

/** Checks before a run that `--json` and `--out` can be written; creates nothing. */
export function placeProblemsOf({
  json,
  out,
}: {
  readonly json?: string
  readonly out?: string
}): readonly string[] {
  const problems: string[] = []
  if (json !== undefined && json !== '-' && !isWritableFile(resolveTyped(json)))
    problems.push(flagProblem('--json', 'a file that can be written, or -', JSON.stringify(json)))
  else if (json !== undefined && json !== '-' && !holdsOnlyOutput(resolveTyped(json))) {
    const got = `${JSON.stringify(json)}, which holds something else`
    problems.push(flagProblem('--json', 'a new file, one that --json wrote, or -', got))
  }
  if (out !== undefined && !isWritableFolder(resolveTyped(out)))
    problems.push(flagProblem('--out', 'a folder that can be written', JSON.stringify(out)))
  else if (out !== undefined) {
    const files = ['result.json', 'report.html'].map((name) => join(resolveTyped(out), name))
    problems.push(...foreignFileProblems(files))
  }
  return problems
}

/** `up --json testnet.yaml` reads like a switch and a manifest, and must not cost the manifest. */
function holdsOnlyOutput(file: string): boolean {
  const stat = statSync(file, { throwIfNoEntry: false })
  if (stat === undefined || !stat.isFile() || stat.size === 0) return true
  // With `> log`, /dev/stdout is a file that has the text of this command.
  if (file.startsWith('/dev/')) return true
  const text = stat.size > OUTPUT_BYTES_MAX ? '' : readFileSync(file, 'utf8')
  try {
    const value: unknown = JSON.parse(text)
    const isManifest = Object.hasOwn(value ?? {}, 'apiVersion')
    return !isManifest && text === `${JSON.stringify(value, null, 2)}\n`
  } catch (error) {
    if (error instanceof SyntaxError) return false
    throw error
  }
}

/** Whether it can be written to, or made. */
export function isWritableFile(file: string): boolean {
  if (!existsSync(file)) return isWritableFolder(dirname(file))
  return !statSync(file).isDirectory() && mayWrite(file)
}

/** Whether it can be written to, or made. */
function isWritableFolder(folder: string): boolean {
  if (!existsSync(folder)) return folder !== dirname(folder) && isWritableFolder(dirname(folder))
  return statSync(folder).isDirectory() && mayWrite(folder)
}

/** The stream for human-readable output: standard output, unless `--json -` takes that. */
export function textStream(json: string | undefined): NodeJS.WriteStream {
  return json === '-' ? process.stderr : process.stdout
}
