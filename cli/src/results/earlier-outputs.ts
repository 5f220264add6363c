/**
 * Moves the outputs of an earlier run out of the way, so that none is taken for this run's. Those
 * in a folder go to `.earlier` in it, and the file of `--json` to `.NAME.earlier` beside it. A
 * pattern such as `before-*` matches no name with a leading dot.
 *
 * Each move replaces the one before it, so a folder does not grow. The exception is a result that
 * this build cannot read: it gets a name of its own, which nothing replaces. So does other JSON in
 * the file of `--json`, unless a record shows that shardnet wrote it.
 */

import { parseStoredResult } from '@shardnet/load-generator/schema'
import { listShardnetFiles, type OwnFiles, removeShardnetFiles } from '@shardnet/operator/local'
import { hash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  unlinkSync,
} from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { outputRecordsHome, resolveUserPath } from '../process/place.ts'
import {
  EARLIER,
  followLinks,
  isReportFile,
  isResultFile,
  replaceFile,
  REPORT_FILES,
  requireReplaceableFiles,
} from './report-files.ts'

const CI_FILES = ['summary.md', 'junit.xml']
const RESULT_FILES = ['result.json', 'report.html']

/** Matches the files of a report from which another run can read. */
const INPUTS = /(?:faults|rerun)\.yaml$|(?:^|[/=])rerun\/[^/]+$/

/**
 * Whether a command line may read from the folder that it writes to: by the folder's name, or by
 * that of a file in it, as `--set faults=@faults.yaml` does.
 */
export function readsOwnFolder(words: readonly string[], folder: string): boolean {
  const names = words.filter(
    (word, at) => at > 0 && words[at - 1] !== '--out' && !word.includes('://'),
  )
  return names.some((word) => INPUTS.test(word) || resolveUserPath(word) === folder)
}

/**
 * Moves a folder's report aside, if it has one. Its files for CI are removed, since a job may
 * collect them from any depth; `report show` writes them again.
 * @param keepsInputs whether the files stay from which this run may read.
 */
export function setReportAside(folder: string, keepsInputs = false): void {
  // This comes first, because it makes room for a folder on a full disk.
  for (const name of CI_FILES) if (isReportFile(join(folder, name))) unlinkSync(join(folder, name))
  if (listResultFiles(folder).length > 0)
    replaceEarlierReport(folder, listEarlierFiles(folder, keepsInputs))
}

/**
 * Moves aside the result and page that another command wrote into a folder during this run. The
 * logs and faults stay, since they may be this run's.
 */
export function setOtherResultAside(folder: string): void {
  const files = listResultFiles(folder)
  if (files.length > 0) replaceEarlierReport(folder, files)
}

function listResultFiles(folder: string): readonly string[] {
  return RESULT_FILES.map((name) => join(folder, name)).filter(isReportFile)
}

function replaceEarlierReport(folder: string, files: readonly string[]): void {
  const earlier = join(folder, EARLIER)
  keepIfUnreadable(earlier, join(earlier, 'result.json'))
  setFilesAside(folder, REPORT_FILES, files)
}

/**
 * Empties a folder for a run that starts: moves its report aside, and removes what a run without a
 * result has left.
 */
export function clearReportFolder(folder: string, keepsInputs = false): void {
  setReportAside(folder, keepsInputs)
  const files = listEarlierFiles(folder, keepsInputs)
  for (const file of files) rmSync(file)
  removeEmptiedSubfolders(folder, files)
}

function listEarlierFiles(folder: string, keepsInputs: boolean): readonly string[] {
  const files = listShardnetFiles(folder, REPORT_FILES)
  return files.filter((file) => !keepsInputs || !INPUTS.test(relative(folder, file)))
}

/**
 * Moves files of a folder to its `.earlier`, in place of the `own` files that are there.
 * @throws {InputError} when that would replace a file of the user's.
 */
export function setFilesAside(folder: string, own: OwnFiles, files: readonly string[]): void {
  const earlier = join(folder, EARLIER)
  const locate = (file: string) => join(earlier, relative(folder, file))
  removeShardnetFiles(earlier, own)
  requireReplaceableFiles(files.map(locate))
  for (const file of files) {
    mkdirSync(dirname(locate(file)), { recursive: true })
    renameSync(file, locate(file))
  }
  removeEmptiedSubfolders(folder, files)
}

function removeEmptiedSubfolders(folder: string, gone: readonly string[]): void {
  for (const each of new Set(gone.map(dirname))) if (each !== folder) removeShardnetFiles(each, {})
}

/** Moves the file of `--json` aside if it holds a result. */
export function setResultFileAside(path: string): void {
  const file = followLinks(path)
  if (!isResultFile(file)) return
  const earlier = join(dirname(file), `.${basename(file)}${EARLIER}`)
  keepIfUnreadable(earlier, earlier)
  requireReplaceableFiles([earlier], () => isResultFile(earlier))
  renameSync(file, earlier)
}

/** Records that `--json` has written this text to a file, so that the next one may replace it. */
export function recordOutput(path: string, text: string): void {
  const record = locateRecord(followLinks(path))
  try {
    replaceFile(record, hash('sha256', text))
  } catch (error) {
    // Without a record, the next output keeps this one.
    if (!(error instanceof Error && 'code' in error)) throw error
  }
}

function locateRecord(file: string): string {
  return join(outputRecordsHome(), hash('sha256', file).slice(0, 32))
}

/**
 * Copies a file that `--json` is about to replace to a name of its own, unless it is as `--json`
 * last wrote it. Returns that name, or null.
 */
export function keepUnknownFile(path: string): string | null {
  const file = followLinks(path)
  const bytes = existsSync(file) ? readFileSync(file) : null
  if (!bytes?.length) return null
  const record = locateRecord(file)
  const checksum = hash('sha256', bytes)
  if (existsSync(record) && readFileSync(record, 'utf8') === checksum) return null
  const kept = join(dirname(file), `.${basename(file)}${EARLIER}-${checksum.slice(0, 8)}`)
  copyFileSync(file, kept)
  return kept
}

/** Renames a file or folder after the content of its result, if this build cannot read that. */
function keepIfUnreadable(path: string, resultFile: string): void {
  if (!isResultFile(resultFile)) return
  const text = readFileSync(resultFile, 'utf8')
  if (parseStoredResult(text).kind === 'read') return
  const kept = `${path}-${hash('sha256', text, 'hex').slice(0, 8)}`
  // The same result may have been put back, and is then kept already.
  if (!existsSync(kept)) renameSync(path, kept)
}
