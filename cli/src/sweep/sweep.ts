import type { LoadResult } from '@shardnet/load-generator'
import type { BackendKind } from '../backends/backend.ts'

/** A flag or manifest field that a sweep varies, with name and values as given to `--vary`. */
export interface Axis {
  /**
   * The flag or manifest field that a sweep varies, such as `shards`, `cross-shard` or
   * `protocol.batchAgeMs`.
   */
  readonly name: string
  /**
   * The axis's distinct values, such as `4`, `30%` or `50ms`, or the names that the user gave them.
   * One that may be secret is named by its place, as `value 2`.
   */
  readonly values: readonly string[]
}

/** The result of a run, or the error that left it without one. */
export type RunOutcome = { readonly result: LoadResult } | { readonly error: string }

/** A finished run of a sweep: one repeat of one point, which is a combination of axis values. */
export interface SweepRun {
  /** The value of each varied parameter in this run of the sweep. */
  readonly values: readonly string[]
  /** The number of the sweep's round (repeat) that a run belongs to, counted from 1. */
  readonly repeat: number
  readonly seed: number
  /** The folder of the run's `result.json` and `report.html`, relative to that of the sweep. */
  readonly folder: string
  readonly outcome: RunOutcome
}

/**
 * A sweep's baseline: the value of one axis with which its other values are compared, and the
 * comparison's settings.
 */
export interface Baseline {
  /**
   * The index of the sweep's axis (varied parameter) whose values are compared with the baseline.
   */
  readonly axis: number
  readonly value: string
  /** The relative change from a sweep's baseline below which a metric counts as unchanged. */
  readonly tolerance: number
  /**
   * The names of the metrics that decide a sweep's comparison with its baseline, if the user has
   * chosen them.
   */
  readonly judged?: readonly string[] | undefined
}

/** A sweep with the runs that have ended so far. */
export interface Sweep {
  /** The command line that repeats or resumes the sweep. */
  readonly command: string
  readonly mode: BackendKind
  /** Whether each run searches for the highest rate that the testnet carries. */
  readonly isSearch: boolean
  /** The one or two varied parameters. The first is the plots' x axis; the second gives lines. */
  readonly axes: readonly Axis[]
  /** The number of rounds, in each of which every point runs once. */
  readonly repeats: number
  readonly baseline?: Baseline | undefined
  readonly runs: readonly SweepRun[]
}
