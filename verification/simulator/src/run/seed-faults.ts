import type { FaultName } from '@shardnet/node/config'
import { FAULT_OF } from '../faults/fault-plan.ts'
import { NO_DEALS } from '../world/deal-plan.ts'
import type { NetworkPlan } from '../world/network-plan.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import { planOfSeed } from './seed-rule.ts'

/** Faults of the network that a world can be without, by the name on the command line. */
const NETWORK_FAULTS: Readonly<Record<string, Partial<NetworkPlan>>> = {
  drop: { dropRate: 0 },
  'heavy tail': { tailRate: 0 },
  duplicate: { duplicateRate: 0 },
  'late replay': { replayRate: 0 },
}

const VARIANTS: Readonly<Record<string, FaultName>> = {
  ...FAULT_OF,
  drop: 'loss',
  'heavy tail': 'delay',
}

/** Names that leave a variant out: its own, and that of its fault, such as `kill`. */
export function namesOf(variant: string): readonly string[] {
  const fault = VARIANTS[variant]
  return fault === undefined ? [variant] : [variant, fault]
}

/** Parts of the fault phase that a world can be without: both of them leave a quarter of it. */
const FAULT_PHASE_PARTS = ['second half of the fault phase', 'second quarter of the fault phase']
const LASTING_LINKS = 'links that never heal'
const OTHER_SHARDS = 'other shards'

/** Names of the faults that a world has, and that `--without` takes. */
export function faultsOf(plan: WorldPlan): string[] {
  const network = Object.entries(NETWORK_FAULTS).filter(([, healthy]) =>
    Object.keys(healthy).some((rate) => plan.network[rate as keyof NetworkPlan] !== 0),
  )
  const odd = plan.load.oddShare > 0 ? ['odd transfers'] : []
  const cross = plan.load.crossShare > 0 && plan.shards > 1 ? ['cross-shard transfers'] : []
  const deals = plan.deals.share > 0 ? ['deals'] : []
  const byzantine = plan.byzantine === 'none' ? [] : [plan.byzantine]
  return [
    ...plan.faults.keys(),
    ...network.map(([name]) => name),
    ...(plan.lasting ? [LASTING_LINKS] : []),
    ...odd,
    ...cross,
    ...deals,
    ...byzantine,
    ...(plan.rpcNode?.faults ?? []),
  ]
}

/** Names of what makes a seed's world large, which `--without` takes as well. */
export function partsOf(plan: WorldPlan): string[] {
  return plan.shards > 1 ? [...FAULT_PHASE_PARTS, OTHER_SHARDS] : FAULT_PHASE_PARTS
}

/** The plan of a seed, short of some faults and parts. */
export function planWithout(seed: number, without: readonly string[]): WorldPlan {
  const plan = planOfSeed(seed, without.includes('deals') ? { deals: NO_DEALS } : {})
  const isOut = (name: string) => namesOf(name).some((one) => without.includes(one))
  const healthy = Object.entries(NETWORK_FAULTS).map(([name, rates]) => (isOut(name) ? rates : {}))
  const oddShare = isOut('odd transfers') ? 0 : plan.load.oddShare
  const crossShare = isOut('cross-shard transfers') ? 0 : plan.load.crossShare
  const { lasting, rpcNode, ...healing } = plan
  return {
    ...healing,
    ...(lasting && !isOut(LASTING_LINKS) && { lasting }),
    ...(rpcNode && { rpcNode: { ...rpcNode, faults: rpcNode.faults.filter((it) => !isOut(it)) } }),
    shards: isOut(OTHER_SHARDS) ? 1 : plan.shards,
    faultPhaseMs: plan.faultPhaseMs / 2 ** FAULT_PHASE_PARTS.filter(isOut).length,
    faults: new Map([...plan.faults].filter(([kind]) => !isOut(kind))),
    network: Object.assign({ ...plan.network }, ...healthy) as NetworkPlan,
    load: { ...plan.load, oddShare, crossShare },
    byzantine: isOut(plan.byzantine) ? 'none' : plan.byzantine,
  }
}
