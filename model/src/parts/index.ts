/**
 * The internals of the large-scale simulation, exported as `@shardnet/model/parts`. The
 * calibration in verification/bench runs a shard from them and records what one member receives,
 * and verification/simulator borrows some, such as the trace. ../index.ts exports what the
 * `shardnet` command needs, and ../simulate.ts explains how the parts fit together.
 */

export { createCpuChargedErasureCoder } from '../charged-coder.ts'
export { AGGREGATE_CHECKS, ChargedCrypto } from '../charged-crypto.ts'
export { COSTS, FACTORS } from '../costs.ts'
export { describePlan, formatFactLine } from '../describe.ts'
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
  findSimulatedReceiverShard,
  planLargeScale,
  computeSyncWindowMs,
} from '../plan.ts'
export { type LargeScaleResult, buildLargeScaleResult } from '../result.ts'
export { runLargeScale } from '../run.ts'
export { chooseNextTrialRate } from '../search.ts'
export { ShardChain } from '../shard-chain.ts'
export type { CrossFrame, MemberTap } from '../shard-context.ts'
export { ShardGroup } from '../shard-group.ts'
export { ShardRun } from '../shard-run.ts'
export type { Signer } from '../signer.ts'
export { createThreadTallyAndDraws, ShardTally } from '../tally.ts'
export { Trace } from '../trace.ts'
export { estimateUpkeepMs } from '../upkeep.ts'
