/**
 * Process 1 inherits every process whose parent has ended, and Node waits only for those that it
 * started. The others would stay as zombies, which a node that finds its old pid file takes for a
 * running copy of itself.
 */
import type { ChildProcess } from 'node:child_process'
import type * as Ffi from 'node:ffi'

/** Linux's `WNOHANG`, and with it `WEXITED | WNOWAIT`, which leave a zombie as it is. */
const NO_HANG = 1
const PEEK = NO_HANG | 4 | 0x100_0000
/** The size of `siginfo_t`, and the offset of its `si_pid` on 64-bit Linux. */
const INFO = { bytes: 128, pid: 16 }

/** The children whose exit codes Node awaits. */
const ownPids = new Set<number | undefined>()

/** Leaves the end of a child to Node. */
export function keepOwn(child: ChildProcess): void {
  ownPids.add(child.pid)
  child.once('exit', () => {
    ownPids.delete(child.pid)
    // Orphans may have waited behind it.
    process.emit('SIGCHLD')
  })
}

/** Waits for orphans from now on, if this is process 1 and its Node can call the C library. */
export function reapOrphans(): void {
  if (process.pid !== 1) return
  // The module announces itself as experimental, on a terminal or in a log that is the user's.
  process.removeAllListeners('warning')
  const ffi = process.getBuiltinModule('node:ffi') as typeof Ffi | undefined
  if (ffi === undefined) return
  const { waitid, waitpid } = ffi.dlopen(null, {
    waitid: { arguments: ['i32', 'u32', 'pointer', 'i32'], return: 'i32' },
    waitpid: { arguments: ['i32', 'pointer', 'i32'], return: 'i32' },
  }).functions
  const info = Buffer.alloc(INFO.bytes)
  const peek = () => (waitid(0, 0, info.fill(0), PEEK), info.readInt32LE(INFO.pid))
  process.on('SIGCHLD', () => {
    for (let pid = peek(); pid > 0 && !ownPids.has(pid); pid = peek()) waitpid(pid, 0n, NO_HANG)
  })
}
