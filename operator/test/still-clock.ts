import type { TestContext } from 'node:test'

/**
 * Stops `performance.now` for the length of a test, so that no deadline passes because the machine
 * is slow. Timers still fire. The returned function moves the clock on.
 */
export function stillClock(context: TestContext): (milliseconds: number) => void {
  let nowMs = Math.ceil(performance.now())
  context.mock.method(performance, 'now', () => nowMs)
  return (milliseconds) => void (nowMs += milliseconds)
}
