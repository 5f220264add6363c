import type { Timing } from '@shardnet/protocol/consensus'
import { ESCROWS_MAX } from '@shardnet/protocol/ledger'
import { must, Random } from '@shardnet/protocol/primitives'
import { drawDealPlan } from '../world/deal-plan.ts'
import { drawEpochPlan, NO_EPOCHS } from '../world/epoch-plan.ts'
import { UNEVEN_EPOCH_BLOCKS_MIN } from '../world/lasting-plan.ts'
import { HEALTHY_NETWORK } from '../world/network-plan.ts'
import { drawReshardPlan, type ReshardPlan, type SuccessorShape } from '../world/reshard-plan.ts'
import { drawWorldPlan, type WorldPlan } from '../world/world-plan.ts'

/** No world gets so high: only a drain ends such an epoch. */
const LONG_EPOCH = 1_000
const TIMED_SHARE = 0.08
const MANY_ESCROWS_SHARE = 0.04
/** Longer than in other worlds: a drain waits for resends, and idle blocks add nothing to it. */
const IDLE_INTERVALS_MS = [1_000, 2_000, 3_000]
const IDLE_INTERVAL_OF_TIMED_MS = 30_000
const WINDOWS = [1, 2, 4, 16, 16_384]

/**
 * The first generation of a seed that reshards. It has the faults and Byzantine validators that
 * the seed draws anyway, with a short and busy life, so that the stop meets money in flight.
 */
export function drawReshardingWorld(seed: number): WorldPlan {
  const random = new Random(seed, 'resharding world')
  const epochs = {
    ...drawEpochPlan(random),
    epochBlocks: random.pick([3, 5, 10, 20, LONG_EPOCH, LONG_EPOCH]),
  }
  const shards = random.pick([1, 1, 1, 2, 2, 2, 2, 2, 2, 2, 3, 3])
  const size = shards === 1 && random.chance(0.2) ? 7 : 4
  const drawn = drawWorldPlan(seed, { kind: 'liveness', shards, size, epochs })
  const { accountsPerShard: accounts } = drawn
  const faultPhaseMs = random.between(1_500, 4_000)
  const plan: WorldPlan = {
    ...drawn,
    timing: withIdleInterval(drawn.timing, random.pick(IDLE_INTERVALS_MS)),
    // Around what two shards need in one.
    accountsSpare: random.pick([1, 4, accounts + 2, accounts + 3, 1_000, 1_000]),
    balance: random.pick([1_000, 1_000_000]),
    outboxWindow: random.pick(WINDOWS),
    load: {
      ...drawn.load,
      pauseMs: random.pick([500, 1_000]),
      transfersMax: random.pick([3, 8]),
      crossShare: random.pick([0.3, 0.9]),
      cellShare: 0.3,
      silentFromMs: null,
    },
    // Twice as often, because the fault phase is short.
    faults: new Map([...drawn.faults].map(([kind, pauseMs]) => [kind, pauseMs / 2])),
    faultPhaseMs,
    targetHeight: 4,
    isFrozen: random.chance(0.25),
    hasTableFilling: false,
    hasRogueKey: false,
    isForwarding: random.chance(0.3),
    reshard: drawReshardPlan(random, faultPhaseMs),
  }
  if (random.chance(TIMED_SHARE)) return timed(random.chance(0.3) ? withManyEscrows(plan) : plan)
  return random.chance(MANY_ESCROWS_SHARE) ? withManyEscrows(plan) : plan
}

/** A successor has the clients, faults and kind of Byzantine validators of its predecessor. */
export function successorPlanOf(plan: WorldPlan, shape: SuccessorShape): WorldPlan {
  const { reshard, ...rest } = plan
  const { seed, shards, size } = shape
  const random = new Random(seed, 'successor')
  const next = reshard?.next
  const timing = withIdleInterval(plan.timing, random.pick(IDLE_INTERVALS_MS))
  const outboxWindow = random.pick(WINDOWS)
  // A wiped validator votes again from the next epoch on.
  const epochBlocks = plan.lasting?.network.isUneven
    ? UNEVEN_EPOCH_BLOCKS_MIN
    : random.pick([3, 3, 5])
  return {
    ...rest,
    seed,
    shards,
    size,
    timing,
    outboxWindow,
    epochs: { ...plan.epochs, epochBlocks },
    load: { ...plan.load, pauseMs: 1_000 * shards, silentFromMs: null },
    isFrozen: plan.isFrozen && random.chance(0.3),
    ...(next && { reshard: next }),
  }
}

/** The only things that happen in a directed world. */
export interface ReshardFocus extends Partial<Omit<ReshardPlan, 'successors'>> {
  /** Shards of the world, and of its successor. */
  readonly shards: readonly [number, number]
  readonly world?: Partial<WorldPlan>
}

/**
 * Four busy validators a shard and no faults: what takes drawn worlds many seeds happens in each.
 */
export function drawDirectedWorld(seed: number, focus: ReshardFocus): WorldPlan {
  const { shards, world, ...changes } = focus
  const drawn = drawReshardingWorld(seed)
  const plan: WorldPlan = {
    ...quiet(drawn),
    shards: shards[0],
    size: 4,
    timing: drawWorldPlan(seed).timing,
    epochs: { ...NO_EPOCHS, epochBlocks: 4 },
    accountsPerShard: 6,
    accountsSpare: 1_000,
    balance: 1_000_000,
    outboxWindow: 64,
    deals: { ...drawDealPlan(new Random(seed, 'deal plan')), share: 0.4, oddShare: 0.6 },
    load: { ...drawn.load, pauseMs: 200, transfersMax: 4, crossShare: 0.7, silentFromMs: null },
    faultPhaseMs: 5_000,
    isForwarding: false,
    ...world,
    reshard: {
      successors: [{ seed: new Random(seed, 'directed').uint32(), shards: shards[1], size: 4 }],
      beginMs: 1_000,
      cancels: [],
      ending: 'plain',
      hasManyEscrows: false,
      ...changes,
    },
  }
  const filled = changes.hasManyEscrows === true ? withManyEscrows(plan) : plan
  return changes.ending === 'timed' ? timed(filled) : filled
}

function withIdleInterval(timing: Timing, idleBlockIntervalMs: number): Timing {
  const viewTimeoutMs = timing.viewTimeoutMs - timing.idleBlockIntervalMs + idleBlockIntervalMs
  return { ...timing, idleBlockIntervalMs, viewTimeoutMs }
}

function quiet(plan: WorldPlan): WorldPlan {
  const speed = { syncMs: 1, executeMs: 1 }
  const healthy = { network: HEALTHY_NETWORK, faults: new Map(), isFrozen: false }
  return { ...plan, ...speed, ...healthy, byzantine: 'none' }
}

/** Clients have fallen silent before the request, and the next idle block is far away. */
function timed(plan: WorldPlan): WorldPlan {
  return {
    ...quiet(plan),
    timing: withIdleInterval(plan.timing, IDLE_INTERVAL_OF_TIMED_MS),
    epochs: { ...NO_EPOCHS, epochBlocks: LONG_EPOCH },
    load: { ...plan.load, silentFromMs: plan.faultPhaseMs / 2 },
    reshard: { ...must(plan.reshard, 'it reshards'), beginMs: Infinity, ending: 'timed' },
  }
}

function withManyEscrows(plan: WorldPlan): WorldPlan {
  return {
    ...plan,
    balance: 1_000_000,
    batchBytesMax: 65_536,
    segmentBytesMax: 1_048_576,
    deals: { ...plan.deals, escrowsMax: ESCROWS_MAX },
    reshard: { ...must(plan.reshard, 'it reshards'), hasManyEscrows: true },
  }
}
