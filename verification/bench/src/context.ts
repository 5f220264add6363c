import type { Figures } from './figures.ts'
import type { LightRowName } from './light/rows.ts'
import type { Baseline } from './source-tree.ts'
import type { Tables } from './tables.ts'
import type { Timing } from './window.ts'

/** The runs of the bench `contracts`. */
export const contractsParts = ['shardnet', 'anvil', 'geth'] as const
export type ContractsPart = (typeof contractsParts)[number]

/** Settings from the command line; each bench has its own defaults for those that are missing. */
export interface BenchOptions extends Partial<Timing> {
  readonly rows?: readonly LightRowName[]
  readonly parts?: readonly ContractsPart[]
  /** The sizes of the ledgers that are resharded. */
  readonly accounts?: readonly number[]
  /** A commit, or the folder of a checkout. */
  readonly against?: string
}

/** What the runner passes to a bench. A bench returns its figures, and reports the rest here. */
export interface BenchContext {
  readonly signal: AbortSignal
  /** From 1 to the number of `--repeat`. */
  readonly repetition: number
  readonly options: BenchOptions
  /** What `against` names. */
  readonly baseline: Baseline | null
  /** Prints a line of progress. */
  readonly log: (line: string) => void
  /** Adds a setting or a property of the machine to the facts of the result. */
  readonly note: (name: string, value: string) => void
  /** Marks the figures as unreliable, which makes the command exit with 1. */
  readonly warn: (problem: string) => void
  /** The rows of all repetitions so far; a bench appends its own. */
  readonly tables: Tables
  /** What the benches before this one measured in the same repetition. */
  readonly earlier: Figures
}
