import { accessSync, constants, rmSync, statSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'

/**
 * Resolves `--json` against the user's directory, because npm changes into the repository's root.
 */
export function resultFileOf(target: string): string {
  return resolve(process.env['INIT_CWD'] ?? process.cwd(), target)
}

/** Why the file cannot be written; null if it can. It leaves an existing file unchanged. */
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
