/**
 * The operator's decisions, as pure functions from a document and an observed state to actions or a
 * status. They read no clock and make no request, so tests run them against models of a cluster,
 * and the local backend and the hub share one plan of a testnet. This file exports the parts that
 * other packages use.
 *
 * Start at `testnet/plan-testnet.ts`. It builds on `network`, which describes generations and their
 * sets of validators, and on `resharding`. `shard` has the decisions of a member about one Shard,
 * and `status` derives a Testnet's status from its Shards. `loads` and `faults` plan LoadTests and
 * Faults, `keys` plans ceremonies and registrations, and `kubernetes` has shared code about
 * conditions and pods.
 */

export type { Action, PlannedCondition } from './network/action.ts'
export { changesNetwork, discardsLedger, findForbiddenChanges } from './network/change.ts'
export { chainlessShardsText, listPlacedChains, type PlacedChain } from './network/evm-chains.ts'
export { QUIET_MS, drawRandomFaults } from './faults/random-faults.ts'
export { listPlannedFaultEvents } from './faults/fault-account.ts'
export {
  type FaultStep,
  type FaultSteps,
  type FaultTarget,
  type LinkRuleShape,
  type ObservedCommittee,
  planFault,
  findFaultProblems,
  findLateFaultProblems,
  findSelectorProblems,
  targetName,
  parseFaultWindow,
} from './faults/fault-plan.ts'
export {
  collectLoadRunEvents,
  type Observation,
  type Timeline,
  extendLoadTimeline,
} from './loads/timeline.ts'
export type { SeenFault } from './loads/outages.ts'
export {
  hasDrawnSeats,
  hasValidatorMoves,
  type NetworkPlan,
  planFreshNetwork,
} from './network/network-plan.ts'
export {
  NOTHING_OBSERVED,
  type ObservedGeneration,
  type ObservedShard,
  type ObservedTestnet,
} from './network/observed.ts'
export { faultyMax, computePlacement, survivesOneCluster } from './network/placement.ts'
export { type Plan, planTestnet } from './testnet/plan-testnet.ts'
export {
  type ObservedValidator,
  planValidators,
  type ValidatorAction,
  type ValidatorsPlan,
} from './network/plan-validators.ts'
export { type ShardPlan, type ValidatorPlan, listShardValidators } from './network/shard-plan.ts'
export { findProgramLoadProblems, hasOwnWorkload } from './loads/program-load.ts'
export { computeOperatorLimitMib, estimateGeneratorMib } from './network/part-memory.ts'
