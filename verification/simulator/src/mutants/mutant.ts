/**
 * A checker that never fails may be blind, so seeded bugs (mutants) test the checkers. A mutant is
 * a set of edits to the product's real source, each to the code below a comment such as
 * `// mutant: small-quorum`. No file is changed: a worker thread applies the edits while it loads
 * the modules (`mutate-source.ts`). So `mutant-worker.ts` must import the simulator only after it
 * has installed that hook.
 *
 * The worker tries a limited number of seeds until the bug is caught. Ordinary seeds seldom reach
 * some statements, so the fields below can direct the search to other worlds. A mutant with a
 * `rule` removes a rule of the safety proof, and counts as caught only when the violation names
 * that rule. If no loaded module has the comment that an edit names, the search fails with an
 * error.
 *
 * `bank.ts` joins the lists of bugs, which are in files by subject, such as `epoch-mutants.ts`.
 * `run-mutants.ts` runs the searches of `npm run sim -- --mutants` on all cores, and gives up a
 * search in which a seed does not end.
 */

import type { EvmParameters } from '@shardnet/protocol/evm'
import type { ScenarioName } from '../composer/scenarios.ts'
import type { MOVE_SCENARIOS } from '../reconfigure/move-scenarios.ts'
import type { ReshardFocus } from '../reshard/generation-plans.ts'
import { NO_EPOCHS } from '../world/epoch-plan.ts'
import type { Focus } from '../world/focused-plan.ts'
import type { PlanChanges } from '../world/world-plan.ts'

/** For bugs whose harm has to add up: each epoch end would empty the tables that show it. */
export const ONE_EPOCH: PlanChanges = { epochs: NO_EPOCHS, kind: 'liveness', shards: 1, size: 4 }

/**
 * What becomes of the code below a mark: this text instead of it (an empty one leaves it out), or
 * another text for a part that stands there once. `$&` is what was there.
 */
export type Edit = string | readonly [part: string, replacement: string]

/** A bug made on purpose. Where two guards stand one behind the other, it takes both away. */
export interface Mutant {
  readonly name: string
  /** By mark: `// mutant: small-quorum` in the sources. */
  readonly edits: Readonly<Record<string, Edit>>
  /**
   * The rule of the safety proof that it breaks: a lone voter searches for it, and has to name
   * that.
   */
  readonly rule?: string
  /** Searched for in worlds with short epochs and these faults alone, which find it sooner. */
  readonly focus?: Focus
  /** Or in a resharding that goes this way. */
  readonly reshard?: ReshardFocus
  /** Or in this scenario of a reconfiguration. */
  readonly move?: keyof typeof MOVE_SCENARIOS
  /** Or beside composers with these habits. */
  readonly scenario?: ScenarioName
  /** Or in drawn worlds with these changes. */
  readonly changes?: PlanChanges
  /** Or in such worlds that reconfigure every second. */
  readonly drawing?: PlanChanges
  /** Or in the drawn worlds that have an RPC node. */
  readonly hasRpcNode?: boolean
  /** Or in the worlds with a slow member. */
  readonly hasSlowMember?: boolean
  /** The worlds of `reshard` or `changes` have Ethereum chains, with these settings. */
  readonly evm?: Partial<EvmParameters>
  /** Takes hundreds of seeds, so `--quick` leaves it out. */
  readonly isRare?: boolean
}

/** What a search reports while it goes on: that a seed is done, or how it ended. */
export type SearchMessage =
  | { readonly kind: 'seed'; readonly seed: number }
  | { readonly kind: 'end'; readonly result: Omit<MutantResult, 'seconds'> }

/** What became of a mutant. */
export interface MutantResult {
  readonly name: string
  /** The invariant that a checker found broken; null when none was. */
  readonly caughtBy: string | null
  /**
   * A loop in the simulated process is nothing that a checker sees: the search was given up, and
   * the mutant is not caught.
   */
  readonly hasEnded: boolean
  readonly message: string
  /** Seeds until then. */
  readonly seeds: number
  readonly seconds: number
}
