import type { FinalStatus } from '../../counting/final-status.ts'
import type { Draft } from '../profiles/profile.ts'

/** One transaction of a script. `role` names what it is for, to the check and to readers. */
export interface Step {
  readonly role: string
  readonly draft: Draft
  /** A deal that is meant to end as REFUSED. */
  readonly isUnpayable?: boolean
}

/** A step with what f + 1 validators reported of it. */
export interface Outcome extends Step {
  /** `mismatch`: CAS_MISMATCH. `failed`: any other end that is known to have had no effect. */
  readonly end: 'committed' | 'mismatch' | 'failed'
  /** What a committed `get` read: 0 for no cell, NaN for a value that no load writes. */
  readonly read: number
}

/** Yields steps that may run at the same time, and gets their outcomes in the same order. */
export type Steps = Generator<readonly Step[], void, readonly Outcome[]>

/** What an invariant says of one item; null where a script is no item of its own. */
export type Finding =
  | { readonly kind: 'holds' }
  | { readonly kind: 'broken'; readonly why: string }
  | null

/**
 * One item of a scenario, such as a sale. The check shares no state with the steps: it gets what
 * the chain reported, in the order in which that was confirmed, also of a script that did not
 * finish.
 */
export interface Script {
  readonly label: string
  readonly steps: Steps
  check(history: readonly Outcome[]): Finding
}

/** A workload whose transactions depend on how earlier ones ended. */
export interface Scenario {
  readonly name: string
  /** The invariant that the scenario checks, in one sentence. */
  readonly invariant: string
  /** A new script; null while none can begin. */
  open(): Script | null
  /** What an arrival sends when no step is due and no script can begin. Nobody checks it. */
  idle(): Draft
  /** Runs when the schedule is over and every other script has ended. */
  last?(): Script
}

export const HOLDS: Finding = { kind: 'holds' }

export function broken(why: string): Finding {
  return { kind: 'broken', why }
}

export function stepEndOf(status: FinalStatus): Outcome['end'] {
  if (status.kind === 'committed') return 'committed'
  return status.kind === 'failed' && status.code === 'CAS_MISMATCH' ? 'mismatch' : 'failed'
}
