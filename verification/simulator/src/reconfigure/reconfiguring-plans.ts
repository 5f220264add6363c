import { Random } from '@shardnet/protocol/primitives'
import { drawReshardingWorld } from '../reshard/generation-plans.ts'
import { drawEpochPlan } from '../world/epoch-plan.ts'
import { drawWorldPlan, type WorldPlan } from '../world/world-plan.ts'

const RESHARD_SHARE = 0.2
const LOSING_KEYS_SHARE = 0.4
/** Shards and sizes, as often as they are drawn. At 7 a wiped validator meets a Byzantine one. */
const SHAPES = [
  ...Array.from({ length: 12 }, () => ({ shards: 2, size: 4 })),
  { shards: 1, size: 4 },
  { shards: 3, size: 4 },
  { shards: 3, size: 4 },
  { shards: 2, size: 7 },
]

/** At 7 a committee has a dead member beside one whose key is replaced. */
const DYING_SHAPES = [
  ...Array.from({ length: 4 }, () => ({ shards: 2, size: 4 })),
  { shards: 3, size: 4 },
  { shards: 4, size: 4 },
  { shards: 1, size: 7 },
  { shards: 2, size: 7 },
]

/** A world whose validators move, with the faults and clients that its seed draws anyway. */
export function drawReconfiguringWorld(seed: number): WorldPlan {
  const plan = drawMovingWorld(seed)
  const random = new Random(seed, 'lost keys')
  if (!random.chance(LOSING_KEYS_SHARE)) return plan
  const faults = new Map(plan.faults).set('wipe', random.pick([1_000, 3_000]))
  return { ...plan, isLosingKeys: true, faults }
}

/**
 * A world without moves that replaces keys. After the faults that its seed draws anyway, f members
 * of every shard die at once, and all others have to make progress while the dead stay dead.
 */
export function drawDyingWorld(seed: number): WorldPlan {
  const random = new Random(seed, 'dying world')
  // A validator that has lost only its log votes again in the next epoch.
  const epochs = { ...drawEpochPlan(random), epochBlocks: random.pick([2, 5, 20]) }
  const fixed = { kind: 'liveness', isFrozen: true, epochs, targetHeight: 10 } as const
  const plan = drawWorldPlan(seed, { ...random.pick(DYING_SHAPES), ...fixed })
  const faults = new Map(plan.faults)
  if (random.chance(LOSING_KEYS_SHARE)) faults.set('wipe', 3_000)
  const lostKeysShare = random.pick([0, 0.5, 0.5, 1])
  const changes = { faults, faultPhaseMs: plan.faultPhaseMs / 3, isLosingKeys: true, lostKeysShare }
  return reconfiguring({ ...plan, ...changes }, 0)
}

function drawMovingWorld(seed: number): WorldPlan {
  const random = new Random(seed, 'reconfiguring world')
  const everyMs = random.pick([1_000, 2_000, 4_000])
  const drawn = random.chance(RESHARD_SHARE) ? drawReshardingWorld(seed) : null
  // A drain that waits for a reconfiguration cannot be timed.
  if (drawn !== null && drawn.reshard?.ending !== 'timed') return reconfiguring(drawn, 1_000)
  const epochs = { ...drawEpochPlan(random), epochBlocks: random.pick([2, 5, 20, 1_000]) }
  const plan = drawWorldPlan(seed, { ...random.pick(SHAPES), epochs, targetHeight: 10 })
  return reconfiguring({ ...plan, faultPhaseMs: plan.faultPhaseMs / 2 }, everyMs)
}

/** Turns reconfiguration on, and leaves out the attacks and faults that assume fixed seats. */
export function reconfiguring(plan: WorldPlan, reconfigureEveryMs: number): WorldPlan {
  return {
    ...plan,
    reconfigureEveryMs,
    deals: { ...plan.deals, isReplayed: false },
    faults: new Map([...plan.faults].filter(([kind]) => kind !== 'restored folder')),
    isForwarding: false,
    hasTableFilling: false,
    hasRogueKey: false,
  }
}
