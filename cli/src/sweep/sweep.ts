import type { LoadResult } from '@shardnet/load-generator'

/** A flag or manifest field that a sweep varies, with its name and values as they were typed. */
export interface Axis {
  /** For example `shards`, `cross-shard` or `protocol.batchAgeMs`. */
  readonly name: string
  /** For example `4`, `30%` or `50ms`. */
  readonly values: readonly string[]
}

/** Where the runs of a sweep take place. */
export type SweepMode = 'local' | 'simulated' | 'cluster'

/** The result of a run, or the error that left it without one. */
export type RunOutcome = { readonly result: LoadResult } | { readonly error: string }

/** One repeat of one point of a sweep, which has ended. */
export interface SweepRun {
  /** The point: one value for each axis. */
  readonly values: readonly string[]
  /** Counted from 1. */
  readonly repeat: number
  readonly seed: number
  /** The folder of its `result.json` and `report.html`, relative to that of the sweep. */
  readonly folder: string
  readonly outcome: RunOutcome
}

/** A sweep with the runs that have ended so far. */
export interface Sweep {
  /** The command that repeats or resumes it. */
  readonly command: string
  readonly mode: SweepMode
  /** Whether each run searches for the highest rate that the testnet carries. */
  readonly isSearch: boolean
  /** One or two. The first is the x axis of the plots, and the second gives their lines. */
  readonly axes: readonly Axis[]
  readonly repeats: number
  readonly runs: readonly SweepRun[]
}
