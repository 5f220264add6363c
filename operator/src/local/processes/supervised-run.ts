import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import type { StartGate } from './start-gate.ts'
import type { ValidatorStatus } from '../state/testnet-status.ts'
import type { Runner, ValidatorRun } from './validator-process.ts'

const UNREGISTERED = { isRefused: false, message: 'its new keys wait to be registered' }

/** How one run of a validator ended. */
export interface ValidatorEnd {
  /** In words: an exit code or a signal, and what the validator said about it. */
  readonly reason: string
  readonly ranForMs: number
}

/** What the supervisor hears of a validator. */
export interface ValidatorEvents {
  /** It is ready, or waits for its keys to be registered. */
  readonly onChange: () => void
  readonly onEnd: (end: ValidatorEnd) => void
}

/** What the validators of one generation are started with. */
export interface Starter {
  readonly runner: Runner
  readonly gate: StartGate
}

/** One validator that was started. */
export interface SupervisedRun extends ValidatorRun {
  /** Since when it takes clients, in Unix milliseconds; null while it does not. */
  upAtMs: number | null
  registration?: ValidatorStatus['registration']
}

/** Starts a validator, and leads it through the gate. @throws {LocalError} as the runner does. */
export function startValidator(
  { runner, gate }: Starter,
  files: { readonly configFile: string; readonly logFile: string },
  events: ValidatorEvents,
): SupervisedRun {
  mkdirSync(dirname(files.logFile), { recursive: true })
  const startedAtMs = performance.now()
  let lastWords = ''
  const started = runner.start(files, {
    onReport: (report) => {
      if (report.kind === 'prepared') pass.onPrepared(() => started.begin())
      if (report.kind === 'failed') lastWords = report.message
      run.registration = report.kind === 'unregistered' ? UNREGISTERED : undefined
      if (report.kind === 'ready') run.upAtMs = Date.now()
      else if (report.kind !== 'unregistered') return
      pass.leave()
      events.onChange()
    },
    onEnd: (how) => {
      pass.leave()
      run.upAtMs = null
      const reason = lastWords === '' ? how : `${lastWords} (${how})`
      events.onEnd({ reason, ranForMs: performance.now() - startedAtMs })
    },
  })
  const pass = gate.enter()
  const run: SupervisedRun = { ...started, upAtMs: null }
  return run
}
