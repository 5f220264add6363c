/**
 * A standby copies the state of its old shards while they still serve, so that the pause of a
 * resharding holds only the last changes. It reads each shard in passes. A pass goes through the
 * rows of one old validator's running ledger, page by page, and takes those that have changed since
 * the previous pass began; the first takes all. Blocks execute between the pages, so a pass may mix
 * heights. Once the shard has drained, a pass ends with its final state.
 *
 * Nothing that a page says is trusted. The copy counts only when it hashes to the state root in an
 * epoch link of the decided attempt, and every validator of the shard is asked for that link. A
 * wrong row cannot be taken out again, so a copy with a wrong root is thrown away. Before the
 * decision it begins again with another validator, and afterwards `inheritance.ts` fetches whole
 * snapshots. The members of a new committee begin with different old validators, so that a liar
 * delays only some of them.
 *
 * `ledger-copy.ts` has the tables and roots, `copy-server.ts` is the other end, and
 * `node/src/host/snapshot/standby.ts` carries the requests and stores the pages.
 */
import { FIRST_ROWS, type RowCursor } from '../ledger/changed-rows.ts'
import type { Ledger } from '../ledger/ledger.ts'
import { decodeWith } from '../primitives/byte-reader.ts'
import { must } from '../primitives/errors.ts'
import { ZERO_HASH, type Hash } from '../primitives/hash.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'
import type { Seat } from '../wire/committee.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import { resolveSnapshotPieceBytes } from './context.ts'
import {
  encodeCopyRequest,
  readCopyAnswer,
  type CopyAnswer,
  type CopyPage,
} from './copy-message.ts'
import { isHandoverDecision, listSourceShards, type InheritanceContext } from './inherit-ledger.ts'
import { findSharedSlots, isFinalLink, LedgerCopy, type HandoverProof } from './ledger-copy.ts'

interface EarlyCopyOptions extends InheritanceContext {
  readonly hash: KeyedHash
  /** The standby's seat in its committee, which chooses the old validator that it asks first. */
  readonly validator: number
  /** The time after which a request counts as lost, beyond the time for which it may be held. */
  readonly timeoutMs: number
  /** The least time between two passes, or between two requests for a link to one validator. */
  readonly pollMs: number
}

/** A request of `shardnet_fetchCopy`, which the old validator may hold for `waitMs`. */
export interface CopyCall {
  readonly to: Seat
  readonly bytes: Uint8Array
  readonly waitMs: number
}

/** Pages to store. If `isFresh`, they replace all that were stored before. */
export interface CopyWrite {
  readonly isFresh: boolean
  readonly pages: readonly Uint8Array[]
}

/** A verified copy, as the ledger at height 0. */
export interface FinishedCopy extends HandoverProof {
  readonly ledger: Ledger
}

/**
 * Multiples of `pollMs`: how long a pass and a request for a link may be held, the pause after a
 * failure, and the first timeout for a page once the final root is known.
 */
const POLLS = { pass: 10, link: 40, failure: 10, haste: 5 }
/** The stored pages are replaced by fresh ones when they are this many times as large. */
const STORED_GROWTH_MAX = 3

/** One request at a time, to be sent at `dueMs` if there is none, and else lost at that time. */
interface Line {
  call: CopyCall | null
  dueMs: number
}

/** A line on which one old validator is asked for the link of its shard's last round. */
interface LinkLine extends Line {
  readonly to: Seat
}

/** A pass under way: the height and the root of its first page, and the position of the next. */
interface Pass {
  readonly height: number
  readonly state: Hash
  readonly cursor: RowCursor
  /** Whether all its pages were of one state. */
  readonly isExact: boolean
}

/** The copying of one old shard. */
interface Source extends Line {
  readonly shard: number
  readonly size: number
  /** The seat that is asked for pages. */
  server: number
  /** The seats whose pages gave a wrong copy. */
  readonly barred: Set<number>
  /** The number of requests in a row that failed. In the pause, a page does not reset it. */
  failures: number
  progress: Progress
}

/** What the present copy has of one old shard. */
interface Progress {
  pass: Pass | null
  /** The first height whose changes no finished pass has covered. */
  fromHeight: number
  /** The greatest height of any page. */
  height: number
  /** The root that the copy gave after the newest pass, if that was exact; else null. */
  state: Hash | null
  /** Whether a pass has brought only what changed during the first, or the first was exact. */
  isCaughtUp: boolean
  /** The part of the first pass that is done, from 0 to 1. */
  fraction: number
}

/** Copies the state of a successor's shard from the running predecessor, and verifies it. */
export class EarlyCopy {
  readonly #options: EarlyCopyOptions
  readonly #sources: readonly Source[]
  /** The verified link of each old shard's last round. That of shard 0 is the decision. */
  readonly #links = new Map<number, EpochLink>()
  #linkLines: readonly LinkLine[]
  /** Null once the copy is given up or finished. */
  #copy: LedgerCopy | null
  #write: { isFresh: boolean; pages: Uint8Array[] } = { isFresh: true, pages: [] }
  #storedBytes = 0
  /** The size that the stored pages had when they were last replaced. */
  #freshBytes = 0
  #decidedAtMs = Infinity
  #finished: FinishedCopy | null = null

  constructor(options: EarlyCopyOptions) {
    this.#options = options
    this.#copy = new LedgerCopy(options, options.hash)
    this.#linkLines = this.#createLinkLines(0)
    this.#sources = listSourceShards(options).map((shard) => {
      const size = this.#sizeOf(shard)
      const server = (options.validator + options.parameters.shard) % size
      const asking = { call: null, dueMs: -Infinity, failures: 0, barred: new Set<number>() }
      return { shard, size, server, ...asking, progress: createProgress() }
    })
  }

  /** The ledger and its proof; null until the copy has the certified root of every old shard. */
  get finished(): FinishedCopy | null {
    return this.#finished
  }

  /** Whether there is proof that the predecessor decided to hand its ledger to this network. */
  get isDecided(): boolean {
    return this.#links.has(0)
  }

  /** Whether only the changes of the last moments are missing. */
  get isCaughtUp(): boolean {
    return this.#sources.every(({ progress }) => progress.isCaughtUp)
  }

  /** The copied fraction of the state, from 0 to 1. It falls when a copy is thrown away. */
  get progress(): number {
    const sum = this.#sources.reduce((all, { progress }) => all + progress.fraction, 0)
    return sum / this.#sources.length
  }

  /** The old validators whose pages gave a wrong copy. */
  get barred(): Seat[] {
    return this.#sources.flatMap(({ shard, barred }) =>
      Array.from(barred, (validator) => ({ shard, validator })),
    )
  }

  /**
   * Whether the copy can be expected to finish. If not, whole snapshots have to be fetched beside
   * it: it was wrong or is late, or an old shard has no validator that serves pages.
   */
  isPromising(nowMs: number): boolean {
    if (this.#copy === null || nowMs >= this.#decidedAtMs + this.#options.timeoutMs) return false
    return this.#sources.every(({ failures, size }) => failures < size)
  }

  /** Takes the pages that have yet to be stored. The stored ones rebuild the copy. */
  takeWrite(): CopyWrite {
    const write = this.#write
    this.#write = { isFresh: false, pages: [] }
    return write
  }

  /** The calls to make now. Call it after each answer and on each tick. */
  requests(nowMs: number): CopyCall[] {
    if (this.#copy === null) return []
    const calls: CopyCall[] = []
    const send = (line: Line, call: CopyCall, timeoutMs: number): void => {
      line.call = call
      line.dueMs = nowMs + timeoutMs
      calls.push(call)
    }
    const { timeoutMs, pollMs } = this.#options
    for (const source of this.#sources) {
      if (source.call !== null && nowMs >= source.dueMs) this.#changeServer(source, nowMs)
      if (source.call !== null || nowMs < source.dueMs || this.#isFinal(source)) continue
      const call = this.#buildPageCall(source)
      send(
        source,
        call,
        this.#links.has(source.shard) ? this.#hasteMs(source) : call.waitMs + timeoutMs,
      )
    }
    for (const line of this.#linkLines.filter(({ dueMs }) => nowMs >= dueMs)) {
      const waitMs = POLLS.link * pollMs
      const bytes = encodeCopyRequest({ kind: 'link' })
      send(line, { to: line.to, bytes, waitMs }, waitMs + timeoutMs)
    }
    return calls
  }

  /**
   * Handles the answer to a call of `requests`; null if the call failed.
   * @throws SnapshotError when the verified state does not fit into the shard.
   */
  onAnswer(call: CopyCall, bytes: Uint8Array | null, nowMs: number): void {
    const source = this.#sources.find((one) => one.call === call)
    const line = this.#linkLines.find((one) => one.call === call)
    if (this.#copy === null) return
    const decoded = bytes && decodeWith(bytes, readCopyAnswer)
    const answer = decoded?.kind === 'value' ? decoded.value : null
    if (line !== undefined) this.#onLinkAnswer(line, answer, nowMs)
    if (source !== undefined) {
      const isUsable = answer?.kind === 'page' && isInOrder(answer, source)
      if (isUsable) this.#onPage(source, answer, must(bytes, 'it was decoded'), nowMs)
      else this.#changeServer(source, nowMs)
    }
    this.#finishIfFinal()
  }

  #buildPageCall({ shard, server, progress }: Source): CopyCall {
    const { pass, fromHeight, state, isCaughtUp } = progress
    const slots = findSharedSlots(this.#options, shard)
    const known = { fromHeight, cursor: pass?.cursor ?? FIRST_ROWS, state: state ?? ZERO_HASH }
    const waitMs = isCaughtUp && pass === null ? POLLS.pass * this.#options.pollMs : 0
    const bytes = encodeCopyRequest({ kind: 'page', slots, ...known })
    return { to: { shard, validator: server }, bytes, waitMs }
  }

  #onLinkAnswer(line: LinkLine, answer: CopyAnswer | null, nowMs: number): void {
    const { shard } = line.to
    const { pollMs, timeoutMs } = this.#options
    const sentMs = line.dueMs - timeoutMs - POLLS.link * pollMs
    line.call = null
    line.dueMs = answer === null ? nowMs + POLLS.failure * pollMs : sentMs + pollMs
    if (answer?.kind !== 'link' || !this.#isValidLink(answer.link, shard)) return
    this.#links.set(shard, answer.link)
    this.#linkLines = this.#linkLines.filter(({ to }) => to.shard !== shard)
    const source = this.#sources.find((one) => one.shard === shard)
    // Another validator has the final state, so a slow server is not waited for.
    if (source !== undefined)
      source.dueMs = source.call === null ? nowMs : nowMs + this.#hasteMs(source)
    if (shard !== 0) return
    this.#decidedAtMs = nowMs
    // Only now, since a shard may also drain in an attempt that is cancelled.
    const others = this.#sources.filter((one) => one.shard !== 0)
    this.#linkLines = others.flatMap((one) => this.#createLinkLines(one.shard))
  }

  #isValidLink(link: EpochLink, shard: number): boolean {
    const decision = this.#links.get(0)
    if (decision === undefined) return isHandoverDecision(link, this.#options)
    return isFinalLink(link, shard, decision, this.#options)
  }

  #onPage(source: Source, page: CopyPage, bytes: Uint8Array, nowMs: number): void {
    const copy = must(this.#copy, 'pages are asked for')
    if (!copy.apply(page)) return this.#discard(source, nowMs)
    this.#store(copy, bytes)
    const { progress } = source
    const first = progress.pass ?? { height: page.height, state: page.state, isExact: true }
    const pass = {
      ...first,
      cursor: page.next,
      isExact: first.isExact && first.state === page.state,
    }
    const rowsDone = page.next.accounts + page.next.cells
    const fraction = page.rowsLeft === 0 ? 1 : rowsDone / (rowsDone + page.rowsLeft)
    progress.fraction = Math.max(progress.fraction, fraction)
    progress.height = page.height
    progress.pass = page.rowsLeft === 0 ? null : pass
    progress.state = null
    source.call = null
    source.dueMs = nowMs
    if (!this.isDecided) source.failures = 0
    if (page.rowsLeft === 0) this.#endPass(source, pass, nowMs)
  }

  #endPass(source: Source, { height, state, isExact }: Pass, nowMs: number): void {
    const { progress, shard } = source
    // mutant: unchecked-copy
    if (isExact && this.#copy?.computeOldRoot(shard) !== state) return this.#discard(source, nowMs)
    progress.state = isExact ? state : null
    progress.isCaughtUp ||= isExact || progress.fromHeight > 0
    progress.fromHeight = height + 1
    const isBehind = this.#links.has(shard) && isExact && !this.#isFinal(source)
    if (isBehind) return this.#changeServer(source, nowMs)
    // An honest server holds the next request anyway, so this only slows down a liar.
    if (isExact) source.dueMs = nowMs + this.#options.pollMs
  }

  #store(copy: LedgerCopy, page: Uint8Array): void {
    this.#write.pages.push(page)
    this.#storedBytes += page.length
    const pageBytes = resolveSnapshotPieceBytes(this.#options)
    const neededBytes = Math.max(copy.rowBytes + pageBytes, this.#freshBytes)
    if (this.#storedBytes <= STORED_GROWTH_MAX * neededBytes) return
    // The pause is no time for work that grows with the ledger.
    if (this.isDecided) return
    this.#write = { isFresh: true, pages: [...copy.pages()] }
    this.#freshBytes = this.#write.pages.reduce((sum, { length }) => sum + length, 0)
    this.#storedBytes = this.#freshBytes
  }

  /** Turns to the next old validator. A position in the rows holds only for one of them. */
  #changeServer(source: Source, nowMs: number): void {
    const { size, barred } = source
    do source.server = (source.server + 1) % size
    while (barred.has(source.server) && barred.size < size)
    source.progress.pass = null
    source.failures += 1
    source.call = null
    const hasTriedAll = source.failures >= size
    source.dueMs = hasTriedAll ? nowMs + POLLS.failure * this.#options.pollMs : nowMs
  }

  /** Throws the whole copy away, since all old shards share its tables. */
  #discard(culprit: Source, nowMs: number): void {
    culprit.barred.add(culprit.server)
    const isHopeless = this.isDecided || culprit.barred.size === culprit.size
    this.#copy = isHopeless ? null : new LedgerCopy(this.#options, this.#options.hash)
    this.#write = { isFresh: true, pages: [] }
    this.#storedBytes = 0
    for (const source of this.#sources) {
      source.progress = createProgress()
      source.call = null
      source.dueMs = nowMs
    }
    this.#changeServer(culprit, nowMs)
  }

  #isFinal({ shard, progress }: Source): boolean {
    // mutant: stale-copy
    return progress.state === this.#links.get(shard)?.header.executed.roots.state
  }

  #finishIfFinal(): void {
    if (this.#copy === null || !this.#sources.every((one) => this.#isFinal(one))) return
    const linkOf = (shard: number) => must(this.#links.get(shard), 'a final shard has a link')
    const links = this.#sources.map(({ shard }) => linkOf(shard))
    this.#finished = { ledger: this.#copy.finish(), decision: linkOf(0), links }
    this.#copy = null
  }

  /** The timeout for a page in the pause. It doubles, so that slow links still get one through. */
  #hasteMs({ failures }: Source): number {
    const { pollMs, timeoutMs } = this.#options
    return Math.min(POLLS.haste * pollMs * 2 ** failures, timeoutMs)
  }

  #createLinkLines(shard: number): LinkLine[] {
    return Array.from({ length: this.#sizeOf(shard) }, (_, validator) => ({
      to: { shard, validator },
      call: null,
      dueMs: -Infinity,
    }))
  }

  #sizeOf(shard: number): number {
    return must(this.#options.predecessor.committees[shard], 'a shard has a committee').members
      .length
  }
}

function createProgress(): Progress {
  return { pass: null, fromHeight: 0, height: 0, state: null, isCaughtUp: false, fraction: 0 }
}

/** Whether a page is of the asked shard, and no older than what the copy has. */
function isInOrder(page: CopyPage, { shard, progress }: Source): boolean {
  return page.shard === shard && page.height >= progress.height
}
