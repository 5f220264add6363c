/** What the safety proof takes of the simulator: logs for its reader, and the bugs of its rules. */
export { LoneVoter } from './adversary/lone-voter.ts'
export { createWorld } from './adversary/byzantine-world.ts'
export type { LawfulVotes } from './checkers/lawful-votes.ts'
export { RULE_MUTANTS } from './mutants/rule-mutants.ts'
export { drawWorldPlan } from './world/world-plan.ts'
