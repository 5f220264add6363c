import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withoutRepeats } from '../../src/view/condition-lines.ts'

test('the conditions of a Testnet say each sentence once, and Stalled only if it holds', () => {
  const quota = 'Shard 0: exceeded quota: requests.cpu=100m. Raise it.'
  const lines = [
    `Ready        False    0 of 4 validators are ready. ${quota}`,
    `Degraded     True     ${quota} A fault is active.`,
    `Steady       False    ${quota}`,
    `Reconciling  True     ${quota}`,
    `Stalled      False    ${quota}`,
    '',
    'RPC in the cluster: http://demo:8080',
  ]
  assert.deepEqual(withoutRepeats(lines), [
    lines[0],
    'Degraded     True     See Ready. A fault is active.',
    'Steady       False    See Ready.',
    ...lines.slice(-2),
  ])
  const stalled = 'Stalled      True     The image is missing.'
  assert.deepEqual(withoutRepeats([stalled]), [stalled])
})
