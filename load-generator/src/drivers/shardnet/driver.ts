/**
 * The driver of a testnet's own transactions: transfers, deals and operations on cells. It sends
 * over the validators' binary stream, and believes a block when f + 1 validators of its shard have
 * reported it, which the `ConnectionPool` of `node/src/client/follow` decides. `runs/runs.ts` gives
 * it to the engine.
 *
 * A transaction passes through four parts. `supplier.ts` has it signed by worker threads.
 * `flight-table.ts` keeps it while it is in flight, in typed arrays whose rows are reused, and
 * finds it by the tag that commit events carry. `dispatcher.ts` chooses its validator and sends it
 * again. `final-status-tracker.ts` derives exactly one final status from confirmed events, refusals
 * and heights. This file reports that status to the tally, and spends or frees the nonce
 * (`nonces.ts`). `used-nonces.ts` finds the transactions whose nonces another client has used. A
 * load that moves accounts comes from `move-lane.ts` in place of the supplier.
 *
 * A resharding is followed from confirmed commit events alone (`drain-watch.ts`), so f validators
 * can neither fake nor hide one. When it stops the network, the driver pauses the run, and if it is
 * cancelled, the driver goes on with the transactions in flight. When the network has drained, the
 * run signs for the successor, first those transactions that have had no effect (`carryover.ts`).
 * Meanwhile `successor-search.ts` looks for its validators, and the run resumes when every new
 * shard has a confirmed block. The run does not pause for a change of committees, which
 * `reconfiguration-log.ts` records.
 *
 * Before a run, `discover-network.ts` can identify a testnet from addresses, `feasibility.ts` can
 * check that a load fits testnet and generator, and `account-nonces.ts` can read the nonces of a
 * used testnet. `delayed-stream.ts` puts the generator into an emulated region.
 */
import {
  type Target,
  ConnectError,
  ConnectionPool,
  followsAllValidators,
  type OpenStream,
  openWebSocketStream,
  PauseMeter,
} from '@shardnet/node/follow'
import { bytesOfHex, must } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  computeTransactionId,
  type Drain,
  faultyMaxOf,
} from '@shardnet/protocol/wire'
import { measureMsSinceProposal } from '../../analysis/block-count.ts'
import { chooseEntryCount } from '../../counting/entries.ts'
import type { FinalStatus } from '../../counting/final-status.ts'
import {
  type Driver,
  type DriverContext,
  type DriverEnd,
  type DueArrivals,
  type InFlight,
  NOTHING_DUE,
  type OpenDriver,
} from '../../engine/driver.ts'
import {
  ACCOUNT_ROW_BYTES,
  type BlockExchange,
  type FindSuccessor,
  type ListTargets,
  LoadError,
  type LoadNetwork,
  mergeValidatorAddresses,
} from '../../common/network.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import type { Unseen } from '../../result/unseen-shape.ts'
import { peakRate } from '../../workload/arrivals/arrivals.ts'
import { hasAccountMoves } from '../../workload/moves.ts'
import { type Share, WHOLE } from '../../workload/share.ts'
import { readExecutedHeight, readNonceWindows } from './account-nonces.ts'
import { Carryover, hasCellMoved } from './carryover.ts'
import { Dispatcher } from './dispatcher.ts'
import { DrainWatch } from './drain-watch.ts'
import { FinalStatusTracker } from './final-status-tracker.ts'
import { flightRole, flightState, FlightTable, NO_ROW } from './flight-table.ts'
import { MoveLane } from './move-lane.ts'
import { NonceTracker } from './nonces.ts'
import { ReconfigurationLog } from './reconfiguration-log.ts'
import { DEFAULT_PAUSES, type RetryPauses } from './router.ts'
import { payingAccountsOf, SIGNED_BYTES_MAX, computeNonceCapacity } from './signing-plan.ts'
import type { SignedFor } from './signing-job.ts'
import { type Connected, SuccessorSearch } from './successor-search.ts'
import { Supplier } from './supplier.ts'
import { computeTransactionBytesMax } from './transaction-bytes.ts'
import { UsedNonces } from './used-nonces.ts'

/** The time within which f + 1 validators of each shard must be connected. */
const CONNECT_MS = 15_000
const LIST_TARGETS_EVERY_MS = 500
const SENDS_PER_TICK_MAX = 8_192
const IN_FLIGHT_BYTES_MAX = 256 * 1_024 * 1_024

/** The testnet that shardnet's driver sends to. */
export interface ShardnetOptions {
  readonly network: LoadNetwork
  /** The validators to connect to: at least f + 1 of each shard. */
  readonly targets: readonly Target[]
  /** Addresses of further validators that did not answer when `targets` were found. */
  readonly unplaced?: readonly string[] | undefined
  /** Lets a load follow validators whose addresses change. */
  readonly listTargets?: ListTargets | undefined
  /**
   * The state of the testnet's accounts. `fresh` (the default): the testnet is new, and no account
   * had paid before it. `used`: their nonces are read first.
   */
  readonly accounts?: 'fresh' | 'used'
  /** The accounts' nonces, kept by a caller that loads the same testnet several times. */
  readonly nonces?: NonceTracker
  /** Lets a load go on across a resharding. Without it, a resharding aborts the run. */
  readonly findSuccessor?: FindSuccessor | undefined
  /** The number of validators of each shard that get new transactions. */
  readonly entries?: number | undefined
  /** Lets the generators of one load share the following of a large testnet's blocks. */
  readonly exchange?: BlockExchange | undefined
  readonly pauses?: RetryPauses
  /** Replaces the WebSocket connections, for emulated regions and for tests. */
  readonly openStream?: OpenStream
}

/**
 * Creates the driver of shardnet's own node. It signs in worker threads, sends over the binary
 * stream, and counts a transaction as committed when f + 1 validators of every shard that it
 * touches have reported its block. Consecutive runs of one driver continue with the same nonces.
 */
export function createShardnetDriver(options: ShardnetOptions): OpenDriver {
  const { network, accounts } = options
  const nonces =
    options.nonces ?? new NonceTracker(network.accounts.shards * network.accounts.perShard)
  const heights = accounts === 'used' ? [] : Array.from({ length: network.shards }, () => 0)
  const known = options.nonces === undefined ? { heights } : null
  return (context) => {
    const targets = mergeValidatorAddresses(
      options.targets,
      options.listTargets?.(network.networkId),
    )
    return new ShardnetDriver({ ...options, targets, nonces, known }, context)
  }
}

interface RunSetup extends ShardnetOptions {
  readonly nonces: NonceTracker
  /**
   * By shard, the height up to which `nonces` accounts for other clients, which each run advances.
   * Null if the caller keeps the nonces.
   */
  readonly known: { heights: readonly number[] } | null
}

/** The network that a run sends to now. */
interface Current extends Connected {
  readonly dispatcher: Dispatcher
  readonly usedNonces: UsedNonces
}

/**
 * The state of a run in a resharding. `drained`: the network has ended, and its successor does not
 * serve yet.
 */
type Phase = 'sending' | 'stopped' | 'drained'

class ShardnetDriver implements Driver {
  readonly #setup: RunSetup
  readonly #context: DriverContext
  readonly #share: Share
  readonly #supplier: Supplier
  readonly #flight: FlightTable
  /** The supplier of a load that moves accounts; null for any other load. */
  readonly #lane: MoveLane | null
  readonly #statuses: FinalStatusTracker
  /** A buffer for the flight table's rows of the transactions that are sent in this tick. */
  readonly #leaving = new Int32Array(SENDS_PER_TICK_MAX)
  /**
   * The lost connections, contradictions and unobserved periods of the networks that reshardings
   * have ended during the run.
   */
  readonly #earlier = { connectionsLost: 0, contradictions: 0, unseen: [] as Unseen[] }
  /** The reconfiguration log of each network so far. */
  readonly #logs: ReconfigurationLog[] = []
  #current: Current
  #drains: DrainWatch
  #phase: Phase = 'sending'
  #search: SuccessorSearch | null = null
  #carryover: Carryover | null = null
  /** The meter of the pause that may end the current network. */
  #pause = new PauseMeter()
  /** Hands an event to the meter of the pause that began the current network. */
  #measureLastPause: (event: CommitEvent) => void = () => undefined
  #heightsFirst: readonly number[] = []
  #addressTimer: NodeJS.Timeout | undefined
  #hasEnded = false

  constructor(setup: RunSetup, context: DriverContext) {
    const { network, targets, nonces } = setup
    this.#setup = setup
    this.#context = context
    this.#share = context.demand.mode === 'open' ? context.demand.share : WHOLE
    this.#flight = createFlightTable(network, context)
    const { replay } = context.workload
    const parts = { network, nonces, flight: this.#flight }
    this.#lane = hasAccountMoves(replay) ? new MoveLane(replay, parts, context) : null
    this.#statuses = new FinalStatusTracker(
      this.#flight,
      {
        onNonce: (row, spent) => this.#onNonce(row, spent),
        onFinalStatus: (row, status) => this.#onFinalStatus(row, status),
        onTraceless: (row) => this.#current.dispatcher.backOff(row),
      },
      nonces,
    )
    this.#drains = new DrainWatch(network.shards)
    this.#current = this.#attachNetwork({
      network,
      targets,
      connections: this.#createPool(network, targets),
    })
    // A successor is signed for before it has a block.
    const heights = () => (this.#phase === 'drained' ? [] : this.heights())
    this.#supplier = new Supplier(network, context, nonces, heights)
  }

  async prepare(): Promise<void> {
    const { network, nonces, known } = this.#setup
    const { signal } = this.#context
    const share = this.#share
    this.#addressTimer = setInterval(() => this.#followAddresses(), LIST_TARGETS_EVERY_MS)
    const { connections } = this.#current
    await connections.connect(CONNECT_MS, signal, known?.heights).catch((error: unknown) => {
      throw error instanceof ConnectError ? new LoadError(error.code, error.message) : error
    })
    for (const address of this.#setup.unplaced ?? []) connections.addAddress(address)
    // Whatever another client has paid has to be in the nonces, or in a block that is followed.
    if (known && this.heights().some((height, shard) => height > (known.heights[shard] ?? -1)))
      await readNonceWindows(network, connections.listFollowed(), { nonces, share }, signal)
    this.#setup.exchange?.listen((networkId, event) => {
      const isFollowed = this.#phase !== 'drained' && networkId === this.#current.network.networkId
      if (isFollowed) this.#current.connections.onVouched(event)
    })
    this.#heightsFirst = this.heights().map((height, shard) =>
      Math.max(height, connections.reachedBy(shard)?.atWelcome ?? 0),
    )
    await this.#supplier.supply.whenReady(signal)
  }

  send(due: DueArrivals): boolean {
    return this.#abortIfProfileFails(() => this.#send(due))
  }

  #abortIfProfileFails(step: () => boolean): boolean {
    try {
      return step()
    } catch (error) {
      // A user's profile was checked only against the size of the first network.
      const isForSuccessor = this.#phase === 'drained' || this.#logs.length > 1
      if (!(error instanceof WorkloadError) || !isForSuccessor) throw error
      if (this.#phase === 'drained') this.#statuses.abandon()
      const problems = error.message.replaceAll('\n', '; ')
      this.#context.changes.onAbort(`The profile failed after a resharding: ${problems}`)
      return true
    }
  }

  #send(due: DueArrivals): boolean {
    this.#followResharding(true)
    if (this.#phase !== 'sending') return true
    if (this.#lane !== null) {
      this.#lane.take(due)
      this.#sendLane()
      return !this.#lane.isExhausted
    }
    const flight = this.#flight
    const { supply } = this.#supplier
    const { tally, clock } = this.#context
    const { dispatcher, connections } = this.#current
    const left = supply.readyCount(SENDS_PER_TICK_MAX)
    let sent = 0
    for (; sent < left && supply.fitsInto(flight); sent++) {
      const scheduledMs = due.take(clock.nowMs())
      if (scheduledMs === NOTHING_DUE) break
      const transaction = must(supply.take(), 'what is ready can be taken')
      tally.onScheduled(scheduledMs)
      const row = flight.add(transaction, scheduledMs)
      this.#leaving[sent] = row
      dispatcher.dispatch(row)
      const second = flight.partner[row] ?? NO_ROW
      if (second === NO_ROW) continue
      dispatcher.dispatch(second)
      tally.sentDeals += 1
    }
    connections.flush()
    // They left with the flush: an earlier time would understate their lateness.
    const now = clock.nowMs()
    for (let i = 0; i < sent; i++) {
      const row = this.#leaving[i] ?? 0
      flight.sentMs[row] = now
      const second = flight.partner[row] ?? NO_ROW
      if (second !== NO_ROW) flight.sentMs[second] = now
      tally.onSent(flight.payerShard[row] ?? 0, flight.scheduledMs[row] ?? 0, now)
    }
    this.#supplier.onSent(sent)
    supply.fill()
    return !supply.isExhausted
  }

  #sendLane(): void {
    if (this.#lane === null || this.#phase !== 'sending') return
    const { dispatcher, connections } = this.#current
    for (const row of this.#lane.sign(() => this.heights())) {
      this.#flight.sentMs[row] = this.#context.clock.nowMs()
      dispatcher.dispatch(row)
    }
    connections.flush()
  }

  sweep(): void {
    if (this.#phase === 'drained') return
    const { connections, dispatcher, usedNonces } = this.#current
    const heights = this.heights()
    connections.tick(this.#context.clock.nowMs())
    for (const row of usedNonces.poll(heights)) this.#statuses.displace(row)
    this.#statuses.expire(heights)
    if (this.#phase === 'sending') dispatcher.resendDue(heights)
    connections.flush()
  }

  drain(): boolean {
    return this.#abortIfProfileFails(() => this.#drain())
  }

  #drain(): boolean {
    this.#followResharding(false)
    this.#sendLane()
    return this.#flight.count === 0 && (this.#lane?.isIdle !== false || this.#phase === 'drained')
  }

  heights(): readonly number[] {
    return this.#current.connections.heights()
  }

  validatorHeights() {
    return this.#current.connections.claimedHeights()
  }

  waitsFor(): string {
    return this.#search?.waitsFor(this.#context.clock.nowMs()) ?? this.#drains.waitsFor()
  }

  inFlight(): InFlight {
    const { state, role, acknowledged, rowsUsed, openCount, payerShard, payeeShard } = this.#flight
    const { supply } = this.#supplier
    const isFull = supply.readyCount(1) > 0 && !supply.fitsInto(this.#flight)
    const awaited = this.heights().map(() => false)
    const count = openCount + (this.#lane?.extraInFlight ?? 0)
    const counts = { count, acknowledged: 0, receipts: 0, isFull, awaited }
    for (let row = 0; row < rowsUsed; row++) {
      if (state[row] === flightState.free) continue
      if (state[row] !== flightState.debited) awaited[payerShard[row] ?? 0] = true
      if (state[row] !== flightState.pending) awaited[payeeShard[row] ?? 0] = true
      const isPending = state[row] === flightState.pending && role[row] !== flightRole.secondLock
      if (isPending && acknowledged[row] === 1) counts.acknowledged += 1
      if (state[row] === flightState.debited) counts.receipts += 1
    }
    return counts
  }

  *listWaiting(): Iterable<number> {
    const { state, role, rowsUsed, scheduledMs } = this.#flight
    for (let row = 0; row < rowsUsed; row++)
      if (state[row] !== flightState.free && role[row] !== flightRole.secondLock)
        yield scheduledMs[row] ?? 0
  }

  end(sentByMs: number): DriverEnd {
    const { supply, substitutions } = this.#supplier
    const { connections } = this.#current
    const { connectionsLost, contradictions } = connections
    const nowMs = this.#context.clock.nowMs()
    if (this.#phase === 'drained') this.#statuses.abandon()
    const hadItsChance = (shard: number, sentMs: number): boolean =>
      sentMs <= sentByMs && connections.wasWatched(shard, sentByMs, nowMs)
    // A transfer that has waited for a move counts as sent from its arrival.
    const sentMs = this.#lane === null ? this.#flight.sentMs : this.#flight.scheduledMs
    this.#statuses.close((row, shard) => hadItsChance(shard, sentMs[row] ?? 0))
    this.#lane?.close(hadItsChance)
    supply.dispose()
    if (this.#setup.known) this.#setup.known.heights = this.heights()
    return {
      heightsFirst: this.#heightsFirst,
      connectionsLost: this.#earlier.connectionsLost + connectionsLost,
      contradictions: this.#earlier.contradictions + contradictions,
      unseen: this.#phase === 'drained' ? this.#earlier.unseen : this.#unseen(null),
      reconfigurations: this.#logs.flatMap(({ all }) => all),
      committees: this.#logs.flatMap(({ committees }) => committees),
      substitutions,
      scenario: null,
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#addressTimer)
    this.#search?.close()
    this.#hasEnded = true
    await this.#setup.exchange?.finish(this.#context.signal)
    this.#current.connections.close()
    await this.#supplier.close()
  }

  /**
   * Lists the periods in which a shard could not be observed, on all networks of the run so far.
   * Those still open get the given end.
   */
  #unseen(untilMs: number | null): Unseen[] {
    const latest = this.#current.connections.unseen
    const ended = latest.map((each) => ({ ...each, untilMs: each.untilMs ?? untilMs }))
    return [...this.#earlier.unseen, ...ended]
  }

  #followAddresses(): void {
    const { network, connections } = this.#current
    if (this.#phase === 'drained') return
    connections.moveTo(this.#setup.listTargets?.(network.networkId) ?? [])
  }

  #createPool(network: LoadNetwork, targets: readonly Target[]): ConnectionPool {
    const { exchange } = this.#setup
    const { index, of } = this.#share
    const isShared = !followsAllValidators(network)
    return new ConnectionPool(network, targets, this.#setup.openStream ?? openWebSocketStream, {
      onConfirmed: (event) => {
        if (isShared && event.shard % of === index) exchange?.publish(network.networkId, event)
        if (!this.#hasEnded) this.#onConfirmed(event)
      },
      onAnswer: (link, answer) => this.#current.dispatcher.onAnswer(link, answer),
      onLost: (link) => this.#current.dispatcher.onLost(link),
    })
  }

  #attachNetwork(connected: Connected): Current {
    const { network, connections } = connected
    const { tally, clock, demand } = this.#context
    const { entries } = this.#setup
    const rate = demand.mode === 'open' ? peakRate(demand.arrivals) : Infinity
    const usedNonces = new UsedNonces(
      this.#flight,
      faultyMaxOf(network.validatorsPerShard) + 1,
      (link, account) => readExecutedHeight(link.target, network, account),
    )
    const dispatcher = new Dispatcher({
      usedNonces,
      flight: this.#flight,
      connections,
      statuses: this.#statuses,
      tally,
      shards: network.shards,
      validatorsPerShard: network.validatorsPerShard,
      entries: chooseEntryCount(network.validatorsPerShard, rate / network.shards, entries),
      hashOf: (account) => readAddressBits(network, account),
      pauses: this.#setup.pauses ?? DEFAULT_PAUSES,
      nowMs: () => clock.nowMs(),
    })
    this.#logs.push(new ReconfigurationLog(network.shards, connections.seating))
    return { ...connected, dispatcher, usedNonces }
  }

  /**
   * Advances the run through a resharding. It looks for the successor only if `sendsMore` is set,
   * or the drain has left transactions.
   */
  #followResharding(sendsMore: boolean): void {
    const { changes, clock } = this.#context
    const isReady = (heights: readonly number[]): boolean =>
      this.#carryover?.isReady(heights, this.#supplier.isStale(heights)) ?? true
    const next = this.#search?.take(clock.nowMs(), isReady) ?? null
    if (next !== null) {
      this.#earlier.connectionsLost += this.#current.connections.connectionsLost
      this.#earlier.contradictions += this.#current.connections.contradictions
      this.#current = this.#attachNetwork(next)
      this.#search = null
    }
    if (next !== null || (this.#phase === 'stopped' && !this.#drains.isStopped)) {
      this.#phase = 'sending'
      this.#supplier.onResume()
      changes.onResume(next)
    }
    if (next !== null) this.#sendCarryover()
    this.#pauseIfStopped()
    const decision = this.#phase === 'stopped' ? this.#drains.decision : null
    if (decision === null) return
    this.#phase = 'drained'
    this.#statuses.onDrained((row) => hasCellMoved(this.#flight.bytesOf(row), decision.shards))
    this.#earlier.unseen = this.#unseen(clock.nowMs())
    this.#current.connections.close()
    changes.onDrained(this.heights())
    if (sendsMore || this.#flight.count > 0) this.#switchToSuccessor(decision)
  }

  #sendCarryover(): void {
    const { tally, clock } = this.#context
    const { dispatcher, connections } = this.#current
    for (const row of this.#carryover?.replaceInFlight(tally) ?? []) {
      this.#flight.sentMs[row] = clock.nowMs()
      dispatcher.dispatch(row)
    }
    this.#carryover = null
    connections.flush()
  }

  #pauseIfStopped(): void {
    const { changes, clock } = this.#context
    if (this.#phase !== 'sending' || !clock.isStarted || !this.#drains.isStopped) return
    this.#phase = 'stopped'
    this.#supplier.onPause()
    changes.onPause()
  }

  /**
   * Starts signing for the successor and searching for its validators, or aborts the run. No nonces
   * are read: the successor inherits the windows, and the drain has shown which were used.
   */
  #switchToSuccessor({ successor: networkId, shards }: Drain): void {
    const { findSuccessor: find } = this.#setup
    const { network } = this.#current
    const successor = { ...network, networkId, shards }
    const change =
      shards === network.shards
        ? 'got a new network'
        : `went from ${network.shards} to ${shards} shards`
    const abort = (why: string): void => {
      this.#statuses.abandon()
      this.#context.changes.onAbort(`The testnet ${change} in a resharding, and ${why}`)
    }
    if (this.#lane !== null) return abort('a load that moves accounts cannot follow it')
    if (find === undefined) return abort('this run knows only the validators of the old network')
    // First, so that the workers do not sign the rest of the schedule before them.
    this.#carryover = this.#createCarryover(successor)
    const problem = this.#supplier.switchNetwork(successor)
    if (problem !== null) return abort(problem)
    this.#drains = new DrainWatch(shards)
    this.#handOverPauseMeter(shards)
    const createPool = this.#createPool.bind(this)
    this.#search = new SuccessorSearch({
      predecessor: network.networkId,
      successor,
      find,
      createPool,
    })
  }

  #createCarryover(successor: SignedFor): Carryover {
    return new Carryover({
      flight: this.#flight,
      successor,
      validityHeights: this.#context.workload.validityHeights,
      sign: (unsigned) => this.#supplier.signEncoded(unsigned, successor),
    })
  }

  #handOverPauseMeter(shards: number): void {
    const meter = this.#pause
    const pause = must(this.#context.tally.pauses.open, 'a network drains in a pause')
    this.#pause = new PauseMeter()
    this.#measureLastPause = (event) => {
      meter.onSuccessorEvent(event)
      pause.lengthMs ??= meter.lengthMs(shards)
    }
  }

  #onConfirmed(event: CommitEvent): void {
    const { tally, clock } = this.#context
    this.#pause.onPredecessorEvent(event)
    this.#measureLastPause(event)
    this.#drains.onEvent(event)
    if (this.#phase === 'drained') return
    // First, because the block that stops a shard also times out its deals.
    if (event.drain !== undefined) this.#pauseIfStopped()
    this.#statuses.onEvent(event, clock.nowMs(), Date.now() - event.timeMs)
    if (clock.isStarted) this.#logs.at(-1)?.onEvent(event, clock.nowMs())
    const entries =
      event.batches.reduce((sum, batch) => sum + batch.count, 0) +
      event.credits.reduce((sum, credit) => sum + credit.count, 0)
    const busyMs = measureMsSinceProposal(event.timeMs, Date.now())
    if (clock.isStarted && busyMs !== null)
      tally.onBlock(clock.nowMs(), event.shard, entries, busyMs)
  }

  #onNonce(row: number, spent: boolean): void {
    const account = this.#flight.account[row] ?? 0
    const nonce = this.#flight.nonce[row] ?? 0
    if (!spent) return this.#setup.nonces.giveBack(account, nonce)
    this.#setup.nonces.spend(account, nonce)
    this.#current.dispatcher.onOrdered(row)
  }

  #computeId(row: number): string {
    return computeTransactionId(
      bytesOfHex(this.#current.network.networkId),
      this.#flight.bytesOf(row),
    )
  }

  #onFinalStatus(row: number, status: FinalStatus): void {
    const flight = this.#flight
    this.#current.dispatcher.forget(row)
    this.#current.usedNonces.forget(row)
    if (flight.role[row] === flightRole.secondLock || this.#lane?.endMove(row, status)) return
    const { tally } = this.#context
    tally.onFinalStatus({
      status,
      isDeal: flight.role[row] === flightRole.deal,
      payerShard: flight.payerShard[row] ?? 0,
      payeeShard: flight.payeeShard[row],
      crossShard: flight.crossShard[row] === 1,
      scheduledMs: flight.scheduledMs[row] ?? 0,
      nowMs: this.#context.clock.nowMs(),
      legEnds: flight.legEndsOf(row),
      id: status.kind === 'lost' && tally.wantsLostId ? this.#computeId(row) : undefined,
      entry: { validator: flight.entry[row] ?? 0, atMs: flight.enteredMs[row] ?? 0 },
    })
  }
}

/**
 * Creates the table of transactions in flight, no larger than the accounts' nonce windows and with
 * two rows at least.
 */
function createFlightTable(network: LoadNetwork, context: DriverContext): FlightTable {
  // Transactions that are signed before the start have their memory already.
  const isSigned = context.demand.mode === 'open' && context.demand.signsBefore
  return new FlightTable({
    capacity: Math.max(
      2,
      Math.min(context.inFlightMax, computeNonceCapacity(payingAccountsOf(network))),
    ),
    transactionBytesMax: computeTransactionBytesMax(context.workload),
    bytesMax: isSigned ? SIGNED_BYTES_MAX : IN_FLIGHT_BYTES_MAX,
  })
}

/**
 * Reads three bytes of an account's address as a number, which is evenly spread since the address
 * is a hash.
 */
function readAddressBits({ accountTable }: LoadNetwork, account: number): number {
  const at = account * ACCOUNT_ROW_BYTES + 36
  return (
    ((accountTable[at] ?? 0) << 16) |
    ((accountTable[at + 1] ?? 0) << 8) |
    (accountTable[at + 2] ?? 0)
  )
}
