import type { Program } from '../api/program.ts'
import type { Span } from '../program/busy-share.ts'
import type { ScriptRun } from '../program/validator-script.ts'

/**
 * The running validators of a `spec.program`, as a run needs them. The command implements this by
 * its host process, and a load's pod by the validators' agents (`pod-nodes.ts`). Times are Unix
 * milliseconds by this process's clock.
 */
export interface ProgramNodes {
  /** The URL of each validator's RPC. */
  readonly urls: readonly string[]
  /** Whether the validators start again after `shutDown`, since their testnet outlives the run. */
  readonly restarts: boolean
  /** Lists the runs of all validators' scripts, each validator's in their order. */
  listRuns(): Promise<readonly ScriptRun[]>
  /** Lists for each validator the peers that it has heard from; null if that is unknown. */
  listHeard(): Promise<readonly (readonly (string | number)[])[] | null>
  /** Stops a validator, if it still runs, and starts it with further variables. */
  upgrade(validator: number, env: Program['env']): Promise<unknown>
  /** Cuts the links between a validator and its peers, or restores them. */
  cut(validator: number, isCut: boolean): Promise<unknown>
  /** Is called once, when the load has run for this time. */
  beginLoad(elapsedMs: number): Promise<unknown>
  /** @param measured the time that the load's figures describe, which in a search is one trial. */
  endLoad(measured: Span): Promise<LoadConditions>
  /** Runs the script `check`, and returns its exit code or signal and the file with its output. */
  check(endpoints: readonly string[]): Promise<{ readonly end: number | string; log: string }>
  /** Asks all validators to stop, and waits until they have exited. */
  shutDown(): Promise<unknown>
  /** Lists the ways in which the run has departed from its plan, as sentences. */
  listDeviations(): readonly string[]
  /** The size of a validator's log now, or a moment ago. */
  countLogBytes(validator: number): number
  /** Gives a validator's log, by its name, as a file that lasts until the next call. */
  openLog(name: string): Promise<OpenedLog>
}

/** A validator's log. */
export interface OpenedLog {
  readonly file: string
  /** Where a user finds it, if that is not the report's folder. */
  readonly source?: string
}

/** The state of a program's links and processors during a load. */
export interface LoadConditions {
  /** The indexes of the partition faults that cut no link which had carried bytes. */
  readonly idlePartitions: readonly number[]
  /** The share of the time in which the busiest relay worked. */
  readonly busyShare: number
  /** The cores that the validators used; 0 where that cannot be read. */
  readonly cores: number
}
