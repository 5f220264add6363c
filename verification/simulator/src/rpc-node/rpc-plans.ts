import { Random } from '@shardnet/protocol/primitives'
import { withContracts } from '../contracts/contract-plan.ts'
import { reconfiguring } from '../reconfigure/reconfiguring-plans.ts'
import { drawReshardingWorld } from '../reshard/generation-plans.ts'
import { drawEpochPlan, NO_EPOCHS } from '../world/epoch-plan.ts'
import type { ReshardPlan } from '../world/reshard-plan.ts'
import { RPC_FAULTS, type RpcNodePlan } from '../world/rpc-node-plan.ts'
import { drawWorldPlan, type WorldPlan } from '../world/world-plan.ts'

const KINDS = ['plain', 'plain', 'plain', 'plain', 'plain', 'reshard', 'reshard', 'moves'] as const
const CONTRACTS_SHARE = 0.8

/**
 * A small world with an RPC node. It has the validators' faults and Byzantine members of its seed,
 * and mostly short epochs, so that validators prune what an absent RPC node has missed.
 */
export function drawRpcNodeWorld(seed: number): WorldPlan {
  const random = new Random(seed, 'world with an RPC node')
  const kind = random.pick(KINDS)
  const drawn = kind === 'reshard' ? reshardingOf(seed) : plainOf(seed, kind, random)
  // An RPC node knows only the real size of a snapshot's pieces.
  const plan = { ...drawn, epochs: { ...drawn.epochs, pieceBytes: NO_EPOCHS.pieceBytes } }
  const rpcNode: RpcNodePlan = {
    faults: RPC_FAULTS.filter(() => random.chance(0.4)),
    pauseMs: random.pick([4_000, 12_000]),
    lastsMs: random.pick([1_000, 5_000, 10_000]),
    discardedMs: random.chance(0.2) ? random.between(2_000, 12_000) : 0,
    predecessorMs: random.pick([0, 3_000, 300_000]),
    historyBytes: random.pick([20_000, 2 ** 30, 2 ** 30]),
    segmentBytes: random.pick([8_000, 2 ** 26, 2 ** 26]),
    directShare: random.pick([0, 0.3]),
  }
  const chains = random.pick([1, 2])
  return { ...(random.chance(CONTRACTS_SHARE) ? withContracts(plan, { chains }) : plan), rpcNode }
}

function plainOf(seed: number, kind: 'plain' | 'moves', random: Random): WorldPlan {
  const epochs = { ...drawEpochPlan(random), epochBlocks: random.pick([3, 3, 5, 20]) }
  const shards = kind === 'moves' ? 2 : random.pick([1, 1, 2])
  const drawn = drawWorldPlan(seed, { kind: 'liveness', shards, size: 4, epochs })
  const load = { ...drawn.load, pauseMs: 1_200 * shards, silentFromMs: null }
  const plan = { ...drawn, load, faultPhaseMs: random.between(10_000, 25_000) }
  return kind === 'moves' ? reconfiguring(plan, 5_000) : plan
}

/** The owner's cancels stay, but not the endings, which make demands of the validators alone. */
function reshardingOf(seed: number): WorldPlan {
  const plainly = ({ next, ...rest }: ReshardPlan): ReshardPlan => {
    return { ...rest, ending: 'plain', hasManyEscrows: false, ...(next && { next: plainly(next) }) }
  }
  const { reshard, lasting: _, ...plan } = drawReshardingWorld(seed)
  const { timing } = drawWorldPlan(seed)
  return { ...plan, timing, faultPhaseMs: 8_000, ...(reshard && { reshard: plainly(reshard) }) }
}
