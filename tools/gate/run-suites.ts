import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { constants, setPriority } from 'node:os'
import { countsOf, reasonsOf, type Counts } from '../test-counts.ts'
import type { Due } from './plan.ts'
import type { Suite } from './suites.ts'

/** Ends a suite that hangs: how long one takes is a matter of the machine. */
const SUITE_MS_MAX = 45 * 60_000
/** A process that a suite left behind may hold its output open for ever. */
const REST_MS = 5_000

/** What a suite came to. */
export interface Outcome extends Counts {
  readonly due: Due
  readonly seconds: number
  /** Why it failed; empty when it passed. */
  readonly reasons: string
}

interface RunOptions {
  readonly root: string
  readonly print: (text: string) => void
  /** Its reason is the name of a signal, which the commands under way get. */
  readonly interruption: AbortSignal
  /** Called when a suite has ended, unless it was interrupted. */
  readonly onOutcome: (outcome: Outcome) => void
}

/** Suites that run one after the other. */
interface Lane extends RunOptions {
  /** From then on its suites have the processors, and a time limit. */
  readonly hasProcessors: Promise<unknown>
}

/**
 * Runs the suites in their order. Those marked `isBackground` run beside the others, on what these
 * leave of the processors while they wait for testnets and clusters; their output comes last.
 */
export async function runSuites(due: readonly Due[], options: RunOptions): Promise<void> {
  let held = ''
  const foreground = runLane(
    due.filter(({ suite }) => suite.isBackground !== true),
    { ...options, hasProcessors: Promise.resolve() },
  )
  let isAlone = false
  const background = runLane(
    due.filter(({ suite }) => suite.isBackground === true),
    {
      ...options,
      hasProcessors: foreground,
      print: (text) => (isAlone ? options.print(text) : void (held += text)),
    },
  )
  await foreground
  isAlone = true
  options.print(held)
  await background
}

async function runLane(suites: readonly Due[], lane: Lane): Promise<void> {
  for (const due of suites) {
    const { name } = due.suite
    lane.print(`\n==== ${name} (${due.reason})\n`)
    const began = performance.now()
    const { code, log } = await runCommand(due.suite, lane)
    if (lane.interruption.aborted) return
    const { passed, ...counts } = countsOf(log, code)
    // A suite that tests nothing would be skipped from now on.
    const failed = passed + counts.failed === 0 ? 1 : counts.failed
    const seconds = Math.round((performance.now() - began) / 1_000)
    lane.print(`==== ${name}: ${passed} passed, ${failed} failed, ${seconds} s\n`)
    lane.onOutcome({ due, seconds, passed, failed, reasons: failed > 0 ? reasonsOf(log) : '' })
  }
}

/** Runs a command in a process group of its own and shows what it prints. */
async function runCommand(suite: Suite, lane: Lane): Promise<{ code: number; log: string }> {
  const [program, ...words] = suite.command
  const child = spawn(program, words, {
    cwd: lane.root,
    env: { ...process.env, ...suite.environment },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  const { pid } = child
  if (pid !== undefined && suite.isBackground === true) lowerPriority(pid)
  let log = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      log += text
      lane.print(text)
    })
  // To the command alone, which takes down what it started.
  const handOn = (): void => void child.kill(lane.interruption.reason as NodeJS.Signals)
  lane.interruption.addEventListener('abort', handOn)
  const limit = lane.hasProcessors.then(() =>
    setTimeout(() => pid !== undefined && process.kill(-pid, 'SIGKILL'), SUITE_MS_MAX),
  )
  try {
    const code = await new Promise<number>((resolve, reject) => {
      child.on('error', reject)
      child.on('exit', () => {
        const streams = [child.stdout, child.stderr]
        setTimeout(() => streams.forEach((stream) => stream.destroy()), REST_MS).unref()
      })
      child.on('close', (status) => resolve(status ?? 1))
    })
    return { code, log }
  } finally {
    void limit.then(clearTimeout)
    lane.interruption.removeEventListener('abort', handOn)
  }
}

/**
 * Linux may share the processors between sessions first ("autogroup"), and a detached command is
 * one: the priority of its processes then counts only against each other.
 */
function lowerPriority(pid: number): void {
  const lowest = constants.priority.PRIORITY_LOW
  setPriority(pid, lowest)
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(lowest))
  } catch {
    // Another system, or a container that forbids it: the other suites are only slower then.
  }
}
