import {
  linkSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { z } from 'zod'
import { hasErrorCode } from './own-files.ts'
import { isRunning, readOwnProcessIdentity, ProcessIdentity } from './process-identity.ts'

/** The content of a lock file: the holder, and the folder that it locked, unless 0.5.0 wrote it. */
const Claim = ProcessIdentity.extend({ folder: z.string().optional() })
type Claim = z.infer<typeof Claim>

/**
 * Takes the exclusive lock on a testnet's folder, creating the folder if needed. The lock of a
 * process that has exited is taken over; it never expires by time.
 * @returns null on success, else the running process that holds the lock.
 */
export function lockTestnetFolder(folder: string): ProcessIdentity | null {
  const owner = readOwnProcessIdentity()
  mkdirSync(folder, { recursive: true })
  const file = claimFile(folder)
  for (;;) {
    if (tryClaim(file, owner)) return null
    const holder = readClaim(file)
    if (holder !== null && isRunning(holder))
      return { pid: holder.pid, startTime: holder.startTime }
    removeStale(file, holder)
  }
}

/** Atomically transfers this process's lock on a folder to another process. */
export function transferFolderLock(folder: string, heir: ProcessIdentity): void {
  const file = claimFile(folder)
  const own = `${file}.${heir.pid}.new`
  writeClaim(own, heir)
  renameSync(own, file)
}

/** Releases the lock on a folder. Only its holder may call this. */
export function releaseFolderLock(folder: string): void {
  rmSync(claimFile(folder), { force: true })
}

/** The running process that holds the lock on a folder, or null. A copied lock has no holder. */
export function findLockHolder(folder: string): ProcessIdentity | null {
  const holder = readClaim(claimFile(folder))
  if (holder === null || !isRunning(holder)) return null
  if (findRunningOriginal(folder) !== null) return null
  return { pid: holder.pid, startTime: holder.startTime }
}

/**
 * The folder of which this one is a copy, while the holder of the copied lock still runs; else
 * null. The processes that such a copy records are those of its original. A folder that was moved
 * has no original.
 */
export function findRunningOriginal(folder: string): string | null {
  const claim = readClaim(claimFile(folder))
  if (claim?.folder === undefined || !isRunning(claim)) return null
  const locked = statSync(claim.folder, { bigint: true, throwIfNoEntry: false })
  if (locked === undefined) return null
  const own = statSync(folder, { bigint: true })
  return own.dev === locked.dev && own.ino === locked.ino ? null : claim.folder
}

/** Whether the last holder of the lock on a folder ended without releasing it. */
export function isFolderLockAbandoned(folder: string): boolean {
  const holder = readClaim(claimFile(folder))
  return holder !== null && !isRunning(holder)
}

/** Whether a folder has a lock, held or not, and not just a file of that name. */
export function hasFolderLock(folder: string): boolean {
  return readClaim(claimFile(folder)) !== null
}

function claimFile(folder: string): string {
  return join(folder, 'claim.json')
}

/**
 * Creates the lock file of a testnet's folder by a hard link, which is atomic. Returns false if it
 * exists.
 */
function tryClaim(file: string, owner: ProcessIdentity): boolean {
  const own = `${file}.${process.pid}.${owner.pid}`
  writeClaim(own, owner)
  try {
    linkSync(own, file)
    return true
  } catch (error) {
    if (hasErrorCode(error, 'EEXIST')) return false
    throw error
  } finally {
    rmSync(own, { force: true })
  }
}

/**
 * Removes the stale lock file of a testnet's folder. It is renamed first, so that only one of
 * several processes removes it.
 */
function removeStale(file: string, stale: ProcessIdentity | null): void {
  const aside = `${file}.stale.${process.pid}`
  try {
    renameSync(file, aside)
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT')) return
    throw error
  }
  const moved = readClaim(aside)
  const isAnother =
    moved !== null && (moved.pid !== stale?.pid || moved.startTime !== stale.startTime)
  if (isAnother) renameSync(aside, file)
  else rmSync(aside)
}

function writeClaim(file: string, holder: ProcessIdentity): void {
  writeFileSync(file, JSON.stringify({ ...holder, folder: resolve(dirname(file)) } satisfies Claim))
}

function readClaim(file: string): Claim | null {
  try {
    const parsed = Claim.safeParse(JSON.parse(readFileSync(file, 'utf8')))
    return parsed.success ? parsed.data : null
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT') || error instanceof SyntaxError) return null
    throw error
  }
}
