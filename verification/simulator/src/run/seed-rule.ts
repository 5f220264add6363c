import { withContracts } from '../contracts/contract-plan.ts'
import { drawDyingWorld, drawReconfiguringWorld } from '../reconfigure/reconfiguring-plans.ts'
import { drawReshardingWorld } from '../reshard/generation-plans.ts'
import { drawRpcNodeWorld } from '../rpc-node/rpc-plans.ts'
import { withLastingLinks } from '../world/lasting-plan.ts'
import { drawSlowMemberPlan } from '../world/slow-member-plan.ts'
import { withTightBudgets } from '../world/tight-plan.ts'
import { drawWorldPlan, type PlanChanges, type WorldPlan } from '../world/world-plan.ts'

/** One seed of so many is run twice, and one is the world with too many Byzantine validators. */
const REPEATED_ONE_IN = 64
const FORK_ONE_IN = 500
/** None of these is a fork, a large world or one with real signatures. */
const RESHARD_ONE_IN = 15
const RESHARD_FIRST = 7
/** In these f members of every shard die, and keys are replaced. */
const DYING_ONE_IN = 30
const DYING_FIRST = 26
/** In these an honest member is slow. */
const SLOW_MEMBER_ONE_IN = 60
const SLOW_MEMBER_FIRST = 43
/** The seeds above this one reconfigure. */
const RECONFIGURE_BASE = 4_000_000_000
/** This plus a seed is the world of that seed with contracts. Each period above divides it. */
const CONTRACTS_BASE = 600_000_000_000
/** The seeds above this one have an RPC node. */
const RPC_NODE_BASE = 1_000_000_000_000

/** The seed stands for the world with too many Byzantine validators. */
export function isForkSeed(seed: number): boolean {
  return seed <= RECONFIGURE_BASE && seed % FORK_ONE_IN === 0
}

/** The seed's world is run a second time, and has to leave the same trace. */
export function isRepeatedSeed(seed: number): boolean {
  return !isForkSeed(seed) && seed % REPEATED_ONE_IN === 1
}

/** The seed's world hands its ledger to a successor. */
function isReshardSeed(seed: number): boolean {
  return seed % RESHARD_ONE_IN === RESHARD_FIRST
}

/** The n-th seed that reshards, from 1. */
export function reshardSeedAt(n: number): number {
  return RESHARD_FIRST + (n - 1) * RESHARD_ONE_IN
}

/** The n-th seed that reconfigures, from 1. */
export function reconfigureSeedAt(n: number): number {
  return RECONFIGURE_BASE + n
}

/** The seed whose world is that of `seed` with contracts. */
export function contractsSeedOf(seed: number): number {
  return CONTRACTS_BASE + seed
}

/** The n-th seed with an RPC node, from 1. */
export function rpcNodeSeedAt(n: number): number {
  return RPC_NODE_BASE + n
}

/** The same for the number of a seed among those that reshard. */
export function contractsReshardNumberOf(n: number): number {
  return CONTRACTS_BASE / RESHARD_ONE_IN + n
}

/** The world that a seed stands for, unless it forks. */
export function planOfSeed(seed: number, changes: Pick<PlanChanges, 'deals'> = {}): WorldPlan {
  if (seed >= RPC_NODE_BASE) return { ...drawRpcNodeWorld(seed - RPC_NODE_BASE), ...changes }
  if (seed >= CONTRACTS_BASE) return withContracts(planOfSeed(seed - CONTRACTS_BASE, changes))
  if (seed > RECONFIGURE_BASE)
    return withLastingLinks({ ...drawReconfiguringWorld(seed), ...changes })
  if (seed % DYING_ONE_IN === DYING_FIRST)
    return withLastingLinks({ ...drawDyingWorld(seed), ...changes })
  if (seed % SLOW_MEMBER_ONE_IN === SLOW_MEMBER_FIRST) return drawSlowMemberPlan(seed)
  if (!isReshardSeed(seed)) return withTightBudgets(withLastingLinks(drawWorldPlan(seed, changes)))
  return withLastingLinks({ ...drawReshardingWorld(seed), ...changes })
}
