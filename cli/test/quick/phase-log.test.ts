import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PhaseLog } from '../../src/view/phase-log.ts'

test('a resharding prints one line for each phase, and explains a long wait once', () => {
  const lines: string[] = []
  const log = new PhaseLog((line) => lines.push(line.replaceAll(/ +/g, ' ')), 0)
  const step = { progress: '0/2', message: 'Attempt 1 waits.', problem: null }
  log.reportStep({ ...step, phase: 'standby' }, 0)
  log.reportStep({ ...step, phase: 'standby', progress: '1/2' }, 9_000)
  log.explainWait(9_500)
  log.reportStep({ ...step, phase: 'draining' }, 13_000)
  for (const nowMs of [23_000, 24_000]) log.explainWait(nowMs)
  assert.deepEqual(lines, [
    ' 0.0 s standby The new validators start, while the old ones serve.',
    ' 13.0 s draining Transactions pause, and the old shards finish those in flight.',
    ' 23.0 s draining 0/2 Attempt 1 waits.',
  ])
})

test('a long standby tells how far it is, however often that changes', () => {
  const lines: string[] = []
  const log = new PhaseLog((line) => lines.push(line.replaceAll(/ +/g, ' ')), 0)
  for (let second = 0; second < 25; second++) {
    const message = `${4 * second} % is copied.`
    log.reportStep({ phase: 'standby', progress: '0/8', message, problem: null }, 1_000 * second)
    log.explainWait(1_000 * second)
  }
  assert.deepEqual(lines.slice(1), [
    ' 10.0 s standby 0/8 40 % is copied.',
    ' 20.0 s standby 0/8 80 % is copied.',
  ])
})

test('times never run backwards, and all messages begin in one column', () => {
  const lines: string[] = []
  const log = new PhaseLog((line) => lines.push(line), 0)
  const step = { progress: '100/128', message: 'The shards wait.', problem: null }
  log.reportStep({ ...step, phase: 'starting' }, 0)
  log.explainWait(12_000)
  log.reportStep({ ...step, phase: 'removing' }, 11_000)
  assert.deepEqual(lines.map(Number.parseFloat), [0, 12, 12])
  assert.equal(new Set(lines.map((line) => line.indexOf('The'))).size, 1)
})

test('outages that alternate are printed once each', () => {
  const lines: string[] = []
  const log = new PhaseLog((line) => lines.push(line), 0)
  for (const [index, kind] of ['NoAnswer', 'QuorumMissing', 'NoAnswer', 'QuorumMissing'].entries())
    log.reportOutage(kind, `${kind} ${index}`)
  assert.deepEqual(lines, ['NoAnswer 0', 'QuorumMissing 1'])
})
