import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type AttackFacts, attackText, checkAttack } from '../src/attack/attack-result.ts'
import { exitCodeOf } from '../src/result.ts'

const FACTS: AttackFacts = {
  attack: 'hostile-clients',
  seed: 7,
  commit: 'unknown',
  perSecond: { before: 100, during: 50, after: 140 },
  attacker: { cores: 0.5, done: { 'idle connections': 4_096, 'messages of deep JSON': 12 } },
  disk: null,
  checked: null,
  violations: [],
  folder: null,
}

test('an attack run passes if half of the throughput remains under attack', () => {
  const result = checkAttack(FACTS)
  assert.equal(result.left, 0.5)
  assert.equal(exitCodeOf(result), 0)
  assert.match(attackText(result), /took 0\.50 cores.*\n.*50\.0 under attack.*50 % were left/)
  assert.match(attackText(result), /CLEAN$/)
})

test('less than half is a violation that names both figures', () => {
  const result = checkAttack({ ...FACTS, perSecond: { before: 100, during: 49, after: 90 } })
  assert.equal(exitCodeOf(result), 1)
  assert.match(attackText(result), /49\.0 honest .* under attack and 100\.0 before it: less than/)
})

test('an attack run fails if the testnet is stalled afterwards', () => {
  const result = checkAttack({ ...FACTS, perSecond: { before: 190, during: 129, after: 0 } })
  assert.equal(exitCodeOf(result), 1)
})

test('a testnet on which nothing is ever committed does not pass', () => {
  const result = checkAttack({ ...FACTS, perSecond: { before: 0, during: 0, after: 0 } })
  assert.equal(exitCodeOf(result), 1)
})

test('a validator that ended is a violation, however much was committed', () => {
  const result = checkAttack({ ...FACTS, violations: ['attack-g1-shard-0-1 exited by itself: x'] })
  assert.equal(exitCodeOf(result), 1)
  assert.match(attackText(result), /VIOLATION by hostile-clients:\n {2}attack-g1-shard-0-1 exited/)
})

test('an honest validator above its disk budget is a violation', () => {
  const codeWith = (bytes: number) =>
    exitCodeOf(checkAttack({ ...FACTS, disk: { bytes, bytesMax: 100 } }))
  assert.deepEqual([codeWith(100), codeWith(101)], [0, 1])
})

test('an attack run exits with 3 if the attacker was missing, skipped an attack or exceeded half a core', () => {
  const lazy = { cores: 0.5, done: { 'idle connections': 0, 'messages of deep JSON': 12 } }
  for (const attacker of [null, lazy, { cores: 0.9, done: { 'idle connections': 1 } }])
    assert.equal(exitCodeOf(checkAttack({ ...FACTS, attacker })), 3)
})
