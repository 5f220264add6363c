import { isResultWithoutEffect, RESULT_NAMES } from '@shardnet/protocol/wire'
import { ClientError } from './client-error.ts'
import type { Network } from './network.ts'
import { findAgreeingAnswers, type Context, pollCommittee } from './poll.ts'
import { shareRequests, type WatchAnswer } from './shared-requests.ts'
import type { Credit, TransactionState } from './states.ts'
import { TagSearch } from './tag-search.ts'
import type { Validator } from './validator.ts'

/**
 * Transaction results that a later block may change, because the validator packs the same
 * transaction again.
 */
const UNSETTLED: ReadonlySet<string> = new Set(['AHEAD', 'UNKNOWN'])
/**
 * Transaction results that use no nonce, so that another signed copy of the transaction may have
 * had an effect.
 */
export const INCONCLUSIVE: ReadonlySet<string> = new Set(
  RESULT_NAMES.filter((name, code) => isResultWithoutEffect(code) && !UNSETTLED.has(name)),
)

/** The status of a credit after a resharding, which is decided only when no money is under way. */
const DELIVERED = { status: 'delivered', height: null } as const

/** A callback that receives each new state of a transaction. */
export type Report = (state: TransactionState) => void

/**
 * Lists the credits that a payment from `shard` causes: a pending one for each other shard with a
 * payee.
 */
export function listPendingCredits(
  network: Pick<Network, 'shardOf'>,
  shard: number,
  payees: readonly { readonly address: Uint8Array }[],
): Credit[] {
  const shards = payees.map(({ address }) => network.shardOf(address))
  return [...new Set(shards)]
    .filter((each) => each !== shard)
    .map((to) => {
      const count = shards.filter((each) => each === to).length
      return { shard: to, payees: count, status: 'pending', height: null }
    })
}

/** By shard, a height that was executed before a transaction was signed. */
export type Floors = ReadonlyMap<number, number>

interface AwaitedCredits {
  readonly network: Network
  readonly tag: string
  readonly credits: readonly Credit[]
  /** Without them, validators search all the commit events that they have. */
  readonly floors?: Floors | undefined
}

/**
 * Waits until f + 1 validators of each payee's shard have a transaction's short tag among the
 * credits of a block.
 */
export async function awaitCredits(
  context: Context,
  { network, tag, credits, floors }: AwaitedCredits,
  report: (credits: readonly Credit[]) => void,
): Promise<void> {
  let known = credits
  const awaitOne = async ({ shard, payees, status }: Credit, index: number): Promise<void> => {
    if (status !== 'pending') return
    const search = new TagSearch(tag, floors?.get(shard) ?? 0)
    const arrival = await pollCommittee(context, {
      network,
      shard,
      subject: `the credit in shard ${shard}`,
      patience: 'wait',
      isWatch: true,
      asksFewFirst: true,
      ask: async (validator, signal) => {
        const question = search.buildNextParams(validator)
        const { found: next } = await shareRequests(validator).watch(question, signal)
        if (next === null) return null
        const { credits: seen, forfeited } = search.add(validator, next)
        return seen !== null && seen.count >= payees ? toArrival(seen.height, forfeited) : null
      },
      decide: ({ answers }) => findAgreeingAnswers(answers.values(), network.needed)?.[0],
    })
    network.raiseFloor(shard, arrival?.height ?? 0)
    known = known.with(index, { shard, payees, ...(arrival ?? DELIVERED) })
    report(known)
  }
  await Promise.all(credits.map(awaitOne))
}

/**
 * Fetches the credit status of a settled deal's payees in the shard that decided it at `height`.
 * The list is empty if there are no such payees, or if all were credited.
 */
export async function findUnpaidCredits(
  context: Context,
  deal: { network: Network; shard: number; tag: string; height: number },
  parties: readonly { readonly address: Uint8Array }[],
): Promise<Credit[]> {
  const { network, shard, tag, height } = deal
  const payees = parties.filter(({ address }) => network.shardOf(address) === shard).length
  if (payees === 0) return []
  const arrival = await pollCommittee(context, {
    network,
    shard,
    subject: `the credit in shard ${shard}`,
    patience: 'outlive',
    ask: async (validator, signal) => {
      const found = await validator.call(
        'shardnet_findTag',
        { tag, fromHeight: height },
        { signal },
      )
      const isCovered = found.fromHeight <= height && height <= found.toHeight
      return isCovered ? toArrival(height, found.forfeited) : null
    },
    decide: ({ answers }) => findAgreeingAnswers(answers.values(), network.needed)?.[0],
  })
  return arrival?.status === 'credited' ? [] : [{ shard, payees, ...(arrival ?? DELIVERED) }]
}

function toArrival(height: number, forfeited: number) {
  return { status: forfeited === 0 ? 'credited' : 'forfeited', height } as const
}

/**
 * Marks a pending credit as `delivered`, for use once its network has been resharded. Other credits
 * are unchanged.
 */
export function markCreditDeliveredByDrain(credit: Credit): Credit {
  return credit.status === 'pending' ? { ...credit, ...DELIVERED } : credit
}

/** Waits for the credits of an executed transaction, and returns its state with them. */
export async function awaitTransactionCredits(
  context: Context,
  { network, floors }: Pick<AwaitedCredits, 'network' | 'floors'>,
  executed: TransactionState,
  report: Report,
): Promise<TransactionState> {
  const { tag, result, shard, height } = executed
  let state = result === 'OK' ? executed : { ...executed, credits: [] }
  network.raiseFloor(shard, height ?? 0)
  report(state)
  if (tag === null) return state
  await awaitCredits(context, { network, tag, credits: state.credits, floors }, (credits) => {
    state = { ...state, credits }
    report(state)
  })
  return state
}

/** Waits for the result and the credits of a transaction, and sends nothing. */
export async function followTransaction(
  context: Context,
  state: TransactionState,
  report: Report,
): Promise<TransactionState> {
  const { connection } = context
  const { network } = connection
  const { id, shard, status, networkId, signedAtHeight } = state
  if (status === 'refused' || status === 'dropped') return state
  if (status === 'executed' && connection.hasFollowed(networkId))
    return { ...state, credits: state.credits.map(markCreditDeliveredByDrain) }
  if (networkId !== network.id) throw createUnknownOutcomeError('it was signed for another network')
  if (status === 'executed') return awaitTransactionCredits(context, { network }, state, report)
  const outcome = await pollCommittee(context, {
    network,
    shard,
    subject: `the result in shard ${shard}`,
    patience: 'outlive',
    isOfAnyHeight: signedAtHeight === null,
    ask: (validator, signal) =>
      fetchOutcome(validator, { id, fromHeight: (signedAtHeight ?? 0) + 1 }, signal).then(
        keepFinalOutcome,
      ),
    decide: ({ answers }) => findAgreeingAnswers(answers.values(), network.needed)?.[0],
  })
  if (outcome === null) throw createUnknownOutcomeError(NETWORK_GONE)
  if (!INCONCLUSIVE.has(outcome.result))
    return awaitTransactionCredits(
      context,
      { network },
      { ...state, ...outcome, status: 'executed' },
      report,
    )
  return { ...state, ...outcome, status: 'inconclusive' }
}

/** Asks one validator for the outcome of a transaction id. Returns null if it has none. */
export function fetchOutcome(
  validator: Validator,
  sought: { readonly id: string; readonly fromHeight: number },
  signal: AbortSignal,
): Promise<WatchAnswer['outcome']> {
  return validator.call('shardnet_getTransaction', { ...sought, receipt: false }, { signal })
}

/** Returns a transaction's outcome, or null if it has none or a later block may change it. */
export function keepFinalOutcome(found: WatchAnswer['outcome']) {
  if (found === null || UNSETTLED.has(found.result)) return null
  const { height, blockHash, result, read } = found
  return { height, blockHash, result, read }
}

export const NETWORK_GONE = 'its network was resharded and is gone'

export function createUnknownOutcomeError(reason: string): ClientError {
  return new ClientError('unknownOutcome', `the outcome is unknown: ${reason}`)
}
