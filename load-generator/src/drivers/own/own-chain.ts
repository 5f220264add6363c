/**
 * A user's driver (`api.ts`) as the `Chain` that `../chain/driver.ts` loads. The driver tells only
 * what each node has, and counting, agreement and recovery are those of every chain.
 *
 * A driver's blocks need not be chained by hashes, so the last block says nothing of earlier ones.
 * A header's parent is therefore read again from the node, which shows a rollback at once.
 * `review.ts` reads every block again after the load, and `submissions.ts` finds writes that blocks
 * have too often.
 *
 * `driver-thread.ts` runs the user's code, and `rehearsal.ts` and `witness.ts` try it before the
 * load.
 */
import { must } from '@shardnet/protocol/primitives'
import { hash, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { basename, parse } from 'node:path'
import type { Surplus } from '../../result/chain-shape.ts'
import { formatPercent } from '../../result/number-text.ts'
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
import { type Endpoint, RpcError } from '../chain/endpoint.ts'
import { DriverThread } from './driver-thread.ts'
import type { DriverReply } from './driver-worker.ts'
import { rehearseDriver } from './rehearsal.ts'
import { reviewBlocks } from './review.ts'
import { SeenBlocks } from './seen-blocks.ts'
import { Submissions } from './submissions.ts'
import { questionWitness } from './witness.ts'

const ANSWER_MS = 10_000
const MADE_AT_ONCE = 64
/** The number of the latest ids that are remembered. */
const REMEMBERED = 200_000
/** The share of a core from which the driver's thread limits a run. */
const BUSY_SHARE_MAX = 0.9
const ERROR_CODES = { threw: 'silent', late: 'silent', form: 'malformed' } as const

/** A user's driver that has started in its thread. */
interface OpenedDriver {
  readonly thread: DriverThread
  readonly file: string
  readonly run: string
  readonly hasPool: boolean
  readonly answerMs: number
  readonly identity: { readonly chainId: string; readonly client: string }
}

/** The chain behind a user's driver. The caller closes it. */
export class OwnChain implements Chain {
  readonly callsMax = 16
  readonly pollGapMs = 5
  readonly hasOwnRefusals = true
  readonly broken: AbortSignal
  readonly #thread: DriverThread
  readonly #driver: OpenedDriver
  readonly #submissions: Submissions
  readonly #ids = new WeakMap<Header, readonly string[]>()
  readonly #seen = new SeenBlocks()
  #lowestHead = Infinity
  #source: Source | undefined

  /** @throws {ChainInputError} if the file cannot be read, or is no driver. */
  static async open({ kind, chainId }: ChainSpec, file: string, answerMs = ANSWER_MS) {
    const text = await readFile(file).catch(() => {
      throw ChainInputError.of('kind', 'the readable file of a driver', JSON.stringify(kind))
    })
    const client = `${basename(file)} ${hash('sha256', text).slice(0, 8)}`
    const identity = { chainId: chainId ?? parse(file).name, client }
    const thread = new DriverThread(file, answerMs)
    const run = randomBytes(6).toHex()
    const reply = await thread.call('open', run)
    if ('failure' in reply) throw thread.fail(reply.text)
    return new OwnChain({ thread, file, run, answerMs, identity, hasPool: reply.value.hasPool })
  }

  private constructor(driver: OpenedDriver) {
    this.#driver = driver
    this.#thread = driver.thread
    this.broken = driver.thread.broken
    this.#submissions = new Submissions(driver.run, driver.hasPool)
  }

  get surplus(): Surplus {
    return this.#submissions.surplus
  }

  close(): void {
    this.#thread.close()
  }

  async identify(endpoint: Endpoint) {
    await this.head(endpoint)
    return { ...this.#driver.identity, genesis: null }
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
      if (height > 0 && this.#seen.add(height, header, endpoint.name))
        this.#submissions.onBlock(height, ids, (id) => endpoint.printable(id))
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
      if ('value' in reply) return { kind: 'accepted', isPromise: !this.#driver.hasPool }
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
    const { file, run, answerMs } = this.#driver
    const rehearsal = { chain: this, endpoint, endpoints, source, signal, fail, answerMs }
    const witness = new DriverThread(file, answerMs)
    try {
      // It starts before the first write, since a driver's start may prepare the system.
      const opened = await witness.call('open', run)
      if ('failure' in opened) throw fail(`${opened.text}, when it ran a second time`)
      const written = await rehearseDriver(rehearsal)
      await questionWitness(witness, written, rehearsal)
      return written.waitedMs
    } finally {
      witness.close()
    }
  }

  async review(endpoints: readonly Endpoint[], figures: LoadFigures, signal: AbortSignal) {
    const busyShare = this.#thread.measureBusyShare(figures)
    const { gaps, ...review } = await reviewBlocks({
      endpoints,
      signal,
      seen: this.#seen,
      firstHeight: this.#firstHeight,
      answerMs: this.#driver.answerMs,
      head: (endpoint) => this.head(endpoint),
      read: (endpoint, height) => this.#readBlock(endpoint, height),
    })
    const busy = `The driver used ${formatPercent(busyShare)} of a core, and so limited the load. Lower the rate`
    return { ...review, deviations: busyShare > BUSY_SHARE_MAX ? [...gaps, busy] : gaps }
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
