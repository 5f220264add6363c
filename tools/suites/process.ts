import { spawn, type ChildProcess } from 'node:child_process'
import { projectRoot } from '../run.ts'

/** The longest wait for output after an exit: a process left behind may hold the pipes open. */
const DRAIN_MS_MAX = 5_000

/** How a process is started and watched. */
export interface ProcessOptions {
  readonly env: NodeJS.ProcessEnv
  /** Receives the process's output as it comes. */
  readonly print: (text: string) => void
  /** Sends the process SIGTERM. */
  readonly interruption: AbortSignal
  /** A process that prints nothing for this long is killed, with its process group. */
  readonly silenceMsMax: number
  /**
   * Opens an IPC channel, and receives the first message. From then on the process may stay
   * silent, and the caller has to end it, also after an interruption.
   */
  readonly onReady?: (message: NodeJS.ProcessEnv, child: ChildProcess) => void
}

/** A process's exit code, which is 1 if a signal ended it, and all of its output. */
export interface Exit {
  readonly code: number
  readonly log: string
}

/** Runs a program in the project's root, and then ends what is left of its process group. */
export async function runProcess(
  program: string,
  words: readonly string[],
  { env, print, interruption, silenceMsMax, onReady }: ProcessOptions,
): Promise<Exit> {
  const child = spawn(program, words, {
    cwd: projectRoot,
    env,
    stdio: ['ignore', 'pipe', 'pipe', ...(onReady === undefined ? [] : ['ipc' as const])],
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
    stream?.setEncoding('utf8').on('data', (text: string) => {
      silence.refresh()
      onOutput(text)
    })
  // Only the program is signalled, so that it can take down its testnets and clusters in order.
  const terminate = (): void => void child.kill('SIGTERM')
  interruption.addEventListener('abort', terminate)
  const stopWatching = (): void => {
    clearTimeout(silence)
    interruption.removeEventListener('abort', terminate)
  }
  child.once('message', (message: NodeJS.ProcessEnv) => {
    stopWatching()
    onReady?.(message, child)
  })
  const code = await new Promise<number>((resolve, reject) => {
    child.on('error', reject)
    child.on('exit', () => {
      stopWatching()
      killGroup(child, 'SIGTERM')
      setTimeout(() => streams.forEach((stream) => stream?.destroy()), DRAIN_MS_MAX).unref()
    })
    child.on('close', (status) => resolve(status ?? 1))
  }).finally(stopWatching)
  return { code, log }
}

function killGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // Nothing is left of the group.
  }
}
