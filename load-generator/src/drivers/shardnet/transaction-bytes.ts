import {
  ADDRESS_BYTES,
  PAYEE_BYTES,
  SIGNATURE_BYTES,
  TRANSACTION_HEADER_BYTES,
} from '@shardnet/protocol/wire'
import { CELL_VALUE_BYTES } from '../../workload/api/profile.ts'
import { LOCK_BYTES } from './plan-row.ts'
import { dealShareOf, payloadBytesMaxOf, type Workload } from '../../workload/workload.ts'

/** Length of the longest transaction that a workload may make. */
export function transactionBytesMaxOf(workload: Workload): number {
  if (dealShareOf(workload) > 0) return LOCK_BYTES + payloadBytesMaxOf(workload)
  const cell = ADDRESS_BYTES + 2 * CELL_VALUE_BYTES
  const items = Math.max(PAYEE_BYTES, cell)
  return TRANSACTION_HEADER_BYTES + items + payloadBytesMaxOf(workload) + SIGNATURE_BYTES
}
