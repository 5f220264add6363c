/** What verification/proof needs: simulated logs to compare readers on, and the seeded bugs. */
export { LoneVoter } from './adversary/lone-voter.ts'
export { createWorld } from './adversary/byzantine-world.ts'
export type { ShardVoteRules } from './checkers/vote-rules.ts'
export { RULE_MUTANTS } from './mutants/rule-mutants.ts'
export { drawWorldPlan } from './world/world-plan.ts'
