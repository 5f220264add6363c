/** Reads and writes a FILE argument, which is a path, or `-` for a standard stream. */

import { createTextDecoder } from '@shardnet/load-generator/schema'
import { systemCodeOf } from '@shardnet/node/config'
import { constants } from 'node:buffer'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { locateInputFile, mayWrite, resolveUserPath } from '../process/place.ts'
import { followLinks, replaceFile } from '../results/report-files.ts'

const UNREADABLE: ReadonlySet<unknown> = new Set(['ENOENT', 'EISDIR', 'EACCES', 'ENOTDIR'])
const TOO_LONG: ReadonlySet<unknown> = new Set(['ERR_BUFFER_TOO_LARGE', 'ERR_FS_FILE_TOO_LARGE'])
/** The size limit of `readFileSync`, which also applies to the content of a compressed file. */
const BYTES_MAX = 2 ** 31 - 1
const CHUNK_BYTES = 65_536
const RETRY_MS = 10

/** The bytes already read from each pipe, since some commands read their input twice. */
const pipeCache = new Map<string, Buffer>()

/**
 * Reads a FILE as text.
 * @param name is the flag or argument that an error names.
 * @throws {InputError} when it cannot be read, is compressed, or is not in UTF-8 or UTF-16.
 */
export function readFileArgument(file: string, name = 'FILE'): string {
  return readText(file, name, false)
}

/** Reads a FILE with a list of transactions as text, and decompresses it if it is in gzip. */
export function readTransactionsFile(file: string, name: string): string {
  return readText(file, name, true)
}

function readText(file: string, name: string, mayBeGzip: boolean): string {
  const bytes = readLimited(file, name, constants.MAX_STRING_LENGTH, mayBeGzip)
  try {
    return createTextDecoder(bytes, true).decode(bytes)
  } catch (error) {
    if (systemCodeOf(error) !== 'ERR_ENCODING_INVALID_ENCODED_DATA') throw error
    const [before = ''] = createTextDecoder(bytes).decode(bytes).split('\uFFFD', 1)
    const got = `another encoding in ${file}:${before.split('\n').length}`
    throw new InputError([formatFlagProblem(name, 'a file that is saved as UTF-8', got)])
  }
}

/** Reads a FILE as bytes, such as a snapshot, and decompresses it if it is in gzip. */
export function readFileArgumentBytes(file: string, name = 'FILE'): Uint8Array {
  return readLimited(file, name, BYTES_MAX, true)
}

function readLimited(file: string, name: string, bytesMax: number, mayBeGzip: boolean): Uint8Array {
  const refuse = (expected: string, got = JSON.stringify(file)) =>
    new InputError([formatFlagProblem(name, expected, got)])
  const smaller = `a file of less than ${Math.round(bytesMax / 2 ** 20)} MiB`
  try {
    const raw = readRaw(file === '-' ? file : locateInputFile(file, name))
    const isGzip = raw[0] === 0x1f && raw[1] === 0x8b
    if (isGzip && !mayBeGzip) throw refuse('a file that is not compressed')
    const bytes = isGzip ? gunzipSync(raw, { maxOutputLength: bytesMax }) : raw
    if (bytes.length > bytesMax) throw refuse(smaller)
    return bytes
  } catch (error) {
    const code = systemCodeOf(error)
    if (TOO_LONG.has(code)) throw refuse(smaller)
    if (UNREADABLE.has(code)) throw refuse('a readable file')
    if (!code.startsWith('Z_')) throw error
    throw refuse('a whole gzip file', `${JSON.stringify(file)}, which is cut off or damaged`)
  }
}

function readRaw(path: string): Buffer {
  if (path !== '-' && statSync(path).isFile()) return readFileSync(path)
  const bytes = pipeCache.get(path) ?? (path === '-' ? readStandardInput() : readFileSync(path))
  pipeCache.set(path, bytes)
  return bytes
}

/**
 * Yields the bytes of a FILE piece by piece, so that it may be of any length.
 * @throws {InputError} when it cannot be read.
 */
export function* readFileArgumentChunks(file: string, name: string): Generator<Uint8Array> {
  let descriptor = 0
  try {
    if (file !== '-') descriptor = openSync(resolveUserPath(file, name), 'r')
    yield* readChunks(descriptor)
  } catch (error) {
    if (!UNREADABLE.has(systemCodeOf(error))) throw error
    throw new InputError([formatFlagProblem(name, 'a readable file', JSON.stringify(file))])
  } finally {
    if (descriptor !== 0) closeSync(descriptor)
  }
}

function readStandardInput(): Buffer {
  const chunks: Buffer[] = []
  let total = 0
  for (const chunk of readChunks(0)) {
    chunks.push(chunk)
    total += chunk.length
    if (total > BYTES_MAX) break
  }
  return Buffer.concat(chunks)
}

/** Reads an open file to its end. Unlike `readFileSync`, it retries a non-blocking pipe. */
function* readChunks(descriptor: number): Generator<Buffer> {
  const chunk = Buffer.alloc(CHUNK_BYTES)
  for (;;) {
    try {
      const count = readSync(descriptor, chunk)
      if (count === 0) return
      yield Buffer.from(chunk.subarray(0, count))
    } catch (error) {
      if (systemCodeOf(error) !== 'EAGAIN') throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS)
    }
  }
}

/**
 * Writes a FILE and creates its folder. An existing file is replaced only with `mayReplace`, which
 * a caller passes after checking the file's content.
 */
export function writeFileArgument(
  file: string,
  content: string | Uint8Array,
  mayReplace = false,
): void {
  if (file === '-') {
    process.stdout.write(content)
    return
  }
  const path = resolveUserPath(file)
  if (mayReplace && !isStream(path)) return replaceFile(path, content)
  mkdirSync(dirname(path), { recursive: true })
  const flag = isStream(path) ? 'w' : 'wx'
  // A new file may be the only copy of its data, such as a snapshot.
  const flush = flag === 'wx'
  writeFileSync(path, content, { flag, flush })
}

/**
 * Checks in advance that a FILE can be created without overwriting anything, and returns the error
 * lines.
 */
export function checkNewFile(file: string, name = 'FILE'): readonly string[] {
  const path = resolveUserPath(file, name)
  const isFree = file === '-' || ((!existsSync(path) || isStream(path)) && isWritableFile(path))
  return isFree
    ? []
    : [formatFlagProblem(name, 'a new file that can be written, or -', JSON.stringify(file))]
}

/**
 * Returns an error line for an output name that ends in `.gz`, since only snapshots are compressed.
 */
export function checkNoGzipSuffix(file: string, name: string): readonly string[] {
  return file.endsWith('.gz')
    ? [formatFlagProblem(name, 'a name without .gz', JSON.stringify(file))]
    : []
}

/**
 * Whether a path is a stream, such as a pipe or a device, and so has no content to overwrite.
 * /dev/stdout counts even if `> log` makes it a plain file.
 */
export function isStream(path: string): boolean {
  const stat = existsSync(path) ? statSync(path) : null
  return stat !== null && (!stat.isFile() || /^\/dev\/(?:std(?:out|err)|fd\/\d+)$/.test(path))
}

/** Whether the file can be written or created. */
export function isWritableFile(file: string): boolean {
  if (!existsSync(file)) return isWritableFolder(dirname(file))
  if (statSync(file).isDirectory() || !mayWrite(file)) return false
  // A plain file is replaced by a rename in its folder.
  return isStream(file) || mayWrite(dirname(followLinks(file)))
}

/** Whether the folder can be written to or created. */
export function isWritableFolder(folder: string): boolean {
  if (!existsSync(folder)) return folder !== dirname(folder) && isWritableFolder(dirname(folder))
  return statSync(folder).isDirectory() && mayWrite(folder)
}
