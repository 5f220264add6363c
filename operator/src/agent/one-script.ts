import { formatExitStatus } from '@shardnet/load-generator/schema'
import { accessSync, constants, rmSync, statSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { IMAGE_UNFIT_EXIT_CODE } from '../api/agent-config.ts'
import type { Masks } from '../logs/masks.ts'
import { appendLogMark, LOG_MARK } from '../program/log-mark.ts'
import { type Script, ScriptRunner } from '../program/script-runner.ts'
import { AgentError } from './agent-error.ts'
import { readFileRange } from '@shardnet/node/rotating-log'

/** The time limit of the scripts `setup` and `check`. */
export const SCRIPT_MS_MAX = 300_000
/** How much of the end of a script's output is kept. */
export const OUTPUT_BYTES_MAX = 65_536
/** The exit codes of a shell that may not run a command, or does not find it. */
const NOT_RUN = { forbidden: 126, missing: 127 }
const QUOTED_CHARACTERS_MAX = 170
const CONFINEMENT = 'Scripts run as user 65532, and can write only below $NET and /tmp.'

/** A script's exit code or signal, and the end of its output. */
export interface ScriptEnd {
  readonly end: number | string
  readonly log: string
}

/**
 * Checks that this user can run scripts in this image.
 * @throws {AgentError} if not.
 */
export function checkImage(): void {
  const needs = {
    '/bin/sh': 'spec.program.image has no /bin/sh that user 65532 may run, which the scripts need.',
    '.': 'spec.program.image has a working directory that user 65532 may not enter.',
  }
  for (const [path, message] of Object.entries(needs)) {
    try {
      accessSync(path, constants.X_OK)
    } catch {
      throw new AgentError(message, IMAGE_UNFIT_EXIT_CODE)
    }
  }
}

/** Runs `setup` or `check` within their time limit, and ends the processes that it leaves. */
export async function runOneScript(name: string, script: Script): Promise<ScriptEnd> {
  rmSync(script.log, { force: true })
  appendLogMark(script.log, `the ${name} starts`)
  const runner = new ScriptRunner(false)
  const late = delay(SCRIPT_MS_MAX, 'no end within 5:00', { ref: false })
  const end = await Promise.race([runner.run(script), late])
  await runner.stop('SIGKILL')
  const { size } = statSync(script.log)
  const log = readFileRange(script.log, Math.max(0, size - OUTPUT_BYTES_MAX), size).toString()
  return { end, log }
}

/** Returns the last lines that a script has printed, masked and as one short line. */
export function quoteOutput(log: string, masks: Masks): string {
  const lines = log.split('\n').filter((line) => line.trim() !== '' && !line.startsWith(LOG_MARK))
  const text = lines
    .slice(-3)
    .map(masks.maskText)
    .join(' | ')
    .replaceAll(/\p{C}+/gu, ' ')
  return text.length > QUOTED_CHARACTERS_MAX ? `…${text.slice(-QUOTED_CHARACTERS_MAX)}` : text
}

/** The error for a script that has ended before the testnet could begin. */
export function buildScriptError(
  name: 'setup' | 'start',
  { end, log }: ScriptEnd,
  masks: Masks,
): AgentError {
  const output = quoteOutput(log, masks)
  const said = output === '' ? 'no output' : `"${output}"`
  const message = `spec.program.${name} ended with ${formatExitStatus(end)} and ${said}. ${CONFINEMENT}`
  const isUnfit = end === NOT_RUN.forbidden || end === NOT_RUN.missing
  return new AgentError(message, isUnfit ? IMAGE_UNFIT_EXIT_CODE : 1)
}
