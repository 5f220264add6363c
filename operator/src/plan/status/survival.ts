/**
 * States which single loss every shard survives: that of a machine, a zone or a cluster. One rule
 * serves all three. A shard goes on if the lost place has at most f of its validators. Where seats
 * are drawn, any validators may come to share a shard, so the whole network counts as one.
 */
import { PLACES_MAX, type ShardStatus } from '../../api/testnet-status.ts'
import { countTolerated, hasDrawnSeats } from '../network/network-plan.ts'
import type { ReportedShard } from './status-snapshot.ts'

const KINDS = ['machine', 'zone', 'cluster'] as const
const ZONES_UNKNOWN =
  'To tell whether it survives the loss of a zone, the operator needs the chart value exposeValidators=true, and nodes need the label topology.kubernetes.io/zone.'
type Kind = (typeof KINDS)[number]
type Place = NonNullable<ShardStatus['machines']>[number]

/**
 * Whether every shard survives the loss of any one machine, zone or cluster, and else the place
 * whose loss stops a shard.
 */
export type Survival = 'yes' | 'unknown' | (Place & { readonly shard: number | null })

/**
 * Counts the validators in each machine or zone, the fullest first; undefined if the place of a
 * validator is unknown.
 */
export function countValidatorsPerPlace(
  names: readonly (string | undefined)[],
): Place[] | undefined {
  const known = names.filter((name) => name !== undefined)
  if (known.length < names.length) return undefined
  return [...Map.groupBy(known.toSorted(), (name) => name)]
    .map(([name, validators]) => ({ name, validators: validators.length }))
    .sort((one, other) => other.validators - one.validators)
    .slice(0, PLACES_MAX)
}

/**
 * Judges whether every shard of a generation survives the loss of one machine, one zone and one
 * cluster; null without Shards.
 */
export function judgeOutageSurvival(
  parts: readonly ReportedShard[],
): Record<Kind, Survival> | null {
  const network = parts[0]?.plan.network
  if (network === undefined) return null
  const groups = Map.groupBy(parts, ({ plan }) => (hasDrawnSeats(network) ? null : plan.shard))
  const placed = parts.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const isComplete = placed === network.shards * network.validatorsPerShard
  const f = countTolerated(network)
  const judge = (kind: Kind): Survival => {
    let survival: Survival = isComplete ? 'yes' : 'unknown'
    for (const [shard, group] of groups) {
      const { fullest, most } = findFullest(group, kind)
      if (fullest !== undefined && fullest.validators > f) return { ...fullest, shard }
      if (most > f) survival = 'unknown'
    }
    return survival
  }
  return { machine: judge('machine'), zone: judge('zone'), cluster: judge('cluster') }
}

/**
 * Finds the machine, zone or cluster with the most validators of these Shards, and an upper bound
 * that also allows for the places that their statuses do not list.
 */
function findFullest(group: readonly ReportedShard[], kind: Kind) {
  const totals = new Map<string, Place>()
  let unlisted = 0
  for (const { plan, status } of group) {
    const { count } = plan.ordinals
    const cluster = [{ name: plan.cluster ?? '', validators: count }]
    const places = { machine: status.machines, zone: status.zones, cluster }[kind] ?? []
    for (const { name, validators } of places) {
      // Clusters may share a zone, but no machine.
      const key = kind === 'zone' ? name : `${plan.cluster} ${name}`
      totals.set(key, { name, validators: validators + (totals.get(key)?.validators ?? 0) })
    }
    const rest = count - places.reduce((sum, { validators }) => sum + validators, 0)
    unlisted += Math.min(rest, places.at(-1)?.validators ?? rest)
  }
  const [fullest] = [...totals.values()].sort((one, other) => other.validators - one.validators)
  const listed = fullest?.validators ?? 0
  // Within one part, a place that is not listed has no more than the last one that is.
  return { fullest, most: group.length === 1 ? Math.max(listed, unlisted) : listed + unlisted }
}

/** The field `survives` of a Testnet, such as `machine: yes, zone: unknown, cluster: no`. */
export function summariseOutageSurvival(survival: Record<Kind, Survival>): string {
  const answer = (each: Survival): string => (typeof each === 'string' ? each : 'no')
  return KINDS.map((kind) => `${kind}: ${answer(survival[kind])}`).join(', ')
}

/** The warning that the loss of one machine would stop a shard; null if that is not known. */
export function warnOfFatalMachineLoss(parts: readonly ReportedShard[]): string | null {
  const machine = judgeOutageSurvival(parts)?.machine ?? 'unknown'
  if (typeof machine === 'string') return null
  const f = countTolerated(parts[0]?.plan.network ?? { validatorsPerShard: 0 })
  const effect =
    machine.shard === null
      ? `could stop a shard: it has ${machine.validators} validators that may be drawn into one`
      : `would stop shard ${machine.shard}: it has ${machine.validators} of its validators`
  return `The loss of node ${machine.name} ${effect}, and at most ${f} may fail.`
}

/** The advice on what a testnet survives: a fatal machine, and how to learn about its zones. */
export function adviseOnSurvival(parts: readonly ReportedShard[]): readonly string[] {
  const lacksZones = parts.some(({ status }) => status.machines && !status.zones)
  const zones = lacksZones && judgeOutageSurvival(parts)?.zone === 'unknown' ? ZONES_UNKNOWN : null
  return [warnOfFatalMachineLoss(parts), zones].filter((each) => each !== null)
}
