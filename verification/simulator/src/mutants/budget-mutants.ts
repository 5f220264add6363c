import { NO_EPOCHS } from '../world/epoch-plan.ts'
import { ONE_EPOCH, type Mutant } from './mutant.ts'

const FORGERS = { ...ONE_EPOCH, kind: 'safety', byzantine: 'forgers' } as const

/** Bugs with which a budget is not refilled, or a proposer gains by a false loss. */
export const BUDGET_MUTANTS: readonly Mutant[] = [
  { name: 'budgets: the spent allowance', edits: { 'spent-allowance': '' } },
  { name: 'budgets: a nonce stays taken after its block', edits: { 'kept-nonce': 'return' } },
  {
    name: 'budgets: a block may state any loss',
    changes: FORGERS,
    edits: { 'boundless-loss': 'return true' },
  },
  {
    name: 'budgets: a loss in every turn',
    changes: FORGERS,
    edits: { 'loss-without-skip': 'return true' },
  },
  {
    name: 'budgets: a refund does not count towards the epoch',
    changes: { ...FORGERS, epochs: { ...NO_EPOCHS, epochBlocks: 10_800, epochBytes: 2 ** 20 } },
    edits: { 'uncounted-loss': [' + (body.lostBytes ?? 0)', ''] },
  },
]
