/** The internals of the large-scale simulation, exported for the verification packages. */
export { createChargedCoder } from '../charged-coder.ts'
export { AGGREGATE_CHECKS, ChargedCrypto } from '../charged-crypto.ts'
export { COSTS, FACTORS, MACHINE_TYPES } from '../costs.ts'
export {
  describeAs2018,
  describePlan,
  describeResult,
  type Fact,
  lineOf,
  withFacts,
} from '../describe.ts'
export {
  ACCOUNTS_PER_SHARD,
  BALANCE,
  createLargeScaleGenesis,
  type LargeScaleGenesis,
} from '../genesis.ts'
export { Member } from '../member.ts'
export {
  type LargeScaleChoices,
  type LargeScalePlan,
  partnerOf,
  planLargeScale,
  RATE_MAX,
  SAMPLE_SHARDS,
  scaleOf,
  WHOLE_VALIDATORS_MAX,
  windowMsOf,
} from '../plan.ts'
export { type LargeScaleResult, medianMsOf, resultOf } from '../result.ts'
export { runLargeScale } from '../run.ts'
export { isViolated, nextRateOf, searchLargeScale } from '../search.ts'
export { ShardChain } from '../shard-chain.ts'
export type { CrossFrame, MemberTap } from '../shard-context.ts'
export { ShardGroup } from '../shard-group.ts'
export { ShardRun } from '../shard-run.ts'
export type { Signer } from '../signer.ts'
export { createTally, ShardTally } from '../tally.ts'
export { Trace } from '../trace.ts'
export { upkeepMsOf } from '../upkeep.ts'
