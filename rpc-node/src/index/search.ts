import { decodeTransactionProof } from '@shardnet/client/proofs'
import type { WrittenResult } from '@shardnet/client/rpc'
import { bytesOfHex, hexOf } from '@shardnet/protocol/primitives'
import {
  faultyMaxOf,
  isResultWithoutEffect,
  findCellRead,
  resultNameOf,
  seatName,
  shardOfKey,
} from '@shardnet/protocol/wire'
import type { Networks } from '../follow/networks.ts'
import type { KnownNetworks } from '../ports.ts'
import type { BlockView, Lock, SearchResult, TransactionSummary } from '../views.ts'
import type { Indexer } from './indexer.ts'
import {
  type BatchPlace,
  keyOf,
  type Place,
  parseIndexKeyPosition,
  type StoredBlock,
} from './keys.ts'
import type { Segments } from './segments.ts'
import { listTransactionSearchIds, type Submission, type Submissions } from './submissions.ts'
import {
  parseTransactionFields,
  splitBatchBody,
  type TransactionFields,
} from './transaction-fields.ts'
import {
  summarizeTransaction,
  type TagMention,
  type TransactionFacts,
  buildTransactionView,
} from './transaction-view.ts'

const LISTED_MAX = 20
/**
 * The most executions of one transaction that a search reads from the index, and the most mentions
 * of one tag.
 */
const COPIES_MAX = 16
const MENTIONS_MAX = 64
/** The maximum number of shards for which a search by height lists transactions. */
const LISTED_SHARDS_MAX = 16

/** Does a piece of work at once, and charges its processor time to the client that asked. */
export type Charged = <T>(work: () => T) => T

interface SearchParts {
  readonly archive: KnownNetworks
  readonly submissions: Submissions
  readonly indexer: Indexer
  readonly networks: Networks
  readonly problemOf: (networkId: string, shard: number) => string | null
}

/** The result of looking up a transaction's id in the index. */
export type Lookup =
  | { readonly kind: 'executed'; readonly result: WrittenResult<'shardnet_getTransaction'> & {} }
  /** The transaction waits: the RPC node has forwarded it, and has missed no block since. */
  | { readonly kind: 'waiting' }
  /**
   * A lookup's result if the index lacks the transaction id. The index begins at the Unix time
   * `fromMs`, and has left out `missed` transactions.
   */
  | {
      readonly kind: 'unknown'
      readonly fromMs: number
      readonly missed: number
      /** The decision of the deal whose id was looked up; null if the id is not that of a deal. */
      readonly deal: { readonly decision: string | null } | null
    }

/** One execution of a transaction as the index holds it, with its result and receipt. */
interface Indexed extends TransactionFacts {
  readonly networkId: string
  readonly execution: NonNullable<TransactionFacts['execution']>
  readonly receipt: Buffer
  readonly read: Uint8Array | null
}

/**
 * Searches the index for transactions, addresses and blocks. Each search reads a bounded number of
 * entries.
 */
export class Search {
  readonly #segments: Segments
  readonly #parts: SearchParts

  constructor(segments: Segments, parts: SearchParts) {
    this.#segments = segments
    this.#parts = parts
  }

  /**
   * Finds a transaction or deal by its id, or blocks by height. Any other 32 bytes are treated as
   * an address, for which the caller has to fetch the balance.
   */
  async find(typed: string, charged: Charged): Promise<SearchResult> {
    const text = typed.trim().toLowerCase().replace(/^0x/, '')
    if (/^(?:\d{1,15}|\d{1,3}(?:,\d{3}){1,4})$/.test(text))
      return this.#findBlocks(Number(text.replaceAll(',', ''))) ?? this.unknown()
    if (!/^[0-9a-f]{64}$/.test(text))
      return {
        kind: 'invalid',
        expected:
          'the id of a transaction or deal or the address of an account (64 hexadecimal digits), a funded account such as 0/1, or the height of a block',
      }
    const transaction = await this.#buildView(text, charged, await this.#findIndexed(text, charged))
    if (transaction !== null) return { kind: 'transaction', transaction }
    return (await this.#findAddress(text, charged)) ?? this.unknown()
  }

  /** Looks an id up for `shardnet_getTransaction`. */
  async lookUp(id: string, charged: Charged): Promise<Lookup> {
    const found = await this.#findIndexed(id, charged)
    if (found?.fields.id === id && found.execution.isDecisive) {
      const { fields, execution, read } = found
      const { block, result } = execution
      const place = { status: 'executed', height: block.height, blockHash: block.hash } as const
      const deal = fields.deal && { id: fields.deal.id, decision: null }
      const receipt = charged(() => found.receipt.toString('hex'))
      const effects = { result, read: read && hexOf(read), deal }
      return { kind: 'executed', result: { ...place, ...effects, receipt } }
    }
    const view = await this.#buildView(id, charged, found)
    if (view?.id === id && view.state === 'waiting') return { kind: 'waiting' }
    const deal = view?.deal?.id === id ? { decision: view.deal.decision } : null
    const { fromMs } = this.#segments
    return { kind: 'unknown', fromMs, missed: this.#parts.indexer.missed, deal }
  }

  /**
   * Builds the search result for something that was not found, with a description of the index's
   * coverage.
   */
  unknown(): Extract<SearchResult, { kind: 'unknown' }> {
    const { fromMs } = this.#segments
    const { missed } = this.#parts.indexer
    const { serving } = this.#parts.networks
    const since = `${new Date(fromMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`
    const hasGap = serving?.shards.some((each) =>
      this.#parts.indexer.hasGap(serving.id, each, fromMs),
    )
    const sentences = [
      serving?.isFollowed === false
        ? 'This testnet is too large for the index.'
        : `The index covers the blocks since ${since}, up to a second ago.`,
      missed > 0
        ? `It has left out at least ${missed.toLocaleString('en')} transactions, as it does under heavy load or after downtime.`
        : [],
      missed === 0 && hasGap === true ? 'It has missed some blocks or credits in that time.' : [],
    ]
    return { kind: 'unknown', coverage: sentences.flat().join(' ') }
  }

  async #buildView(id: string, charged: Charged, indexed: Indexed | null) {
    const { archive, submissions, indexer, networks, problemOf } = this.#parts
    const submission = submissions.get(id)
    const networkId = indexed?.networkId ?? submission?.networkId ?? ''
    const archived = archive.get(networkId)
    if (archived === undefined || !networks.ledger.includes(networkId)) return null
    const network = { generation: archived.generation, shards: archived.genesis.shards }
    const facts: TransactionFacts | undefined =
      indexed ?? (submission && { ...submission, fields: submission, network, execution: null })
    if (facts === undefined) return null
    const { deal, tag } = facts.fields
    // The decision and the credits of a deal have the tag of its first lock.
    const first =
      deal === null || deal.isFirst ? tag : (await this.#findIndexed(deal.id, charged))?.fields.tag
    return buildTransactionView(facts, {
      mentions: first === undefined ? [] : await this.#findMentions(networkId, first),
      submission,
      agreedRefusal: submission && this.#findAgreedRefusal(submission),
      locks: await this.#findLocks(deal, charged),
      isResharded: this.#isResharded(networkId),
      hasGap: (shard, sinceMs) =>
        !this.#isFollowed(networkId) || indexer.hasGap(networkId, shard, sinceMs),
      problemOf: (shard) => problemOf(networkId, shard),
    })
  }

  /** Finds the code with which f + 1 validators, and so an honest one, refused a transaction. */
  #findAgreedRefusal({ networkId, refusers }: Submission): string | undefined {
    const network = this.#parts.networks.all.find(({ id }) => id === networkId)
    if (network === undefined || refusers.size === 0) return undefined
    const faultyMax = faultyMaxOf(network.description.validatorsPerShard)
    const committees = network.shards.map((shard) =>
      network.membersOf(shard).flatMap((id) => refusers.get(seatName(id)) ?? []),
    )
    return committees.find(({ length }) => length > faultyMax)?.at(-1)
  }

  /** Finds the locks of a deal among the recent transactions of its payers. */
  async #findLocks(deal: TransactionFields['deal'], charged: Charged) {
    const locks = new Map<string, Lock>()
    for (const { address } of deal?.payers ?? []) {
      const entries = await this.#segments.scan(keyOf.address(address), LISTED_MAX)
      for (const [key] of entries) {
        const found = charged(() => this.#read(parseIndexKeyPosition(key)))
        if (found === null || found.fields.deal?.id !== deal?.id) continue
        const { fields, execution } = found
        if (fields.payer.address !== address || !execution.isDecisive) continue
        // A copy may expire before the lock that counts, and ends as STALE after it.
        if (locks.get(address)?.result === 'LOCKED') continue
        locks.set(address, { id: fields.id, result: execution.result })
      }
    }
    return locks
  }

  #isResharded(networkId: string): boolean {
    const { archive, networks } = this.#parts
    const isKnown = networks.all.some(({ id }) => id === networkId)
    return !isKnown || archive.get(networkId)?.end !== undefined
  }

  /**
   * Whether every missed block of a network leaves a gap on record. A network may be too large to
   * follow, and a predecessor can be removed before its last blocks were seen.
   */
  #isFollowed(networkId: string): boolean {
    const network = this.#parts.networks.all.find(({ id }) => id === networkId)
    return network?.isFollowed === true && !this.#isResharded(networkId)
  }

  /**
   * Finds in the index the execution of a transaction that had an effect, whose key sorts last, or
   * else any.
   */
  async #findIndexed(id: string, charged: Charged): Promise<Indexed | null> {
    const copies = (await this.#segments.scan(keyOf.id(id), COPIES_MAX)).flatMap(([key, value]) => {
      const found = charged(() => this.#read(parseIndexKeyPosition(key)))
      const receivedAtMs = value.length === 0 ? null : Number(value.toString())
      return found !== null && listTransactionSearchIds(found.fields).includes(id)
        ? [{ ...found, receivedAtMs }]
        : []
    })
    return copies[0] ?? null
  }

  async #findMentions(networkId: string, tag: string): Promise<TagMention[]> {
    const entries = await this.#segments.scan(keyOf.tag(networkId, tag), MENTIONS_MAX)
    return entries.flatMap(([key]) => {
      const [kind = '', shard, height, detail = ''] = key.split('/').slice(-4)
      const block = this.#readBlock(networkId, Number(shard), Number(height))
      return block === null ? [] : [{ kind, shard: Number(shard), block, detail }]
    })
  }

  async #findAddress(address: string, charged: Charged): Promise<SearchResult | null> {
    const { serving } = this.#parts.networks
    if (serving === undefined) return null
    const shard = shardOfKey(bytesOfHex(address), serving.description.shards)
    const entries = await this.#segments.scan(keyOf.address(address), LISTED_MAX)
    const transactions = entries
      .flatMap(([key]) => charged(() => this.#readSummary(parseIndexKeyPosition(key))))
      .filter(({ payer, payees }) => [payer, ...payees].some((each) => each.address === address))
    return { kind: 'address', address, shard, balance: null, isSilent: true, transactions }
  }

  #findBlocks(height: number): SearchResult | null {
    const { serving } = this.#parts.networks
    const blocks = (serving?.isFollowed ? serving.shards : []).flatMap((shard): BlockView[] => {
      const network = serving?.id ?? ''
      const stored = this.#readBlock(network, shard, height)
      if (stored === null) return []
      const { confirmedAtMs: _, batches, ...block } = stored
      const indexed: TransactionSummary[] = []
      const count = shard < LISTED_SHARDS_MAX ? Math.min(batches, LISTED_MAX) : 0
      for (let index = 0; index < count && indexed.length < LISTED_MAX; index++) {
        const place = { network, shard, height, index }
        const batch = this.#readBatch(place)
        for (const position of batch?.transactions.slice(0, LISTED_MAX - indexed.length).keys() ??
          [])
          indexed.push(...this.#readSummary({ ...place, position }, batch))
      }
      return [{ ...block, shard, indexed }]
    })
    return blocks.length === 0 ? null : { kind: 'blocks', height, blocks }
  }

  #readSummary(place: Place, batch = this.#readBatch(place)): TransactionSummary[] {
    const found = this.#read(place, batch)
    return found === null ? [] : [summarizeTransaction({ ...found, receivedAtMs: null })]
  }

  /**
   * Reads from the index the transaction at a position, with its result; null if its block or
   * ledger is gone.
   */
  #read(place: Place, batch = this.#readBatch(place)) {
    const { archive, indexer, networks } = this.#parts
    const networkId = networks.ledger.find((id) => id.startsWith(place.network)) ?? ''
    const archived = archive.get(networkId)
    const block = this.#readBlock(place.network, place.shard, place.height)
    const bytes = batch?.transactions[place.position]
    const code = batch?.results[place.position]
    const fields = archived && bytes && parseTransactionFields(networkId, bytes)
    if (!archived || !batch || !block || !fields || code === undefined) return null
    const isDecisive =
      !isResultWithoutEffect(code) ||
      (this.#isFollowed(networkId) && indexer.isCompleteUpTo(networkId, place.shard, place.height))
    return {
      fields,
      networkId,
      receipt: batch.receipt,
      network: { generation: archived.generation, shards: archived.genesis.shards },
      execution: { result: resultNameOf(code), block, isDecisive },
      read: findCellRead(batch.reads, place.position),
    }
  }

  #readBatch(place: BatchPlace) {
    const receipt = this.#segments.get(keyOf.receipt(place))
    const proof = receipt && decodeTransactionProof(receipt)
    if (receipt === undefined || proof?.kind !== 'value') return null
    const { results, reads } = proof.value.receipt
    return { receipt, results, reads, transactions: splitBatchBody(proof.value.batchBody) }
  }

  #readBlock(network: string, shard: number, height: number): StoredBlock | null {
    const stored = this.#segments.get(keyOf.block(network, shard, height))
    return stored === undefined ? null : (JSON.parse(stored.toString()) as StoredBlock)
  }
}
