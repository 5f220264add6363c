import { BUDGET_MUTANTS } from './budget-mutants.ts'
import { CONSENSUS_MUTANTS } from './consensus-mutants.ts'
import { CONTRACT_MUTANTS } from './contract-mutants.ts'
import { COST_MUTANTS } from './cost-mutants.ts'
import { DEAL_MUTANTS } from './deal-mutants.ts'
import { DRAW_MUTANTS } from './draw-mutants.ts'
import { EPOCH_MUTANTS } from './epoch-mutants.ts'
import { EXECUTION_MUTANTS } from './execution-mutants.ts'
import { HOST_MUTANTS } from './host-mutants.ts'
import { LIE_MUTANTS } from './lie-mutants.ts'
import { MOVE_MUTANTS } from './move-mutants.ts'
import type { Mutant } from './mutant.ts'
import { RESHARD_MUTANTS } from './reshard-mutants.ts'
import { RPC_NODE_MUTANTS } from './rpc-node-mutants.ts'
import { RULE_MUTANTS } from './rule-mutants.ts'
import { STANDSTILL_MUTANTS } from './standstill-mutants.ts'

/** All seeded bugs. */
export const MUTANTS: readonly Mutant[] = [
  ...BUDGET_MUTANTS,
  ...CONSENSUS_MUTANTS,
  ...CONTRACT_MUTANTS,
  ...COST_MUTANTS,
  ...DEAL_MUTANTS,
  ...DRAW_MUTANTS,
  ...EPOCH_MUTANTS,
  ...EXECUTION_MUTANTS,
  ...HOST_MUTANTS,
  ...LIE_MUTANTS,
  ...MOVE_MUTANTS,
  ...RESHARD_MUTANTS,
  ...RPC_NODE_MUTANTS,
  ...RULE_MUTANTS,
  ...STANDSTILL_MUTANTS,
]
