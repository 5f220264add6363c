import type { Tables } from './tables.ts'
import type { Timing } from './window.ts'

/** The size of a testnet; validators and accounts are those of each shard. */
export interface Shape {
  readonly shards: number
  readonly validators: number
  readonly accounts: number
}

/** What the command line chose; each bench has its own defaults for the rest. */
export interface BenchChoices extends Partial<Timing> {
  readonly points?: readonly Shape[]
}

/** What a bench is given, and where it leaves what is not a figure. */
export interface BenchContext {
  readonly signal: AbortSignal
  /** From 1 to the number of `--repeat`. */
  readonly turn: number
  readonly choices: BenchChoices
  /** Progress for people. */
  readonly say: (line: string) => void
  /** A fact that belongs beside the figures. */
  readonly note: (name: string, value: string) => void
  /** Why the figures are not to be trusted. */
  readonly object: (problem: string) => void
  /** A target that this turn missed, beside the limits of the figures. */
  readonly miss: (words: string) => void
  /** The rows of all turns so far; a bench adds its own. */
  readonly tables: Tables
  /** Checks per second of one core, of the same turn. */
  readonly checksPerSecond: number
  /** Committed per second at saturation, of the same turn. */
  readonly committedPerSecond: number
}
