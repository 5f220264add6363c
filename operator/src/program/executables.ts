/**
 * Finds the programs that a validator's script runs and their CPU time, in Linux's `/proc`.
 * Elsewhere it finds none.
 */
import { createHash } from 'node:crypto'
import { createReadStream, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'

/** Matches a command-line argument that is an interpreter's script. */
const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|jar)$/
/** The highest file descriptor that every process of a script inherits. */
const INHERITED_MAX = 3
/** The places of fields in `/proc/PID/stat`, after the name. Times are in ticks. */
const STAT = { parent: 1, user: 11, system: 12, childrenUser: 13, childrenSystem: 14 }
const TICK_MS = 10

/** A program or an interpreter's script, with its hash in hexadecimal. */
export interface Executable {
  readonly name: string
  readonly sha256: string
}

/** A cache of file hashes, keyed by device, inode, size and modification time. */
const hashes = new Map<string, Promise<string>>()

/**
 * Runs `read`, and returns `fallback` if it throws, as when a process has ended or may not be read.
 */
function readOrDefault<Value>(read: () => Value, fallback: Value): Value {
  try {
    return read()
  } catch {
    return fallback
  }
}

/** Lists the ids of all processes by the id of their parent. */
export function mapChildProcesses(): ReadonlyMap<number, readonly number[]> {
  const pids = readOrDefault(() => readdirSync('/proc'), []).filter((name) => /^\d+$/.test(name))
  return Map.groupBy(pids.map(Number), (pid) => readStat(pid)[STAT.parent] ?? 0)
}

/** Lists the children of a process, their children, and so on. */
export function listDescendants(
  children: ReturnType<typeof mapChildProcesses>,
  pid: number,
): readonly number[] {
  return (children.get(pid) ?? []).flatMap((child) => [child, ...listDescendants(children, child)])
}

/** Reads the resident memory of a process in bytes; 0 if it has ended. */
export function readResidentBytes(pid: number): number {
  const status = readOrDefault(() => readFileSync(`/proc/${pid}/status`, 'utf8'), '')
  return 1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0)
}

/** Reads the CPU time in ms of a process and of its children that have ended; 0 if it has ended. */
export function readCpuMs(pid: number): number {
  const stat = readStat(pid)
  const fields = [STAT.user, STAT.system, STAT.childrenUser, STAT.childrenSystem]
  return TICK_MS * fields.reduce((sum, field) => sum + (stat[field] ?? 0), 0)
}

function readStat(pid: number): readonly number[] {
  const stat = readOrDefault(() => readFileSync(`/proc/${pid}/stat`, 'utf8'), '')
  return stat
    .slice(stat.lastIndexOf(') ') + 2)
    .split(' ')
    .map(Number)
}

/**
 * Hashes the programs of those processes that have a socket, which leaves out shells and their
 * helpers. An interpreter's script counts too, but not the files that it imports.
 */
export async function hashExecutables(pids: readonly number[]): Promise<Executable[]> {
  const files = pids.flatMap((pid) =>
    readOrDefault(() => (hasSocket(pid) ? listFiles(pid) : []), []),
  )
  const found = files.map(({ name, path }) =>
    hashFile(path).then(
      (sha256) => ({ name, sha256 }),
      () => [],
    ),
  )
  const all = (await Promise.all(found)).flat()
  return [...new Map(all.map((each) => [each.sha256, each])).values()]
}

function hasSocket(pid: number): boolean {
  const own = readdirSync(`/proc/${pid}/fd`).filter((name) => Number(name) > INHERITED_MAX)
  return own.some((name) =>
    readOrDefault(() => readlinkSync(`/proc/${pid}/fd/${name}`), '').startsWith('socket:'),
  )
}

function listFiles(pid: number) {
  const program = `/proc/${pid}/exe`
  const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(1)
  const scripts = words.filter((word) => SCRIPT.test(word))
  return [
    { name: basename(readlinkSync(program)), path: program },
    ...scripts.map((word) => ({
      name: basename(word),
      path: resolve(readlinkSync(`/proc/${pid}/cwd`), word),
    })),
  ]
}

async function hashFile(path: string): Promise<string> {
  const stats = statSync(path)
  if (!stats.isFile()) throw new Error(`${path} is no file`)
  const key = [stats.dev, stats.ino, stats.size, stats.mtimeMs].join()
  const read = async (): Promise<string> => {
    const hash = createHash('sha256')
    await pipeline(createReadStream(path), hash)
    return hash.digest('hex')
  }
  const known = hashes.getOrInsertComputed(key, read)
  known.catch(() => hashes.delete(key))
  return known
}
