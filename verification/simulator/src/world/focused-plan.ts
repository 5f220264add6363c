import type { FaultKind } from '../faults/fault-plan.ts'
import { NO_DEALS } from './deal-plan.ts'
import { NO_EPOCHS } from './epoch-plan.ts'
import { HEALTHY_NETWORK } from './network-plan.ts'
import { drawWorldPlan, type ByzantineKind, type WorldPlan } from './world-plan.ts'

/** The only things that go wrong in a world. */
export interface Focus {
  readonly faults: readonly FaultKind[]
  readonly byzantine?: ByzantineKind
  /** Two shards whose clients mostly make deals, with little capacity for them. */
  readonly hasDeals?: boolean
}

/** One busy shard of four with short epochs: what takes drawn worlds many seeds happens in each. */
export function drawFocusedPlan(seed: number, focus: Focus): WorldPlan {
  const { faults, byzantine = 'none' } = focus
  const shape = { shards: 1, size: 4, accountsPerShard: 12, targetHeight: 10 }
  const plan = drawWorldPlan(seed, { kind: 'liveness', deals: NO_DEALS, ...shape })
  const focused: WorldPlan = {
    ...plan,
    epochs: { ...NO_EPOCHS, epochBlocks: 2, partsMax: 1, pieceBytes: 200 },
    load: { ...plan.load, pauseMs: 700, cellShare: 0.3, silentFromMs: null },
    network: HEALTHY_NETWORK,
    faults: new Map(faults.map((kind) => [kind, 3_000])),
    byzantine,
    faultPhaseMs: 20_000,
    isFrozen: false,
    hasTableFilling: false,
    hasRogueKey: false,
  }
  return focus.hasDeals === true ? withDeals(focused) : focused
}

function withDeals(plan: WorldPlan): WorldPlan {
  const isNarrow = plan.seed % 2 === 0
  return {
    ...plan,
    shards: 2,
    balance: 1_000_000,
    accountsSpare: 1_000,
    outboxWindow: isNarrow ? 4 : 64,
    deals: {
      ...NO_DEALS,
      share: 0.7,
      oddShare: 0.6,
      isReplayed: true,
      escrowsMax: isNarrow ? 3 : NO_DEALS.escrowsMax,
    },
    epochs: { ...plan.epochs, epochBlocks: 6 },
    load: { ...plan.load, pauseMs: 400, transfersMax: 4 },
    checkpointMs: 500,
    faultPhaseMs: plan.faults.size === 0 ? 4_000 : 10_000,
  }
}
