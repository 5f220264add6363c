import { setTimeout as delay } from 'node:timers/promises'
import { E2eError } from '../e2e-error.ts'

/**
 * Looks cost the processor time that what is waited for needs: they come once in a tenth of the
 * time waited so far.
 */
const POLL_PART = 1 / 10
const POLL_MS = { min: 50, max: 500 } as const

/**
 * Polls until a condition holds.
 * @throws {E2eError} on timeout, with what was awaited and the text of `explain`.
 */
export async function waitUntil(
  what: string,
  maxMs: number,
  holds: () => boolean | Promise<boolean>,
  explain?: () => string | Promise<string>,
): Promise<void> {
  const startMs = performance.now()
  while (!(await holds())) {
    const waitedMs = performance.now() - startMs
    if (waitedMs > maxMs) {
      const said = explain === undefined ? '' : `: ${await explain()}`
      throw new E2eError(`${what} did not come within ${maxMs / 1_000} s${said}`)
    }
    await delay(Math.min(Math.max(waitedMs * POLL_PART, POLL_MS.min), POLL_MS.max))
  }
}
