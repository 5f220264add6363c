/**
 * A user's driver (`api.ts`) as the `Chain` that `../chain/driver.ts` loads. The driver tells only
 * what each node has, and counting, agreement and recovery are those of every chain.
 *
 * A driver's blocks need not be chained by hashes, so the last block says nothing of earlier ones.
 * A header's parent is therefore read again from the node, which shows a rollback at once. After
 * the load every block is read again from every node, which shows a write that has vanished, and
 * `fork-search.ts` compares the blocks before and after it. `submissions.ts` finds writes that
 * blocks have too often.
 *
 * `driver-thread.ts` runs the user's code, and `rehearsal.ts` and `witness.ts` try it before the
 * load.
 */
import { must } from '@shardnet/protocol/primitives'
import { hash, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { basename, parse } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Surplus } from '../../result/chain-shape.ts'
import type { RunEvent } from '../../result/event-shape.ts'
import { formatCount, formatPercent } from '../../result/number-text.ts'
import type { LoadFigures } from '../../result/result.ts'
import { ChainInputError, type ChainSpec } from '../../workload/profiles/chain-spec.ts'
import type { Share } from '../../workload/share.ts'
import {
  type Answer,
  type Chain,
  type Encoded,
  type Header,
  maskNumbers,
  type Signed,
  type Source,
} from '../chain/chain.ts'
import { catchRpcError, type Endpoint, RpcError } from '../chain/endpoint.ts'
import { DriverThread } from './driver-thread.ts'
import type { DriverReply } from './driver-worker.ts'
import { searchFork } from './fork-search.ts'
import { rehearseDriver } from './rehearsal.ts'
import { Submissions } from './submissions.ts'
import { questionWitness } from './witness.ts'

const ANSWER_MS = 10_000
const MADE_AT_ONCE = 64
/** The number of the latest ids and of the latest blocks that are remembered. */
const REMEMBERED = 200_000
/** The time in which a node may catch up after a load, in times for one answer. */
const CATCH_UP_ANSWERS = 3
/** The most blocks from before the load that are compared. */
const EARLIER_MAX = 1_000
const CATCH_UP_POLL_MS = 250
/** The share of a core from which the driver's thread limits a run. */
const BUSY_SHARE_MAX = 0.9
const ERROR_CODES = { threw: 'silent', late: 'silent', form: 'malformed' } as const

/** The chain behind a user's driver. The caller closes it. */
export class OwnChain implements Chain {
  readonly callsMax = 16
  readonly pollGapMs = 5
  readonly hasOwnRefusals = true
  readonly broken: AbortSignal
  readonly #thread: DriverThread
  readonly #file: string
  readonly #run = randomBytes(6).toHex()
  readonly #identity: { readonly chainId: string; readonly client: string }
  readonly #answerMs: number
  readonly #ids = new WeakMap<Header, readonly string[]>()
  /** By height, the first block that any node showed. */
  readonly #seen = new Map<number, { readonly hash: string; readonly endpoint: Endpoint }>()
  #hasPool = false
  #submissions = new Submissions(this.#run, false)
  #lowestHead = Infinity
  #source: Source | undefined

  /** @throws {ChainInputError} if the file cannot be read, or is no driver. */
  static async open({ kind, chainId }: ChainSpec, file: string, answerMs = ANSWER_MS) {
    const text = await readFile(file).catch(() => {
      throw ChainInputError.of('kind', 'the readable file of a driver', JSON.stringify(kind))
    })
    const client = `${basename(file)} ${hash('sha256', text).slice(0, 8)}`
    const chain = new OwnChain(file, { chainId: chainId ?? parse(file).name, client }, answerMs)
    const reply = await chain.#thread.call('open', chain.#run)
    if ('failure' in reply) throw chain.#thread.fail(reply.text)
    chain.#hasPool = reply.value.hasPool
    chain.#submissions = new Submissions(chain.#run, reply.value.hasPool)
    return chain
  }

  private constructor(file: string, identity: { chainId: string; client: string }, ms: number) {
    this.#thread = new DriverThread(file, ms)
    this.broken = this.#thread.broken
    this.#file = file
    this.#identity = identity
    this.#answerMs = ms
  }

  get surplus(): Surplus {
    return this.#submissions.surplus
  }

  close(): void {
    this.#thread.close()
  }

  async identify(endpoint: Endpoint) {
    await this.head(endpoint)
    return { ...this.#identity, genesis: null }
  }

  async head(endpoint: Endpoint): Promise<number> {
    const head = unwrap(endpoint, await this.#thread.call('head', endpoint.revealUrl()))
    this.#lowestHead = Math.min(this.#lowestHead, head)
    return head
  }

  earliest(): Promise<number> {
    return Promise.resolve(this.#firstHeight)
  }

  isSyncing(): Promise<boolean> {
    return Promise.resolve(false)
  }

  async headers(endpoint: Endpoint, heights: readonly number[]): Promise<readonly Header[]> {
    const parents = heights.flatMap((height) => (height > this.#firstHeight ? height - 1 : []))
    const reads = [...new Set([...parents, ...heights])].map(
      async (height) => [height, await this.#readBlock(endpoint, height)] as const,
    )
    const blocks = new Map(await Promise.all(reads))
    return heights.map((height) => {
      const { ids, hash: own } = must(blocks.get(height), 'every height was read')
      const parent = blocks.get(height - 1)?.hash ?? ''
      const header = { height, hash: own, parent, transactions: ids.length, gas: null }
      this.#ids.set(header, ids)
      if (!this.#seen.has(height))
        this.#submissions.onBlock(height, ids, (id) => endpoint.printable(id))
      this.#seen.getOrInsert(height, { hash: own, endpoint })
      this.#seen.delete(height - REMEMBERED)
      return header
    })
  }

  outcomes(_: Endpoint, headers: readonly Header[]) {
    const listIds = (header: Header) => must(this.#ids.get(header), 'the header is of this chain')
    return Promise.resolve(
      headers.map((each) => listIds(each).map((id) => ({ id, failure: null }))),
    )
  }

  submit(endpoint: Endpoint, transactions: readonly Encoded[]): Promise<readonly Answer[]> {
    const answers = transactions.map(async ({ id, wire }): Promise<Answer> => {
      this.#submissions.onSubmit(id)
      const reply = await this.#thread.call('submit', endpoint.revealUrl(), wire)
      if ('value' in reply) return { kind: 'accepted', isPromise: !this.#hasPool }
      const words = endpoint.printable(reply.text)
      return { kind: 'other', words, text: maskNumbers(words) }
    })
    return Promise.all(answers)
  }

  /** Returns the one source of the driver's transactions, which the rehearsal uses too. */
  openSource(share: Share): Source {
    return (this.#source ??= createSource(this.#thread, share))
  }

  async rehearse(endpoints: readonly Endpoint[], share: Share, signal: AbortSignal) {
    const fail = (text: string) => this.#thread.fail(text)
    const source = this.openSource(share)
    const endpoint = must(endpoints[0], 'a chain has endpoints')
    const answerMs = this.#answerMs
    const rehearsal = { chain: this, endpoint, endpoints, source, signal, fail, answerMs }
    const witness = new DriverThread(this.#file, answerMs)
    try {
      // It starts before the first write, since a driver's start may prepare the system.
      const opened = await witness.call('open', this.#run)
      if ('failure' in opened) throw fail(`${opened.text}, when it ran a second time`)
      const written = await rehearseDriver(rehearsal)
      await questionWitness(witness, written, rehearsal)
      return written.waitedMs
    } finally {
      witness.close()
    }
  }

  async review(endpoints: readonly Endpoint[], figures: LoadFigures, signal: AbortSignal) {
    const busyShare = this.#measureBusyShare(figures)
    const goesOn = () => !signal.aborted
    const heads = await this.#awaitEqualHeads(endpoints, signal)
    const reads = await Promise.all(
      endpoints.map((each, at) => this.#readAgain(each, heads[at] ?? -1, goesOn)),
    )
    const fork = await searchFork({
      endpoints,
      heads,
      goesOn,
      lowest: Math.max(1, this.#firstHeight - EARLIER_MAX),
      isWanted: (height) => !this.#seen.has(height),
      read: (endpoint, height) => this.#readBlock(endpoint, height),
    })
    const gaps = reads.flatMap(({ gap }) => gap ?? [])
    const read = reads.reduce((sum, each) => sum + each.count, 0)
    const all = endpoints.length * this.#seen.size
    const note = (text: string): RunEvent => ({ kind: 'note', atMs: figures.elapsedMs, text })
    const partly = `Only ${formatCount(read)} of the nodes’ ${formatCount(all)} blocks could be read again after the load`
    const busy = `The driver used ${formatPercent(busyShare)} of a core, and so limited the load. Lower the rate`
    return {
      findings: [
        ...reads.flatMap(({ finding }) => finding ?? []),
        ...this.#findLostEnd(reads),
        ...(fork === null ? [] : [fork]),
      ],
      events: [
        ...(read < all ? [note(partly)] : []),
        ...gaps.map((text) => ({ ...note(text), deviation: true as const })),
        ...(busyShare > BUSY_SHARE_MAX ? [{ ...note(busy), deviation: true as const }] : []),
      ],
    }
  }

  /** The lowest height that is read, since a node may have pruned what came before the load. */
  get #firstHeight(): number {
    return Number.isFinite(this.#lowestHead) ? Math.max(1, this.#lowestHead) : 1
  }

  async #readBlock(endpoint: Endpoint, height: number) {
    if (height === 0) return { ids: [], hash: '' }
    const reply = await this.#thread.call('block', endpoint.revealUrl(), height)
    const block = unwrap(endpoint, reply)
    const [first = 'empty', second] = block.ids
    const digest = hash('sha256', JSON.stringify([height, block])).slice(0, 12)
    const shown = endpoint.printable(first.slice(0, 40))
    return { ids: block.ids, hash: `${digest} (${shown}${second === undefined ? '' : ', …'})` }
  }

  /** Waits until no node lacks a counted block that another has. A silent one has the head -1. */
  async #awaitEqualHeads(endpoints: readonly Endpoint[], signal: AbortSignal) {
    const untilMs = performance.now() + CATCH_UP_ANSWERS * this.#answerMs
    const highest = this.#seen.keys().reduce((most, height) => Math.max(most, height), 0)
    for (; ; await delay(CATCH_UP_POLL_MS)) {
      const heads = await Promise.all(endpoints.map((each) => this.head(each).catch(() => -1)))
      const areEqual = Math.min(...heads) >= Math.min(highest, Math.max(...heads))
      if (areEqual || signal.aborted || performance.now() >= untilMs) return heads
    }
  }

  /**
   * Reads a node's blocks again, the newest first. It describes the lowest that has changed, and as
   * `gap` one that the node does not give although it answers.
   */
  async #readAgain(endpoint: Endpoint, head: number, goesOn: () => boolean) {
    const heights = [...this.#seen.keys()].filter((each) => each <= head).sort((a, b) => a - b)
    const result = { head, count: 0, finding: null as string | null, gap: null as string | null }
    const read = (height: number) => this.#readBlock(endpoint, height)
    const lacks = (height: number, why: string) =>
      `After the load, ${endpoint.name} did not give block ${height} again, so it may have lost it: ${why}`
    if (head >= 0 && this.#seen.has(head + 1))
      result.gap = lacks(head + 1, `its head stayed at ${head}`)
    // A node that has stopped answering would take the full time for each further block.
    for (let isLacking = false; heights.length > 0 && !isLacking && goesOn();) {
      const reads = heights.splice(-this.callsMax).map(async (height) => {
        return [
          height,
          await read(height)
            .catch(() => read(height))
            .catch(catchRpcError),
        ] as const
      })
      for (const [height, block] of (await Promise.all(reads)).toReversed()) {
        const before = this.#seen.get(height)
        isLacking ||= block instanceof RpcError
        if (block instanceof RpcError) result.gap = lacks(height, block.message)
        if (block instanceof RpcError || before === undefined) continue
        result.count += 1
        if (block.hash !== before.hash)
          result.finding = `block ${height} was ${before.hash} at ${before.endpoint.name}, and after the load is ${block.hash} at ${endpoint.name}`
      }
    }
    return result
  }

  /** Describes a block above the heads of all nodes, if all have answered. */
  #findLostEnd(reads: readonly { readonly head: number }[]): readonly string[] {
    const heads = reads.map(({ head }) => head)
    const height = Math.max(...heads) + 1
    const lost = this.#seen.get(height)
    if (lost === undefined || heads.includes(-1)) return []
    return [
      `block ${height} was ${lost.hash} at ${lost.endpoint.name}, and no node has it any more`,
    ]
  }

  #measureBusyShare({ startedAt, window }: LoadFigures): number {
    const startMs = Date.parse(startedAt)
    const samples = this.#thread.cpu.filter(
      ({ atMs }) => atMs >= startMs + window.fromMs && atMs <= startMs + window.toMs,
    )
    const [first] = samples
    const last = samples.at(-1)
    if (first === undefined || last === undefined || first === last) return 0
    return (last.usedMs - first.usedMs) / (last.atMs - first.atMs)
  }
}

function unwrap<Value>(endpoint: Endpoint, reply: DriverReply<Value>): Value {
  endpoint.signal?.throwIfAborted()
  if ('value' in reply) return reply.value
  throw new RpcError(ERROR_CODES[reply.failure], endpoint.printable(reply.text))
}

/** Creates the source of one generator's share of a driver's transactions. */
function createSource(thread: DriverThread, { index, of }: Share): Source {
  const ready: Encoded[] = []
  let ids = new Set<string>()
  let made = 0
  // The next ones are made ahead, so that the load does not wait for the thread.
  const order = (first: number) =>
    thread.order(Array.from({ length: MADE_AT_ONCE }, (_, i) => (first + i) * of + index))
  order(0)
  return {
    begin: () => Promise.resolve(null),
    next(): Signed | null {
      if (ready.length === 0) {
        ready.push(...thread.collect())
        order(made + MADE_AT_ONCE)
      }
      const transaction = ready.shift()
      if (transaction === undefined) return null
      if (ids.has(transaction.id)) {
        thread.fail(`next gave the id ${JSON.stringify(transaction.id)} twice`)
        return null
      }
      if (ids.size >= REMEMBERED) ids = new Set()
      ids.add(transaction.id)
      return { ...transaction, sender: made++, nonce: 0 }
    },
    giveBack: () => undefined,
  }
}
