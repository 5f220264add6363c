/**
 * The report of one piece of an audit, from which `../join/` makes the report of the whole. It is
 * plain JSON, because a piece may run in a pod of its own. Its size follows the number of
 * shards, blocks and imports, and not that of transactions.
 */
import type { Hash } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'
import type { CheckedCounts, Finding, ShardCut, ShardReport } from './report.ts'

/**
 * One of `count` equal ranges of slots. It has whole shards in every generation, so a successor's
 * shard is in the piece of those that it inherits from.
 */
export interface Piece {
  readonly index: number
  readonly count: number
}

/** The only piece of an audit that is not split. */
export const WHOLE: Piece = { index: 0, count: 1 }

/**
 * The most pieces for these generations: the greatest common divisor of their numbers of shards. A
 * validator that has moved holds evidence about its former shard, so with moves there is one piece.
 */
export function countPieces(
  generations: readonly { readonly shards: number; readonly hasMoves: boolean }[],
): number {
  if (generations.some(({ hasMoves }) => hasMoves)) return 1
  const divide = (a: number, b: number): number => (b === 0 ? a : divide(b, a % b))
  return Math.max(1, generations.map(({ shards }) => shards).reduce(divide, 0))
}

/** Lists a piece's shards in a generation that has so many. */
export function listPieceShards({ index, count }: Piece, shards: number): number[] {
  const length = shards / count
  return Array.from({ length }, (_, at) => index * length + at)
}

/** A shard's messages to and from one other shard, at the end of its replay. */
export interface ChannelEnd {
  /** The sequence number of the oldest sent message that the replay has seen. */
  readonly first: number
  readonly sent: number
  /** The sequence number that follows the last fragment sent; 0 if there is none. */
  readonly fragmentsEnd: number
  /** The amounts of the newest messages sent: those that are not acknowledged. */
  readonly open: readonly number[]
  readonly taken: number
  /** The amounts of all messages sent, and of all taken, each modulo 2^53. */
  readonly totalSent: number
  readonly totalTaken: number
}

/** The calls of an Ethereum chain to and from one other chain, at the end of its replay. */
export interface CallsEnd {
  readonly chain: number
  readonly other: number
  readonly otherShard: number
  readonly sent: number
  readonly taken: number
  /** The calls from the other chain that wait in the inbox. */
  readonly waiting: number
}

/** The committed chain of one epoch of a shard, and the COMMIT votes in its validators' logs. */
export interface KeptHeaders {
  readonly epoch: number
  /** The height of the block that the epoch begins with. */
  readonly base: number
  /**
   * The blocks above `base`, and then the others that have votes, as rows of
   * `../formats/header-rows.ts`.
   */
  readonly voted: string
  /** The number of blocks above `base`. */
  readonly length: number
  /** By seat, the view up to which a log has all of its validator's votes; 0 without such a log. */
  readonly floors: readonly number[]
  /** The fingerprint of the content of a filler above the epoch's end; null if it has not ended. */
  readonly filler: string | null
  readonly isReplayed: boolean
}

/** The certified headers that a shard has imported from one epoch of another piece's shard. */
export interface ImportedHeaders {
  readonly source: number
  readonly epoch: number
  /** The height that the source's copies must reach. Higher headers are newer than the check. */
  readonly dueHeight: number
  /** The headers, as rows of `../formats/header-rows.ts`. */
  readonly headers: string
}

/** One shard after its replay, as far as the checks across shards need it. */
export interface ShardEnd {
  readonly piece: number
  readonly report: ShardReport
  readonly cut: ShardCut | null
  /** Whether the replay reached the end of the chain. */
  readonly isWhole: boolean
  /** Whether it is a successor's shard that has ordered nothing, and whose state is unknown. */
  readonly isStateless: boolean
  /** Whether the folders are sure to show the shard's last state. */
  readonly showsItsEnd: boolean
  /** Whether one of its validators has a state. */
  readonly hasStarted: boolean
  readonly folders: number
  /** The smallest number of folders that includes an honest validator's: f + 1. */
  readonly foldersNeeded: number
  /** The money in escrows, and the money that arrived after the shard had drained. */
  readonly escrows: string
  readonly lateAmount: string
  /** By the other shard. */
  readonly channels: readonly ChannelEnd[]
  /** Pairs of chains without any call are left out. */
  readonly calls: readonly CallsEnd[]
  readonly chain: readonly KeptHeaders[]
  readonly imported: readonly ImportedHeaders[]
}

/** What one piece has found in one generation. */
export interface GenerationPiece {
  readonly generation: number
  readonly networkId: Hash
  readonly predecessor: Hash | null
  /** Whether it began with exported snapshots, and not by a resharding. */
  readonly hasOrigin: boolean
  readonly shards: number
  readonly supply: string
  readonly faulty: readonly Seat[]
  readonly hasServed: boolean
  readonly isRunning: boolean
  readonly state: 'ran' | 'standby' | 'absent'
  /** A shard of which no folder is left, if that is why the state is `absent`. */
  readonly lostShard: number | null
  /** The piece's shards, if the state is `ran`. */
  readonly ends: readonly ShardEnd[]
  readonly findings: readonly Finding[]
  readonly findingsLeftOut: number
  readonly checked: CheckedCounts
}

/** What one piece has found in all generations, oldest first. */
export interface PieceReport {
  readonly piece: Piece
  readonly generations: readonly GenerationPiece[]
  readonly signatures: { readonly by: string; readonly all: boolean }
}

/** How the files of one shard's running validators were copied. */
export interface CopiedShard {
  readonly shard: number
  /** A height that an honest validator had executed before; null if too few reported theirs. */
  readonly height: number | null
  /** The smallest number of copies that includes an honest validator's: f + 1. */
  readonly needed: number
  readonly copies: number
  /** The ids, such as `0/2`, of the validators that were not copied, each with the reason. */
  readonly missing: readonly (readonly [string, string])[]
}

/** How the files of one generation were copied. */
export interface CopiedGeneration {
  readonly generation: number
  readonly shards: readonly CopiedShard[]
}

/** What one piece has copied of a running testnet, and has found in the copies. */
export interface RunningPiece {
  readonly piece: Piece
  readonly copied: readonly CopiedGeneration[]
  /** The number of the generation that has to be seen: the newest that serves or commits. */
  readonly required: number
  /** Null if too little of that generation was copied for an audit. */
  readonly report: PieceReport | null
}
