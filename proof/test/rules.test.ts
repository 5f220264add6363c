import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RULE_MUTANTS } from '@shardnet/simulator'
import { provedRules, weakenings } from '../coq.ts'

const room = join(import.meta.dirname, '..')
const rules = new Set(provedRules())

test('every rule of the proof has a seeded bug in the code', () => {
  // It refuses no vote itself, and is taken out with R6_above_committed.
  assert.deepEqual(new Set([...RULE_MUTANTS.map(({ rule }) => rule), 'R6_old_ignored']), rules)
})

test('every rule is taken out of the proof once', () => {
  assert.deepEqual(new Set(weakenings().map(({ rule }) => rule)), rules)
})

test('the page explains every rule', () => {
  const rows = readFileSync(join(room, 'README.md'), 'utf8').matchAll(/^\| `([^`.]+)` +\|/gm)
  assert.deepEqual(new Set([...rows].map(([, rule]) => rule)), rules)
})

test('without Coq the command names what is missing, and how to get it', () => {
  const options = { env: { PATH: room }, encoding: 'utf8' } as const
  const { status, stderr } = spawnSync(process.execPath, [join(room, 'main.ts')], options)
  assert.equal(status, 3)
  assert.match(stderr, /Missing: coqc and ocamlopt.*npm run prove -- --install/s)
})
