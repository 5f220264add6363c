import type { FaultKind } from '../faults/fault-plan.ts'
import { NO_EPOCHS } from './epoch-plan.ts'
import { HEALTHY_NETWORK } from './network-plan.ts'
import { drawWorldPlan, type LiarKind, type WorldPlan } from './world-plan.ts'

/** The only things that go wrong in a world. */
export interface Focus {
  readonly faults: readonly FaultKind[]
  readonly liars?: LiarKind
}

/** One busy shard of four with short epochs: what takes drawn worlds many seeds happens in each. */
export function drawFocusedPlan(seed: number, { faults, liars = 'none' }: Focus): WorldPlan {
  const shape = { shards: 1, size: 4, accountsPerShard: 12, heightsAim: 10 }
  const plan = drawWorldPlan(seed, { kind: 'liveness', ...shape })
  return {
    ...plan,
    epochs: { ...NO_EPOCHS, epochBlocks: 2, partsMax: 1, pieceBytes: 200 },
    load: { ...plan.load, pauseMs: 700, cellShare: 0.3, silentFromMs: null },
    network: HEALTHY_NETWORK,
    faults: new Map(faults.map((kind) => [kind, 3_000])),
    liars,
    stormMs: 20_000,
    isFrozen: false,
    isCrowded: false,
    isFounded: false,
  }
}
