import { type OwnFiles, removeShardnetFiles } from '@shardnet/operator/local'
import { LOGS_FOLDER } from '@shardnet/operator/logs'
import { LOG_MARK } from '@shardnet/operator/program'
import { hash, randomUUID } from 'node:crypto'
import {
  closeSync,
  globSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, extname, join, resolve } from 'node:path'
import { formatFlagProblem, throwIfProblems } from '../process/input-error.ts'

const HEAD_BYTES = 2_048
/** Matches the start of a result file in any version of its format. */
const RESULT_HEAD = /^\{\s*"format": ?\d+,\s*"name": ?"[^"]*",\s*"(?:startedAt|verdict)":/
const PAGE_TITLE = / · shardnet load report<\/title>/

/** Matches the start of `summary.md` and `junit.xml`. */
const CI_HEAD = /^(?:<\?xml.*\n)?<!-- shardnet report -->/

/** The name of the subfolder that holds the outputs of the run before. */
export const EARLIER = '.earlier'
const PROGRAM_LOGS = '{setup,check,validator-*}.log'

/** The first line of `faults.yaml`, by which it is recognised as shardnet's file. */
export const FAULTS_HEAD =
  '# To repeat these faults, replace --random-faults by --set faults=@faults.yaml'

/** The manifest that repeats a report's run, its first line, and the folder of its files. */
export const RERUN = {
  manifest: 'rerun.yaml',
  head: '# To repeat this run: shardnet start FOLDER',
  copies: 'rerun',
} as const
const COPY_PREFIX = /^[\da-f]{12}-/

/** Names the copy of a run's file after its content, by which it is recognised as shardnet's. */
export function nameRerunCopy(name: string, bytes: Uint8Array): string {
  return `${hash('sha256', bytes).slice(0, 12)}-${name.replace(COPY_PREFIX, '')}`
}

/** Puts a head before the text of a YAML file, with a checksum by which an edit is noticed. */
export function addHead(head: string, text: string): string {
  return `${head}  # ${hash('sha256', text).slice(0, 12)}\n${text}`
}

/** Whether a file is no longer as {@link addHead} made it. A head of 0.5.0 has no checksum. */
function isEdited(file: string): boolean {
  if (extname(file) !== '.yaml') return false
  const text = readFileSync(file, 'utf8')
  const [line, head] = /^(.*) {2}# [\da-f]{12}\r?\n/.exec(text) ?? []
  return line !== undefined && addHead(head ?? '', text.slice(line.length)) !== text
}

/** Whether a file is the `rerun.yaml` of a run, edited or not. */
export function isRerunManifest(file: string): boolean {
  return basename(file) === RERUN.manifest && hasHead(file, isReportHead)
}

/** Reads the comments below the head of a folder's `rerun.yaml`; undefined without that file. */
export function readRerunNotes(folder: string): readonly string[] | undefined {
  const file = join(folder, RERUN.manifest)
  if (!isRerunManifest(file)) return undefined
  const comments = readFileSync(file, 'utf8').matchAll(/# (.*)\n/gy)
  return Array.from(comments.drop(1), ([, text = '']) => text)
}

/**
 * Whether shardnet wrote this file of a report, judged by its first bytes. Users' files may have
 * the same names, and a YAML file becomes the user's by an edit.
 */
export function isReportFile(file: string): boolean {
  return hasHead(file, isReportHead) && !isEdited(file)
}

/** Tells from a file's name and its first bytes whether shardnet wrote it. */
type HeadTest = (name: string, head: string) => boolean

const isReportHead: HeadTest = (name, head) => {
  const extension = extname(name)
  if (extension === '.yaml')
    return head.startsWith(name === RERUN.manifest ? RERUN.head : FAULTS_HEAD)
  if (extension === '.log') return head.startsWith(LOG_MARK)
  if (extension === '.md' || extension === '.xml') return CI_HEAD.test(head)
  return (extension === '.json' ? RESULT_HEAD : PAGE_TITLE).test(head)
}

/** Whether a file of any name is a result of any format. */
export function isResultFile(file: string): boolean {
  return hasHead(file, (_, head) => RESULT_HEAD.test(head))
}

/** Whether a path is a plain file whose first bytes pass a test. */
export function hasHead(file: string, isOwn: HeadTest): boolean {
  if (lstatSync(file, { throwIfNoEntry: false })?.isFile() !== true) return false
  const descriptor = openSync(file, 'r')
  try {
    const head = Buffer.alloc(HEAD_BYTES)
    return isOwn(basename(file), head.toString('utf8', 0, readSync(descriptor, head)))
  } finally {
    closeSync(descriptor)
  }
}

const LOG_FILES: OwnFiles = { files: /\.log$/, isOwn: isReportFile }
const COPIES: OwnFiles = {
  files: COPY_PREFIX,
  isOwn: (file) => basename(file) === nameRerunCopy(basename(file), readFileSync(file)),
}
/** The files of a report that shardnet wrote. */
export const REPORT_FILES: OwnFiles = {
  files: /^(?:result\.json|report\.html|summary\.md|junit\.xml|(?:faults|rerun)\.yaml)$/,
  isOwn: isReportFile,
  folders: [
    [new RegExp(`^${LOGS_FOLDER}$`), LOG_FILES],
    [new RegExp(`^${RERUN.copies}$`), COPIES],
  ],
}

/**
 * Creates the folder for the logs of a report, and returns its path.
 * @throws {InputError} if a user's files are in the way of a program's logs.
 */
export function createLogsFolder(folder: string): string {
  const logs = join(folder, LOGS_FOLDER)
  const isTaken = lstatSync(logs, { throwIfNoEntry: false })?.isDirectory() === false
  const names = isTaken ? [] : globSync(PROGRAM_LOGS, { cwd: logs })
  if (isTaken)
    throwIfProblems([
      formatFlagProblem('--out', 'a folder with room for logs/', `one with the file ${logs}`),
    ])
  requireReplaceableFiles(names.map((name) => join(logs, name)))
  mkdirSync(logs, { recursive: true })
  return logs
}

/** Writes a log of a report, and returns its path. @throws {InputError} for a user's file. */
export async function writeLogFile(folder: string, name: string, text: string): Promise<string> {
  const file = join(createLogsFolder(folder), `${name}.log`)
  await writeReportFile(file, text)
  return file
}

/**
 * Removes a report with the one before it, and its folder if that is empty then. Returns the paths
 * that stay.
 */
export function removeReport(folder: string): readonly string[] {
  const { folders = [] } = REPORT_FILES
  return removeShardnetFiles(folder, {
    ...REPORT_FILES,
    folders: [...folders, [/^\.earlier$/, REPORT_FILES]],
  })
}

/**
 * Returns an error line for each of these files that exists, is not empty, and is not as shardnet
 * wrote it.
 */
export function checkOverwritesUserFiles(
  files: readonly string[],
  isOwn = isReportHead,
): readonly string[] {
  return files
    .filter((file) => (lstatSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0)
    .filter((file) => !hasHead(file, isOwn) || isEdited(file))
    .map((file) => {
      const why = hasHead(file, isOwn) ? 'was edited' : 'shardnet did not write'
      const got = `one with ${file}, which ${why}`
      return formatFlagProblem(
        '--out',
        'a folder in which the report overwrites no other files',
        got,
      )
    })
}

/**
 * Checks that writing these files would overwrite none of the user's.
 * @throws {InputError} with the lines of {@link checkOverwritesUserFiles}.
 */
export function requireReplaceableFiles(files: readonly string[], isOwn = isReportHead): void {
  throwIfProblems(checkOverwritesUserFiles(files, isOwn))
}

/**
 * Writes a file of a report.
 * @throws {InputError} if that would overwrite a user's file.
 */
export async function writeReportFile(file: string, text: string | Uint8Array): Promise<void> {
  requireReplaceableFiles([file])
  replaceFile(file, text)
}

/**
 * Writes a file under another name and renames it, so that a full disk or a kill leaves it whole or
 * as it was. It creates the folder, and keeps the permissions of the file that it replaces.
 */
export function replaceFile(path: string, content: string | Uint8Array): void {
  const file = followLinks(path)
  const temporary = join(dirname(file), `.shardnet-${randomUUID()}.new`)
  const mode = lstatSync(file, { throwIfNoEntry: false })?.mode ?? 0o666
  mkdirSync(dirname(file), { recursive: true })
  try {
    writeFileSync(temporary, content, { flag: 'wx', mode, flush: true })
    renameSync(temporary, file)
  } finally {
    rmSync(temporary, { force: true })
  }
}

/** Returns the file that a path leads to, which need not exist. A rename would replace a link. */
export function followLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path
  // This throws for a loop of links.
  statSync(path, { throwIfNoEntry: false })
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)))
}
