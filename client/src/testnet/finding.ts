import * as z from 'zod'
import { type Hash, hexOf } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  offsetOf,
  PAYEE_BYTES,
  shardOfKey,
  transactionKind,
  readTransactionTag,
} from '@shardnet/protocol/wire'
import { createProofProblem, type ProofProblem } from '../proofs/commit-proof.ts'
import { fetchGenesis, verifyTransaction } from '../proofs/light-client.ts'
import { RpcCallError, type RpcClient } from '../rpc/rpc-client.ts'
import {
  markCreditDeliveredByDrain,
  awaitTransactionCredits,
  listPendingCredits,
  followTransaction,
  type Report,
} from './following.ts'
import type { Context } from './poll.ts'
import { proveTransaction } from './proving.ts'
import { createInitialTransactionState } from './sending.ts'
import type { EthereumTransaction, TransactionState } from './states.ts'

/** Schema of the index coverage that an RPC node reports when its index lacks an id. */
const Coverage = z.object({
  fromMs: z.int().min(0).max(8.64e15),
  missed: z.int().min(0),
  deal: z
    .object({
      decision: z
        .string()
        .regex(/^[A-Z_]{1,16}$/)
        .nullable(),
    })
    .nullish(),
})

/** Schema of an RPC node's answer for the hash of an Ethereum transaction. */
const OnChain = z.object({
  ethereum: z.object({
    chain: z.int().min(0),
    block: z.int().min(0).nullable(),
    status: z.enum(['done', 'waiting', 'unknown', 'failed']),
  }),
})

/**
 * Follows a transaction from its id alone. Its receipt supplies the shard, the tag and the payees.
 */
export async function findTransactionById(
  context: Context,
  id: Hash,
  report: Report,
): Promise<TransactionState | EthereumTransaction | ProofProblem> {
  const proved = await proveTransaction(context, id, undefined)
  if (proved.kind === 'invalid') return (await findInIndex(context, id, report)) ?? proved
  const { network } = context.connection
  const { header, transaction } = proved
  const tag = readTransactionTag(transaction)
  const credits = listPendingCredits(network, header.shard, readPayees(transaction))
  return followTransaction(
    context,
    { ...createInitialTransactionState(id, network.id, header.shard), tag, credits },
    report,
  )
}

/**
 * Asks the RPC nodes for a transaction that the validators do not have. Returns a problem that
 * describes an index's coverage if it lacks the id, and null if no RPC node has a useful answer.
 */
async function findInIndex(
  context: Context,
  id: Hash,
  report: Report,
): Promise<TransactionState | EthereumTransaction | ProofProblem | null> {
  const { connection, signal } = context
  const { network } = connection
  for (const clientFor of connection.rpcNodes()) {
    try {
      const params = { id, receipt: false }
      const known = await clientFor(network.id).call('shardnet_getTransaction', params, { signal })
      const found = known && (await proveInLineage(context, clientFor, id))
      if (found === null) continue
      if (found.networkId !== network.id || found.status !== 'executed') return found
      return await awaitTransactionCredits(context, { network }, found, report)
    } catch (error) {
      if (!(error instanceof RpcCallError)) throw error
      const data = error.failure.kind === 'rpc' ? error.failure.data : null
      const onChain = OnChain.safeParse(data)
      if (onChain.success) return { kind: 'ethereum', id, ...onChain.data.ethereum }
      const coverage = Coverage.safeParse(data)
      if (coverage.success) return createProofProblem('noProof', describeCoverage(coverage.data))
    }
  }
  return null
}

/**
 * Verifies an RPC node's receipt under the serving network or one of its predecessors. Each genesis
 * names the hash of the one before, so the RPC node is not trusted.
 */
async function proveInLineage(
  { connection, signal }: Context,
  clientFor: (networkId: string) => RpcClient,
  id: Hash,
): Promise<TransactionState | null> {
  let { genesis, trust } = connection.network
  for (;;) {
    const { networkId } = trust
    const proved = await verifyTransaction(id, trust, { client: clientFor(networkId), signal })
    if (proved.kind === 'proved') {
      const { header, transaction, result, read, isConclusive } = proved
      const paid = result === 'OK' ? readPayees(transaction) : []
      const layout = { shardOf: (key: Uint8Array) => shardOfKey(key, genesis.shards) }
      const credits = listPendingCredits(layout, header.shard, paid)
      return {
        ...createInitialTransactionState(id, networkId, header.shard),
        tag: readTransactionTag(transaction),
        result,
        read: read && hexOf(read),
        status: isConclusive ? 'executed' : 'inconclusive',
        credits:
          networkId === connection.network.id ? credits : credits.map(markCreditDeliveredByDrain),
      }
    }
    const earlier = genesis.predecessor as Hash | undefined
    if (earlier === undefined) return null
    const fetched = await fetchGenesis(earlier, { client: clientFor(earlier), signal })
    if (fetched.kind === 'invalid') return null
    genesis = fetched.genesis
    trust = connection.buildTrust(genesis)
  }
}

function describeCoverage({ fromMs, missed, deal }: z.infer<typeof Coverage>): string {
  // Only f + 1 validators can confirm a decision, and a resharding may have retired the deal's
  // validators.
  if (deal)
    return `the RPC node says, without a proof, that this is a deal whose decision is ${deal.decision ?? 'unknown'}`
  const gaps = missed === 0 ? '' : `, except for at least ${missed} transactions that it missed`
  const since = new Date(fromMs).toISOString()
  return `no validator knows this id, nor does the RPC node, whose index covers the time since ${since}${gaps}`
}

function readPayees(transaction: Uint8Array): { readonly address: Uint8Array }[] {
  if (transaction[offsetOf.kind] !== transactionKind.transfer) return []
  return Array.from({ length: transaction[offsetOf.payeeCount] ?? 0 }, (_, index) => {
    const start = offsetOf.items + index * PAYEE_BYTES
    return { address: transaction.subarray(start, start + ADDRESS_BYTES) }
  })
}
