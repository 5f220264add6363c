/**
 * The direct path (send-parcel.ts) at a proposer: it collects parcels for its turn, and makes a
 * batch from checked ones when it proposes. See protocol/docs/batches.md.
 */
import { joinBytes } from '../../primitives/bytes.ts'
import { hashOfBytes, sha256 } from '../../primitives/hash.ts'
import { proposerOf } from '../../wire/committee.ts'
import type { Parcel } from '../../wire/peer-message.ts'
import { TRANSACTION_HEADER_BYTES } from '../../wire/transaction.ts'
import type { BatchVerdict, ExecutedBatch, Input } from '../input.ts'
import { computeDirectBytesMax, computeParcelShareBytes } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'
import { AGGREGATE_COST } from '../state/signature-checks.ts'
import { NOTHING_NEW, type NothingNew, type ParcelViolation } from '../violation.ts'
import { countOwnBatchSlots } from './batch-quota.ts'
import { createOwnBatch } from './batches.ts'

/**
 * The number of views beyond one round for which parcels are accepted, since their sender may be a
 * little ahead.
 */
const VIEWS_AHEAD = 2

/**
 * Handles a member's parcel for one of our turns. Each member has a share of the turn. A parcel
 * that is late or exceeds the share is dropped unread, which its sender notices from our proposal.
 */
export function onParcel(
  replica: Replica,
  from: number,
  { view, count, body }: Parcel,
): ParcelViolation | NothingNew | null {
  const { direct, parameters } = replica
  if (proposerOf(view, parameters.size) !== parameters.self) return 'wrongProposer'
  if (count < 1 || count * TRANSACTION_HEADER_BYTES > body.length) return 'wrongSize'
  if (view < replica.view || view > replica.view + parameters.size + VIEWS_AHEAD) return NOTHING_NEW
  if (replica.tree.ofView.has(view) || countOwnBatchSlots(replica) === 0) return NOTHING_NEW
  let ofMember = body.length
  let ofAll = body.length
  for (const held of direct.heldFor(view)) {
    ofAll += held.body.length
    if (held.from === from) ofMember += held.body.length
  }
  // mutant: endless-parcels
  if (ofMember > computeParcelShareBytes(parameters) || ofAll > computeDirectBytesMax(parameters))
    return NOTHING_NEW
  // A subarray would keep the whole frame in memory.
  const copy = new Uint8Array(body)
  const check = direct.hold({ view, count, body: copy, from, isChecked: false })
  replica.emit({ kind: 'checkParcel', check, from, count, body: copy })
  return null
}

/**
 * Handles the host's verdict on a parcel. A valid one is paid for by being ordered, as a batch is.
 * An honest member checks its parcels before sending them, so an invalid one is charged to its
 * sender, even when our turn is over.
 */
export function onParcelChecked(
  replica: Replica,
  { check, from, count }: { readonly check: number; readonly from: number; readonly count: number },
  verdict: BatchVerdict | 'unchecked',
): void {
  replica.direct.onChecked(check, verdict === 'valid')
  if (verdict === 'valid' || verdict === 'unchecked') return
  replica.budgets.add(from, 'parcel', AGGREGATE_COST + count, replica.nowMs)
  replica.emit({ kind: 'note', note: { kind: 'refused', from, message: 'parcel', code: verdict } })
}

/** Whether a proposal of ours in this view would bring a batch of parcels. */
export function hasParcels(replica: Replica): boolean {
  const { direct, view } = replica
  if (direct.held.size === 0 || countOwnBatchSlots(replica) === 0) return false
  return direct.heldFor(view).some(({ isChecked }) => isChecked)
}

/** Makes our next batch of the parcels of this view, and logs it; null when there are none. */
export function packParcels(replica: Replica): BatchEntry | null {
  if (!hasParcels(replica)) return null
  const bodies: Uint8Array[] = []
  let count = 0
  let left = computeDirectBytesMax(replica.parameters)
  for (const parcel of replica.direct.heldFor(replica.view)) {
    if (!parcel.isChecked || parcel.body.length > left) continue
    bodies.push(parcel.body)
    count += parcel.count
    left -= parcel.body.length
  }
  replica.direct.dropHeldBelow(replica.view + 1)
  const body = joinBytes(bodies)
  const bodyHash = hashOfBytes(sha256(body))
  const entry = createOwnBatch(replica, { body, bodyHash, count, isDirect: true })
  replica.emit({ kind: 'note', note: { kind: 'packedParcels', count } })
  return entry
}

/**
 * Returns the executed batches that count for their authors' standing. It leaves out a short batch
 * of the proposer at the end of its block, which may consist of parcels whose transactions others
 * have chosen.
 */
export function listAuthorChosenBatches(
  { final, parameters }: Replica,
  { height, batches = [] }: Extract<Input, { kind: 'executed' }>,
): readonly ExecutedBatch[] {
  const view = final.recent.get(height)?.view
  const last = batches.at(-1)
  if (view === undefined || last?.author !== proposerOf(view, parameters.size)) return batches
  const isShort = last.count * TRANSACTION_HEADER_BYTES <= computeDirectBytesMax(parameters)
  return isShort ? batches.slice(0, -1) : batches
}
