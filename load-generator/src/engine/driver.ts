import type { Target } from '@shardnet/node/follow'
import type { Heights } from '../counting/height-log.ts'
import type { Tally } from '../counting/tally.ts'
import type { NetworkFacts } from '../common/network.ts'
import type { Reconfiguration } from '../result/reconfiguration-shape.ts'
import type { ChainObservation } from '../result/chain-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import type { ScenarioResult } from '../result/scenario-shape.ts'
import type { Unseen } from '../result/unseen-shape.ts'
import type { Arrivals } from '../workload/arrivals/arrivals.ts'
import type { Share } from '../workload/share.ts'
import type { Workload } from '../workload/workload.ts'

/**
 * The interface between the engine and a chain for one run. The engine keeps the schedule, the
 * clock and the counting. A driver owns the bytes, the connections and the meaning of "committed".
 *
 * The engine calls `prepare`, then `send` on each tick until the schedule ends, then `drain` on
 * each tick, then `end`. It always calls `close`, also after an error. For each arrival that it
 * takes, the driver calls the tally's `onScheduled`, `onSent` and `onFinalStatus`, each exactly
 * once.
 */
export interface Driver {
  /**
   * The count and latency of the commits that a chain reorganisation may still undo, for the live
   * view. The run's totals get them later.
   */
  readonly provisional?: Pick<Tally, 'committed' | 'latency'> | undefined
  /** The gas figures of the newest block, on a chain that has gas. */
  readonly gas?: BlockGas | undefined
  /** Connects, and signs the transactions that are needed before the clock starts. */
  prepare(): Promise<void>
  /**
   * Sends the transactions that are due. One that cannot be sent yet stays due, and its latency
   * runs. Returns false when the driver has no more transactions to send.
   */
  send(due: DueArrivals): boolean
  /** Called every 100 ms, to expire transactions and to send others again. */
  sweep(): void
  /**
   * Called on each tick after the schedule has ended. Returns true once the driver has no
   * transaction left to wait for.
   */
  drain(): boolean
  /** The confirmed height of each shard. */
  heights(): readonly number[]
  /** The height that each validator has reported, if the driver hears single validators. */
  validatorHeights?(): Heights
  /** Counts the transactions in flight; called every 100 ms. */
  inFlight(): InFlight
  /** Lists the scheduled time of each transaction that was sent and has no final status yet. */
  listWaiting(): Iterable<number>
  /**
   * Describes what still has to happen for a resharding pause to end. Only a driver that reports
   * pauses needs it.
   */
  waitsFor?(): string
  /**
   * Gives a final status to the transactions still in flight. A transaction is lost if it was sent
   * by the given time, so that it was awaited long enough, and the driver could observe its
   * outcome. All others are unobserved.
   */
  end(sentByMs: number): DriverEnd
  /** Releases connections and threads. */
  close(): Promise<void>
}

/**
 * Creates the driver of one run. A search calls it for every trial, so state that has to outlive a
 * run, such as nonces, belongs to this function.
 * @throws {LoadError} when the chain cannot carry the demand.
 */
export type OpenDriver = (context: DriverContext) => Driver

/** The inputs and services that the engine gives a driver for one run. */
export interface DriverContext {
  readonly workload: Workload
  readonly demand: Demand
  /** The most transactions in flight; a driver may have a lower bound of its own. */
  readonly inFlightMax: number
  readonly tally: Tally
  readonly clock: Clock
  readonly changes: NetworkChanges
  readonly signal: AbortSignal
}

/**
 * The callbacks by which a driver tells the engine of a resharding, once the clock has started:
 * `onPause`, then `onResume` with null if it is cancelled, or `onDrained` and `onResume` with the
 * successor.
 */
export interface NetworkChanges {
  /**
   * Reports that the network takes no transactions. The driver takes no arrivals until it resumes.
   */
  onPause(): void
  /**
   * Reports that the network has ended for good at these heights, with nothing in flight any more.
   */
  onDrained(heights: readonly number[]): void
  onResume(next: NextNetwork | null): void
  /** Reports that the run cannot follow the resharding. */
  onAbort(reason: string): void
}

/** The successor network on which a run continues after a resharding. */
export interface NextNetwork {
  readonly network: NetworkFacts
  readonly targets: readonly Target[]
}

/** The transactions that a run will ask for, so that a driver can sign them in time. */
export type Demand =
  | {
      readonly mode: 'open'
      readonly arrivals: Arrivals
      /**
       * This generator's share of the scheduled transactions: its index and the number of
       * generators.
       */
      readonly share: Share
      /** Whether to sign as many transactions as fit before the run, even at a low rate. */
      readonly signsBefore: boolean
    }
  | {
      readonly mode: 'saturation'
      /** The number of transactions to sign before the clock starts. */
      readonly signedCount: number
      /** The number of transactions in the whole run; infinity where only the time ends it. */
      readonly totalCount: number
    }

/** The monotonic clock of a run. */
export interface Clock {
  readonly isStarted: boolean
  /** Milliseconds since the start of the schedule; zero before it. */
  nowMs(): number
}

/** The value that `DueArrivals.take` returns while no arrival is due. */
export const NOTHING_DUE = -1

/** The arrivals of the schedule, in order. */
export interface DueArrivals {
  /** Removes the next arrival if it is due, and returns its scheduled time or `NOTHING_DUE`. */
  take(nowMs: number): number
}

/** The gas of one block; `baseFee` is in wei, and null without EIP-1559. */
export interface BlockGas {
  readonly used: number
  readonly limit: number
  readonly baseFee: bigint | null
}

/** Counts of the transactions that were sent and have no final status. */
export interface InFlight {
  readonly count: number
  /**
   * The number of transactions in flight that a validator holds durably and no block has ordered.
   */
  readonly acknowledged: number
  /**
   * The number of transactions in flight that are debited and wait for a credit in another shard.
   */
  readonly receipts: number
  /** Whether the limit on transactions in flight is reached, so that arrivals have to wait. */
  readonly isFull?: boolean
  /**
   * By shard, whether a transaction waits for one of its blocks; absent if the driver cannot tell.
   */
  readonly awaited?: readonly boolean[]
}

/** A driver's observations at the end of a run, beside the tally. */
export interface DriverEnd {
  /** The observations of an EVM or CometBFT chain; absent for a testnet. */
  readonly chain?: ChainObservation | undefined
  /** The confirmed height of each shard when the driver had connected. */
  readonly heightsFirst: readonly number[]
  readonly connectionsLost: number
  /** The number of validators that reported two different blocks for one height. */
  readonly contradictions: number
  /** The times in which a shard could not be seen; none if left out. */
  readonly unseen?: readonly Unseen[]
  /** The changes of the committees; none if left out. */
  readonly reconfigurations?: Reconfiguration[]
  /** The committees that differed from the validators with their shard's ids. */
  readonly committees?: LoadFigures['committees']
  /** The number of transactions whose payer was replaced because it had too many in flight. */
  readonly substitutions: number
  /** The result of an application's invariant check; null for any other workload. */
  readonly scenario: ScenarioResult | null
}
