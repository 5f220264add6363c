import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** The state of a process according to the operating system. A zombie counts as gone. */
export type ProcessState = 'running' | 'stopped' | 'gone'

/** Asks the operating system, not the supervisor. */
export function stateOfProcess(pid: number): ProcessState {
  return process.platform === 'linux' ? stateInStat(statOf(pid)) : stateOfLetter(letterByPs(pid))
}

/**
 * The state in the text of /proc/PID/stat; null is the text of a process that is not there. Pure.
 */
export function stateInStat(stat: string | null): ProcessState {
  // The name in parentheses may hold anything, so the letter is looked for behind the last one.
  return stateOfLetter(stat === null ? '' : stat.slice(stat.lastIndexOf(')') + 2))
}

function stateOfLetter(text: string): ProcessState {
  const letter = text[0] ?? 'X'
  if ('ZXx'.includes(letter)) return 'gone'
  return 'Tt'.includes(letter) ? 'stopped' : 'running'
}

function statOf(pid: number): string | null {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8')
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null
    if (code === 'ENOENT' || code === 'ESRCH') return null
    throw error
  }
}

function letterByPs(pid: number): string {
  try {
    const words = ['-o', 'state=', '-p', String(pid)]
    return execFileSync('ps', words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
  } catch {
    return '' // ps ends with 1 when there is no such process.
  }
}
