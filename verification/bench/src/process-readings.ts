import { readFileSync } from 'node:fs'

/** The unit of the times in /proc (`USER_HZ`). */
const TICKS_PER_SECOND = 100
/** Fields of /proc/PID/stat after the name in parentheses, which may hold anything. */
const USER_TICKS = 11
const SYSTEM_TICKS = 12

/** CPU time of a process, all of its threads included, in microseconds. */
export function cpuMicrosecondsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const ticks = Number(fields[USER_TICKS]) + Number(fields[SYSTEM_TICKS])
  return (ticks * 1_000_000) / TICKS_PER_SECOND
}

/**
 * CPU time that all processes of the machine have taken, in microseconds; what a hypervisor
 * took away is no part of it.
 */
export function machineMicroseconds(): number {
  const [line = ''] = readFileSync('/proc/stat', 'latin1').split('\n')
  const [user = 0, nice = 0, system = 0, , , interrupts = 0, softInterrupts = 0] = line
    .split(/ +/)
    .slice(1)
    .map(Number)
  const ticks = user + nice + system + interrupts + softInterrupts
  return (ticks * 1_000_000) / TICKS_PER_SECOND
}

/** The mean proportional set size (PSS) of these processes, in MB. */
export function meanPssMegabytes(pids: readonly number[]): number {
  const each = pids.map((pid) => pssOf(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1')) / 1e6)
  return each.reduce((sum, one) => sum + one, 0) / each.length
}

function pssOf(text: string): number {
  return Number(/^Pss: +(\d+) kB$/m.exec(text)?.[1]) * 1_024
}
