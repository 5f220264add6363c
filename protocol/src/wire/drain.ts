import { FormatError, type ByteReader } from '../primitives/byte-reader.ts'
import type { ByteWriter } from '../primitives/byte-writer.ts'
import type { Hash } from '../primitives/hash.ts'

/** The rounds of a drain, by their byte (protocol/docs/resharding.md). */
export const drainRound = {
  /** The shard executes transactions: the attempt was cancelled, or the successor is too small. */
  open: 0,
  /** The shard executes no transaction, and times out its escrows. */
  stopped: 1,
  /** All shards have stopped and this one has no escrow left, so it sends no more money. */
  flushed: 2,
  /** All shards have flushed, so this shard's accounts and cells are final. */
  drained: 3,
  /** Only in shard 0: all shards have drained, and the ledger irrevocably is the successor's. */
  decided: 4,
} as const

/** A value of {@link drainRound}. */
export type DrainRound = (typeof drainRound)[keyof typeof drainRound]

/** The keys of {@link drainRound}, by value. */
export const DRAIN_ROUND_NAMES = ['open', 'stopped', 'flushed', 'drained', 'decided'] as const

/** A shard's progress in the latest attempt to hand the ledger to a successor network. */
export interface Drain {
  /** The number of the resharding attempt, from 1; also the nonce of the owner's request. */
  readonly attempt: number
  readonly round: DrainRound
  /** The successor's network id; zero if the attempt was cancelled before it began. */
  readonly successor: Hash
  /** The successor's number of shards; 0 if there is no successor. */
  readonly shards: number
  /** Escrows that a stopped shard has yet to time out. */
  readonly escrows: number
  /** Only in shard 0: the successor's shard whose overflow made the attempt fail, or null. */
  readonly overfullShard: number | null
}

/** Writes a shard's drain: one zero byte if it never had one. */
export function writeDrain(writer: ByteWriter, drain: Drain | undefined): void {
  writer.optional(drain ?? null, (to, { attempt, round, successor, shards, ...rest }) => {
    to.u32(attempt).u8(round).hash(successor).u16(shards).u32(rest.escrows)
    to.optional(rest.overfullShard, (into, shard) => into.u16(shard))
  })
}

/**
 * Reads a shard's drain, as a field to spread that is absent if there is none; see
 * {@link writeDrain}.
 */
export function readDrain(reader: ByteReader): { readonly drain?: Drain } {
  const drain = reader.optional((from) => ({
    attempt: from.u32(),
    round: parseDrainRound(from.u8()),
    successor: from.hash(),
    shards: from.u16(),
    escrows: from.u32(),
    overfullShard: from.optional((into) => into.u16()),
  }))
  return drain === null ? {} : { drain }
}

/**
 * Converts a byte to a round of a drain.
 * @throws FormatError for a byte that is no round.
 */
export function parseDrainRound(byte: number): DrainRound {
  const round = Object.values(drainRound).find((known) => known === byte)
  if (round === undefined) throw new FormatError(`drain round ${byte}`)
  return round
}

/** Whether two shards, or one at two heights, show the same drain or none. */
export function isSameDrain(a: Drain | undefined, b: Drain | undefined): boolean {
  if (a === undefined || b === undefined) return a === b
  const isSameAttempt = a.attempt === b.attempt && a.successor === b.successor
  const isSameEnd = a.shards === b.shards && a.overfullShard === b.overfullShard
  return isSameAttempt && isSameEnd && a.round === b.round && a.escrows === b.escrows
}

/** Whether a resharding has stopped the shard, so that transactions get the result STOPPED. */
export function isStopped(drain: Drain | undefined): boolean {
  return drain !== undefined && drain.round !== drainRound.open
}

/**
 * Whether `shard` is in its last round: `decided` for shard 0, `drained` for the others. A
 * successor starts from such a state if shard 0 decides that same attempt.
 */
export function isInLastDrainRound(drain: Drain | undefined, shard: number): drain is Drain {
  return drain?.round === (shard === 0 ? drainRound.decided : drainRound.drained)
}
