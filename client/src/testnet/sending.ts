/**
 * Gets a payer's order executed at most once. Signing it again after a timeout could pay twice,
 * because the first copy may still be ordered. Never signing again would fail whenever another
 * process takes the same nonce, the copy expires, or a resharding stops the shard.
 *
 * So a send surveys the payer's shard (`reading.ts`), reserves a nonce (`nonces.ts`) and signs one
 * copy. `delivery.ts` offers those same bytes to one validator after the other, and meanwhile asks
 * the committee for their outcome. `verdict.ts` reads one validator's answers as a verdict, which
 * counts only if at least f + 1 validators give it. The order is signed again only after a verdict
 * that the copy had no effect and never will, or if a resharding has replaced the network and its
 * successor shows the nonce unused. If the nonce is used and the validators no longer know by which
 * transaction, the send ends with `unknownOutcome`.
 *
 * The answers that confirm a transaction also show the payer's nonces, so a send that follows at
 * once takes them as its survey.
 *
 * After the result `OK`, `following.ts` waits for the credits of payees in other shards. `Testnet`
 * calls `sendOrder` for transfers, cells and single locks, and `dealing.ts` calls it for the locks
 * of a whole deal.
 */
import { bytesOfHash, bytesOfHex } from '@shardnet/protocol/primitives'
import { type Payee, computeTransactionId, readTransactionTag } from '@shardnet/protocol/wire'
import { type AccountSigner, signTransaction, type TransactionTerms } from '../account-signer.ts'
import { pause } from '../waiting.ts'
import { type Copy, deliverTransaction, type FinalStatus } from './delivery.ts'
import {
  awaitTransactionCredits,
  type Floors,
  listPendingCredits,
  NETWORK_GONE,
  type Report,
  createUnknownOutcomeError,
} from './following.ts'
import { type Account, randomBytes } from './inputs.ts'
import type { Network } from './network.ts'
import { isNonceUsed, type Nonces } from './nonces.ts'
import type { Context } from './poll.ts'
import { deriveNextSurvey, type Survey, fetchPayerNoncesAndHeight } from './reading.ts'
import type { TransactionState } from './states.ts'

/**
 * The minimum number of heights for which a transaction is valid. The actual number is random, up
 * to twice this.
 */
const VALID_HEIGHTS = 2_000
const SALT_BYTES = 8
const RETRY_MS = 200
/** The time for which the answers that confirm a transaction also serve as the payer's survey. */
const SURVEY_FRESH_MS = 100
const DROPPED_AS = {
  displaced: 'STALE',
  expired: 'EXPIRED',
  drained: 'STOPPED',
  gone: 'STOPPED',
} as const

/** By payer, the survey that its latest executed transaction has left. */
const nextSurveys = new WeakMap<Nonces, { readonly survey: Survey; readonly untilMs: number }>()

/** A payer's operation that is to be executed once, however often it has to be signed. */
export interface Order {
  readonly payer: Account
  readonly nonces: Nonces
  readonly fee: number
  /** The payees whose cross-shard credits are awaited once an order's transaction has executed. */
  readonly payees: readonly Payee[]
  /**
   * The constraints of a deal's lock: the only network in which it is valid, and the nonce that it
   * must use, if any.
   */
  readonly bound?: { readonly networkId: string; readonly nonce: number | undefined }
  sign(signer: AccountSigner, terms: Required<TransactionTerms>, survey: Survey): Uint8Array
}

/**
 * Generates random bytes for a payload. Signatures are deterministic, so without them two processes
 * that order the same payment would sign one transaction, and both take it for their own.
 */
export function generateSalt({ genesis }: Network): Uint8Array {
  return randomBytes(Math.min(SALT_BYTES, genesis.protocol.payloadBytesMax))
}

/**
 * Gets an order executed at most once. It is signed again only when f + 1 validators have shown
 * that the copy before had no effect and never will.
 */
export function sendOrder(
  context: Context,
  order: Order,
  report: Report,
): Promise<TransactionState> {
  context.progress.waitsFor = 'earlier transactions of the payer'
  return order.nonces.inTurn(context.signal, () => new Sending(context, order, report).run())
}

class Sending {
  readonly #context: Context
  readonly #order: Order
  readonly #report: Report
  #state: TransactionState | null = null
  /** The nonce that is reserved for the order being sent, while it is not known to be used. */
  #nonce: number | null = null
  #collisions = 0

  constructor(context: Context, order: Order, report: Report) {
    this.#context = context
    this.#order = order
    this.#report = report
  }

  async run(): Promise<TransactionState> {
    try {
      for (;;) {
        const final = await this.#attempt()
        if (final !== null) return final
      }
    } finally {
      if (this.#nonce !== null) this.#order.nonces.release(this.#nonce)
    }
  }

  /**
   * Signs a payer's order as a transaction and sends it to validators. Returns null if another
   * attempt is needed.
   */
  async #attempt(): Promise<TransactionState | null> {
    const { bound, nonces } = this.#order
    const found = this.#takeNextSurvey() ?? (await this.#survey())
    if (bound !== undefined && found.network.id !== bound.networkId) {
      if (this.#state !== null) return this.#state
      throw createUnknownOutcomeError(
        'the network of the deal was resharded, which ends open deals',
      )
    }
    // No copy is in flight any more, so a nonce that is used now was used by somebody else.
    if (this.#nonce !== null && countNonceUsedReports(found, this.#nonce) >= found.network.needed)
      this.#nonce = null
    if (bound?.nonce !== undefined) nonces.hold((this.#nonce = bound.nonce))
    this.#nonce ??= nonces.take(found.windows, found.network.needed, this.#collisions)
    if (this.#nonce === null) {
      this.#context.progress.waitsFor = 'a free nonce of the payer'
      await pause(RETRY_MS, this.#context.signal)
      return null
    }
    const { copy, signed } = await this.#sign(found, this.#nonce)
    const { network } = found
    const floors = new Map(signed.credits.map(({ shard }) => [shard, network.floorOf(shard)]))
    this.#update(signed)
    const { ending, reports } = await deliverTransaction(this.#context, copy, (status) => {
      if (status !== this.#state?.status) this.#update({ ...signed, status })
    })
    const survey = ending.kind === 'executed' && deriveNextSurvey(found, reports, ending.height)
    if (survey) nextSurveys.set(nonces, { survey, untilMs: performance.now() + SURVEY_FRESH_MS })
    return this.#conclude(ending, copy, signed, floors)
  }

  async #conclude(
    ending: FinalStatus,
    copy: Copy,
    signed: TransactionState,
    floors: Floors,
  ): Promise<TransactionState | null> {
    if (ending.kind === 'refused')
      return this.#update({ ...signed, status: 'refused', result: ending.reason, credits: [] })
    if (ending.kind === 'gone') await this.#requireUnusedNonce(copy.nonce)
    else if (ending.kind !== 'expired' && ending.kind !== 'drained') this.#nonce = null
    if (ending.kind === 'forgotten')
      throw createUnknownOutcomeError(
        'its nonce is used, and the validators no longer know by which transaction',
      )
    if (ending.kind === 'executed') {
      const { kind: status, ...outcome } = ending
      return awaitTransactionCredits(
        this.#context,
        { network: copy.survey.network, floors },
        { ...signed, ...outcome, status },
        this.#report,
      )
    }
    const dropped = this.#update({
      ...signed,
      status: 'dropped',
      result: DROPPED_AS[ending.kind],
      credits: [],
    })
    if (ending.kind !== 'displaced') return null
    this.#collisions++
    return this.#order.bound?.nonce === undefined ? null : dropped
  }

  /**
   * Checks that a payer's nonce is free in the successor network, which inherits nonces, and so was
   * never used. Throws if it is used.
   */
  async #requireUnusedNonce(nonce: number): Promise<void> {
    for (; ; await pause(RETRY_MS, this.#context.signal)) {
      const found = await this.#survey()
      const { windows, network } = found
      const used = countNonceUsedReports(found, nonce)
      if (windows.length - used >= network.needed) return
      if (used >= network.needed)
        throw createUnknownOutcomeError(`${NETWORK_GONE}, and its nonce is used`)
    }
  }

  /**
   * Returns the survey that the payer's last transaction has left, if it is fresh. Only the first
   * copy of an order may use it: a nonce that has been used since costs a further copy, no more.
   */
  #takeNextSurvey(): Survey | null {
    const { nonces, bound } = this.#order
    const left = nextSurveys.get(nonces)
    nextSurveys.delete(nonces)
    if (left === undefined || performance.now() > left.untilMs) return null
    if (this.#state !== null || bound !== undefined) return null
    const { network, shard } = left.survey
    const isCurrent = network === this.#context.connection.network && !network.awaitsSuccessor
    return isCurrent && network.isCommitteeCurrent(shard) ? left.survey : null
  }

  #survey(): Promise<Survey> {
    return fetchPayerNoncesAndHeight(this.#context, bytesOfHex(this.#order.payer.address))
  }

  async #sign(found: Survey, nonce: number): Promise<{ copy: Copy; signed: TransactionState }> {
    const { network, shard, height } = found
    const { payer, fee, payees } = this.#order
    // Random too, for a network whose transactions have no room for a salt.
    const validUntil = height + VALID_HEIGHTS + Math.floor(Math.random() * VALID_HEIGHTS)
    const terms = { nonce, validUntil, fee, payload: generateSalt(network) }
    const bytes = await signTransaction(network.id, payer, (signer) =>
      this.#order.sign(signer, terms, found),
    )
    const tag = readTransactionTag(bytes)
    const id = computeTransactionId(bytesOfHash(network.id), bytes)
    const before = this.#state
    return {
      copy: {
        survey: found,
        payer: payer.address,
        bytes,
        id,
        tag,
        nonce,
        validUntil,
        signedAtHeight: height,
      },
      signed: {
        ...createInitialTransactionState(id, network.id, shard),
        nonce,
        tag,
        signedAtHeight: height,
        credits: listPendingCredits(network, shard, payees),
        earlierIds: before === null ? [] : [...before.earlierIds, before.id],
      },
    }
  }

  #update(state: TransactionState): TransactionState {
    this.#state = state
    this.#report(state)
    return state
  }
}

function countNonceUsedReports({ windows }: Survey, nonce: number): number {
  return windows.filter((window) => isNonceUsed(window, nonce)).length
}

/** Creates the initial `signed` state of a transaction, with only its id, network and shard. */
export function createInitialTransactionState(
  id: string,
  networkId: string,
  shard: number,
): TransactionState {
  const outcome = { result: null, height: null, blockHash: null, read: null }
  return {
    id,
    networkId,
    shard,
    nonce: null,
    tag: null,
    signedAtHeight: null,
    status: 'signed',
    ...outcome,
    credits: [],
    earlierIds: [],
  }
}
