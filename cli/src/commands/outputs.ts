/**
 * Makes the outputs of `start`, `load` and `sweep` describe the command that ran last, however it
 * ended. `../program.ts` calls this around a command, and so it reads `--out` and `--json` from a
 * command line that may be invalid.
 */

import { findLockHolder } from '@shardnet/operator/claim'
import { listShardnetFiles } from '@shardnet/operator/local'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'
import { withholdQuotes } from '../arguments/private-texts.ts'
import { isStream, isWritableFolder } from '../arguments/typed-file.ts'
import { resolveUserPath } from '../process/place.ts'
import {
  readsOwnFolder,
  setFilesAside,
  setReportAside,
  setResultFileAside,
} from '../results/earlier-outputs.ts'
import { hasHead, replaceFile, requireReplaceableFiles } from '../results/report-files.ts'
import { writeErrorReport } from '../results/results.ts'

const OPTIONS = {
  out: { type: 'string' },
  json: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
  refund: { type: 'boolean' },
} as const

/** The paths of a command's outputs; null for one that it lacks, or that cannot be written. */
interface Outputs {
  readonly folder: string | null
  readonly json: string | null
}

function findOutputs(words: readonly string[]): Outputs {
  const { values } = parseArgs({ args: [...words], options: OPTIONS, strict: false })
  if (values.help || values.refund) return { folder: null, json: null }
  const locate = (typed: unknown, flag: string) =>
    typeof typed === 'string' && !typed.startsWith('-') ? resolveUserPath(typed, flag) : null
  const folder = locate(values.out, '--out')
  const json = locate(values.json, '--json')
  return {
    folder: folder !== null && isWritableFolder(folder) && !hasSweep(folder) ? folder : null,
    json: json !== null && !isStream(json) && isWritableFolder(join(json, '..')) ? json : null,
  }
}

/** Whether a sweep is running in a folder. */
function hasSweep(folder: string): boolean {
  const lock = join(folder, 'runs', '.lock')
  return isWritableFolder(lock) && findLockHolder(lock) !== null
}

/** Moves aside what an earlier command has left in this one's `--out` and `--json`. */
export async function setEarlierOutputsAside(words: readonly string[]): Promise<void> {
  const { folder, json } = findOutputs(words)
  if (words[0] === 'sweep') return folder === null ? undefined : setSweepAside(folder)
  if (folder !== null) setReportAside(folder, readsOwnFolder(words, folder))
  if (json !== null) setResultFileAside(json)
}

/** Moves a sweep's tables, plots and page aside. Its runs stay, since a sweep resumes from them. */
async function setSweepAside(folder: string): Promise<void> {
  const { isSweepOutputFile } = await import('../sweep/render.ts')
  const own = { files: /./, isOwn: (file: string) => hasHead(file, isSweepOutputFile) }
  const files = listShardnetFiles(folder, own)
  // An error alone takes the place of no sweep.
  if (files.some((file) => basename(file) !== 'sweep.md')) setFilesAside(folder, own, files)
}

/** Writes a command's error into the files that a CI job shows. */
export async function writeErrorOutputs(words: readonly string[], error: string): Promise<void> {
  const text = withholdQuotes(error)
  const { folder } = findOutputs(words)
  if (folder === null) return
  if (words[0] !== 'sweep') return writeErrorReport(folder, text)
  const { isSweepOutputFile } = await import('../sweep/render.ts')
  const { renderSweepError } = await import('../sweep/comparisons.ts')
  const file = join(folder, 'sweep.md')
  requireReplaceableFiles([file], isSweepOutputFile)
  replaceFile(file, renderSweepError(text))
}
