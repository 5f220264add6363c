import { type Arena, offsetOf } from '@shardnet/protocol/wire'
import { isEnvelope } from './envelope-admission.ts'
import type { Submission } from './submission.ts'

export const PLACE_BYTES = 1_024
/** The gas that weighs as much as a payment. The smallest queue holds three default blocks. */
const PLACE_GAS = 32_768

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
  /** The places that each takes in the queue. */
  readonly places: number
  readonly count: number
}

/**
 * The places that the transaction at `offset` takes in the queue: one for each KiB begun, and for
 * an envelope at least as many as its gas limit is worth.
 */
export function queuePlacesOf(arena: Arena, offset: number, length: number): number {
  const places = Math.ceil(length / PLACE_BYTES)
  if (!isEnvelope(arena, offset)) return places
  return Math.max(places, Math.ceil(arena.view.getUint32(offset + offsetOf.fee) / PLACE_GAS))
}

/** The transactions of a run from index `from` up to `to`. */
export function sliceOf(run: Unchecked, from: number, to: number): Unchecked {
  const { submission, reference, start, length, places } = run
  return {
    submission,
    reference: reference + from,
    start: start + from * length,
    length,
    places,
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

export function isNextOf(
  run: Unchecked,
  reference: number,
  length: number,
  places: number,
): boolean {
  return run.length === length && run.places === places && run.reference + run.count === reference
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
  return taken.map(({ reference, length, places, count }) => {
    const start = end
    end += count * length
    return { submission: kept, reference, start, length, places, count }
  })
}
