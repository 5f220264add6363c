import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { signalScript } from './namespaces.ts'
import { keepOwn } from './orphans.ts'

/** A shell script, with the file that gets its output. */
export interface Script {
  readonly text: string
  readonly folder: string
  readonly env: Readonly<Record<string, string | undefined>>
  readonly log: string
}

const GRACE_MS = 30_000

/** Runs one script of `spec.program` at a time, and signals its processes. */
export class ScriptRunner {
  /** The process group of the script; null without one. */
  group: number | null = null
  #ended: Promise<unknown> = Promise.resolve()
  readonly #isAlone: boolean

  /** @param isAlone whether this is process 1, and every other process counts as the script's. */
  constructor(isAlone: boolean) {
    this.#isAlone = isAlone
  }

  /** Runs a script until its shell exits, and returns the exit code or the signal. */
  async run({ text, folder: cwd, env, log }: Script): Promise<number | string> {
    const out = openSync(log, 'a')
    // Every process of the script inherits the pipe, so it closes with the last one.
    const stdio = ['ignore', out, out, 'pipe'] as const
    const child = spawn('/bin/sh', ['-ec', text], { cwd, env, detached: true, stdio: [...stdio] })
    closeSync(out)
    keepOwn(child)
    this.group = child.pid ?? null
    this.#ended = new Promise((resolve) => child.on('close', resolve))
    await once(child, 'exit')
    return child.signalCode ?? child.exitCode ?? 0
  }

  signal(name: NodeJS.Signals): void {
    if (this.group !== null) signalScript(this.group, name, this.#isAlone)
  }

  /** Ends all processes of the script. Returns whether they had to be killed after 30 seconds. */
  async stop(name: 'SIGTERM' | 'SIGKILL'): Promise<boolean> {
    this.signal(name)
    this.signal('SIGCONT')
    const late = delay(GRACE_MS, true, { ref: false })
    const wasForced = await Promise.race([this.#ended.then(() => false), late])
    this.signal('SIGKILL')
    this.group = null
    return wasForced
  }
}
