import type { Hash } from '../primitives/hash.ts'
import type { SignedBatchHeader } from '../wire/batch.ts'
import type { BlockHeader, ConfigurationProof } from '../wire/block.ts'
import type { Certificate } from '../wire/certificate.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import type { LogRecord } from '../wire/log-record.ts'
import type { PeerMessage } from '../wire/peer-message.ts'
import type { Proposal } from '../wire/proposal.ts'
import type { TimerName } from './input.ts'
import type { Violation } from './violation.ts'

/** The stream on which a message travels. Each has its own queue, so that none starves another. */
export type Purpose = 'consensus' | 'data' | 'sync'

/**
 * What the replica wants done, in order. A `send` follows its `persist` through the `persisted`
 * input: the replica itself emits it only then, so the host never has to hold anything back.
 */
export type Effect =
  /**
   * Append to the log as one group or part of one; answer with `persisted` once it is synced. Ids
   * ascend. Records that begin with an epoch start begin a segment.
   */
  | { readonly kind: 'persist'; readonly id: number; readonly records: readonly LogRecord[] }
  /** To the other members of our committee; 'all' leaves ourselves out. */
  | {
      readonly kind: 'send'
      readonly to: 'all' | readonly number[]
      readonly purpose: Purpose
      readonly message: PeerMessage
    }
  /** Check the bytes off this thread and answer with `batchChecked`. */
  | {
      readonly kind: 'checkBatch'
      readonly signed: SignedBatchHeader
      readonly digest: Hash
      readonly body: Uint8Array
    }
  /** Check the form and the signatures of a member's transactions; answer with `parcelChecked`. */
  | {
      readonly kind: 'checkParcel'
      readonly check: number
      readonly from: number
      readonly count: number
      readonly body: Uint8Array
    }
  /**
   * Our parcel is in a final block, whose `commit` follows: its transactions may be acknowledged.
   * They are in the batch of this digest, from transaction `index` on.
   */
  | {
      readonly kind: 'parcelOrdered'
      readonly id: number
      readonly digest: Hash
      readonly index: number
    }
  /** No proposer ordered our parcel in time: its transactions have to go into a batch of ours. */
  | { readonly kind: 'parcelReturned'; readonly id: number }
  /** Replaces the timer of that name; the input carries the same sequence. */
  | {
      readonly kind: 'setTimer'
      readonly name: TimerName
      readonly sequence: number
      readonly delayMs: number
    }
  /** The block is final. Heights come in order without a gap; everything it names is in our log. */
  | {
      readonly kind: 'commit'
      readonly hash: Hash
      readonly proposal: Proposal
      readonly certificate: Certificate | null
    }
  /** A block got its prepare certificate: soft, may still be skipped. */
  | { readonly kind: 'prepared'; readonly header: BlockHeader; readonly hash: Hash }
  /**
   * Answer a peer from the log: the bytes of a batch, an import, a proposal, committed blocks, or
   * an epoch link.
   */
  | { readonly kind: 'serve'; readonly to: number; readonly request: ServeRequest }
  /**
   * Our own batch is durable: its transactions may be acknowledged. With `replaces` they were
   * already, under that digest of an earlier epoch.
   */
  | { readonly kind: 'batchLogged'; readonly digest: Hash; readonly replaces: Hash | null }
  /** The peers have pruned our epoch: only a snapshot brings this validator further. */
  | { readonly kind: 'needState' }
  /**
   * Store the configuration after the newest, and answer with `configured`. Without a proof it has
   * to be fetched, and may not exist.
   */
  | { readonly kind: 'needConfiguration'; readonly proof: ConfigurationProof | null }
  /** After this epoch end our seat is another validator's. The replica begins no further epoch. */
  | { readonly kind: 'leave'; readonly link: EpochLink }
  /**
   * More than f members are faulty, or our kernel disagrees with a certificate: stop the process,
   * keep the evidence, and do not start again before somebody has looked at it.
   */
  | {
      readonly kind: 'halt'
      readonly reason: string
      readonly certificates: readonly Certificate[]
    }
  | { readonly kind: 'note'; readonly note: Note }

/** What a peer may request from our log. */
export type ServeRequest =
  | { readonly kind: 'batch'; readonly digest: Hash }
  | { readonly kind: 'import'; readonly digest: Hash }
  | { readonly kind: 'proposal'; readonly hash: Hash }
  | { readonly kind: 'blocks'; readonly fromHeight: number }
  | { readonly kind: 'link'; readonly epoch: number }

/** An event for metrics and logs; the protocol does not depend on what the host does with it. */
export type Note =
  | {
      readonly kind: 'enteredView'
      readonly view: number
      readonly reason: 'start' | 'prepare' | 'skip' | 'commit'
    }
  | { readonly kind: 'skipped'; readonly view: number; readonly proposer: number }
  | {
      readonly kind: 'refused'
      readonly from: number
      readonly message: PeerMessage['kind'] | 'foreignImport'
      readonly code: Violation
    }
  /** What became of a batch in chunks: our own, or one of another author. */
  | { readonly kind: 'coded'; readonly outcome: 'sent' | 'decoded' | 'abandoned' }
  /** We made a batch of so many transactions from parcels. */
  | { readonly kind: 'packedParcels'; readonly count: number }
  /** The current view begins later, or that wait is over. */
  | { readonly kind: 'sleep'; readonly isAsleep: boolean }
  | { readonly kind: 'evidence'; readonly validator: number; readonly view: number }
  /** Our key signed something that is missing from our log: this replica signs nothing any more. */
  | { readonly kind: 'signedElsewhere' }
  /** The members know of no signature that our log lacks: signing begins. */
  | { readonly kind: 'logConfirmed' }
  | { readonly kind: 'vote'; readonly vote: 'prepare' | 'commit' | 'skip'; readonly view: number }
