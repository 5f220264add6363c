/**
 * The simulator runs whole testnets in one process, with the node's own code on a simulated clock,
 * network and disks, so that a seed decides a run and replays it. Start reading at
 * `world/world.ts`. `run/main.ts` is the command `npm run sim`.
 *
 * `faults` breaks machines and links, `adversary` and `composer` are the Byzantine validators, and
 * `checkers` and `meters` check the invariants. `reshard`, `reconfigure`, `contracts` and
 * `rpc-node` add those features to worlds. `twins` tests consensus alone, and `mutants` tests the
 * checkers.
 *
 * This file exports what verification/proof needs: the means to make logs of simulated validators,
 * and the seeded bugs of the proved rules.
 */

export { LoneVoter } from './adversary/lone-voter.ts'
export { createWorld } from './adversary/byzantine-world.ts'
export type { ShardVoteRules } from './checkers/vote-rules.ts'
export { RULE_MUTANTS } from './mutants/rule-mutants.ts'
export { drawWorldPlan } from './world/world-plan.ts'
