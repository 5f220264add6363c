import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** npm starts us in the clone; what people type is relative to where they typed it. */
export function resolveTyped(path: string): string {
  return resolve(process.env['INIT_CWD'] ?? process.cwd(), path)
}

/**
 * Why a run could not write this file at its end, as far as that shows at its start; null when it
 * can.
 */
export function writeProblemOf(flag: string, file: string): string | null {
  const folder = dirname(file)
  try {
    if (!existsSync(folder)) return `${flag}: there is no folder ${folder} for ${file}`
    if (!statSync(folder).isDirectory()) return `${flag}: expected a folder, got ${folder}`
    const isThere = existsSync(file)
    if (isThere && statSync(file).isDirectory())
      return `${flag}: expected a file, got the folder ${file}`
    accessSync(isThere ? file : folder, constants.W_OK)
    return null
  } catch (error) {
    return `${flag}: ${file} cannot be written: ${error instanceof Error ? error.message : String(error)}`
  }
}
