import { Random } from '@shardnet/protocol/primitives'
import { type FaultKind, isEpochFault } from '../faults/fault-plan.ts'
import { NO_DEALS } from './deal-plan.ts'
import { NO_EPOCHS } from './epoch-plan.ts'
import type { WorldPlan } from './world-plan.ts'

/** Of the worlds that may be chosen: those of two shards, and those of one that get a second. */
const TIGHT_SHARES: Readonly<Record<string, number>> = { '2x4': 0.7, '2x7': 0.7, '1x4': 0.4 }
/** Faults that make views fail while their blocks are logged, with the mean pause of each. */
const REPEATED: readonly (readonly [FaultKind, number])[] = [
  ['slow shard', 7_000],
  ['isolated proposer', 10_000],
]
const FAULT_PHASE_MS = 50_000
/** Calls between chains fill bundles beyond the window, up to the limit of the format. */
const MESSAGES_PER_BUNDLE_MAX = 4_096

/**
 * Gives some of the drawn worlds whose links heal small budgets, and faults that come again and
 * again within one epoch. Returns the others unchanged.
 */
export function withTightBudgets(plan: WorldPlan): WorldPlan {
  const { seed, kind, shards, size, lasting, epochs, load } = plan
  const isFree = kind === 'liveness' && !lasting && !epochs.isFocused && !load.floodsAtMs
  const share = isFree ? (TIGHT_SHARES[`${shards}x${size}`] ?? 0) : 0
  return new Random(seed, 'tight budgets').chance(share) ? tightened(plan) : plan
}

function tightened(plan: WorldPlan): WorldPlan {
  const random = new Random(plan.seed, 'tight plan')
  return {
    ...plan,
    // What a skipped block names in vain is a bundle: a batch is ordered later.
    shards: 2,
    budgetShare: random.pick([1 / 8, 1 / 32]),
    outboxWindow: Math.min(plan.outboxWindow, 16),
    // Escrows and returned deposits would make bundles longer than the window.
    deals: NO_DEALS,
    accountsSpare: 1_000,
    batchBytesMax: 1_024,
    balance: 1_000_000,
    pendingTransactionsMax: Math.min(plan.pendingTransactionsMax, 16),
    epochs: { ...NO_EPOCHS, epochBlocks: random.pick([0, 10_800]) },
    faults: new Map([...[...plan.faults].filter(([kind]) => !isEpochFault(kind)), ...REPEATED]),
    faultPhaseMs: FAULT_PHASE_MS,
    load: {
      ...plan.load,
      pauseMs: Math.min(plan.load.pauseMs, 1_500),
      crossShare: 0.9,
      silentFromMs: null,
    },
    targetHeight: Math.min(plan.targetHeight, 15),
  }
}

/**
 * A proposer's allowance in bytes: that of docs/reference/resource-limits.md#disk, or with small
 * budgets one batch and the longest bundle that a block may name.
 */
export function proposerBytesOf(plan: WorldPlan): number {
  const { budgetShare, batchBytesMax, outboxWindow, byzantine, evm } = plan
  if (budgetShare === undefined) return 4 * 2 ** 20 + 128 * 1_024 + batchBytesMax
  // A bundle may repeat as many messages as it adds, and 256 more, which no honest relay does.
  const messages = 2 * outboxWindow + (byzantine === 'none' ? 0 : 256)
  return batchBytesMax + 256 + 3_072 + 96 * (evm ? MESSAGES_PER_BUNDLE_MAX : messages)
}
