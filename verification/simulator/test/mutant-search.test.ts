import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Mutant } from '../src/mutants/mutant.ts'
import { searchForMutant } from '../src/mutants/run-mutants.ts'

/** A node whose quorums are computed like this. */
function mutantWith(code: string): Mutant {
  return { name: code, edits: { 'small-quorum': code } }
}

test('a bug that never lets a seed end is not caught: its search is given up', async () => {
  const limits = { seedsMax: 1, seedMsMax: 1_000 }
  const { caughtBy, hasEnded, message } = await searchForMutant(mutantWith('for (;;);'), limits)
  assert.equal(caughtBy, null)
  assert.equal(hasEnded, false)
  assert.match(message, /^seed 1 has no end/)
})

test('a thread that ends without an answer ends the search', async () => {
  const limits = { seedsMax: 1, seedMsMax: 600_000 }
  await assert.rejects(searchForMutant(mutantWith('process.exit(0)'), limits), /no answer/)
})

test('a seeded bug whose edit uses an undefined name is an error, and does not count as caught', async () => {
  const mutant = { name: 'stale', edits: { 'vote-before-disk': 'return renamed.output.take()' } }
  await assert.rejects(
    searchForMutant(mutant, { seedsMax: 1, seedMsMax: 600_000 }),
    ({ cause }: Error) => cause instanceof Error && cause.message.startsWith('an edit has an old'),
  )
})
