import type { DrawProgress } from '../membership/draw.ts'
import type { Hash } from '../primitives/hash.ts'
import type { Roots } from '../wire/block.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import type { ImportBundle } from '../wire/import-bundle.ts'
import type { PeerMessage } from '../wire/peer-message.ts'

/**
 * The replica's timers: the view's deadline, the tick that repeats messages, their early
 * repetition, a delayed proposal, the next part of a range of blocks under check, the next wait in
 * the tree of votes, the next message of collected acknowledgements, the offers of bundles that
 * were put off, the next turn in the queue of bundles, the next step of the check of its log, and
 * the return of the oldest parcel.
 */
export type TimerName =
  | 'view'
  | 'tick'
  | 'repeat'
  | 'propose'
  | 'range'
  | 'tree'
  | 'acks'
  | 'offers'
  | 'imports'
  | 'logCheck'
  | 'parcel'

/**
 * Verdict on bytes that the host checked off the consensus thread: a pure function of the bytes and
 * the genesis.
 */
export type BatchVerdict = 'valid' | 'badBody' | 'badForm' | 'badSignature'

/**
 * The host's two clocks: a monotonic one for pace and deadlines, the wall clock for header times
 * only.
 */
export interface Clock {
  readonly monotonicMs: number
  /** Milliseconds since 1970. */
  readonly wallMs: number
}

/** The host's estimate of its outgoing link, while that link is a bottleneck. */
export interface Uplink {
  readonly bytesPerMs: number
  /** What waits for it now. */
  readonly backlogBytes: number
}

/**
 * How much of its disk budget the host has left. With `low` the replica logs only what is final and
 * what lets the epoch end; with `full` it leaves out the data of final blocks too, and falls
 * behind.
 */
export type DiskLevel = 'ample' | 'low' | 'full'

/** An event that `step` hands to a replica: a message, a timer, or the completion of an effect. */
export type Input =
  /**
   * `nonce`: drawn at random for each start. Without one the replica asks nothing: it trusts its
   * log, and an observer stays an observer. `isLogNewest` is for a simulated disk, which can know.
   */
  | { readonly kind: 'start'; readonly nonce?: number; readonly isLogNewest?: boolean }
  /** From a validator of our own shard; the channel proved the sender. */
  | { readonly kind: 'message'; readonly from: number; readonly message: PeerMessage }
  /** Bytes from a validator of our own shard that are no message. */
  | { readonly kind: 'undecodable'; readonly from: number; readonly bytes: number }
  /**
   * A bundle pushed by this validator of the bundle's source shard; the channel proved the sender.
   */
  | { readonly kind: 'foreignImport'; readonly from: number; readonly bundle: ImportBundle }
  | { readonly kind: 'timer'; readonly name: TimerName; readonly sequence: number }
  /**
   * The host is busy: the interval between our blocks is this many times that of the genesis, 1 or
   * more.
   */
  | { readonly kind: 'paced'; readonly stretch: number }
  /** A client waits for the next block, so the shard does not sleep before it. */
  | { readonly kind: 'awaited' }
  /**
   * The host has added a configuration, or has a link of our shard from outside of the committee,
   * whose check it has charged to the sender.
   */
  | { readonly kind: 'configured'; readonly link?: EpochLink }
  | { readonly kind: 'disk'; readonly level: DiskLevel }
  /** The persist with this id, and all before it, are on disk. */
  | { readonly kind: 'persisted'; readonly id: number }
  /** `unchecked`: the host had no capacity for the check, and nothing is known about the bytes. */
  | {
      readonly kind: 'batchChecked'
      readonly digest: Hash
      readonly verdict: BatchVerdict | 'unchecked'
    }
  /** A body of checked client transactions that waits to become our next batch. */
  | {
      readonly kind: 'packed'
      readonly body: Uint8Array
      readonly bodyHash: Hash
      readonly count: number
      /** Without it the batch is sent whole. */
      readonly uplink?: Uplink | null
    }
  /**
   * Checked client transactions for the direct path, within `parcelCapacity`. The host numbers
   * them, and gets `parcelOrdered` or `parcelReturned` once for each number.
   */
  | {
      readonly kind: 'parcel'
      readonly id: number
      readonly body: Uint8Array
      readonly count: number
    }
  /** The answer to `checkParcel`, with its fields. */
  | {
      readonly kind: 'parcelChecked'
      readonly check: number
      readonly from: number
      readonly count: number
      readonly verdict: BatchVerdict | 'unchecked'
    }
  /** The ledger executed the committed block of this height. */
  | {
      readonly kind: 'executed'
      readonly height: number
      readonly roots: Roots
      /** Escrows are open, whose deadlines count blocks. */
      readonly hasDeadlines?: boolean
      /** In shard 0 of a network that reconfigures. */
      readonly drawProgress?: DrawProgress | null
      /** What came of each batch; only honest proposers' choices depend on it. */
      readonly batches?: readonly ExecutedBatch[]
    }

/**
 * How many transactions an author's batch had, and how many of them left no trace: no fee was paid,
 * and no nonce used.
 */
export interface ExecutedBatch {
  readonly author: number
  readonly count: number
  readonly idleCount: number
}
