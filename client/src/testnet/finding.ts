import type { Hash } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  offsetOf,
  PAYEE_BYTES,
  transactionKind,
  transactionTagOf,
} from '@shardnet/protocol/wire'
import type { ProofProblem } from '../proofs/commit-proof.ts'
import { creditsOf, follow, type Report } from './following.ts'
import type { Context } from './poll.ts'
import { proveTransaction } from './proving.ts'
import { signedState } from './sending.ts'
import type { TransactionState } from './states.ts'

/**
 * Follows a transaction from its id alone. Its receipt supplies the shard, the tag and the payees.
 */
export async function find(
  context: Context,
  id: Hash,
  report: Report,
): Promise<TransactionState | ProofProblem> {
  const proved = await proveTransaction(context, id, undefined)
  if (proved.kind === 'invalid') return proved
  const { network } = context.connection
  const { header, transaction } = proved
  const tag = transactionTagOf(transaction)
  const credits = creditsOf(network, header.shard, payeesOf(transaction))
  return follow(context, { ...signedState(id, network.id, header.shard), tag, credits }, report)
}

function payeesOf(transaction: Uint8Array): { readonly address: Uint8Array }[] {
  if (transaction[offsetOf.kind] !== transactionKind.transfer) return []
  return Array.from({ length: transaction[offsetOf.payeeCount] ?? 0 }, (_, index) => {
    const start = offsetOf.items + index * PAYEE_BYTES
    return { address: transaction.subarray(start, start + ADDRESS_BYTES) }
  })
}
