import type { ConditionUpdate } from './conditions.ts'
import type { FaultStep } from './fault-plan.ts'
import type { ShardPlan } from './shard-plan.ts'

/**
 * The steps on validators of these parts: the others of a shard that is spread are out of reach,
 * wherever they run.
 */
export function stepsHere(
  steps: readonly FaultStep[],
  parts: readonly ShardPlan[],
): readonly FaultStep[] {
  const ordinals = new Map(parts.map((part) => [part.shard, part.ordinals]))
  return steps.filter(({ target }) => {
    const here = ordinals.get(target.shard)
    if (here === undefined) return false
    return target.validator >= here.start && target.validator < here.start + here.count
  })
}

/** A Fault whose testnet has no validator in its cluster waits for one. */
export function noValidatorsHere(testnet: string): ConditionUpdate {
  return {
    type: 'Succeeded',
    status: 'Unknown',
    reason: 'NoValidatorsHere',
    message:
      `No validator of testnet "${testnet}" runs in this cluster, and a Fault affects only its own cluster: ` +
      'create it in the cluster where they run. It begins if validators appear here within ten minutes.',
  }
}

/** The condition of a Fault that no member has picked up; a hub injects none. */
export const NO_MEMBER: ConditionUpdate = {
  type: 'Succeeded',
  status: 'Unknown',
  reason: 'NoMember',
  message:
    'No operator with the member role is running in this cluster, so the Fault is not injected. Create it in the cluster where ' +
    'the validators run; if that is this one, upgrade the chart here with --set role=both. It begins by itself if that is done within ten minutes.',
}
