import { isDeepStrictEqual } from 'node:util'
import {
  commitProblemOf,
  decodeTransactionProof,
  followConfigurations,
  type GenesisTrust,
  type TransactionProof,
} from '@shardnet/client/proofs'
import { RECEIPTS_PER_CALL_MAX, RpcCallError, type RpcClient } from '@shardnet/client/rpc'
import { verifyReceipt } from '@shardnet/protocol/ledger'
import { equalBytes, hashOfBytes, hexOf, sha256 } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  type BatchOutcome,
  type CommitEvent,
  decisionNameOf,
  EXECUTION_LAG_MAX,
  TAG_BYTES,
  transactionTagOf,
} from '@shardnet/protocol/wire'
import type { Archive } from '../archive.ts'
import { blockMarkOf } from '../follow/activity.ts'
import type { BlockListener, Network } from '../follow/network.ts'
import { Allowance } from './allowance.ts'
import { type BatchPlace, keyOf, placeText, type ShardProgress, type StoredBlock } from './keys.ts'
import type { Entry, Segments } from './segments.ts'
import { idsOf, type Submission, type Submissions } from './submissions.ts'
import { transactionFieldsOf, transactionsIn } from './transaction-fields.ts'

/** What a batch costs beside its transactions, counted in transactions. */
const BATCH_COST = 2
/**
 * The fraction of the allowance for forwarded transactions that is reserved for clients who have
 * not used up their own share.
 */
const AWAITED_RESERVE = 0.5
/** Minimum time between two requests for one shard's receipts, unless a client waits for one. */
const FETCH_EVERY_MS = 1_000
const FETCHES_AT_ONCE_MAX = 4
/** A batch is given up after this many requests that should have brought its receipt. */
const ATTEMPTS_MAX = 12
const WAITING_BATCHES_MAX = 4_096
const NO_VALUE = Buffer.alloc(0)
const NO_TAG = '00'.repeat(TAG_BYTES)

/** A batch of a confirmed block whose transactions are not indexed yet. */
interface WaitingBatch extends BatchPlace {
  readonly outcome: BatchOutcome
  readonly timeMs: number
  /** Whether it has a transaction that this RPC node forwarded. */
  readonly isAwaited: boolean
  attempts: number
}

interface ShardQueue {
  readonly progress: ShardProgress
  confirmedHeight: number
  waiting: WaitingBatch[]
  /** When the last request began; infinite while it is under way. */
  fetchedAtMs: number
}

interface IndexerParts {
  readonly archive: Archive
  readonly submissions: Submissions
  readonly log: (line: string) => void
}

/**
 * Writes confirmed blocks to the index. A commit event names its transactions only by tags, so the
 * indexer fetches each batch with its receipt, and verifies that. Above its allowance it leaves
 * gaps, and counts them.
 */
export class Indexer implements BlockListener {
  readonly #segments: Segments
  readonly #parts: IndexerParts
  /** The queue of each followed shard, by the index key of its `ShardProgress`. */
  readonly #queues = new Map<string, ShardQueue>()
  readonly #allowances = { any: new Allowance(), awaited: new Allowance(), tags: new Allowance() }
  #unwritten: Entry[] = []
  #writing: Promise<void> | null = null
  #fetches = 0
  #missed: number

  constructor(segments: Segments, parts: IndexerParts) {
    this.#segments = segments
    this.#parts = parts
    this.#missed = Number(segments.get(keyOf.missed()) ?? 0)
  }

  /** The number of transactions that were seen in blocks and not indexed. */
  get missed(): number {
    return this.#missed
  }

  /** When something of a shard was last left out, in Unix milliseconds; 0 if never. */
  gapAtMs(networkId: string, shard: number): number {
    const key = keyOf.progress(networkId, shard)
    return (this.#queues.get(key)?.progress ?? this.#storedProgress(key)).gapAtMs
  }

  startHeightOf(networkId: string, shard: number): number {
    return this.#queueOf(networkId, shard).confirmedHeight
  }

  onGap({ id }: Network, shard: number, height: number): void {
    const queue = this.#queueOf(id, shard)
    queue.confirmedHeight = height
    queue.progress.gapAtMs = Date.now()
  }

  onBlock(
    { id: network }: Pick<Network, 'id'>,
    event: CommitEvent,
    confirmedAtMs: number | null,
  ): void {
    const { shard, height, timeMs, batches } = event
    const queue = this.#queueOf(network, shard)
    queue.confirmedHeight = height
    const block = { hash: event.blockHash, confirmedAtMs, batches: batches.length }
    const stored: StoredBlock = { ...blockMarkOf(event), ...block }
    const key = keyOf.block(network, shard, height)
    // After a restart a block can come again, and its first record has the time of confirmation.
    if (confirmedAtMs !== null || this.#segments.get(key) === undefined) this.#putJson(key, stored)
    this.#indexTags(network, event, queue)
    for (const [index, outcome] of batches.entries()) {
      const awaited = this.#parts.submissions.among(outcome.tags, outcome.count)
      for (const submission of awaited) submission.taggedAtHeight = height
      const cost = outcome.count + BATCH_COST
      const mayWait = queue.waiting.length < 2 * WAITING_BATCHES_MAX
      const isAwaited = awaited.length > 0 && mayWait && this.#mayPrefer(awaited, cost)
      const hasRoom = queue.waiting.length < WAITING_BATCHES_MAX
      if (isAwaited || (hasRoom && this.#allowances.any.takeUnlessOverloaded(cost)))
        queue.waiting.push({
          network,
          shard,
          height,
          index,
          outcome,
          timeMs,
          isAwaited,
          attempts: 0,
        })
      else this.#leaveOut(outcome)
    }
  }

  /** Fetches the receipts that are due, and writes what is new. */
  tick(networks: readonly Network[]): void {
    const running = new Set<ShardQueue>()
    const due = networks.flatMap((network) =>
      (network.isFollowed ? network.shards : []).flatMap((shard) => {
        const queue = this.#queueOf(network.id, shard)
        running.add(queue)
        const isUrgent =
          queue.waiting.length > RECEIPTS_PER_CALL_MAX || queue.waiting.some(isAwaited)
        const pauseMs = isUrgent ? 0 : FETCH_EVERY_MS
        const isDue = queue.waiting.length > 0 && performance.now() - queue.fetchedAtMs >= pauseMs
        return isDue ? [{ network, shard, queue }] : []
      }),
    )
    due.sort((a, b) => a.queue.fetchedAtMs - b.queue.fetchedAtMs)
    for (const { network, shard, queue } of due.slice(0, FETCHES_AT_ONCE_MAX - this.#fetches))
      void this.#fetch(network, shard, queue)
    for (const [key, queue] of this.#queues) {
      if (running.has(queue)) continue
      this.#queues.delete(key)
      this.#putProgress(key, queue)
      for (const { outcome } of queue.waiting) this.#leaveOut(outcome)
    }
    this.#write()
  }

  async stop(): Promise<void> {
    await this.#writing
    this.#write()
    await this.#writing
  }

  #mayPrefer(awaited: readonly Submission[], cost: number): boolean {
    const isWithinOwn = awaited.some(({ allowance }) => allowance.take(cost))
    return this.#allowances.awaited.take(cost, isWithinOwn ? 0 : AWAITED_RESERVE)
  }

  #leaveOut({ tags, count }: BatchOutcome): void {
    this.#missed += count
    for (const submission of this.#parts.submissions.among(tags, count)) submission.isLeftOut = true
  }

  #queueOf(networkId: string, shard: number): ShardQueue {
    const key = keyOf.progress(networkId, shard)
    const known = this.#queues.get(key)
    if (known !== undefined) return known
    const progress = this.#storedProgress(key)
    const queue = { progress, confirmedHeight: progress.height, waiting: [], fetchedAtMs: 0 }
    this.#queues.set(key, queue)
    return queue
  }

  #storedProgress(key: string): ShardProgress {
    const stored = this.#segments.get(key)?.toString()
    return stored === undefined ? { height: 0, gapAtMs: 0 } : (JSON.parse(stored) as ShardProgress)
  }

  #indexTags(network: string, event: CommitEvent, { progress }: ShardQueue): void {
    const put = (kind: string, tag: string, detail: string | number): void => {
      const key = `${keyOf.tag(network, tag)}${kind}/${event.shard}/${event.height}/${detail}`
      if (tag !== NO_TAG) this.#unwritten.push([key, NO_VALUE])
    }
    const { credits, forfeits, decisions } = event
    const count = credits.reduce((sum, credit) => sum + credit.count, decisions.length)
    if (count === 0 && forfeits.length === 0) return
    const isWhole = this.#allowances.tags.takeUnlessOverloaded(count + forfeits.length / TAG_BYTES)
    if (!isWhole) progress.gapAtMs = Date.now()
    const tagsIn = (tags: Uint8Array): string[] =>
      isWhole
        ? (hexOf(tags).match(/.{16}/g) ?? [])
        : this.#parts.submissions.among(tags, tags.length / TAG_BYTES).map(({ tag }) => tag)
    for (const { tags, first } of credits)
      for (const [at, tag] of tagsIn(tags).entries()) put('credit', tag, first + at)
    for (const tag of tagsIn(forfeits)) put('forfeit', tag, 0)
    for (const { tag, code } of decisions)
      for (const each of tagsIn(tag)) put('decision', each, decisionNameOf(code))
  }

  async #fetch(network: Network, shard: number, queue: ShardQueue): Promise<void> {
    const [client, trust] = [network.anyClientOf(shard), this.#parts.archive.trustOf(network.id)]
    if (client === null || trust === undefined) return
    const startedAtMs = performance.now()
    const awaited = queue.waiting.filter(isAwaited)
    const isLate = awaited.length > 0 && queue.waiting.length > RECEIPTS_PER_CALL_MAX
    const asked = (isLate ? awaited : queue.waiting).slice(0, RECEIPTS_PER_CALL_MAX)
    queue.fetchedAtMs = Infinity
    this.#fetches++
    const indexed = await this.#indexBatches(asked, client, trust).catch((error: unknown) => {
      if (error instanceof RpcCallError) return new Set<WaitingBatch>()
      throw error
    })
    this.#fetches--
    queue.fetchedAtMs = startedAtMs
    // Only a later header proves a batch, so the newest ones cannot be had from anybody yet.
    const [oldest] = asked
    if (oldest && oldest.height + 2 * EXECUTION_LAG_MAX < queue.confirmedHeight)
      for (const batch of asked) if (indexed.size === 0 || batch === oldest) batch.attempts++
    queue.waiting = queue.waiting.filter((batch) => {
      if (indexed.has(batch)) return false
      if (batch.attempts >= ATTEMPTS_MAX) this.#leaveOut(batch.outcome)
      return batch.attempts < ATTEMPTS_MAX
    })
  }

  /** Returns the batches whose receipts were right. One answer costs one certificate check. */
  async #indexBatches(asked: readonly WaitingBatch[], client: RpcClient, trust: GenesisTrust) {
    const batches = asked.map(({ height, index }) => ({ height, index }))
    const limits = { answerBytesMax: 8 * 2 ** 20 }
    const { receipts } = await client.call('shardnet_getReceipts', { batches }, limits)
    const indexed = new Set<WaitingBatch>()
    let certified: TransactionProof | undefined
    for (const [at, batch] of asked.entries()) {
      const bytes = Buffer.from(receipts[at] ?? '', 'hex')
      const decoded = decodeTransactionProof(bytes)
      if (decoded.kind === 'malformed') continue
      const { header, certificate } = decoded.value
      if (certified === undefined) {
        const problem =
          (await followConfigurations(trust, { client, timeoutMs: 3_000 }, header.configuration)) ??
          commitProblemOf(header, certificate, batch.shard, trust)
        if (problem !== null) break
        certified = decoded.value
      }
      const isCertified = isDeepStrictEqual(
        [header, certificate],
        [certified.header, certified.certificate],
      )
      if (!isCertified || !isReceiptOf(decoded.value, batch.outcome)) break
      this.#indexBatch(batch, decoded.value, bytes)
      indexed.add(batch)
    }
    return indexed
  }

  #indexBatch(batch: WaitingBatch, { batchBody }: TransactionProof, receipt: Buffer): void {
    const time = batch.timeMs.toString(36).padStart(9, '0')
    const entriesBefore = this.#unwritten.length
    for (const [position, bytes] of transactionsIn(batchBody).entries()) {
      const fields = transactionFieldsOf(batch.network, bytes)
      if (fields === null) continue
      const place = placeText({ ...batch, position })
      const receivedAtMs = this.#parts.submissions.get(fields.id)?.receivedAtMs
      const received = receivedAtMs === undefined ? NO_VALUE : Buffer.from(String(receivedAtMs))
      for (const id of idsOf(fields)) this.#unwritten.push([`${keyOf.id(id)}${place}`, received])
      for (const { address } of [fields.payer, ...fields.payees])
        this.#unwritten.push([`${keyOf.address(address)}${time}/${place}`, NO_VALUE])
    }
    // Batches of Ethereum transactions alone would only displace what can be searched.
    if (this.#unwritten.length > entriesBefore)
      this.#unwritten.push([keyOf.receipt(batch), receipt])
  }

  #putJson(key: string, value: unknown): void {
    this.#unwritten.push([key, Buffer.from(JSON.stringify(value))])
  }

  #putProgress(key: string, { progress, waiting, confirmedHeight }: ShardQueue): void {
    progress.height = (waiting[0]?.height ?? confirmedHeight + 1) - 1
    this.#putJson(key, progress)
  }

  #write(): void {
    if (this.#writing !== null || this.#unwritten.length === 0) return
    for (const [key, queue] of this.#queues) this.#putProgress(key, queue)
    this.#putJson(keyOf.missed(), this.#missed)
    this.#writing = this.#segments
      .write(this.#unwritten.splice(0))
      .catch((error: unknown) => {
        for (const { progress } of this.#queues.values()) progress.gapAtMs = Date.now()
        this.#missed++
        this.#parts.log(`The index cannot be written, and has a gap: ${String(error)}`)
      })
      .finally(() => (this.#writing = null))
  }
}

function isAwaited(batch: WaitingBatch): boolean {
  return batch.isAwaited
}

/** Whether a proof under a verified header is that of the batch which a commit event reports. */
function isReceiptOf(proof: TransactionProof, outcome: BatchOutcome): boolean {
  const { header, receipt, batchHeader, batchBody } = proof
  return (
    verifyReceipt(receipt, batchDigestOf(batchHeader), header.executed.roots.result) &&
    hashOfBytes(sha256(batchBody)) === batchHeader.bodyHash &&
    equalBytes(receipt.results, outcome.results) &&
    transactionsIn(batchBody).map(transactionTagOf).join('') === hexOf(outcome.tags)
  )
}
