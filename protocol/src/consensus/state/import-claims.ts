import type { ImportRange } from '../../wire/block.ts'
import { OUTBOX_MESSAGE_BYTES } from '../../wire/outbox-message.ts'

/** Who sent or offered a bundle, by seat: a relay of its source shard, or a member of ours. */
export interface Sender {
  readonly isRelay: boolean
  readonly seat: number
}

/** A number that tells apart the senders of one source's bundles. */
export function keyOf({ isRelay, seat }: Sender): number {
  return isRelay ? -1 - seat : seat
}

/** A bundle's claim on the memory for its source. */
export interface Claim {
  readonly sender: Sender
  readonly range: ImportRange
}

/** The capacity for one source. A small bundle counts as 1/256 of it. */
const CAPACITY_BYTES = 16 * 1_048_576
const CLAIM_BYTES_MIN = CAPACITY_BYTES / 256

/** Estimated size of a bundle in bytes; header, certificate and proofs count as 1 KiB. */
export function bundleBytesOf({ count }: Pick<ImportRange, 'count'>): number {
  return 1024 + count * OUTBOX_MESSAGE_BYTES
}

function bytesOf(claims: readonly Claim[]): number {
  return claims.reduce((sum, { range }) => sum + Math.max(bundleBytesOf(range), CLAIM_BYTES_MIN), 0)
}

/**
 * The claims of one source, given oldest first, that exceed its capacity. The sender with most
 * bytes loses its least useful claim, but never its last one, so no sender can keep another out.
 * `next` is the next message to take of the source.
 */
export function overflowOf<One extends Claim>(claims: readonly One[], next: number): One[] {
  if (bytesOf(claims) <= CAPACITY_BYTES) return []
  let largest: One[] = []
  let largestBytes = 0
  for (const own of Map.groupBy(claims, ({ sender }) => keyOf(sender)).values())
    if (own.length > 1 && bytesOf(own) > largestBytes) [largest, largestBytes] = [own, bytesOf(own)]
  if (largest.length === 0) return []
  const worst = largest.reduce((a, b) => (compareUse(a.range, b.range, next) > 0 ? a : b))
  const rest = claims.filter((claim) => claim !== worst)
  return [worst, ...overflowOf(rest, next)]
}

/**
 * Negative when `a` is of more use than `b`. Bundles without messages come first, the highest
 * acknowledgement before the others. Then what can be taken now comes before what is ahead, and
 * what reaches further before the rest.
 */
export function compareUse(a: ImportRange, b: ImportRange, next: number): number {
  if (a.count === 0 || b.count === 0) return a.count - b.count || b.acknowledged - a.acknowledged
  const ahead = Math.max(a.first, next) - Math.max(b.first, next)
  return ahead !== 0 ? ahead : b.first + b.count - (a.first + a.count)
}
