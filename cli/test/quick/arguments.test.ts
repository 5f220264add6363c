import assert from 'node:assert/strict'
import { test } from 'node:test'
import { declaredUses, KINDS, USES } from '../argument-uses.ts'
import { sourcesIn } from './sources.ts'

/** Placeholders of what has one spelling, or is another program's to read. */
const PLAIN = new Set(
  `AMOUNT CELL DIR FAULT HASH HEIGHT HEX HOST ID KIND LIMITS LIST MODE N NAME NAMES PATH POLICY
  PORT RANGE REF ROLE SECONDS SERVER SHARE SHELL TEXT TIME USD VALUE WAY`.split(/\s+/),
)
const uses = declaredUses()

test('every argument and flag declares its kind, and spellings.test.ts tries each use', () => {
  const unknown = uses.filter(({ words }) =>
    words.some((word) => !PLAIN.has(word) && !KINDS.some((kind) => kind === word)),
  )
  assert.deepEqual(unknown, [])
  for (const kind of KINDS) {
    const declared = uses.filter(({ words, isJson }) => words.includes(kind) && !isJson)
    assert.deepEqual(
      Object.keys(USES[kind]).toSorted(),
      declared.map(({ name }) => name).toSorted(),
    )
  }
})

test('a flag takes the same kind of value in all commands', () => {
  const flags = Map.groupBy(uses, ({ name }) => / (--.*)/.exec(name)?.[1] ?? name)
  const kindsOf = ({ words }: (typeof uses)[number]) => words.filter((w) => !PLAIN.has(w)).join()
  for (const [flag, each] of flags) assert.equal(new Set(each.map(kindsOf)).size, 1, flag)
})

test('only the typed-* modules parse file, hash, account and validator arguments', () => {
  const sources = sourcesIn('cli/src')
  const having = (pattern: RegExp) =>
    sources
      .filter(({ code }) => pattern.test(code))
      .map(({ path }) => path.slice('cli/src/'.length))
  assert.deepEqual(
    having(/readFile\w*\(resolveUserPath|(?:readSync|readChunks)\(0|process\.stdin/),
    [
      'arguments/typed-file.ts',
      // Its standard input has the calls of the library, and no argument.
      'library/host.ts',
    ],
  )
  assert.deepEqual(having(/\{64\}/), ['arguments/typed-hash.ts'])
  assert.deepEqual(having(/[+}]\)?\\\/\(?(?:\\d|\[0-9\])/), [
    'arguments/typed-account.ts',
    'arguments/typed-validator.ts',
  ])
})
