import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'
import { MUTANTS } from '../src/mutants/bank.ts'
import { applyEdit, marksOf } from '../src/mutants/mutate-source.ts'

const root = join(import.meta.dirname, '..', '..', '..')
/** The marks of the product, each with the source that has it. */
const marked = globSync('{protocol,client,node,rpc-node}/src/**/*.ts', { cwd: root })
  .map((path) => readFileSync(join(root, path), 'utf8'))
  .flatMap((source) => marksOf(source).map((mark) => ({ mark, source })))

test('every mark in the sources belongs to one seeded bug, and every seeded bug has its marks', () => {
  // The bug of a proved rule may be one that testnets find too.
  const known = [...new Set(MUTANTS.map(({ edits }) => edits))].flatMap((one) => Object.keys(one))
  assert.deepEqual(marked.map(({ mark }) => mark).toSorted(), known.toSorted())
  assert.equal(new Set(known).size, known.length)
})

test('every seeded bug changes the source into another one that can be read', () => {
  const edits = new Map(MUTANTS.flatMap((mutant) => Object.entries(mutant.edits)))
  for (const { mark, source } of marked) {
    const mutated = applyEdit(source, mark, edits.get(mark) ?? '')
    assert.notEqual(mutated, source, mark)
    assert.doesNotThrow(() => stripTypeScriptTypes(mutated), mark)
  }
})

test('names tell seeded bugs apart', () => {
  assert.equal(new Set(MUTANTS.map(({ name }) => name)).size, MUTANTS.length)
})

test('an edit changes the whole statement below its mark, however it is formatted', () => {
  const inBlock = (...lines: string[]): string =>
    `{\n${lines.map((line) => line && `  ${line}`).join('\n')}\n}\n`
  const statements = [
    ['if (a) return b'],
    ['if (', '  a &&', '  b', ')', '  return c'],
    ['for (const a of b) {', '  c()', '', '  d()', '}'],
    ['if (a) b()', 'else c()'],
  ]
  for (const statement of statements) {
    const source = inBlock('a()', '// mutant: one, two', ...statement, 'e()')
    const expected = inBlock('a()', '// mutant: one, two', 'x', 'e()')
    assert.equal(applyEdit(source, 'one', 'x'), expected)
    assert.equal(applyEdit(source, 'two', 'x'), expected)
  }
})

test('an edit may change a part, keep what was there, or leave it out', () => {
  const source = '// mutant: one\na(b)\n'
  assert.equal(applyEdit(source, 'one', ['b', 'c']), '// mutant: one\na(c)\n')
  assert.equal(applyEdit(source, 'one', 'if (c) $&'), '// mutant: one\nif (c) a(b)\n')
  assert.equal(applyEdit(source, 'one', ''), '// mutant: one\n;\n')
})

test('applyEdit throws if its mark or part is missing or occurs twice', () => {
  const source = '// mutant: one\na(b, b)\n'
  assert.throws(() => applyEdit(source, 'on', 'x'), RangeError)
  assert.throws(() => applyEdit(source + source, 'one', 'x'), RangeError)
  assert.throws(() => applyEdit(source, 'one', ['b', 'x']), RangeError)
  assert.throws(() => applyEdit(source, 'one', ['c', 'x']), RangeError)
})
