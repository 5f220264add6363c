import {
  ADDRESS_BYTES,
  DEAL_HEAD_BYTES,
  PAYEE_BYTES,
  SIGNATURE_BYTES,
  TRANSACTION_HEADER_BYTES,
} from '@shardnet/protocol/wire'
import type { AccountLayout } from '../../workload/account-layout.ts'
import { CELL_VALUE_BYTES, draftKind, type Draft } from '../../workload/api/profile.ts'

/** Numbers per planned transaction in a row of a plan, in the order of `planColumn`. */
export const PLAN_COLUMNS = 15
export const planColumn = {
  kind: 0,
  payerShard: 1,
  /** Payer and payee by their rows in the account table. */
  payer: 2,
  payeeShard: 3,
  payee: 4,
  amount: 5,
  cell: 6,
  value: 7,
  expected: 8,
  payloadBytes: 9,
  salt: 10,
  nonce: 11,
  /** The last valid height; for a deal also its deadline. */
  validUntil: 12,
  secondNonce: 13,
  secondValidUntil: 14,
} as const

/** Rows of a plan, one after the other. */
export type PlanRows = Float64Array<ArrayBuffer>

/** What a planner adds to what was drawn. */
export interface PlannedPayer {
  /** The payer's index within its shard. */
  readonly index: number
  readonly nonce: number
  readonly validUntil: number
  /** The other payer of a deal. */
  readonly second?: PlannedPayer
}

/** A lock of a deal with two payers and two payees, without its payload. */
export const LOCK_BYTES =
  TRANSACTION_HEADER_BYTES + DEAL_HEAD_BYTES + 4 * PAYEE_BYTES + SIGNATURE_BYTES

/** Writes row `i`. */
export function writePlanRow(
  rows: Float64Array,
  i: number,
  { draft, payer }: { readonly draft: Draft; readonly payer: PlannedPayer },
  layout: AccountLayout,
): void {
  const row = i * PLAN_COLUMNS
  const payeeIndex = payer.second?.index ?? draft.payeeIndex
  rows[row + planColumn.kind] = draft.kind
  rows[row + planColumn.payerShard] = draft.payerShard
  rows[row + planColumn.payer] = layout.accountOf(draft.payerShard, payer.index)
  rows[row + planColumn.payeeShard] = draft.payeeShard
  rows[row + planColumn.payee] = layout.accountOf(draft.payeeShard, payeeIndex)
  rows[row + planColumn.amount] = draft.amount
  rows[row + planColumn.cell] = draft.cell
  rows[row + planColumn.value] = draft.value
  rows[row + planColumn.expected] = draft.expected
  rows[row + planColumn.payloadBytes] = draft.payloadBytes
  rows[row + planColumn.salt] = draft.salt
  rows[row + planColumn.nonce] = payer.nonce
  rows[row + planColumn.validUntil] = payer.validUntil
  rows[row + planColumn.secondNonce] = payer.second?.nonce ?? 0
  rows[row + planColumn.secondValidUntil] = payer.second?.validUntil ?? 0
}

/** One number of row `i`. */
export function planned(rows: Float64Array, i: number, column: number): number {
  return rows[i * PLAN_COLUMNS + column] ?? 0
}

/** Whether row `i` is a deal, which is signed as two locks of one length. */
export function isPlannedDeal(rows: Float64Array, i: number): boolean {
  return planned(rows, i, planColumn.kind) === draftKind.deal
}

/** Length of all that is signed for row `i`, known before it is signed. */
export function plannedBytes(rows: Float64Array, i: number): number {
  return bytesOfKind(
    planned(rows, i, planColumn.kind),
    planned(rows, i, planColumn.value) > 0,
    planned(rows, i, planColumn.expected) > 0,
    planned(rows, i, planColumn.payloadBytes),
  )
}

/** The length of all that is signed for a draft. */
export function draftBytes({ kind, value, expected, payloadBytes }: Draft): number {
  return bytesOfKind(kind, value > 0, expected > 0, payloadBytes)
}

function bytesOfKind(kind: number, writes: boolean, expects: boolean, payload: number): number {
  if (kind === draftKind.deal) return 2 * (LOCK_BYTES + payload)
  const frame = TRANSACTION_HEADER_BYTES + SIGNATURE_BYTES + payload
  if (kind === draftKind.transfer) return frame + PAYEE_BYTES
  return frame + ADDRESS_BYTES + CELL_VALUE_BYTES * (Number(writes) + Number(expects))
}
