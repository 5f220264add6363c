import type { Hash } from '@shardnet/protocol/primitives'
import type { Drain, Roots } from '@shardnet/protocol/wire'
import { MESSAGE_BYTES, messageKinds } from './message.ts'

/** The rounds of a drain with their byte values; see protocol/docs/resharding.md. */
export const rounds = { open: 0, stopped: 1, flushed: 2, drained: 3, decided: 4 } as const
const ROUND_NAMES = Object.keys(rounds)
export const SHARDS_MAX = 1_024

const SYSTEM_PREFIX = 'shardnet/system/'
const NO_SHARD = Buffer.of(0)

/** The numbers of accounts and clients' cells that an old shard leaves to a new one. */
export interface Share {
  readonly accounts: number
  readonly cells: number
}

/** The cross-shard message by which a shard announces that it has entered a round of a drain. */
export interface Marker {
  readonly round: number
  readonly source: number
  readonly attempt: number
  readonly shards: number
  readonly successor: Hash
  /**
   * In round 3 of a drain, the numbers of accounts and cells that the source leaves to the first
   * and the last new shard that get some of its slots.
   */
  readonly shares: readonly Share[]
}

/** The lowest slot of a shard; 65,536 if `shard` equals `shards`. */
export function firstSlotOf(shard: number, shards: number): number {
  return Math.ceil((shard * 65_536) / shards)
}

/** Whether a cell's key, as latin1 text, is reserved for the ledger. That holds in every slot. */
export function isSystemCellKey(key: string): boolean {
  return key.startsWith(SYSTEM_PREFIX, 2)
}

/**
 * Builds the key of a system cell from its shard's first slot and a number. Below 1,024, that
 * number is the shard whose drain the cell holds; from there on it selects a cell of
 * reconfiguration.
 */
export function encodeSystemCellKey(slot: number, about: number): Buffer {
  const key = Buffer.alloc(32)
  key.writeUInt16BE(slot)
  key.write(SYSTEM_PREFIX, 2, 'latin1')
  key.writeUInt16BE(about, 2 + SYSTEM_PREFIX.length)
  return key
}

/** Encodes a marker as a message. `slot` is the destination's first slot. */
export function encodeMarker(marker: Marker, slot: number): Buffer {
  const bytes = Buffer.alloc(MESSAGE_BYTES)
  bytes.writeUInt8(messageKinds.marker, 0)
  bytes.writeUInt8(marker.round, 1)
  bytes.writeUInt16BE(marker.source, 2)
  bytes.writeUInt32BE(marker.attempt, 4)
  bytes.writeUInt16BE(marker.shards, 8)
  bytes.write(marker.successor, 24, 'hex')
  bytes.writeUInt16BE(slot, 56)
  for (const [at, { accounts, cells }] of marker.shares.entries()) {
    bytes.writeUInt32BE(accounts, 58 + 8 * at)
    bytes.writeUInt32BE(cells, 62 + 8 * at)
  }
  return bytes
}

export function readMarker(bytes: Buffer): Marker {
  return {
    round: bytes.readUInt8(1),
    source: bytes.readUInt16BE(2),
    attempt: bytes.readUInt32BE(4),
    shards: bytes.readUInt16BE(8),
    successor: bytes.toString('hex', 24, 56) as Hash,
    shares: [58, 66].map((at) => ({
      accounts: bytes.readUInt32BE(at),
      cells: bytes.readUInt32BE(at + 4),
    })),
  }
}

/** Encodes a shard's own drain as the value of its system cell. */
export function encodeDrain(drain: Drain): Buffer {
  const bytes = Buffer.alloc(44)
  bytes.writeUInt8(1, 0)
  bytes.writeUInt32BE(drain.attempt, 1)
  bytes.writeUInt8(drain.round, 5)
  bytes.write(drain.successor, 6, 'hex')
  bytes.writeUInt16BE(drain.shards, 38)
  bytes.writeUInt32BE(drain.escrows, 40)
  const full = drain.overfullShard
  return Buffer.concat([bytes, full === null ? NO_SHARD : Buffer.of(1, full >> 8, full & 0xff)])
}

/** Decodes a drain from its system cell; undefined for any other value. */
export function readDrain(bytes: Buffer): Drain | undefined {
  const round = Object.values(rounds).find((one) => one === bytes[5])
  if (round === undefined || bytes.length !== (bytes[44] === 1 ? 47 : 45)) return undefined
  return {
    attempt: bytes.readUInt32BE(1),
    round,
    successor: bytes.toString('hex', 6, 38) as Hash,
    shards: bytes.readUInt16BE(38),
    escrows: bytes.readUInt32BE(40),
    overfullShard: bytes[44] === 1 ? bytes.readUInt16BE(45) : null,
  }
}

/** Returns the drain's attempt if the shard has reached its last round; otherwise null. */
export function findFinishedAttempt(drain: Drain | undefined, shard: number): number | null {
  return drain?.round === (shard === 0 ? rounds.decided : rounds.drained) ? drain.attempt : null
}

/** Formats a drain's round and attempt, such as `stopped in attempt 2`. */
export function describeDrainRound(drain: Drain | undefined): string {
  return drain === undefined ? 'open' : `${ROUND_NAMES[drain.round]} in attempt ${drain.attempt}`
}

/** Describes a drain with every field, so that equal texts mean equal drains. */
export function describeDrain(drain: Drain | undefined): string {
  if (drain === undefined) return 'no drain'
  const { successor, shards, escrows, overfullShard } = drain
  const full = overfullShard === null ? '' : `, no room in shard ${overfullShard}`
  return `${describeDrainRound(drain)} (${successor}, ${shards} shards, ${escrows} escrows${full})`
}

/** Describes the next configuration with every field, so that equal texts mean equal ones. */
export function describeNextConfiguration({ next }: Pick<Roots, 'next'>): string {
  if (next === undefined) return 'no configuration'
  const drawn = `configuration ${next.number} by ${next.randomness}`
  const joining = (next.replacements ?? []).map(
    ({ id, keys }) => `the keys ${keys.blsKey} and ${keys.peerKey} for ${id.shard}/${id.validator}`,
  )
  return joining.length === 0 ? drawn : `${drawn} with ${joining.join(', ')}`
}
