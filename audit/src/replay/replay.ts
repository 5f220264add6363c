/**
 * A second implementation of the ledger, for one shard. It imports nothing of
 * `protocol/src/ledger`, and uses Maps and bigints where the ledger is written for speed, so that
 * the two are unlikely to share a mistake. A change of the ledger's rules has to be made here too,
 * or the roots will differ. `../checks/execution.ts` gives it the committed blocks and compares its
 * roots with their headers.
 *
 * An ordinary block takes its imports, runs its Ethereum transactions (`evm.ts`), and executes the
 * others: transfers (`payments.ts`), locks of deals (`deals.ts`, `escrows.ts`), cell transactions
 * (`cells.ts`) and the owner's requests (`drain.ts`, `registrations.ts`). Then deadlines pass, and
 * the drain and the draw (`draws.ts`) advance. The roots come from `accounts.ts` and `cells.ts`,
 * which share `tree.ts`, from `channel.ts` and `escrows.ts`, and from `results.ts`.
 * `inherited-state.ts` computes the first state of a successor's shard.
 *
 * Two implementations of a wrong rule would still agree. So `deal-check.ts` and `call-check.ts`
 * also check invariants of deals and of calls between chains.
 */
import { must, bytesOfHash, hashOfBytes, ZERO_HASH, type Hash } from '@shardnet/protocol/primitives'
import { type BlockHeader, type Roots, hashPairLeaf, type PairState } from '@shardnet/protocol/wire'
import type { ShardRules } from '../formats/network.ts'
import {
  addressOfKey,
  hashNodePair,
  computeMerkleLeavesRoot,
  ZERO_NODE,
} from '../formats/own-hash.ts'
import { splitRows } from '../formats/lock-form.ts'
import { ReplayAccounts, type ReplayAccount } from './accounts.ts'
import {
  restoreChannel,
  summarizeChannelState,
  type Channel,
  type ChannelState,
} from './channel.ts'
import { computeResultRoot, RESULTS, type BatchResult, type Result } from './results.ts'
import { ReplayCells } from './cells.ts'
import type { ExecutedDecision } from '../findings/report.ts'
import { ReplayDeals, type DealRules } from './deals.ts'
import { ReplayDrain } from './drain.ts'
import { ReplayDraws, type DrawInput, type DrawRules } from './draws.ts'
import { ReplayEvm, type EvmRules, type ReplayedEvmBlock } from './evm.ts'
import { MESSAGE_BYTES, messageKinds, decodeOutboxMessage } from '../formats/message.ts'
import { ReplayPayments, type PaymentRules } from './payments.ts'
import type { Escrow } from './escrows.ts'
import { kinds, transactionLayout, splitTransactions } from '../formats/transaction-form.ts'

const WINDOW = 64n
const NO_TAG = '\0'.repeat(8)

/** One transaction of a committed block, as the audit executed it. */
export interface ExecutedTransaction {
  readonly shard: number
  readonly height: number
  /** The transaction's bytes, as a view into a buffer. Copy them to keep them. */
  readonly transaction: Uint8Array
  readonly result: string
  /**
   * The value that a `get` read, as a view, and empty if there was no such cell. Null for every
   * other transaction.
   */
  readonly read: Uint8Array | null
}

/** Callbacks for the replay's transactions, decisions and blocks, in the order of execution. */
export interface ReplayHooks {
  /** Called for each transaction that the replay executes. */
  readonly onExecuted?: (executed: ExecutedTransaction) => void
  /** Called for each decision on a deal, after the transactions of its block. */
  readonly onDecided?: (decided: ExecutedDecision) => void
  /** Called for each block, after its transactions and decisions. */
  readonly onBlock?: (header: BlockHeader) => void
}

/** The effects of a block that its commit event has to show besides the results. */
interface BlockEffects {
  readonly decisions: readonly ExecutedDecision[]
  /**
   * The 8-byte transaction tag of each cross-shard message that a block took; zeros for a message
   * that is not a credit.
   */
  readonly creditTags: Buffer
  /** The new Ethereum blocks, ascending by chain. */
  readonly evmBlocks: readonly ReplayedEvmBlock[]
}

/** The rules of a shard that execution depends on. */
export type ReplayRules = PaymentRules &
  DealRules &
  DrawRules &
  EvmRules &
  Pick<ShardRules, 'balance' | 'accounts'>

/** A committed block to replay, with the bytes of its imports and batches. */
export interface ReplayBlock extends DrawInput {
  readonly height: number
  /**
   * Whether the block is an epoch end, or one of the empty closing blocks before it. In such a
   * block no deadline passes, the EVM does not run, and neither a drain nor a draw advances.
   */
  readonly hasMark: boolean
  readonly imports: readonly {
    readonly source: number
    /**
     * The number of this shard's outbox messages that an import's source shard has acknowledged.
     */
    readonly acknowledged: number
    /**
     * The sequence number of the import's first message. Messages that were taken before are
     * skipped.
     */
    readonly first: number
    readonly messages: Buffer
  }[]
  readonly batches: readonly {
    readonly digest: Hash
    readonly body: Buffer
    /** Offsets and lengths of the batch's transactions; null if the body is malformed. */
    readonly rows: Uint32Array | null
  }[]
}

/** The state from which a replay starts, as rows of protocol/spec/snapshot-format.md. */
export interface ReplayState {
  readonly height: number
  readonly result: Hash
  readonly accounts: Iterable<Buffer>
  readonly cells: Iterable<Buffer>
  readonly escrows: readonly Escrow[]
  /** The message channel to each other shard, by shard; null at this shard's index. */
  readonly channels: readonly (ChannelState | null)[]
}

/** The result of one transaction, and the value that it read. */
interface Effect {
  readonly result: Result
  readonly read: Buffer | null
}

/**
 * An independent implementation of the ledger's rules, over Maps and bigints and written for
 * clarity. One instance executes the committed blocks of one shard in order.
 */
export class Replay {
  readonly rules: ReplayRules
  readonly accounts = new ReplayAccounts()
  readonly cells = new ReplayCells()
  readonly deals: ReplayDeals
  readonly drain: ReplayDrain
  /** The message channel to each other shard, by shard. The one at this shard's index is unused. */
  readonly channels: readonly Channel[]
  readonly evm: ReplayEvm
  readonly results = Object.fromEntries(RESULTS.map((name) => [name, 0])) as Record<Result, number>
  height: number
  #lastBatches: readonly BatchResult[] = []
  #result: Hash
  #resultBefore: Hash = ZERO_HASH
  /**
   * The results of the replayed shard block's envelopes that are still to be reported; none if the
   * block does not run the EVM.
   */
  #envelopeResults: Iterator<Result, undefined> = [].values()
  readonly #draws: ReplayDraws
  readonly #payments: ReplayPayments
  readonly #hooks: ReplayHooks
  readonly #addressOfPayer = new Map<string, string>()
  readonly #pairsAt = new Map<number, readonly (PairState | null)[]>()

  /** Starts a replay from `state`, or without one from the funded accounts of the genesis. */
  constructor(rules: ReplayRules, hooks: ReplayHooks = {}, state?: ReplayState) {
    this.rules = rules
    this.#hooks = hooks
    this.channels = Array.from({ length: rules.shards }, (_, at) =>
      restoreChannel(state?.channels[at] ?? null),
    )
    this.#payments = new ReplayPayments(rules, this.accounts, this.channels)
    this.deals = new ReplayDeals(rules, this.#payments, state?.escrows ?? [])
    this.height = state?.height ?? 0
    this.#result = state?.result ?? ZERO_HASH
    if (state === undefined) this.accounts.addGenesis(rules.accounts, rules.balance)
    this.evm = new ReplayEvm(rules, this.cells, this.#payments)
    if (state === undefined) this.evm.addGenesis()
    for (const row of state?.accounts ?? []) this.accounts.restore(row)
    for (const row of state?.cells ?? []) this.cells.restore(row)
    this.drain = new ReplayDrain(rules, this)
    this.#draws = new ReplayDraws(rules, this)
  }

  /** Executes the next committed block. */
  execute({ height, hasMark, imports, batches, ...drawn }: ReplayBlock): BlockEffects {
    this.height = height
    this.deals.beginBlock(height)
    const tags = imports.map((item) => this.#takeImport(item))
    const hasPass = this.rules.evm !== undefined && !hasMark && !this.drain.isStopped
    const pass = hasPass ? this.evm.run(drawn.header, batches.flatMap(listEnvelopes)) : null
    this.#envelopeResults = (pass?.results ?? []).values()
    this.#lastBatches = batches.map(({ digest, body, rows }) => {
      const nothing = { results: new Uint8Array(0), reads: new Uint8Array(0) }
      const effects = rows === null ? nothing : this.#executeBatch(body, rows, height)
      return { digest, ...effects }
    })
    this.#resultBefore = this.#result
    this.#result = computeResultRoot(this.#result, this.#lastBatches)
    const decisions = this.deals.endBlock(hasMark, this.drain.isStopped)
    if (!hasMark) this.drain.advance(this.deals.escrows.count)
    if (!hasMark) this.#draws.advance(drawn, this.drain.isStopped)
    for (const decision of decisions) this.#hooks.onDecided?.(decision)
    if (drawn.header !== undefined) this.#hooks.onBlock?.(drawn.header)
    const creditTags = Buffer.from(tags.join(''), 'latin1')
    return { decisions, creditTags, evmBlocks: pass?.blocks ?? [] }
  }

  /** Computes the roots after the last executed block, and remembers the channels for `pairAt`. */
  roots(): Roots {
    const pairs = this.channels.map((channel, shard) =>
      shard === this.rules.shard ? null : summarizeChannelState(channel),
    )
    this.#pairsAt.set(this.height, pairs)
    const leaves = pairs.map((pair) =>
      pair === null ? this.deals.escrows.root() : bytesOfHash(hashPairLeaf(pair)),
    )
    const drain = this.drain.current
    const { next } = this.#draws
    return {
      state: hashOfBytes(this.#stateRoot()),
      outbox: hashOfBytes(computeMerkleLeavesRoot(leaves)),
      result: this.#result,
      ...(drain === undefined ? {} : { drain }),
      ...(next === undefined ? {} : { next }),
    }
  }

  /**
   * Computes the last block's result root as if its `STALE` transactions had ended `OK`. It helps
   * to recognize a transaction that was executed twice.
   */
  resultRootWithoutNonces(): Hash {
    const again = this.#lastBatches.map(({ digest, results, reads }) => {
      return {
        digest,
        reads,
        results: results.map((code) => (RESULTS[code] === 'STALE' ? RESULTS.indexOf('OK') : code)),
      }
    })
    return computeResultRoot(this.#resultBefore, again)
  }

  /**
   * The state of the message channel to the shard `destination` at a height; null unless `roots`
   * was called at that height.
   */
  pairAt(height: number, destination: number): PairState | null {
    return this.#pairsAt.get(height)?.[destination] ?? null
  }

  #stateRoot(): Uint8Array {
    const accounts = this.accounts.root()
    const cells = this.cells.root()
    return accounts === ZERO_NODE && cells === ZERO_NODE ? ZERO_NODE : hashNodePair(accounts, cells)
  }

  /**
   * Executes an import's new messages, and returns their 8-byte transaction tags (zeros unless a
   * message is a credit) as latin1 text.
   */
  #takeImport({ source, acknowledged, first, messages }: ReplayBlock['imports'][number]): string {
    const channel = must(this.channels[source], 'an import comes from a shard')
    channel.acknowledged = Math.min(Math.max(channel.acknowledged, acknowledged), channel.sent.size)
    const repeated = Math.max(0, channel.taken - first)
    let tags = ''
    for (let at = repeated * MESSAGE_BYTES; at < messages.length; at += MESSAGE_BYTES) {
      const message = decodeOutboxMessage(messages.subarray(at))
      const isCredit = message.kind === messageKinds.credit
      if (isCredit || message.kind === messageKinds.return) this.#payments.arrive(message)
      else if (message.kind === messageKinds.marker)
        this.drain.takeMarker(messages.subarray(at, at + MESSAGE_BYTES))
      else if (message.kind === messageKinds.report)
        this.#draws.takeReport(message.source, message.deadline)
      else if (message.kind === messageKinds.fragment) this.evm.inboxes.append(message)
      else this.deals.takeMessage(message)
      tags += isCredit ? message.tag : NO_TAG
      this.drain.noteArrival(message.amount)
      channel.taken += 1
      channel.totalTaken += message.amount
    }
    return tags
  }

  #executeBatch(
    body: Buffer,
    rows: Uint32Array,
    height: number,
  ): Pick<BatchResult, 'results' | 'reads'> {
    const results = new Uint8Array(rows.length / 2)
    const reads: Buffer[] = []
    for (const [index, transaction] of splitTransactions(body, rows).entries()) {
      const { result, read } = this.#execute(transaction, height)
      this.results[result] += 1
      results[index] = RESULTS.indexOf(result)
      this.#hooks.onExecuted?.({ shard: this.rules.shard, height, transaction, result, read })
      if (read === null) continue
      const head = Buffer.alloc(5)
      head.writeUInt32BE(index)
      head.writeUInt8(read.length, 4)
      reads.push(head, read)
    }
    return { results, reads: Buffer.concat(reads) }
  }

  #execute(transaction: Buffer, height: number): Effect {
    const kind = transaction.readUInt8(transactionLayout.kind)
    if (kind === kinds.envelope)
      return { result: this.#envelopeResults.next().value ?? 'STOPPED', read: null }
    if (kind === kinds.reshard)
      return { result: this.drain.request(transaction, this.#draws.isApplying), read: null }
    if (height > transaction.readUInt32BE(transactionLayout.validUntil))
      return { result: 'EXPIRED', read: null }
    if (this.drain.isStopped) return { result: 'STOPPED', read: null }
    if (kind === kinds.register) return { result: this.#draws.register(transaction), read: null }
    const from = this.#derivePayerAddress(transaction)
    const payer = this.accounts.find(from)
    if (payer === undefined) return { result: 'UNKNOWN', read: null }
    const nonce = transaction.readBigUInt64BE(transactionLayout.nonce)
    const refusal = findNonceRefusal(payer, nonce)
    if (refusal !== null) return { result: refusal, read: null }
    useNonce(payer, nonce - payer.nonceBase)
    this.accounts.touch(payer)
    const fee = this.#payments.payFee(
      payer,
      BigInt(transaction.readUInt32BE(transactionLayout.fee)),
    )
    if (kind !== kinds.transfer && kind !== kinds.lock) return this.cells.execute(transaction, fee)
    const signature = transaction.length - transactionLayout.signatureBytes
    const origin = { tag: transaction.toString('latin1', signature, signature + 8), nonce, from }
    if (kind === kinds.lock)
      return { result: this.deals.lock(payer, transaction, origin, fee), read: null }
    const { payees, payeeBytes } = transactionLayout
    const parties = splitRows(transaction.subarray(payees), transaction.readUInt8(60), payeeBytes)
    return { result: this.#payments.transfer(payer, parties, origin), read: null }
  }

  #derivePayerAddress(transaction: Buffer): string {
    const { payerSlot, payerKey, keyBytes } = transactionLayout
    const name = transaction.toString('latin1', payerSlot, payerKey + keyBytes)
    return this.#addressOfPayer.getOrInsertComputed(name, () =>
      addressOfKey(
        transaction.subarray(payerSlot, payerSlot + 2),
        transaction.subarray(payerKey, payerKey + keyBytes),
      ),
    )
  }
}

function listEnvelopes({ body, rows }: ReplayBlock['batches'][number]): Buffer[] {
  const all = rows === null ? [] : splitTransactions(body, rows)
  return all.filter((one) => one[transactionLayout.kind] === kinds.envelope)
}

/** Returns `STALE` or `AHEAD` for a nonce that the payer may not use; otherwise null. */
function findNonceRefusal(payer: ReplayAccount, nonce: bigint): Result | null {
  const distance = nonce - payer.nonceBase
  if (distance < 0n) return 'STALE'
  if (distance >= WINDOW) return 'AHEAD'
  return (payer.nonceBitmap >> distance) % 2n === 1n ? 'STALE' : null
}

/**
 * Marks a nonce as used in an account's nonce window, and slides the window past the used nonces at
 * its start.
 */
function useNonce(account: ReplayAccount, distance: bigint): void {
  account.nonceBitmap |= 1n << distance
  account.noncesUsed += 1n
  while (account.nonceBitmap % 2n === 1n) {
    account.nonceBitmap >>= 1n
    account.nonceBase += 1n
  }
}
