/**
 * Reports the reason for a program's long wait, at a bounded rate: in its log, or to the user of a
 * command.
 */
import type { Logger } from 'pino'

/**
 * A function that returns the reason for the program's current wait, as a clause; null if it is not
 * waiting.
 */
export type WaitReason = () => string | null

const POLL_SECONDS = 5
const PROGRESS_SECONDS = 3
/** Minimum time before the first report of a wait, and between two reports. */
const PAUSE_SECONDS_MIN = 10
const REPEAT_SECONDS_MAX = 300

/**
 * Polls `reasonOf` until disposed, and reports a wait that has lasted ten seconds. A changed reason
 * is reported ten seconds after the last report at the earliest. A reason that differs only in its
 * numbers is repeated when the wait has doubled, or after five minutes. When a reported wait ends,
 * `report` is called with null.
 */
function watchWaits(
  reasonOf: WaitReason,
  report: (reason: string | null, seconds: number) => void,
): Disposable {
  let seconds: number | null = null
  let last: { readonly form: string; readonly seconds: number } | null = null
  const poll = (): void => {
    const reason = reasonOf()
    if (reason === null) {
      if (last !== null) report(null, (seconds ?? 0) + POLL_SECONDS)
      seconds = last = null
      return
    }
    seconds = seconds === null ? 0 : seconds + POLL_SECONDS
    const form = reason.replaceAll(/\d+/g, '#')
    const pause =
      form === last?.form ? Math.min(last.seconds, REPEAT_SECONDS_MAX) : PAUSE_SECONDS_MIN
    if (seconds < (last?.seconds ?? 0) + pause) return
    last = { form, seconds }
    report(reason, seconds)
  }
  const timer = setInterval(poll, POLL_SECONDS * 1_000).unref()
  poll()
  return { [Symbol.dispose]: () => clearInterval(timer) }
}

/** Logs every wait of ten seconds or more, and its end, until disposed. */
export function logWaits(logger: Pick<Logger, 'info'>, reasonOf: WaitReason): Disposable {
  return watchWaits(reasonOf, (reason, seconds) =>
    logger.info({ seconds }, reason === null ? 'the wait has ended' : `waiting: ${reason}`),
  )
}

/** Prints every wait of ten seconds or more on standard error, until disposed. */
export function printWaits(reason: string | WaitReason): Disposable {
  return watchWaits(typeof reason === 'string' ? () => reason : reason, (text, seconds) => {
    if (text !== null)
      process.stderr.write(`Waiting (${seconds} s): ${text.replace(/\.?$/, '.')}\n`)
  })
}

/** Prints how far a long task is on standard error, every few seconds until disposed. */
export function printProgress(describe: WaitReason): Disposable {
  const startMs = performance.now()
  const timer = setInterval(() => {
    const text = describe()
    const seconds = Math.round((performance.now() - startMs) / 1_000)
    if (text !== null) process.stderr.write(`Working (${seconds} s): ${text}.\n`)
  }, PROGRESS_SECONDS * 1_000).unref()
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
