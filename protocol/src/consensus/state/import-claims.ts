import type { ImportRange } from '../../wire/block.ts'
import { OUTBOX_MESSAGE_BYTES } from '../../wire/outbox-message.ts'

/**
 * The member that sent or offered a bundle, by seat: a relay of its source shard, or a member of
 * ours.
 */
export interface Sender {
  readonly isRelay: boolean
  readonly seat: number
}

/** Returns a number that identifies a sender among the senders of one source's bundles. */
export function computeBundleSenderKey({ isRelay, seat }: Sender): number {
  return isRelay ? -1 - seat : seat
}

/** A bundle's sender and range, by which it is charged to the memory for its source shard. */
export interface Claim {
  readonly sender: Sender
  readonly range: ImportRange
}

/** The memory for the bundles of one source shard. A small bundle counts as 1/256 of it. */
const CAPACITY_BYTES = 16 * 1_048_576
const CLAIM_BYTES_MIN = CAPACITY_BYTES / 256

/** Estimates a bundle's size in bytes; header, certificate and proofs count as 1 KiB. */
export function estimateBundleBytes({ count }: Pick<ImportRange, 'count'>): number {
  return 1024 + count * OUTBOX_MESSAGE_BYTES
}

function sumClaimBytes(claims: readonly Claim[]): number {
  return claims.reduce(
    (sum, { range }) => sum + Math.max(estimateBundleBytes(range), CLAIM_BYTES_MIN),
    0,
  )
}

/**
 * Chooses the bundles of one source shard, given oldest first, to evict because they exceed its
 * memory. The sender with most bytes loses its least useful bundle, but never its last one, so no
 * sender can keep another out.
 * @param next the number of the next message to import from that shard.
 */
export function chooseEvictedBundles<One extends Claim>(
  claims: readonly One[],
  next: number,
): One[] {
  if (sumClaimBytes(claims) <= CAPACITY_BYTES) return []
  let largest: One[] = []
  let largestBytes = 0
  for (const own of Map.groupBy(claims, ({ sender }) => computeBundleSenderKey(sender)).values())
    if (own.length > 1 && sumClaimBytes(own) > largestBytes) {
      largest = own
      largestBytes = sumClaimBytes(own)
    }
  if (largest.length === 0) return []
  const worst = largest.reduce((a, b) =>
    compareBundleUsefulness(a.range, b.range, next) > 0 ? a : b,
  )
  const rest = claims.filter((claim) => claim !== worst)
  return [worst, ...chooseEvictedBundles(rest, next)]
}

/**
 * Compares two bundles by usefulness; negative if `a` is more useful. Bundles without messages come
 * first, by highest acknowledgement. Then those that can be taken now precede those that are ahead,
 * and those that reach further precede the rest.
 */
export function compareBundleUsefulness(a: ImportRange, b: ImportRange, next: number): number {
  if (a.count === 0 || b.count === 0) return a.count - b.count || b.acknowledged - a.acknowledged
  const ahead = Math.max(a.first, next) - Math.max(b.first, next)
  return ahead !== 0 ? ahead : b.first + b.count - (a.first + a.count)
}
