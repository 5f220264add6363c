/**
 * The codes with which a replica refuses a message or a block. The `refused` notes for the host
 * carry them. Null or {@link NOTHING_NEW} in place of a code means nothing to report.
 */
import type { BundleRejection } from '../crossshard/check-import-bundle.ts'
import type { LinkRejection } from '../wire/epoch-link.ts'
import type { BatchVerdict } from './input.ts'

/**
 * The verdict on a message that breaks no rule and brings no information. It is not reported.
 */
export const NOTHING_NEW = 'nothingNew'
export type NothingNew = typeof NOTHING_NEW

/** A proposal lacks a certificate that its header needs, or carries another one. */
export type CarriedCertificateViolation =
  | 'noCommitCertificate'
  | 'wrongCommitCertificate'
  | 'noParentCertificate'
  | 'wrongParentCertificate'
  | 'wrongSkip'

/** Why a proposal does not enter the block tree. */
export type ProposalViolation =
  | CarriedCertificateViolation
  | 'wrongContext'
  | 'wrongProposer'
  | 'badViews'
  | 'wrongBody'
  | 'viewTooHigh'
  | 'badSignature'
  | 'badCertificate'
  | 'secondProposal'

/** Why a block in the tree gets no PREPARE vote (R2). */
export type BlockViolation =
  | 'parentBelowCommitted'
  | 'wrongParent'
  | 'wrongHeight'
  | 'badTime'
  | 'badOrder'
  | 'executedMovedBack'
  | 'ordersWhileBehind'
  | 'executedNotFinal'
  | 'wrongRoots'
  | 'overQuota'
  | 'overAllowance'
  | 'overstatedLoss'
  | 'secondBatch'
  | 'badBatch'
  | 'wrongReference'

/** Why a single vote is not counted. */
export type VoteViolation = 'badSignature' | 'secondVote'

/** Why a partial aggregate from the tree of votes is not counted. */
export type PartialViolation = 'notAsked' | 'viewTooHigh' | 'notOfGroup' | 'badSignature'

/** A batch header does not fit the genesis or the epoch. */
export type BatchHeaderViolation = 'wrongContext' | 'unknownAuthor' | 'wrongSize'

/** Why a batch is not logged. */
export type BatchViolation =
  | BatchHeaderViolation
  | Exclude<BatchVerdict, 'valid'>
  | 'wrongLength'
  | PlaceViolation

/** Why a batch that no block names is not logged, whatever its bytes are. */
export type PlaceViolation = 'outOfWindow' | 'faultyAuthor' | 'secondBatch' | 'noSpace'

/** Why a proposer refuses a parcel before its transactions are checked. */
export type ParcelViolation = 'wrongProposer' | 'wrongSize'

/** Why a chunk of an erasure-coded batch is dropped. */
export type ChunkViolation =
  | BatchHeaderViolation
  | 'notCoded'
  | 'wrongCarrier'
  | 'wrongLength'
  | 'badSignature'

/** Why a bundle is refused by its range and its sender, before its proofs are checked. */
export type AdmissionViolation = 'unknownSource' | 'tooFarAhead' | 'tooManyBundles'

/** Why a bundle of another shard is not kept. */
type ImportViolation = AdmissionViolation | BundleRejection

/** Why a range of final blocks is not taken during catch-up. */
export type RangeViolation =
  | CarriedCertificateViolation
  | 'emptyRange'
  | 'notAboveTip'
  | 'wrongCertificate'
  | 'badCertificate'
  | 'notLinked'
  | 'badSignature'

/** Why a request for blocks is not served. */
export type RequestViolation = 'badHeight'

/** Every code of a `refused` note. With `overBudget` the message was not examined. */
export type Violation =
  | ProposalViolation
  | BlockViolation
  | VoteViolation
  | PartialViolation
  | BatchViolation
  | ChunkViolation
  | ImportViolation
  | RangeViolation
  | RequestViolation
  | LinkRejection
  | 'overBudget'
