import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { logWaits } from '../../src/client/waits.ts'

/** The log of an hour in which the reason is a function of the second, as `second: message`. */
function logOf(context: TestContext, reasonAt: (second: number) => string | null): string[] {
  context.mock.timers.enable({ apis: ['setInterval'] })
  const lines: string[] = []
  let second = 0
  const info = (_: unknown, message?: string) => void lines.push(`${second}: ${message}`)
  using _ = logWaits({ info }, () => reasonAt(second))
  for (second = 1; second <= 3_600; second++) context.mock.timers.tick(1_000)
  return lines
}

test('a long wait is logged ever more rarely, although its figures change', (context) => {
  const lines = logOf(context, (second) => (second < 1_000 ? `view ${second}` : null))
  const seconds = [10, 20, 40, 80, 160, 320, 620, 920]
  assert.deepEqual(lines, [
    ...seconds.map((second) => `${second}: waiting: view ${second}`),
    '1000: the wait has ended',
  ])
})

test('short waits are not logged', (context) => {
  assert.deepEqual(
    logOf(context, (second) => (second % 15 < 10 ? 'peers' : null)),
    [],
  )
})

test('a reason that keeps changing is logged every ten seconds', (context) => {
  const lines = logOf(context, (second) => 'x'.repeat(second + 1))
  assert.equal(lines.length, 360)
})
