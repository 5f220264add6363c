import { accessSync, constants, rmSync, statSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'

/**
 * Where `--json` points to. npm starts us in the clone; what people type is relative to where they
 * typed it.
 */
export function resultFileOf(target: string): string {
  return resolve(process.env['INIT_CWD'] ?? process.cwd(), target)
}

/**
 * Why a result cannot be written to that file, in a exitMessage; null when it can. What is there stays
 * as it is: a run that is interrupted leaves the result of the one before.
 */
export function problemOfResultFile(file: string): string | null {
  try {
    const found = statSync(file, { throwIfNoEntry: false })
    if (found?.isDirectory() === true) return `--json: ${file} is a folder`
    if (found === undefined) {
      writeFileSync(file, '', { flag: 'wx' })
      rmSync(file)
    } else accessSync(file, constants.W_OK)
    return null
  } catch (error) {
    return `--json: ${file} cannot be written (${error instanceof Error ? error.message : String(error)})`
  }
}
