/**
 * The operator's decisions, as pure functions from a document and an observed state to actions or a
 * status. They read no clock and make no request, so tests run them against models of a cluster,
 * and the local backend and the hub share one plan of a testnet. This file exports what other
 * packages use.
 *
 * Start at `testnet/plan-testnet.ts`. It builds on `network`, which describes generations and their
 * sets of validators, and on `resharding`. `shard` has the decisions of a member about one Shard,
 * and `status` derives a Testnet's status from its Shards. `loads` and `faults` plan LoadTests and
 * Faults, `keys` plans ceremonies and registrations, and `kubernetes` has what several of them need
 * about conditions and pods.
 */

export type { Action, PlannedCondition } from './network/action.ts'
export { changesNetwork, discardsLedger, problemsOfChange } from './network/change.ts'
export { chainlessShardsText, chainsOf, type PlacedChain } from './network/evm-chains.ts'
export { QUIET_MS, randomFaults } from './faults/random-faults.ts'
export { plannedFaultEvents } from './faults/fault-account.ts'
export {
  type FaultStep,
  type FaultSteps,
  type FaultTarget,
  type LinkRuleShape,
  type ObservedCommittee,
  planFault,
  problemsOfFaults,
  problemsOfLateFaults,
  problemsOfSelector,
  targetName,
  windowOf,
} from './faults/fault-plan.ts'
export {
  eventsOfRun,
  type Observation,
  type SeenFault,
  type Timeline,
  timelineAfter,
} from './loads/timeline.ts'
export { hasDrawnSeats, hasMoves, type NetworkPlan, networkPlanOf } from './network/network-plan.ts'
export {
  NOTHING_OBSERVED,
  type ObservedGeneration,
  type ObservedShard,
  type ObservedTestnet,
} from './network/observed.ts'
export { faultyMax, placementOf, survivesOneCluster } from './network/placement.ts'
export { type Plan, planTestnet } from './testnet/plan-testnet.ts'
export {
  type ObservedValidator,
  planValidators,
  type ValidatorAction,
  type ValidatorsPlan,
} from './network/plan-validators.ts'
export { type ShardPlan, type ValidatorPlan, validatorsOf } from './network/shard-plan.ts'
