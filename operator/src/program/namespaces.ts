import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

/**
 * The flags of `unshare`. The last ones make the command process 1, whose exit ends all its
 * descendants.
 */
const UNSHARE = '--map-current-user --keep-caps --net --pid --fork --kill-child'.split(' ')
/**
 * A shell line that brings loopback up and runs its arguments as a command. Debian has `ip` only on
 * root's path.
 */
const LOOPBACK_UP = 'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && exec "$@"'

/**
 * Wraps a command so that it runs in a network namespace with only a loopback interface. Returns
 * the program and its arguments.
 */
export function wrapInNetworkNamespace(command: readonly string[]): [string, string[]] {
  return ['unshare', [...UNSHARE, '/bin/sh', '-c', LOOPBACK_UP, 'sh', ...command]]
}

/**
 * Finds the program or permission that this user lacks to create network namespaces; null if
 * nothing is missing.
 */
export function findMissingNamespaceSupport(): string | null {
  if (process.platform !== 'linux') return 'Linux, such as a virtual machine'
  const { error, status, stderr } = spawnSync(...wrapInNetworkNamespace(['true']), {
    encoding: 'utf8',
  })
  if (error !== undefined) return 'the program unshare of util-linux'
  if (status === 0) return null
  if (status === 127) return 'the program ip of iproute2'
  return `permission for user namespaces (${stderr.trim().split('\n')[0]}). On Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0. In Docker: --security-opt seccomp=unconfined`
}

/**
 * Signals all processes of a script, also those in a process group of their own, as `timeout` makes
 * one. They are found by their session.
 * @param isAlone whether to signal everything else in the namespace of this process, which is 1.
 */
export function signalScript(leader: number, signal: NodeJS.Signals, isAlone = false): void {
  const pids = process.platform === 'linux' && !isAlone ? readdirSync('/proc') : []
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
  for (const group of new Set([isAlone ? 1 : leader, ...groups])) {
    try {
      process.kill(-group, signal)
    } catch {
      // The group's last process has ended.
    }
  }
}
