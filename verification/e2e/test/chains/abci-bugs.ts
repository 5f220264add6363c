import type { LoadResult } from '@shardnet/load-generator'
import assert from 'node:assert/strict'

/** The bugs of `examples/abci`, each with the criterion that it misses first and its quote. */
export const ABCI_BUGS = {
  restart: ['recovery', /wrong Block.Header.AppHash/],
  clock: ['recovery', /wrong Block.Header.AppHash/],
  exit: ['crashes', /^RangeError: the table of ids is full(?: at execute \(.*\))?$/],
  twice: ['check', /ran more than once/],
} as const

/** Asserts the verdict of a run with a bug, which is the same on one machine and on pods. */
export function assertBugFound(
  bug: string,
  { verdict }: Pick<LoadResult, 'verdict'>,
  output: string,
): void {
  const [criterion, cause] = ABCI_BUGS[bug as keyof typeof ABCI_BUGS]
  const missed = verdict.criteria.find(({ outcome }) => outcome === 'missed')
  assert.deepEqual([verdict.kind, missed?.name], ['failed', criterion], output)
  assert.match(verdict.quotes?.[0]?.text ?? verdict.notes.join(), cause, output)
}
