import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RULE_MUTANTS } from '@shardnet/simulator'
import { provedRules, theoremsOf, weakenings } from '../coq.ts'

const folder = join(import.meta.dirname, '..')
const rules = new Set(provedRules())

test('every rule of the proof has a seeded bug in the code', () => {
  // It refuses no vote itself, and is taken out with R6_above_committed.
  assert.deepEqual(new Set([...RULE_MUTANTS.map(({ rule }) => rule), 'R6_old_ignored']), rules)
})

test('every rule is taken out of the proof once', () => {
  assert.deepEqual(new Set(weakenings().map(({ rule }) => rule)), rules)
})

test('the page explains every rule', () => {
  const rows = readFileSync(join(folder, 'README.md'), 'utf8').matchAll(/^\| `([^`.]+)` +\|/gm)
  assert.deepEqual(new Set([...rows].map(([, rule]) => rule)), rules)
})

test('every theorem that the page names is in the proof', () => {
  const all = new Set(
    globSync(join(folder, '*.v')).flatMap((file) => theoremsOf(readFileSync(file, 'utf8'))),
  )
  const named = [...readFileSync(join(folder, 'README.md'), 'utf8').matchAll(/\(`(\w+_\w+)`\)/g)]
  assert.equal(named.length, 6)
  for (const [, name = ''] of named) assert(all.has(name), name)
})

test('theoremsOf finds theorems under each keyword, and refuses Admitted and Axiom', () => {
  assert.deepEqual(theoremsOf('(* x *) Local Lemma a : 0 = 0. Proposition b : 1 = 1.'), ['a', 'b'])
  assert.throws(() => theoremsOf('Fact a : 0 = 0. Admitted.'), /must not use Admitted/)
  assert.throws(() => theoremsOf('Axiom a : 0 = 0.'), /must not use Axiom/)
})

test('without Coq the command names what is missing, and how to get it', () => {
  const options = { env: { PATH: folder }, encoding: 'utf8' } as const
  const { status, stderr } = spawnSync(process.execPath, [join(folder, 'main.ts')], options)
  assert.equal(status, 3)
  assert.match(stderr, /Missing: coqc and ocamlopt.*npm run prove -- --install/s)
})
