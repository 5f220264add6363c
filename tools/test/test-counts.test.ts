import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { countsOf, reasonsOf, summedCounts } from '../test-counts.ts'

describe('a log of a suite', () => {
  const summary = (pass: number, fail: number, skipped = 0): string =>
    `\u001b[34mℹ pass ${pass}\u001b[39m\nℹ fail ${fail}\nℹ cancelled 0\nℹ skipped ${skipped}\n`

  test('adds up all summaries, and a command without tests is one', () => {
    assert.deepEqual(countsOf(summary(3, 0) + summary(4, 0), 0), { passed: 7, failed: 0 })
    assert.deepEqual(countsOf(summary(3, 1), 1), { passed: 3, failed: 1 })
    assert.deepEqual(countsOf('# pass 5\n# fail 0\n', 0), { passed: 5, failed: 0 })
    assert.deepEqual(countsOf('all well\n', 0), { passed: 1, failed: 0 })
    assert.deepEqual(countsOf('', 3), { passed: 0, failed: 1 })
    // Its tests passed, and something behind them did not.
    assert.deepEqual(countsOf(summary(3, 0), 1), { passed: 3, failed: 1 })
    // The closing line of our own programs counts, whatever they showed before.
    assert.deepEqual(countsOf(`${summary(0, 1)}\n9 passed, 1 failed\n`, 1), {
      passed: 9,
      failed: 1,
    })
  })

  test('takes skipped tests for failures where everything has to run', (context) => {
    const before = process.env['CI']
    context.after(() => Object.assign(process.env, { CI: before ?? '' }))
    process.env['CI'] = 'true'
    assert.deepEqual(summedCounts(summary(3, 1, 2)), { passed: 3, failed: 3 })
    assert.equal(summedCounts(`﹣ a suite (1ms) # SKIP\n${summary(3, 0)}`)?.failed, 1)
    assert.equal(summedCounts(`${summary(3, 0)}ℹ todo 1\n`)?.failed, 1)
    process.env['CI'] = ''
    assert.deepEqual(summedCounts(summary(3, 1, 2)), { passed: 3, failed: 1 })
    assert.equal(summedCounts('process.exit(0)'), null)
  })

  test('gives the failed tests with their errors, or its last lines', () => {
    const log = `✔ one\n✖ two\nℹ fail 1\n\n✖ failing tests:\n\ntest at a.test.ts:1:1\n✖ two\n  Error: no\n\nnpm notice\n`
    assert.equal(reasonsOf(log), '✖ failing tests:\n\ntest at a.test.ts:1:1\n✖ two\n  Error: no')
    assert.equal(reasonsOf('begins\nends\n'), 'begins\nends')
  })
})
