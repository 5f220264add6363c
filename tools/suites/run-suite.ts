import { spawn, type ChildProcess } from 'node:child_process'
import { countsOf, reasonsOf, type Counts } from '../test-counts.ts'

/** A process that a suite left behind may hold its output open for ever. */
const REST_MS = 5_000

/** What a suite came to. */
export interface Outcome extends Counts {
  readonly seconds: number
  /** Why it failed; empty when it passed. */
  readonly reasons: string
}

interface RunOptions {
  readonly root: string
  readonly print: (text: string) => void
  /** Sends the command SIGTERM. */
  readonly interruption: AbortSignal
  /** A command that prints nothing for so long hangs, and is killed with its process group. */
  readonly silenceMsMax: number
}

/** Runs the command of a suite and shows what it prints. One that ran no test has failed. */
export async function runSuite(command: string, options: RunOptions): Promise<Outcome> {
  const began = performance.now()
  const { code, log } = await runCommand(command, options)
  const seconds = Math.round((performance.now() - began) / 1_000)
  const { passed, ...counts } = countsOf(log, code)
  const failed = passed + counts.failed === 0 ? 1 : counts.failed
  return { seconds, passed, failed, reasons: failed > 0 ? reasonsOf(log) : '' }
}

async function runCommand(
  command: string,
  { root, print, interruption, silenceMsMax }: RunOptions,
): Promise<{ code: number; log: string }> {
  const child = spawn('sh', ['-c', `exec ${command}`], {
    cwd: root,
    // npm signals only the shell of a script. dash passes no signal on; bash becomes the program.
    env: { ...process.env, npm_config_script_shell: 'bash' },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  let log = ''
  const onOutput = (text: string): void => {
    log += text
    print(text)
  }
  const silence = setTimeout(() => {
    onOutput(`\nkilled after ${silenceMsMax / 60_000} minutes without output\n`)
    killGroup(child, 'SIGKILL')
  }, silenceMsMax)
  const streams = [child.stdout, child.stderr]
  for (const stream of streams)
    stream.setEncoding('utf8').on('data', (text: string) => {
      silence.refresh()
      onOutput(text)
    })
  // To the command alone, so that it can take down its testnets and clusters in order.
  const handOn = (): void => void child.kill('SIGTERM')
  interruption.addEventListener('abort', handOn)
  try {
    const code = await new Promise<number>((resolve, reject) => {
      child.on('error', reject)
      child.on('exit', () => {
        clearTimeout(silence)
        killGroup(child, 'SIGTERM')
        setTimeout(() => streams.forEach((stream) => stream.destroy()), REST_MS).unref()
      })
      child.on('close', (status) => resolve(status ?? 1))
    })
    return { code, log }
  } finally {
    clearTimeout(silence)
    interruption.removeEventListener('abort', handOn)
  }
}

/** Signals all that is left of the command's process group. */
function killGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // Nothing is left.
  }
}
