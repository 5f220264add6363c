import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { flagProblem } from './input-error.ts'
import { mayWrite, resolveTyped } from './place.ts'

/** Writes indented JSON to a file, creating its folder, or to standard output for `-`. */
export function writeJson(target: string, value: unknown): void {
  const text = `${JSON.stringify(value, null, 2)}\n`
  if (target === '-') {
    process.stdout.write(text)
    return
  }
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
  if (out !== undefined && !isWritableFolder(resolveTyped(out)))
    problems.push(flagProblem('--out', 'a folder that can be written', JSON.stringify(out)))
  return problems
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
