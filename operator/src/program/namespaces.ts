import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

/** The last of these makes the command process 1, whose end is that of all its descendants. */
const UNSHARE = '--map-current-user --keep-caps --net --pid --fork --kill-child'.split(' ')
/** Debian has `ip` on the path of root alone. */
const LOOPBACK_UP = 'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && exec "$@"'

/** The words that run a command in a network of its own, which has only a loopback interface. */
export function isolated(command: readonly string[]): [string, string[]] {
  return ['unshare', [...UNSHARE, '/bin/sh', '-c', LOOPBACK_UP, 'sh', ...command]]
}

/** What this user needs to make such a network; null if nothing is missing. */
export function namespaceRemedy(): string | null {
  if (process.platform !== 'linux') return 'Linux, such as a virtual machine'
  const { error, status, stderr } = spawnSync(...isolated(['true']), { encoding: 'utf8' })
  if (error !== undefined) return 'the program unshare of util-linux'
  if (status === 0) return null
  if (status === 127) return 'the program ip of iproute2'
  return `permission for user namespaces (${stderr.trim().split('\n')[0]}). On Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0. In Docker: --security-opt seccomp=unconfined`
}

/**
 * Signals all processes of a script, also those in a process group of their own, as `timeout` makes
 * one. Process 1 reaches everything in its namespace; otherwise they are found by their session.
 */
export function signalScript(leader: number, signal: NodeJS.Signals): void {
  const pids = process.platform === 'linux' && process.pid !== 1 ? readdirSync('/proc') : []
  const groups = pids.flatMap((pid) => {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
      const [, , group, session] = stat
        .slice(stat.lastIndexOf(') ') + 2)
        .split(' ')
        .map(Number)
      return session === leader ? (group ?? []) : []
    } catch {
      return [] // It is no process, or has ended.
    }
  })
  for (const group of new Set([process.pid === 1 ? 1 : leader, ...groups])) {
    try {
      process.kill(-group, signal)
    } catch {
      // Its last process has ended.
    }
  }
}
