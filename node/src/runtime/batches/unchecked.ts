import type { Submission } from './submission.ts'

const PLACE_BYTES = 1_024

/**
 * Transactions whose signatures nobody checked yet: `count` neighbours of one submission, each of
 * `length` bytes. A frame of equal transfers is one such run, however many they are.
 */
export interface Unchecked {
  readonly submission: Submission
  /** Of the first; those of the others follow without wrapping around. */
  readonly reference: number
  /** Where the first lies in the bytes of the submission. */
  readonly start: number
  readonly length: number
  readonly count: number
}

/** The places that a transaction of this length takes in the queue: one for each KiB begun. */
export function queuePlacesOf(bytes: number): number {
  return Math.ceil(bytes / PLACE_BYTES)
}

/** The transactions of a run from index `from` up to `to`. */
export function sliceOf(run: Unchecked, from: number, to: number): Unchecked {
  const { submission, reference, start, length } = run
  return {
    submission,
    reference: reference + from,
    start: start + from * length,
    length,
    count: to - from,
  }
}

export function countOf(runs: readonly Unchecked[]): number {
  return runs.reduce((sum, { count }) => sum + count, 0)
}

export function byteLengthOf(runs: readonly Unchecked[]): number {
  return runs.reduce((sum, { count, length }) => sum + count * length, 0)
}

/** Copies the runs back to back. */
export function copyRuns(runs: readonly Unchecked[], to: Uint8Array): void {
  let offset = 0
  for (const { submission, start, length, count } of runs) {
    to.set(submission.bytes.subarray(start, start + count * length), offset)
    offset += count * length
  }
}

export function isNextOf(run: Unchecked, reference: number, length: number): boolean {
  return run.length === length && run.reference + run.count === reference
}

/** Copies the accepted transactions out of a submission, so that refused ones leave memory. */
export function withoutRefused(
  submission: Submission,
  taken: readonly Unchecked[],
): readonly Unchecked[] {
  const byteLength = byteLengthOf(taken)
  if (byteLength === submission.bytes.length) return taken
  const kept = { ...submission, bytes: new Uint8Array(byteLength) }
  copyRuns(taken, kept.bytes)
  let end = 0
  return taken.map(({ reference, length, count }) => {
    const start = end
    end += count * length
    return { submission: kept, reference, start, length, count }
  })
}
