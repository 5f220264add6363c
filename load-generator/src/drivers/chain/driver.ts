/**
 * The driver of chains that have numbered blocks: EVM and CometBFT chains, those behind a user's
 * file, and each Ethereum chain of a testnet. `chain.ts` declares the two things that differ
 * between them: a `Chain` makes the RPC calls, and a `Source` gives signed transactions, such as
 * those of `signed-file.ts`. `runs/session.ts` creates the driver, after `network.ts` has
 * identified the endpoints.
 *
 * A node may accept a transaction and drop it silently, so only blocks say that one has committed.
 * `follower.ts` polls the head of every endpoint and reads the blocks by number, and `agreement.ts`
 * confirms those that a quorum shows and finds forks. Block timestamps may be whole seconds or made
 * up, so a commit has the time at which the generator saw its height. The tally cannot take a
 * status back. It therefore hears of a block only when that is final, lies too deep to be replaced,
 * or the run ends. A reorganisation before that puts the block's transactions back into the outbox.
 * Rates and gaps always describe the newest blocks. Where the user counts by finality, a
 * transaction's latency lasts until its block is final.
 *
 * A transaction counts as sent when it enters `outbox.ts`, where it waits for a node to take it.
 * The outbox keeps each sender's transactions in the order of their nonces, and sends the oldest
 * one again when blocks with room keep leaving it out. If the node had lost that one, the later
 * ones follow. `submitter.ts` carries the requests, and moves senders away from an endpoint that is
 * not ready. `used-nonces.ts` finds the transactions whose nonces another client has used.
 *
 * Reads of state and refunds go only to endpoints that agree with a quorum
 * (`current-endpoints.ts`).
 *
 * `endpoint.ts` speaks HTTP to one node and keeps the secrets of its URL out of messages. It
 * recognises a provider's limits (`response.ts`), and answers them with pauses and smaller batches
 * (`throttle.ts`). `time-line.ts` records stalls, outages and gas for the result.
 */
import { must } from '@shardnet/protocol/primitives'
import { isBlockFull } from '../../analysis/chain-limit.ts'
import { DISPLACED, type FinalStatus } from '../../counting/final-status.ts'
import { KindLatencies } from '../../counting/kind-latencies.ts'
import {
  type BlockGas,
  type Driver,
  type DriverContext,
  type DriverEnd,
  type DueArrivals,
  type InFlight,
  NOTHING_DUE,
} from '../../engine/driver.ts'
import { LoadError } from '../../common/network.ts'
import type { ChainSetting } from '../../result/chain-shape.ts'
import { ACKNOWLEDGED, NEVER_ACCEPTED } from '../../verdict/chain-text.ts'
import { computeArrivalCountMax } from '../../workload/arrivals/arrivals.ts'
import type { Sighting } from './agreement.ts'
import type { Outcome, Signed, Source } from './chain.ts'
import { Follower } from './follower.ts'
import type { Network } from './network.ts'
import { type Flight, isPromised, Outbox } from './outbox.ts'
import { Submitter } from './submitter.ts'
import { TimeLine } from './time-line.ts'
import { UsedNonces } from './used-nonces.ts'

/** The longest time spent signing in one tick, so that answers and blocks are still read. */
const SIGN_MS_MAX = 20
/**
 * The time for which close arrivals are batched, since a request costs as much as several
 * signatures. It is at most a poll interval, and less after a small request. Latency includes it.
 */
const GATHER_MS = { perTransaction: 4, max: 25 }
/** The shortest wait before a retry, however quick blocks are or however many are read at once. */
const WAIT_MS_MIN = 200
/**
 * The further rounds of blocks to wait before resending a transaction to a node that loses
 * transactions only when it restarts.
 */
const KEEPING_ROUNDS = 25
/**
 * The most by which the reading of blocks may lag at a run's end for a missing transaction to count
 * as lost, not as unobserved.
 */
const UNREAD = { blocks: 2, ms: 2_000 }
/**
 * The least number of committed transactions that are remembered, to detect one that executes
 * again.
 */
const REMEMBERED = 100_000
const NOT_FINAL = 'their blocks did not become final'

/** The options of a `ChainDriver`, which all runs on one chain share. */
export interface ChainDriverOptions {
  readonly network: Network
  readonly source: Source
  readonly setting: ChainSetting
  /** The shard under which the tally counts this chain; 0 unless a run loads several. */
  readonly shard: number
  /** Called with the reason when a run cannot begin. The run then sends nothing. */
  readonly onObstacle: (reason: string) => void
  /** Receives a message when an endpoint stops answering or falls behind, and when it is back. */
  readonly say: ((text: string) => void) | undefined
}

/** The transactions of the load in one block. */
interface Included {
  readonly height: number
  readonly seenMs: number
  readonly entries: readonly { readonly flight: Flight; readonly failure: string | null }[]
}

export class ChainDriver implements Driver {
  readonly provisional = { committed: 0, latency: new KindLatencies() }
  gas: BlockGas | undefined
  readonly #options: ChainDriverOptions
  readonly #context: DriverContext
  readonly #outbox: Outbox
  readonly #submitter: Submitter
  readonly #timeLine: TimeLine
  readonly #usedNonces: UsedNonces
  readonly #included: Included[] = []
  /**
   * The ids of the transactions that have executed, kept to detect a repeat, in two sets: the
   * latest and the earlier ones.
   */
  #ran: readonly [Set<string>, Set<string>] = [new Set(), new Set()]
  #repeated = 0
  /** The follower of the chain's blocks; null if the run could not begin. */
  #follower: Follower | null = null
  /** The next transaction, already signed, which waits for its scheduled time. */
  #next: Signed | null = null
  #firstFailure: string | null = null
  #heightFirst = 0
  /** The latest time at which a transaction was queued that a block has. */
  #includedMs = 0
  #roundMs = 0
  /**
   * The chain's head at the end of the last round of blocks that counted towards resending
   * transactions.
   */
  #roundHead = 0
  #hasEnded = false
  #wokenMs = 0
  #gathersUntilMs = 0

  constructor(options: ChainDriverOptions, context: DriverContext) {
    const { network, source } = options
    this.#options = options
    this.#context = context
    context.tally.isOnlyWatching = options.setting.profile === 'none'
    const patience = network.chain.keepsAccepted ? KEEPING_ROUNDS : 0
    this.#outbox = new Outbox(network.endpoints.length, patience, source.readNonces !== undefined)
    this.#usedNonces = new UsedNonces(network, source, this.#outbox.flights)
    this.#submitter = new Submitter(network, context, this.#outbox, (each) => this.#refuse(each))
    this.#timeLine = new TimeLine(network, options.say)
  }

  async prepare(): Promise<void> {
    const { network, source, onObstacle } = this.#options
    const { demand, clock, signal } = this.#context
    const count =
      demand.mode === 'open'
        ? computeArrivalCountMax(demand.arrivals) / demand.share.of
        : demand.signedCount
    try {
      const obstacle = await source.begin(count, signal)
      if (signal.aborted) return
      if (obstacle !== null) return onObstacle(obstacle)
      this.#follower = await Follower.start(network, () => clock.nowMs(), {
        isAwaited: (id) => source.application !== undefined || this.#outbox.flights.has(id),
        onBlock: (block, outcomes) => this.#onBlock(block, outcomes),
        onRewind: (height, depth) => this.#onRewind(height, depth),
        onFinal: (height, seenMs) => this.#onFinal(height, seenMs),
      })
      this.#heightFirst = this.#follower.height
      for (const endpoint of network.endpoints) endpoint.takeLimit()
    } catch (error) {
      if (!(error instanceof LoadError)) throw error
      onObstacle(error.message)
    }
  }

  send(arrivals: DueArrivals): boolean {
    if (this.#isOver()) return false
    const { application } = this.#options.source
    const due = application?.due ?? arrivals
    const { tally, clock, inFlightMax, demand } = this.#context
    const startMs = clock.nowMs()
    const sentBefore = tally.sent
    if (tally.isOnlyWatching) {
      // The arrivals only say how long the blocks are watched.
      while (arrivals.take(startMs) !== NOTHING_DUE) continue
      return true
    }
    if (demand.mode === 'open' && startMs < this.#gathersUntilMs) return true
    // A closed loop that is not filled at once would measure the generator, and not say so.
    const untilMs = demand.mode === 'open' ? startMs + SIGN_MS_MAX : Infinity
    let hasMore = true
    while (this.#outbox.flights.size < inFlightMax) {
      const signed = (this.#next ??= this.#options.source.next())
      hasMore = signed !== null
      const nowMs = clock.nowMs()
      const scheduledMs = hasMore && nowMs < untilMs ? due.take(nowMs) : NOTHING_DUE
      if (signed === null || scheduledMs === NOTHING_DUE) break
      this.#next = null
      // From here on it waits for the node, and not for the generator.
      tally.onScheduled(scheduledMs)
      tally.onSent(this.#options.shard, scheduledMs, nowMs)
      this.#outbox.add(signed, scheduledMs, nowMs)
    }
    const gatherMs = Math.min(GATHER_MS.max, GATHER_MS.perTransaction * (tally.sent - sentBefore))
    const isBehind = clock.nowMs() >= untilMs
    this.#gathersUntilMs = isBehind ? 0 : startMs + Math.min(gatherMs, this.#options.network.pollMs)
    this.#submitter.flush()
    return hasMore || application !== undefined
  }

  sweep(): void {
    const follower = this.#follower
    const nowMs = this.#context.clock.nowMs()
    if (follower === null) return
    const outages = follower.outages()
    this.#timeLine.onEndpoints(nowMs, outages)
    if (follower.agreement.findings.length === 0) this.#timeLine.onFork(nowMs, follower.fork)
    this.#submitter.reroute(
      (endpoint) => outages[endpoint] === null && !follower.isStarting(endpoint),
      (endpoint) => follower.isStarting(endpoint),
    )
    for (const flight of this.#usedNonces.poll(follower.height, nowMs)) {
      this.#outbox.remove(flight.signed.id)
      this.#count(flight, { kind: 'failed', code: DISPLACED })
    }
    // A chain that makes blocks on demand makes none for transactions that it has dropped.
    if (nowMs - this.#roundMs > this.#timeLine.stallMs) this.#endRound(follower.height, true)
    if (nowMs - this.#wokenMs > Math.max(WAIT_MS_MIN, this.#options.network.blockMs / 2)) {
      this.#wokenMs = nowMs
      this.#outbox.wake()
    }
  }

  drain(): boolean {
    this.#submitter.flush()
    if (this.#isOver()) return true
    if (this.#outbox.flights.size > 0) return false
    // A fork may still undo the transactions in its blocks.
    return this.#options.network.isFinal ? !this.#awaitsFinality() : this.#follower?.fork === null
  }

  heights(): readonly number[] {
    const { head = 0, height = 0 } = this.#follower ?? {}
    // While the run lasts, the chain's head shows the block rate even if reading lags. The final
    // height is that of the last block read, since the result covers no later one.
    return [this.#hasEnded ? height : Math.max(head, height)]
  }

  inFlight(): InFlight {
    const { flights } = this.#outbox
    const isFull = flights.size >= this.#context.inFlightMax
    // A system without empty blocks has not stalled if it only lacks a write that it has passed by.
    const isPassedBy = (flight: Flight) => isPromised(flight) && flight.queuedMs < this.#includedMs
    const isOnlyLoss = flights.size > 0 && flights.values().every(isPassedBy)
    const counts = { count: flights.size, acknowledged: 0, receipts: 0, isFull }
    return isOnlyLoss ? { ...counts, awaited: [false] } : counts
  }

  *listWaiting(): Iterable<number> {
    for (const { scheduledMs } of this.#outbox.flights.values()) yield scheduledMs
    if (!this.#options.network.isFinal) return
    for (const { entries } of this.#included)
      for (const { flight } of entries) yield flight.scheduledMs
  }

  end(sentByMs: number): DriverEnd {
    const follower = this.#follower
    const timeLine = this.#timeLine
    this.#hasEnded = true
    void this.close()
    const { isFinal, finalityTag } = this.#options.network
    const nowMs = this.#context.clock.nowMs()
    if (!isFinal) this.#countIncluded(Number.POSITIVE_INFINITY)
    if (this.#next !== null) this.#options.source.giveBack(this.#next)
    const lostByCause = this.#endOpen(this.#hasSeenAll() ? sentByMs : -1)
    if (follower !== null) timeLine.endGap(nowMs)
    const { blocks, events, reorganisations, connectionsLost, unseen } = timeLine
    const { surplus } = this.#options.network.chain
    const { findings = [], compared = 0 } = follower?.agreement ?? {}
    const chain = {
      blocks,
      events,
      reorganisations,
      findings,
      compared,
      lostByCause,
      setting: this.#options.setting,
      repeated: this.#repeated,
      ...(surplus && { surplus }),
      finalized: finalityTag && timeLine.summarizeFinality(follower?.height ?? 0, nowMs),
      openFork: follower?.describeDoubt() ?? null,
      limits: this.#options.network.endpoints.flatMap((each) => each.takeLimit() ?? []),
      dropped: this.#options.network.chain.keepsAccepted ? 0 : this.#outbox.dropped,
      answerP90Ms: this.#submitter.answerTimes.percentileMs(90),
      ...(this.#firstFailure !== null && { firstFailure: this.#firstFailure }),
    }
    const none = { contradictions: 0, substitutions: 0, scenario: null }
    return { ...none, heightsFirst: [this.#heightFirst], connectionsLost, unseen, chain }
  }

  close(): Promise<void> {
    this.#follower?.close()
    this.#submitter.close()
    return Promise.resolve()
  }

  /** Whether the run must end: it never began, its driver broke, or the endpoints disagree. */
  #isOver(): boolean {
    if (this.#options.network.chain.broken?.aborted) return true
    return this.#follower === null || this.#follower.agreement.findings.length > 0
  }

  #awaitsFinality(): boolean {
    return this.#included.some(({ entries }) => entries.length > 0)
  }

  #hasSeenAll(): boolean {
    if (this.#isOver() || this.#timeLine.unseen.at(-1)?.untilMs === null) return false
    const follower = must(this.#follower, 'a run that goes on has begun')
    const problem = follower.readProblem ?? follower.describeDoubt()
    const isBehind = follower.unread > UNREAD.blocks + UNREAD.ms / this.#options.network.blockMs
    if (this.#outbox.flights.size === 0 || (!isBehind && problem === null)) return true
    this.#timeLine.onUnread(problem)
    return false
  }

  #onBlock(block: Sighting, outcomes: readonly Outcome[]): void {
    const { seenMs, header } = block
    const { height, gas, transactions } = header
    const { application } = this.#options.source
    const { isFinal } = this.#options.network
    application?.onBlock(block, outcomes)
    // The blocks of an application's set-up are no part of the run.
    if (application !== undefined && !this.#context.clock.isStarted) {
      this.#heightFirst = height
      return
    }
    this.gas = gas ?? undefined
    const entries = outcomes.flatMap(({ id, failure }) => {
      const flight = this.#outbox.remove(id)
      if (failure === null) this.#noteExecution(id, flight !== null)
      return flight === null ? [] : { flight, failure }
    })
    for (const { flight, failure } of entries) {
      flight.mayBeHeld = true
      this.#includedMs = Math.max(this.#includedMs, flight.queuedMs)
      if (failure !== null) continue
      this.provisional.committed += 1
      if (!isFinal) this.provisional.latency.onCommitted('inside', flight.scheduledMs, seenMs)
    }
    this.#usedNonces.byOthers += transactions - entries.length
    this.#included.push({ height, seenMs, entries })
    if (!isFinal) this.#countIncluded((this.#follower?.agreement.floor ?? 0) - 1)
    this.#timeLine.onBlock(block)
    const hasRoom = gas === null ? transactions === 0 : !isBlockFull({ ...gas, transactions })
    if (this.#context.clock.nowMs() - this.#roundMs >= WAIT_MS_MIN) this.#endRound(height, hasRoom)
  }

  /**
   * Notes that a transaction has succeeded in a block, and counts one repeat if it had succeeded
   * before.
   */
  #noteExecution(id: string, isFirstRun: boolean): void {
    const [latest, earlier] = this.#ran
    if (isFirstRun) latest.add(id)
    else if (latest.delete(id) || earlier.delete(id)) this.#repeated += 1
    if (latest.size >= REMEMBERED) this.#ran = [new Set(), latest]
  }

  #onFinal(height: number, seenMs: number): void {
    this.#timeLine.onFinal(height, seenMs)
    this.#countIncluded(height, this.#options.network.isFinal ? seenMs : undefined)
  }

  /**
   * Ends a round of blocks, which counts towards resending the transactions that they left out. An
   * unread block may contain those transactions, so a round ends only after the blocks of the
   * previous round have been read.
   */
  #endRound(heightRead: number, hasRoom: boolean): void {
    const { head } = must(this.#follower, 'a run that goes on has begun')
    if (heightRead < Math.min(head, this.#roundHead)) return
    this.#roundMs = this.#context.clock.nowMs()
    this.#roundHead = head
    if (hasRoom) this.#outbox.onRound()
  }

  #onRewind(height: number, depth: number): void {
    const kept = this.#included.findLastIndex((block) => block.height <= height)
    const entries = this.#included.splice(kept + 1).flatMap((block) => block.entries)
    for (const { flight, failure } of entries) {
      if (failure === null) this.provisional.committed -= 1
      this.#outbox.reopen(flight)
    }
    this.#timeLine.onRewind(this.#context.clock.nowMs(), height, depth, entries.length)
  }

  /**
   * Reports the final statuses of the transactions in the blocks up to a given height.
   * @param finalMs when the blocks became final, if latency lasts until then.
   */
  #countIncluded(height: number, finalMs?: number): void {
    const last = this.#included.findLastIndex((block) => block.height <= height)
    for (const { entries, seenMs } of this.#included.splice(0, last + 1)) {
      for (const { flight, failure } of entries) {
        const status: FinalStatus =
          failure === null
            ? { kind: 'committed' }
            : { kind: 'failed', code: this.#submitter.toCounterKey(failure) }
        if (finalMs !== undefined && failure === null)
          this.provisional.latency.onCommitted('inside', flight.scheduledMs, finalMs)
        this.#count(flight, status, seenMs, finalMs)
      }
    }
  }

  #refuse(flight: Flight): void {
    const { answer, signed } = flight
    const text = must(answer?.kind === 'accepted' ? null : answer?.text, 'a refusal has a text')
    if (answer?.kind !== 'nonceUsed') this.#options.source.giveBack(signed)
    this.#count(flight, { kind: 'refused', code: this.#submitter.toCounterKey(text) })
  }

  /**
   * Gives a final status to every transaction that is in no counted block, and returns the number
   * of lost ones by cause.
   */
  #endOpen(sentByMs: number): Record<string, number> {
    const causes: Record<string, number> = {}
    for (const { flight } of this.#included.splice(0).flatMap(({ entries }) => entries)) {
      const isLost = flight.queuedMs <= sentByMs
      this.#count(flight, { kind: isLost ? 'lost' : 'unobserved' })
      if (isLost) causes[NOT_FINAL] = (causes[NOT_FINAL] ?? 0) + 1
    }
    for (const flight of this.#outbox.flights.values()) {
      const isLost = flight.queuedMs <= sentByMs
      const isRefused = ['other', 'invalid', 'early', 'nonceUsed'].includes(
        flight.answer?.kind ?? '',
      )
      if (isLost && !flight.mayBeHeld && isRefused) {
        this.#refuse(flight)
        continue
      }
      if (!flight.mayBeHeld) this.#options.source.giveBack(flight.signed)
      const refusal = findLastRefusal(flight)
      const answer = refusal !== null && { answer: this.#submitter.toCounterKey(refusal) }
      this.#count(flight, isLost ? { kind: 'lost', ...answer } : { kind: 'unobserved' })
      const cause = describeLossCause(flight, this.#outbox.isBehind(flight))
      if (isLost) causes[cause] = (causes[cause] ?? 0) + 1
    }
    return causes
  }

  #count(
    flight: Flight,
    status: FinalStatus,
    atMs = this.#context.clock.nowMs(),
    finalMs = atMs,
  ): void {
    const { scheduledMs, signed } = flight
    const { shard: payerShard, source } = this.#options
    const nowMs = Math.max(atMs, scheduledMs)
    const id = status.kind === 'lost' ? signed.id : undefined
    const completion = { status, id, payerShard, crossShard: false, scheduledMs, nowMs, finalMs }
    if (source.application !== undefined) return source.application.onEnd(signed.id, completion)
    if (status.kind === 'failed' && status.code !== DISPLACED) this.#firstFailure ??= signed.id
    this.#context.tally.onFinalStatus(completion)
  }
}

/** Returns the text of a transaction's last answer; null unless that was a refusal. */
function findLastRefusal({ answer }: Flight): string | null {
  return answer === null || answer.kind === 'accepted' || answer.kind === 'known'
    ? null
    : answer.text
}

/**
 * Describes why a transaction was lost. It never says "dropped", since a node may mine one that it
 * claims not to have.
 */
function describeLossCause(flight: Flight, isBehind: boolean): string {
  const { answer, mayBeHeld } = flight
  if (answer?.kind === 'nonceUsed') return 'the node says that their nonces are already used'
  if (answer?.kind === 'fee') return 'their fee was too low for the node'
  if (!mayBeHeld) return NEVER_ACCEPTED
  if (isPromised(flight)) return ACKNOWLEDGED
  if (findLastRefusal(flight) !== null)
    return 'a node had taken them, and their last copy was refused'
  return isBehind
    ? 'they wait behind an earlier nonce of their sender'
    : 'a node accepted them, and may still include them'
}
