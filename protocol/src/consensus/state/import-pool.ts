import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import { memoize } from '../../primitives/memoize.ts'
import {
  blockHashOf,
  IMPORTS_PER_BLOCK_MAX,
  type BlockHeader,
  type ImportRange,
  type ImportReference,
} from '../../wire/block.ts'
import { importDigestOf, importRangeOf, type ImportBundle } from '../../wire/import-bundle.ts'
import { compareUse, ImportShares, type Claim, type Payer } from './import-shares.ts'
import { RateLimit } from './rate-limit.ts'
import { Repeats } from './repeats.ts'
import { type ImportOrder, isObsolete, type Ordering } from './ordering.ts'

/** How a bundle came; `holders` are different members. */
interface Arrival {
  readonly payer: Payer | null
  readonly view: number
  readonly holders: readonly number[]
}

const NOBODY: readonly Payer[] = []

/** What a block says of a bundle that it names; one object for all who get the same bundle. */
export const referenceOf = memoize((bundle: ImportBundle): ImportReference => {
  const { source, first, count, acknowledged } = importRangeOf(bundle)
  return { source, first, count, acknowledged, digest: importDigestOf(bundle) }
})

/**
 * A checked bundle that no final block has taken yet. The first block that names it takes it to our
 * disk.
 */
export class ImportEntry {
  readonly range: ImportReference
  /** Of the source's block that proves it. */
  readonly headerHash: Hash
  /**
   * Null when a block named the bundle: it is then requested, and kept as long as that block needs
   * it.
   */
  readonly payer: Payer | null
  /** View in which it came. */
  readonly view: number
  /** When it was announced last. */
  readonly announcements = new Repeats()
  /** When a member was sent the bytes from memory. */
  readonly answers = new RateLimit()
  /** A list until another member announces it: few members of a large committee hear of that. */
  #holders: readonly number[] | Set<number>
  #status: 'held' | 'logging' | 'durable' = 'held'
  #bundle: ImportBundle | null
  #relay: Payer | null
  #isOffered = false
  #charged: readonly Payer[] = NOBODY

  constructor(bundle: ImportBundle, { payer, view, holders }: Arrival) {
    this.range = referenceOf(bundle)
    this.headerHash = blockHashOf(bundle.header)
    this.payer = payer
    this.view = view
    this.#holders = holders
    this.#bundle = bundle
    this.#relay = payer?.startsWith('source') === true ? payer : null
  }

  get status(): 'held' | 'logging' | 'durable' {
    return this.#status
  }

  /** The first member of its source shard that sent it to us; null if none did. */
  get relay(): Payer | null {
    return this.#relay
  }

  /** A member of its source shard sent it too, after one of ours. */
  onSentBy(relay: Payer): void {
    this.#relay = relay
  }

  /** True once a relay is charged for our offering it to all members. */
  get isOffered(): boolean {
    return this.#isOffered
  }

  onOffered(): void {
    this.#isOffered = true
  }

  /** Whose budgets get its cost back when it is ordered. */
  get charged(): readonly Payer[] {
    return this.#charged
  }

  onCharged(payer: Payer): void {
    if (!this.#charged.includes(payer)) this.#charged = [...this.#charged, payer]
  }

  /** Null once it is on our disk. */
  get bundle(): ImportBundle | null {
    return this.#bundle
  }

  /** Members of our shard that announced it, ourselves included. */
  get holderCount(): number {
    return this.#holders instanceof Set ? this.#holders.size : this.#holders.length
  }

  addHolder(member: number): void {
    this.#holders = (this.#holders instanceof Set ? this.#holders : new Set(this.#holders)).add(
      member,
    )
  }

  startLogging(): void {
    this.#status = 'logging'
  }

  onDurable(): void {
    this.#status = 'durable'
    this.#bundle = null
  }
}

type PaidEntry = ImportEntry & Claim

/** The bundles of one source, and their payers. */
interface SourceTable {
  entries: readonly ImportEntry[]
  /** Made when a second bundle comes: among many shards most sources have one at a time. */
  shares: ImportShares<PaidEntry> | null
}

function sharesOf(table: SourceTable): ImportShares<PaidEntry> {
  if (table.shares !== null) return table.shares
  table.shares = new ImportShares()
  for (const entry of table.entries)
    if (isPaid(entry) && entry.status === 'held') table.shares.add(entry)
  return table.shares
}

/** Bundles from other shards, in memory until a block names them; a table for each source. */
export class ImportPool {
  /** When we last sent a bundle to all members unasked. */
  readonly pushes = new RateLimit()
  readonly #byDigest = new Map<Hash, ImportEntry>()
  /** Only of sources with a bundle here. */
  readonly #bySource = new Map<number, SourceTable>()
  /**
   * Bundles that nobody pays for and no disk has: they came for a proposal, and outlive its view
   * only with a certificate.
   */
  readonly #named = new Set<ImportEntry>()
  /** By source: its members that are not listened to, and until when. */
  readonly #silencedUntilMs = new Map<number, Map<number, number>>()

  get(digest: Hash): ImportEntry | undefined {
    return this.#byDigest.get(digest)
  }

  get size(): number {
    return this.#byDigest.size
  }

  hasAnyOf(source: number): boolean {
    return this.#bySource.has(source)
  }

  /**
   * The bundle of the same messages under the same header, if it is here: of those that prove
   * something there is only one.
   */
  alikeOf({ source, first, count }: ImportRange, header: BlockHeader): ImportEntry | null {
    const hash = blockHashOf(header)
    for (const entry of this.#entriesOf(source)) {
      const { range, headerHash } = entry
      if (headerHash === hash && range.first === first && range.count === count) return entry
    }
    return null
  }

  silence(source: number, member: number, untilMs: number): void {
    const members = this.#silencedUntilMs.get(source) ?? new Map<number, number>()
    this.#silencedUntilMs.set(source, members.set(member, untilMs))
  }

  isSilenced(source: number, member: number, nowMs: number): boolean {
    return nowMs < (this.#silencedUntilMs.get(source)?.get(member) ?? Number.NEGATIVE_INFINITY)
  }

  /**
   * True when a bundle would be kept if this payer brought it; `next` is the next message to take
   * of its source.
   */
  hasCapacity(range: ImportRange, payer: Payer, next: number): boolean {
    const table = this.#bySource.get(range.source)
    return table === undefined || sharesOf(table).displacedBy({ payer, range }, next) !== null
  }

  /** Keeps a bundle if there is capacity for it; bundles that have to make way are dropped. */
  add(entry: ImportEntry, next: number): void {
    const { source, digest } = entry.range
    for (const other of this.#named) if (other.view < entry.view) this.#remove(other)
    const table = this.#bySource.get(source)
    const shares = table === undefined ? null : sharesOf(table)
    if (table === undefined) this.#bySource.set(source, { entries: [entry], shares })
    else table.entries = [...table.entries, entry]
    if (isPaid(entry)) {
      for (const other of shares?.displacedBy(entry, next) ?? []) this.#remove(other)
      shares?.add(entry)
    } else if (entry.status === 'held') this.#named.add(entry)
    this.#byDigest.set(digest, entry)
  }

  /**
   * The bundle of a digest if it has to be written down now: a block names it. It costs nobody
   * anything any more.
   */
  startLogging(digest: Hash): ImportBundle | null {
    const entry = this.#byDigest.get(digest)
    if (entry?.status !== 'held') return null
    entry.startLogging()
    this.#release(entry)
    return entry.bundle
  }

  /**
   * The bundle that brings most of a source as the next one of a block, among those that enough
   * members have.
   */
  bestNext(source: number, order: ImportOrder, holdersMin: number): ImportEntry | null {
    let best: ImportEntry | null = null
    for (const entry of this.#entriesOf(source)) {
      if (entry.holderCount < holdersMin || order.check(entry.range) !== null) continue
      if (best === null || isBetter(entry.range, best.range)) best = entry
    }
    return best
  }

  /**
   * The most useful bundles for the next block: as many with messages of each source as it may
   * name, and as many without.
   */
  foremost(inNext: readonly number[]): readonly ImportEntry[] {
    const found: ImportEntry[] = []
    for (let source = 0; source < inNext.length; source++) {
      const entries = this.#bySource.get(source)?.entries
      if (entries === undefined) continue
      const next = must(inNext[source], 'a source is a shard')
      found.push(...(entries.length === 1 ? entries : foremostOf(entries, next)))
    }
    return found
  }

  /** Drops the bundles that no block can name in a chain with this ordering state. */
  dropObsolete(ordering: Ordering): void {
    for (const entry of this.#byDigest.values())
      if (isObsolete(ordering, entry.range)) this.#remove(entry)
  }

  /**
   * An epoch ends. What its blocks named and did not take lies in its part of the log, if anywhere,
   * and the next epoch must not rest on that. Relays send it again.
   */
  dropNamed(): void {
    for (const entry of this.#byDigest.values())
      if (entry.status !== 'held' || !isPaid(entry)) this.#remove(entry)
  }

  /** Drops the bundles in memory that were certified under an earlier configuration. */
  dropBelow(configuration: number): void {
    for (const entry of this.#byDigest.values())
      if (entry.bundle !== null && entry.bundle.header.configuration < configuration)
        this.#remove(entry)
  }

  #remove(entry: ImportEntry): void {
    const { source, digest } = entry.range
    this.#byDigest.delete(digest)
    this.#release(entry)
    const table = this.#bySource.get(source)
    if (table === undefined) return
    table.entries = table.entries.filter((other) => other !== entry)
    if (table.entries.length === 0) this.#bySource.delete(source)
  }

  /** The entry uses no memory any more. */
  #release(entry: ImportEntry): void {
    if (isPaid(entry)) this.#bySource.get(entry.range.source)?.shares?.delete(entry)
    else this.#named.delete(entry)
  }

  #entriesOf(source: number): Iterable<ImportEntry> {
    return this.#bySource.get(source)?.entries ?? []
  }
}

function foremostOf(entries: readonly ImportEntry[], next: number): ImportEntry[] {
  return [true, false].flatMap((hasMessages) =>
    entries
      .filter(({ range }) => range.count > 0 === hasMessages)
      .sort((a, b) => compareUse(a.range, b.range, next))
      .slice(0, IMPORTS_PER_BLOCK_MAX),
  )
}

function isPaid(entry: ImportEntry): entry is PaidEntry {
  return entry.payer !== null
}

/**
 * More messages first, then more acknowledged; the digest decides the rest, so that proposers
 * agree.
 */
function isBetter(a: ImportReference, b: ImportReference): boolean {
  const reach = (range: ImportRange) => (range.count === 0 ? 0 : range.first + range.count)
  const difference = reach(a) - reach(b) || a.acknowledged - b.acknowledged
  return difference === 0 ? a.digest < b.digest : difference > 0
}
