/**
 * A chain whose behaviour is known beforehand, as a driver of the real engine in simulated time.
 * Each shard is a queue with a set capacity and block interval. Defects are planted by their times
 * and sizes, so a test takes what it expects from those and not from the code that it tests.
 */
import type { TestContext } from 'node:test'
import { hashOfBytes, must, Random } from '@shardnet/protocol/primitives'
import {
  type Driver,
  type DriverContext,
  type DueArrivals,
  NOTHING_DUE,
  type OpenDriver,
} from '../../src/engine/driver.ts'
import { type EngineOptions, runOpenLoop } from '../../src/engine/run.ts'
import { resolveCriteria, CriteriaSpec } from '../../src/analysis/criteria.ts'
import { DISPLACED } from '../../src/counting/final-status.ts'
import type { LoadFigures } from '../../src/result/result.ts'
import type { Phase } from '../../src/workload/arrivals/arrivals.ts'

/** Transactions per second for which the blocks of a shard have room by default. */
export const CAPACITY = 200

/** The sum of the planted jumps of the wall clock. */
let wallShiftMs = 0

/** Lets the engine's timers pass at once, on clocks that advance by as much. */
export function useSimulatedTime(t: TestContext): void {
  let nowMs = 0
  const real = { setTimeout, setInterval, dateNow: Date.now }
  // Not with `t.mock`, which would remember millions of calls.
  performance.now = () => nowMs
  Date.now = () => 1_800_000_000_000 + nowMs + wallShiftMs
  const skip = (then: () => void, ms: number): void => {
    nowMs += ms
    then()
  }
  // Only the readings of metrics repeat, and these chains have none.
  Object.assign(globalThis, { setTimeout: skip, setInterval: () => undefined })
  t.after(() => {
    Reflect.deleteProperty(performance, 'now')
    Date.now = real.dateNow
    globalThis.setTimeout = real.setTimeout
    globalThis.setInterval = real.setInterval
  })
}

/** A time of a run in ms, in one shard or else in all. */
export interface Planted {
  readonly shard?: number
  readonly fromMs: number
  readonly untilMs: number
}

/** Shards with a block every `blockMs` ± 2 %, which takes the oldest transactions that fit. */
export interface IdealChain {
  readonly blockMs: number
  readonly seed: number
  readonly shards?: number
  /** Transactions per second of each shard. */
  readonly capacity?: number
  /** The part of the transactions that a second shard has to credit. */
  readonly crossShare?: number
  /** The time until a transaction that is sent at `atMs` can be ordered, or credited. */
  readonly delayMs?: (atMs: number, isCredit: boolean) => number
  /** A burst of a trace: the transactions with these numbers all belong to shard 0. */
  readonly burst?: { readonly first: number; readonly count: number }
  /** Times without a block. */
  readonly stalls?: readonly Planted[]
  /** Times with another capacity. */
  readonly slowdowns?: readonly (Planted & { readonly capacity: number })[]
  /** Times whose transactions expire after five seconds, are lost, refused or displaced. */
  readonly drops?: readonly (Planted & { readonly kind: Exclude<End, 'committed'> })[]
  /** A time in which the generator does not run, while the chain goes on. */
  readonly suspension?: Planted
  readonly clockJump?: { readonly atMs: number; readonly byMs: number }
  /** The pause of a resharding, which lasts at least until nothing is in flight. */
  readonly pause?: Planted
  /** Gets the exact times of each commit. */
  readonly onCommit?: (scheduledMs: number, latencyMs: number) => void
}

type End = 'committed' | 'expired' | 'lost' | 'refused' | 'displaced'

interface Transaction {
  readonly scheduledMs: number
  readonly payerShard: number
  readonly payeeShard: number
  readyMs: number
}

interface Shard {
  readonly index: number
  readonly random: Random
  readonly debits: Transaction[]
  readonly credits: Transaction[]
  height: number
  lastMs: number
  nextMs: number
  /** The fraction of a transaction for which the last block still had room. */
  room: number
}

const EXPIRY_MS = 5_000

function findPlanted<Each extends Planted>(all: readonly Each[] = [], shard = 0, atMs = 0) {
  return all.find(
    (each) => (each.shard ?? shard) === shard && atMs > each.fromMs && atMs < each.untilMs,
  )
}

/** Removes the first transactions of a queue that are ready, and at most `countMax`. */
function takeReady(queue: Transaction[], nowMs: number, countMax = Infinity): Transaction[] {
  const waiting = queue.findIndex(({ readyMs }, i) => i >= countMax || readyMs > nowMs)
  return queue.splice(0, waiting < 0 ? queue.length : waiting)
}

class IdealDriver implements Driver {
  readonly #chain: IdealChain
  readonly #context: DriverContext
  readonly #shards: readonly Shard[]
  readonly #random: Random
  readonly #expiring: Transaction[] = []
  readonly #open = new Set<Transaction>()
  readonly #done = new Set<'suspension' | 'clockJump' | 'pause' | 'resumption'>()

  constructor(chain: IdealChain, context: DriverContext) {
    this.#chain = chain
    this.#context = context
    this.#random = new Random(chain.seed, 'transactions')
    this.#shards = Array.from({ length: chain.shards ?? 1 }, (_, index) => {
      const random = new Random(chain.seed, `shard ${index}`)
      const nextMs = random.float() * chain.blockMs
      const lastMs = nextMs - chain.blockMs
      return { index, random, debits: [], credits: [], height: 0, lastMs, nextMs, room: 0 }
    })
  }

  async prepare(): Promise<void> {}

  send(due: DueArrivals): boolean {
    const { clock } = this.#context
    this.#makeBlocks()
    if (this.#isPaused()) return true
    for (let ms = due.take(clock.nowMs()); ms !== NOTHING_DUE; ms = due.take(clock.nowMs()))
      this.#submit(ms)
    return true
  }

  sweep(): void {
    for (const each of takeReady(this.#expiring, this.#context.clock.nowMs()))
      this.#finish(each, 'expired')
    const { suspension, clockJump } = this.#chain
    if (clockJump && this.#isDue('clockJump', clockJump.atMs)) wallShiftMs += clockJump.byMs
    // In simulated time, a timer moves the clock at once.
    if (suspension && this.#isDue('suspension', suspension.fromMs))
      setTimeout(() => undefined, suspension.untilMs - suspension.fromMs)
  }

  drain(): boolean {
    this.#makeBlocks()
    return this.#open.size === 0
  }

  heights(): readonly number[] {
    return this.#shards.map(({ height }) => height)
  }

  listWaiting() {
    return []
  }

  inFlight() {
    const awaited = this.#shards.map(({ debits, credits }) => debits.length + credits.length > 0)
    // Transactions that were dropped wait in no queue.
    const isKnown = this.#chain.drops === undefined
    return { count: this.#open.size, acknowledged: 0, receipts: 0, ...(isKnown && { awaited }) }
  }

  end() {
    for (const each of this.#open) this.#finish(each, 'lost')
    const heightsFirst = this.#shards.map(() => 0)
    return { connectionsLost: 0, contradictions: 0, substitutions: 0, heightsFirst, scenario: null }
  }

  async close(): Promise<void> {}

  /** Whether something that happens once is due now. */
  #isDue(what: 'suspension' | 'clockJump' | 'pause' | 'resumption', atMs: number): boolean {
    if (this.#done.has(what) || this.#context.clock.nowMs() < atMs) return false
    this.#done.add(what)
    return true
  }

  #isPaused(): boolean {
    const { pause, seed, shards } = this.#chain
    const { changes } = this.#context
    if (pause === undefined) return false
    if (this.#isDue('pause', pause.fromMs)) changes.onPause()
    if (this.#open.size === 0 && this.#isDue('resumption', pause.untilMs)) {
      changes.onDrained(this.heights())
      changes.onResume({ network: idealOptions(seed, shards).network, targets: [] })
    }
    return this.#done.has('pause') && !this.#done.has('resumption')
  }

  #submit(scheduledMs: number): void {
    const { tally, clock } = this.#context
    const { burst, crossShare = 0, delayMs, drops } = this.#chain
    const { length } = this.#shards
    const inBurst = tally.sent - (burst?.first ?? 0)
    const drawn = this.#random.below(length)
    const payerShard = inBurst >= 0 && inBurst < (burst?.count ?? 0) ? 0 : drawn
    const payeeShard = (payerShard + Number(this.#random.float() < crossShare)) % length
    const readyMs = scheduledMs + (delayMs?.(scheduledMs, false) ?? 0)
    const transaction = { scheduledMs, payerShard, payeeShard, readyMs }
    tally.onScheduled(scheduledMs)
    tally.onSent(payerShard, scheduledMs, clock.nowMs())
    this.#open.add(transaction)
    const drop = findPlanted(drops, payerShard, scheduledMs)
    if (drop === undefined) this.#shards[payerShard]?.debits.push(transaction)
    if (drop?.kind === 'refused' || drop?.kind === 'displaced') this.#finish(transaction, drop.kind)
    if (drop?.kind !== 'expired') return
    transaction.readyMs = scheduledMs + EXPIRY_MS
    this.#expiring.push(transaction)
  }

  #makeBlocks(): void {
    const { blockMs, stalls } = this.#chain
    for (const shard of this.#shards) {
      while (shard.nextMs <= this.#context.clock.nowMs()) {
        if (findPlanted(stalls, shard.index, shard.nextMs) === undefined) this.#makeBlock(shard)
        shard.lastMs = shard.nextMs
        shard.nextMs += blockMs * (0.98 + 0.04 * shard.random.float())
      }
    }
  }

  #makeBlock(shard: Shard): void {
    const { slowdowns, capacity: usual = CAPACITY, delayMs } = this.#chain
    const atMs = shard.nextMs
    const capacity = findPlanted(slowdowns, shard.index, atMs)?.capacity ?? usual
    const room = shard.room + (capacity * (atMs - shard.lastMs)) / 1_000
    shard.height += 1
    shard.room = room % 1
    for (const each of takeReady(shard.credits, atMs)) this.#finish(each, 'committed')
    for (const each of takeReady(shard.debits, atMs, Math.floor(room))) {
      each.readyMs = atMs + (delayMs?.(atMs, true) ?? 0)
      if (each.payeeShard === shard.index) this.#finish(each, 'committed')
      else must(this.#shards[each.payeeShard], 'a payee has a shard').credits.push(each)
    }
  }

  #finish(transaction: Transaction, kind: End): void {
    const { scheduledMs, payerShard, payeeShard } = transaction
    const nowMs = this.#context.clock.nowMs()
    const crossShard = payerShard !== payeeShard
    this.#open.delete(transaction)
    const refused = kind === 'refused' ? { kind, code: 'NO' } : undefined
    const status =
      kind === 'refused' || kind === 'displaced'
        ? (refused ?? ({ kind: 'failed', code: DISPLACED } as const))
        : { kind }
    const completion = { status, payerShard, payeeShard, crossShard, scheduledMs, nowMs }
    this.#context.tally.onFinalStatus(completion)
    if (kind === 'committed') this.#chain.onCommit?.(scheduledMs, nowMs - scheduledMs)
  }
}

/** The driver of such a chain. */
export function idealChain(chain: IdealChain): OpenDriver {
  return (context) => new IdealDriver(chain, context)
}

/** The options of a run or a search on such a chain, whose shards have four validators. */
export function idealOptions(
  seed: number,
  shards = 1,
  criteria: Partial<CriteriaSpec> = { steady: true },
): EngineOptions {
  return {
    network: {
      name: 'ideal',
      networkId: hashOfBytes(new Uint8Array(32)),
      shards,
      validatorsPerShard: 4,
      accounts: { shards, perShard: 2 },
    },
    targets: [],
    workload: { profile: 'payments', fee: 1, validityHeights: 100, seed: 1_000 * seed },
    criteria: resolveCriteria(CriteriaSpec.parse(criteria)),
    signal: new AbortController().signal,
  }
}

/** Loads such a chain with Poisson arrivals, and returns the figures of the run. */
export function loadIdealChain(
  chain: IdealChain,
  schedule: readonly Phase[],
  criteria: Partial<CriteriaSpec> = {},
): Promise<LoadFigures> {
  const options = idealOptions(chain.seed, chain.shards, criteria)
  return runOpenLoop(idealChain(chain), { ...options, arrivals: { process: 'poisson', schedule } })
}
