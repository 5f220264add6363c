import { must } from '@shardnet/protocol/primitives'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { busyMsOf } from '../../analysis/block-count.ts'
import type { FinalStatus } from '../../counting/final-status.ts'
import type { Tally } from '../../counting/tally.ts'
import {
  type Clock,
  type Driver,
  type DriverContext,
  type DriverEnd,
  type DueArrivals,
  type InFlight,
  NOTHING_DUE,
  type OpenDriver,
} from '../../driver.ts'
import {
  ACCOUNT_ROW_BYTES,
  spaceOf,
  type FindSuccessor,
  type LoadNetwork,
  type Target,
} from '../../network.ts'
import { readNonces } from './account-nonces.ts'
import { ConnectionPool } from './connection-pool.ts'
import { DEFAULT_PAUSES, Dispatcher, type RetryPauses } from './dispatcher.ts'
import { FinalStatusTracker } from './final-status-tracker.ts'
import { flightRole, flightState, FlightTable, NO_ROW } from './flight-table.ts'
import { NonceTracker } from './nonces.ts'
import { Planner } from './planner.ts'
import { SignedSupply } from './signed-supply.ts'
import { windowsOf } from './signing-plan.ts'
import { SigningPool } from './signing-pool.ts'
import type { OpenStream } from './stream.ts'
import { supplyPlanOf } from './supply-plan.ts'
import { transactionBytesMaxOf } from './transaction-bytes.ts'
import { openWebSocketStream } from './websocket-stream.ts'

/** f + 1 validators of each shard must be connected within this time. */
const CONNECT_MS = 15_000
const SENDS_PER_TICK_MAX = 8_192
const IN_FLIGHT_BYTES_MAX = 256 * 1_024 * 1_024
/** After the schedule, whatever is signed is due. */
const AT_ONCE: DueArrivals = { take: (nowMs) => nowMs }

/** The testnet that shardnet's driver sends to. */
export interface ShardnetOptions {
  readonly network: LoadNetwork
  /** At least f + 1 validators of each shard. */
  readonly targets: readonly Target[]
  /** `fresh` (the default): no account has paid yet. `used`: their nonces are read first. */
  readonly accounts?: 'fresh' | 'used'
  /** The accounts' nonces, kept by a caller that loads the same testnet several times. */
  readonly nonces?: NonceTracker
  /** Lets a load go on across a resharding. Without it, a resharding aborts the run. */
  readonly findSuccessor?: FindSuccessor
  readonly pauses?: RetryPauses
  /** Replaces the WebSocket connections, for tests. */
  readonly openStream?: OpenStream
}

/**
 * The driver of shardnet's own node. It signs in worker threads, sends over the binary stream, and
 * counts a transaction as committed when f + 1 validators of every shard that it touches have
 * reported its block. Consecutive runs of one driver continue with the same nonces.
 */
export function shardnetDriver(options: ShardnetOptions): OpenDriver {
  const { network, accounts } = options
  const nonces =
    options.nonces ?? new NonceTracker(network.accounts.shards * network.accounts.perShard)
  let readsNonces = accounts === 'used' && options.nonces === undefined
  return (context) => {
    const driver = new ShardnetDriver({ ...options, nonces, readsNonces }, context)
    readsNonces = false
    return driver
  }
}

interface RunSetup extends ShardnetOptions {
  readonly nonces: NonceTracker
  readonly readsNonces: boolean
}

class ShardnetDriver implements Driver {
  readonly #setup: RunSetup
  readonly #signal: AbortSignal
  readonly #tally: Tally
  readonly #clock: Clock
  readonly #planner: Planner
  readonly #signers: SigningPool
  readonly #supply: SignedSupply
  readonly #flight: FlightTable
  readonly #connections: ConnectionPool
  readonly #statuses: FinalStatusTracker
  readonly #dispatcher: Dispatcher
  /** The rows that leave in this tick. */
  readonly #leaving = new Int32Array(SENDS_PER_TICK_MAX)
  #heightsFirst: readonly number[] = []

  constructor(setup: RunSetup, context: DriverContext) {
    const { network, targets, nonces, openStream = openWebSocketStream } = setup
    const { workload, tally, clock } = context
    const plan = supplyPlanOf(network, context)
    this.#setup = setup
    this.#signal = context.signal
    this.#tally = tally
    this.#clock = clock
    this.#planner = new Planner(workload, spaceOf(network), { nonces, ...plan.drafts })
    this.#flight = flightTableOf(network, context)
    this.#statuses = new FinalStatusTracker(this.#flight, {
      onNonce: (row, spent) => this.#onNonce(row, spent),
      onFinalStatus: (row, status) => this.#onFinalStatus(row, status),
      onTraceless: (row) => this.#dispatcher.retrySoon(row),
      onRead: (row, value) => this.#planner.scenario?.onRead(this.#flight.step[row] ?? 0, value),
    })
    this.#connections = new ConnectionPool(network, targets, openStream, {
      onConfirmed: (event) => this.#onConfirmed(event),
      onAnswer: (link, answer) => this.#dispatcher.onAnswer(link, answer),
      onLost: (link) => this.#dispatcher.onLost(link),
    })
    this.#dispatcher = new Dispatcher({
      flight: this.#flight,
      connections: this.#connections,
      statuses: this.#statuses,
      tally,
      validatorsPerShard: network.validatorsPerShard,
      homeOf: (account) => homeOf(network, account),
      pauses: setup.pauses ?? DEFAULT_PAUSES,
      nowMs: () => clock.nowMs(),
    })
    this.#signers = new SigningPool(network, workload, plan.workers)
    this.#supply = new SignedSupply(
      this.#planner,
      (rows) => this.#signers.sign(rows),
      plan.limits,
      () => this.heights(),
    )
  }

  async prepare(): Promise<void> {
    const { network, targets, nonces, readsNonces } = this.#setup
    if (readsNonces) await readNonces(network, targets, nonces, this.#signal)
    await this.#connections.connect(CONNECT_MS, this.#signal)
    this.#heightsFirst = this.heights()
    await this.#supply.whenReady()
  }

  send(due: DueArrivals): boolean {
    const [flight, supply, tally] = [this.#flight, this.#supply, this.#tally]
    const left = supply.readyCount(SENDS_PER_TICK_MAX)
    let sent = 0
    for (; sent < left && supply.fitsInto(flight); sent++) {
      const scheduledMs = due.take(this.#clock.nowMs())
      if (scheduledMs === NOTHING_DUE) break
      const transaction = must(supply.take(), 'what is ready can be taken')
      tally.onScheduled(scheduledMs)
      const row = flight.add(transaction, scheduledMs)
      this.#leaving[sent] = row
      this.#dispatcher.dispatch(row)
      const second = flight.partner[row] ?? NO_ROW
      if (second === NO_ROW) continue
      this.#dispatcher.dispatch(second)
      tally.sentDeals += 1
    }
    this.#connections.flush()
    // They left with the flush: an earlier time would understate their lateness.
    const now = this.#clock.nowMs()
    for (let i = 0; i < sent; i++) {
      const row = this.#leaving[i] ?? 0
      tally.onSent(flight.payerShard[row] ?? 0, flight.scheduledMs[row] ?? 0, now)
    }
    supply.fill()
    return !supply.isExhausted
  }

  sweep(): void {
    const heights = this.heights()
    this.#connections.tick(this.#clock.nowMs())
    this.#statuses.expire(heights)
    this.#dispatcher.resendDue(heights)
    this.#connections.flush()
  }

  drain(): boolean {
    const { scenario } = this.#planner
    if (scenario === null) return this.#flight.count === 0
    // A scenario finishes what it has begun: its invariant needs the last steps.
    if (!scenario.isClosing) scenario.close()
    this.send(AT_ONCE)
    return this.#flight.count === 0 && scenario.isOver
  }

  heights(): readonly number[] {
    return this.#connections.heights()
  }

  inFlight(): InFlight {
    const { state, role, acknowledged, rowsUsed, openCount } = this.#flight
    const counts = { count: openCount, acknowledged: 0, receipts: 0 }
    for (let row = 0; row < rowsUsed; row++) {
      const isPending = state[row] === flightState.pending && role[row] !== flightRole.secondLock
      if (isPending && acknowledged[row] === 1) counts.acknowledged += 1
      if (state[row] === flightState.debited) counts.receipts += 1
    }
    return counts
  }

  end(): DriverEnd {
    const { scenario } = this.#planner
    scenario?.stop()
    this.#statuses.close()
    this.#supply.dispose()
    return {
      heightsFirst: this.#heightsFirst,
      connectionsLost: this.#connections.connectionsLost,
      contradictions: this.#connections.contradictions,
      substitutions: this.#planner.substitutions,
      scenario: scenario?.result() ?? null,
    }
  }

  async close(): Promise<void> {
    this.#connections.close()
    await this.#signers.close()
  }

  #onConfirmed(event: CommitEvent): void {
    this.#statuses.onEvent(event)
    const entries =
      event.batches.reduce((sum, batch) => sum + batch.count, 0) +
      event.credits.reduce((sum, credit) => sum + credit.count, 0)
    const busyMs = busyMsOf(event.timeMs, Date.now())
    if (this.#clock.isStarted && busyMs !== null)
      this.#tally.slices.block(this.#clock.nowMs(), event.shard, entries, busyMs)
  }

  #onNonce(row: number, spent: boolean): void {
    const account = this.#flight.account[row] ?? 0
    const nonce = this.#flight.nonce[row] ?? 0
    if (spent) this.#setup.nonces.spend(account, nonce)
    else this.#setup.nonces.giveBack(account, nonce)
  }

  #onFinalStatus(row: number, status: FinalStatus): void {
    const flight = this.#flight
    this.#dispatcher.forget(row)
    if (flight.role[row] === flightRole.secondLock) return
    this.#planner.scenario?.onFinalStatus(flight.step[row] ?? 0, status)
    this.#tally.onFinalStatus({
      status,
      isDeal: flight.role[row] === flightRole.deal,
      payerShard: flight.payerShard[row] ?? 0,
      crossShard: flight.crossShard[row] === 1,
      scheduledMs: flight.scheduledMs[row] ?? 0,
      nowMs: this.#clock.nowMs(),
    })
  }
}

/** The accounts' nonce windows bound the table too. It has two rows at least, for one deal. */
function flightTableOf(network: LoadNetwork, context: DriverContext): FlightTable {
  return new FlightTable({
    capacity: Math.max(2, Math.min(context.inFlightMax, windowsOf(spaceOf(network)))),
    transactionBytesMax: transactionBytesMaxOf(context.workload),
    bytesMax: IN_FLIGHT_BYTES_MAX,
  })
}

/** The validator that an account sends to first. Its address is a hash, so it spreads evenly. */
function homeOf(network: LoadNetwork, account: number): number {
  const at = account * ACCOUNT_ROW_BYTES + 36
  const { accountTable } = network
  const spread =
    ((accountTable[at] ?? 0) << 16) |
    ((accountTable[at + 1] ?? 0) << 8) |
    (accountTable[at + 2] ?? 0)
  return spread % network.validatorsPerShard
}
