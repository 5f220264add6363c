// Test entry point that runs the unchanged validator, and can freeze the testnet between two file
// system calls, so that `kill -9` hits exactly that moment.
import fs, { existsSync, readFileSync, rmSync } from 'node:fs'
import files from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { dirname, basename, join } from 'node:path'
import {
  crashFileOf,
  type CrashPoint,
  type CrashStep,
  PRUNED_FOLDER,
  PROGRAM_VARIABLE,
} from './crash-point.ts'

/** A start removes such a segment too, at the end of the log. */
const EMPTY_SEGMENT_BYTES = 64
/** The group that has only the record `moved`. */
const MOVED = { bytes: 42, tagAt: 32, tag: 11 }
const triggerFile = crashFileOf(dirname(process.argv[3] ?? ''))

function reach(step: CrashStep, path: unknown = '', ending = ''): void {
  if (!String(path).endsWith(ending) || !existsSync(triggerFile)) return
  const order: CrashPoint = JSON.parse(readFileSync(triggerFile, 'utf8'))
  if (order.step !== step) return
  for (const pid of order.pids) if (pid !== process.pid) process.kill(pid, 'SIGSTOP')
  rmSync(triggerFile)
  process.kill(process.pid, 'SIGSTOP')
}

let isMoving = false
const { writevSync } = fs
fs.writevSync = (descriptor, parts, position) => {
  const group = Buffer.concat(parts as readonly Uint8Array[])
  const isMove = group.length === MOVED.bytes && group[MOVED.tagAt] === MOVED.tag
  if (isMove) reach('move decided')
  const written = writevSync(descriptor, parts, position)
  if (isMove) reach('move logged')
  isMoving ||= isMove
  return written
}

const { open, rename, unlink } = files
files.open = (path, ...rest) => {
  reach('epoch start logged', path, '/snapshot/new')
  return open(path, ...rest)
}
files.rename = async (from, to) => {
  reach('snapshot written', to, '.state')
  await rename(from, to)
  reach('snapshot renamed', to, '.state')
  if (isMoving) reach('new state fetched', to, '.state')
  isMoving &&= !String(to).endsWith('.state')
}
files.unlink = async (path) => {
  if (String(path).endsWith('.log') && (await files.stat(path)).size > EMPTY_SEGMENT_BYTES) {
    const pruned = join(dirname(String(path)), '..', PRUNED_FOLDER)
    await files.mkdir(pruned, { recursive: true })
    await files.copyFile(path, join(pruned, basename(String(path))))
  }
  await unlink(path)
  reach('old snapshot removed', path, '.state')
  reach('segment removed', path, '.log')
  if (isMoving) reach('former segment removed', path, '.log')
}
syncBuiltinESMExports()
await import(process.env[PROGRAM_VARIABLE] ?? '')
