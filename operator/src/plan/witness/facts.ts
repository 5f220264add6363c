import type { ResultFact } from '@shardnet/load-generator'
import { type ClusterPrice, OBSERVED_MAX, type ObservedFact } from '../../api/observations.ts'
import { exactMoment } from '../faults/fault-order.ts'
import {
  bounded,
  type Census,
  witnessedClusterName,
  type Sight,
  manifestValueText,
} from './sight.ts'

/** The name of the fact with the digests that the validators' pods report. */
export const DIGEST = 'image digest'
const UNKNOWN = 'unknown'

type Counted = Exclude<Census, { readonly problem: string }>

/** Adds the facts of an observation that are new or have changed. */
export function factsAfter(known: readonly ObservedFact[], sight: Sight): ObservedFact[] {
  const last = new Map(known.map(({ name, value }) => [name, value]))
  // While pods come and go, so do their machines: that is no other setup.
  const ofPods = podFacts(sight).filter(({ name }) => !last.has(name) || isWhole(sight))
  const news = [...setFacts(sight), ...ofPods]
    .map(({ name, value }) => ({ name, value: bounded(value, OBSERVED_MAX.value) }))
    .filter(({ name, value }) => last.get(name) !== value)
    .map((fact) => ({ ...fact, since: exactMoment(sight.nowMs) }))
  return [...known, ...news].slice(0, OBSERVED_MAX.facts)
}

/** The facts of a run that ended at `endMs`; one that changed has its values in their order. */
export function factsUntil(facts: readonly ObservedFact[], endMs: number): readonly ResultFact[] {
  return [...Map.groupBy(facts, ({ name }) => name)].map(([name, all]) => {
    const values = all.filter(({ since }) => Date.parse(since) <= endMs).map(({ value }) => value)
    const late = `${all[0]?.value} (seen only after the run)`
    return { name, value: values.length === 0 ? late : values.join(', then ') }
  })
}

/** What the Shards were told to run, which an edit of the Testnet may not have reached yet. */
function setFacts({ sets, clusters, spec }: Sight): readonly ResultFact[] {
  const [first] = sets
  if (first === undefined) return []
  const each = (of: (set: Sight['sets'][number]) => unknown) =>
    distinct(sets.map(of).map(manifestValueText))
  const facts = {
    image: each(({ plan, status }) => plan.image ?? status.defaultImage ?? UNKNOWN),
    clusters: clusters.map(placeText).join('; '),
    placement: `spread ${spec.placement.spread}: ${clusters.map(({ name }) => shareText(name, sets)).join('; ')}`,
    requests: each(({ plan }) => plan.resources.requests),
    limits: each(({ plan }) => plan.resources.limits),
    storage: each(
      ({ plan: { storage } }) => `${storage.size}, ${storage.className ?? 'default class'}`,
    ),
    'price per hour': byCluster(clusters, ({ pricePerHour }) =>
      pricePerHour === undefined
        ? `${UNKNOWN} (no Cluster with spec.pricePerHour)`
        : `$${pricePerHour}`,
    ),
    keys: first.plan.network.keys ?? 'Dealer',
    ...first.plan.network.protocol,
  }
  return Object.entries(facts).map(([name, value]) => ({ name, value: String(value) }))
}

function placeText({ name, cloud, region }: ClusterPrice): string {
  return name === ''
    ? witnessedClusterName(name)
    : `${name} (${cloud}, ${region || 'no region named'})`
}

function shareText(cluster: string, sets: Sight['sets']): string {
  const here = sets.filter(({ plan }) => (plan.cluster ?? '') === cluster)
  const validators = here.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const shards = here.length === 1 ? `shard ${here[0]?.plan.shard}` : `${here.length} shards`
  return `${validators} validators of ${shards} in ${witnessedClusterName(cluster)}`
}

function podFacts({ censuses, clusters }: Sight): readonly ResultFact[] {
  if (censuses === null || clusters.length === 0) return []
  const each = (of: (census: Counted) => string): string =>
    byCluster(clusters, ({ name }) => {
      const census = censuses.get(name)
      return census === undefined || 'problem' in census ? `${UNKNOWN} (not seen)` : of(census)
    })
  const digests = [...censuses.values()].flatMap((census) =>
    'problem' in census ? [] : [...census.pods.values()].flatMap(({ digest }) => digest ?? []),
  )
  return [
    { name: DIGEST, value: distinct(digests) || `${UNKNOWN} (no pod reported one)` },
    { name: 'Kubernetes', value: each(({ version }) => version ?? UNKNOWN) },
    { name: 'machines', value: each(machinesText) },
  ]
}

function machinesText({ machines }: Counted): string {
  const texts = machines.map((machine) =>
    machine === null
      ? `${UNKNOWN} type (nodes are read with the chart value gateways=true)`
      : `${machine.text}${machine.region === null ? '' : ` in ${machine.region}`}`,
  )
  const groups = [...Map.groupBy(texts.sort(), (text) => text)]
  return groups.map(([text, { length }]) => `${length} x ${text}`).join(', ') || 'none'
}

/** Every cluster was seen, and every validator's container has begun. */
function isWhole({ censuses, sets }: Sight): boolean {
  const begun = [...(censuses?.values() ?? [])].flatMap((census) =>
    'problem' in census ? [] : [...census.pods.values()].filter(({ digest }) => digest !== null),
  )
  return begun.length >= sets.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
}

function byCluster(clusters: readonly ClusterPrice[], of: (each: ClusterPrice) => string): string {
  return clusters
    .map((each) =>
      clusters.length === 1 ? of(each) : `${witnessedClusterName(each.name)}: ${of(each)}`,
    )
    .join('; ')
}

function distinct(texts: readonly string[]): string {
  return [...new Set(texts)].sort().join(' and ')
}
