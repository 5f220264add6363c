import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'

const POLL_MS = 10
const PAUSED_MS_MAX = 120_000

/**
 * Polls until a condition holds. The limit only ends a test that fails. It counts the pauses alone,
 * so a busy machine gets more time.
 */
export async function waitUntil(
  holds: () => boolean | Promise<boolean>,
  what: string,
): Promise<void> {
  for (let pausedMs = 0; !(await holds()); pausedMs += POLL_MS) {
    assert.ok(pausedMs < PAUSED_MS_MAX, `timed out waiting for: ${what}`)
    await delay(POLL_MS)
  }
}
