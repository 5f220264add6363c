/**
 * What the hub records of a testnet under load. It turns Shards and pods into an observation for
 * the timeline, and keeps beside it what only clusters have: what ran where, and at which price.
 */
import type { LoadFigures, ResultFact } from '@shardnet/load-generator'
import {
  costSectionOf,
  estimatedTraffic,
  type MachineGroup,
  priced,
} from '@shardnet/load-generator/cost'
import {
  type ClusterPrice,
  type Observations,
  OBSERVED_MAX,
  type ObservedEvent,
  type ObservedFact,
} from '../../api/observations.ts'
import type { ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import { exactMoment } from '../faults/fault-order.ts'
import { partOf } from '../faults/fault-plan.ts'
import { clusterText } from '../faults/fault-words.ts'
import type { Part } from '../network/placement.ts'
import { type ShardPlan, validatorsOf } from '../network/shard-plan.ts'
import {
  bounded,
  manifestValueText,
  type Observation,
  type SeenValidator,
  timelineAfter,
} from './timeline.ts'

/** One look of the hub at a testnet. `revision` is the Testnet's `metadata.generation`. */
export interface ClusterSight extends Omit<Observation, 'generation' | 'validators' | 'current'> {
  readonly status: TestnetStatus
  /** The Shards of the network that serves. */
  readonly sets: readonly { readonly plan: ShardPlan; readonly status: ShardStatus }[]
  /** The clusters of these Shards; the hub's own has an empty name unless a Cluster names it. */
  readonly clusters: readonly ClusterPrice[]
  /** The pods by cluster name; null if this observation did not list them. */
  readonly censuses: ReadonlyMap<string, Census> | null
}

/** The validators' pods in one cluster and their machines, or why they could not be seen. */
export type Census =
  | { readonly problem: string }
  | {
      readonly version: string | null
      readonly pods: ReadonlyMap<string, SeenPod>
      /** One for each node that has a pod; null where nodes cannot be read. */
      readonly machines: readonly (Machine | null)[]
    }

export interface SeenPod {
  readonly createdMs: number
  /** Whether it is being deleted or evicted, or its machine has stopped answering. */
  readonly isDisplaced?: boolean
  readonly isReady: boolean
  /** When `isReady` last changed; null where the pod does not say. */
  readonly changedMs: number | null
  /** The last end of its container; `isByMachine` if an eviction or a reboot caused it. */
  readonly lastEnd: {
    readonly atMs: number
    readonly reason: string
    readonly isByMachine?: boolean
  } | null
  readonly digest: string | null
}

export interface Machine {
  /** Its instance type, processors and memory. */
  readonly text: string
  readonly region: string | null
}

type Counted = Exclude<Census, { readonly problem: string }>

/** The name of the fact with the digests that the validators' pods report. */
const DIGEST = 'image digest'
const UNKNOWN = 'unknown'
/** The time over which a validator averages its wait for a processor. */
const CPU_WAIT_WINDOW_MS = 30_000

/** The record of a run after one more look. Pure. */
export function observationsAfter(
  before: Observations | undefined,
  sight: ClusterSight,
): Observations {
  const { censuses } = sight
  const now = exactMoment(sight.nowMs)
  const facts = factsAfter(before?.facts ?? [], sight)
  const stillUnseen = before?.events.filter(({ kind, until }) => kind === 'gap' && !until) ?? []
  const timeline = timelineAfter(before, {
    ...sight,
    generation: sight.status.generation ?? 0,
    validators: censuses && validatorsIn(sight),
    current: [
      ...(before === undefined ? [] : otherImage(before, facts.slice(before.facts.length), now)),
      ...rollout(sight),
      ...starvation(sight),
      ...(censuses === null ? stillUnseen : unseenClusters(sight)),
    ],
  })
  const podsSeenAt = censuses === null ? before?.podsSeenAt : now
  const clusters = [...sight.clusters, ...(before?.clusters ?? [])]
  return {
    ...timeline,
    facts,
    clusters: clusters.filter((each) => clusters.find(({ name }) => name === each.name) === each),
    ...(podsSeenAt === undefined ? {} : { podsSeenAt }),
  }
}

/**
 * The figures of a run with what ran where, and with its cost. Pure.
 * @param setup has further facts, and where the validators of its last network run, if known.
 */
export function withSetup(
  figures: LoadFigures,
  seen: Observations | undefined,
  setup: { readonly facts: readonly ResultFact[]; readonly parts: readonly Part[] },
): LoadFigures {
  const { configuration, startedAt, elapsedMs } = figures
  const observed = factsUntil(seen?.facts ?? [], Date.parse(startedAt) + elapsedMs)
  const facts = [...configuration.facts, ...observed, ...setup.facts]
  const cost = costOf(figures, seen?.clusters ?? [], setup.parts)
  return { ...figures, cost, configuration: { ...configuration, facts } }
}

function validatorsIn({ sets, censuses }: ClusterSight): readonly SeenValidator[] {
  // A network that drains for a resharding is meant to stop.
  const open = sets.filter(({ status }) => (status.drain?.round ?? 'open') === 'open')
  return open.flatMap(({ plan }) => {
    const census = censuses?.get(plan.cluster ?? '')
    const pods = census === undefined || 'problem' in census ? null : census.pods
    return validatorsOf(plan).map(({ name }): SeenValidator => {
      const pod = pods?.get(name)
      if (pods === null) return { name, isReady: null, changedMs: null, exits: [] }
      if (pod === undefined)
        return { name, isReady: false, isDisplaced: true, changedMs: null, exits: [] }
      const { isReady, isDisplaced = false, changedMs } = pod
      return { name, isReady, isDisplaced, changedMs, exits: listExits(pod) }
    })
  })
}

function listExits({ createdMs, lastEnd }: SeenPod): SeenValidator['exits'] {
  const replaced = {
    kind: 'eviction',
    atMs: createdMs,
    text: 'lost its pod and got a new one',
  } as const
  if (lastEnd === null) return [replaced]
  const { atMs, reason, isByMachine } = lastEnd
  const end = isByMachine
    ? ({ kind: 'eviction', atMs, text: `was evicted or lost its machine (${reason})` } as const)
    : ({ kind: 'restart', atMs, text: `exited (${reason}) and was restarted` } as const)
  return [replaced, end]
}

/** The deviation that pods run a new image digest, which a tag can cause without an edit. */
function otherImage(
  { facts, podsSeenAt, since }: Observations,
  news: readonly ObservedFact[],
  until: string,
): readonly ObservedEvent[] {
  const digestsIn = (some: readonly ObservedFact[]): readonly string[] =>
    some.flatMap(({ name, value }) => (name === DIGEST && value.match(/sha256:\w+/g)) || [])
  const known = digestsIn(facts)
  const other = digestsIn(news).find((digest) => !known.includes(digest))
  if (known.length === 0 || other === undefined) return []
  const text = `Validators changed to another image, ${other}`
  const from = podsSeenAt ?? since
  return [{ kind: 'edit', subject: DIGEST, from, until, text, deviation: true }]
}

function rollout({ status, nowMs }: ClusterSight): readonly ObservedEvent[] {
  const progressing = status.conditions?.find(({ type }) => type === 'Progressing')
  if (progressing?.reason !== 'RollingOut') return []
  const text = 'A rolling update replaced validators'
  return [{ kind: 'note', subject: 'rollout', from: exactMoment(nowMs), text }]
}

/** The event for a lack of CPU, which a generator misses when starved validators answer late. */
function starvation({ sets }: ClusterSight): readonly ObservedEvent[] {
  const observedTime = sets.find(({ status }) => status.cpuWaitPercent !== undefined)?.status
    .observedTime
  if (observedTime === undefined) return []
  const from = exactMoment(Date.parse(observedTime) - CPU_WAIT_WINDOW_MS)
  const advice = 'raise spec.resources.requests.cpu and any limits.cpu of the Testnet'
  const text = `Validators were short of CPU and mostly waited for a processor; ${advice}`
  return [{ kind: 'note', subject: 'cpu', from, text }]
}

function unseenClusters({ censuses, nowMs }: ClusterSight): readonly ObservedEvent[] {
  return [...(censuses ?? [])].flatMap(([name, census]): readonly ObservedEvent[] => {
    if (!('problem' in census)) return []
    const text = `The operator did not see the pods of ${clusterText(name)}: ${census.problem}`
    return [{ kind: 'gap', subject: `cluster ${name}`, from: exactMoment(nowMs), text }]
  })
}

/** Adds the facts of an observation that are new or have changed. */
function factsAfter(known: readonly ObservedFact[], sight: ClusterSight): ObservedFact[] {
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
function factsUntil(facts: readonly ObservedFact[], endMs: number): readonly ResultFact[] {
  return [...Map.groupBy(facts, ({ name }) => name)].map(([name, all]) => {
    const values = all.filter(({ since }) => Date.parse(since) <= endMs).map(({ value }) => value)
    const late = `${all[0]?.value} (seen only after the run)`
    return { name, value: values.length === 0 ? late : values.join(', then ') }
  })
}

/** What the Shards were told to run, which an edit of the Testnet may not have reached yet. */
function setFacts({ sets, clusters, spec }: ClusterSight): readonly ResultFact[] {
  const [first] = sets
  if (first === undefined) return []
  const each = (of: (set: ClusterSight['sets'][number]) => unknown) =>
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
  return name === '' ? clusterText(name) : `${name} (${cloud}, ${region || 'no region named'})`
}

function shareText(cluster: string, sets: ClusterSight['sets']): string {
  const here = sets.filter(({ plan }) => (plan.cluster ?? '') === cluster)
  const validators = here.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const shards = here.length === 1 ? `shard ${here[0]?.plan.shard}` : `${here.length} shards`
  return `${validators} validators of ${shards} in ${clusterText(cluster)}`
}

function podFacts({ censuses, clusters }: ClusterSight): readonly ResultFact[] {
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
      ? `${UNKNOWN} type (nodes are read with the chart value exposeValidators=true)`
      : `${machine.text}${machine.region === null ? '' : ` in ${machine.region}`}`,
  )
  const groups = [...Map.groupBy(texts.sort(), (text) => text)]
  return groups.map(([text, { length }]) => `${length} x ${text}`).join(', ') || 'none'
}

/** Every cluster was seen, and every validator's container has begun. */
function isWhole({ censuses, sets }: ClusterSight): boolean {
  const begun = [...(censuses?.values() ?? [])].flatMap((census) =>
    'problem' in census ? [] : [...census.pods.values()].filter(({ digest }) => digest !== null),
  )
  return begun.length >= sets.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
}

function byCluster(clusters: readonly ClusterPrice[], of: (each: ClusterPrice) => string): string {
  return clusters
    .map((each) => (clusters.length === 1 ? of(each) : `${clusterText(each.name)}: ${of(each)}`))
    .join('; ')
}

function distinct(texts: readonly string[]): string {
  return [...new Set(texts)].sort().join(' and ')
}

/** The cost of a run by the Clusters' own prices; null if none has one. */
function costOf(
  { elapsedMs, counts, counting, configuration }: LoadFigures,
  clusters: readonly ClusterPrice[],
  parts: readonly Part[],
): LoadFigures['cost'] {
  const machines = clusters.flatMap(({ name, cloud, region, pricePerHour }): MachineGroup[] => {
    if (pricePerHour === undefined) return []
    const whole = { machineType: 'whole cluster', purchase: 'onDemand', count: 1 } as const
    return [
      {
        place: name,
        cloud,
        region,
        ...whole,
        diskGigabytes: 0,
        pricePerHour: Number(pricePerHour),
      },
    ]
  })
  if (machines.length === 0) return null
  const { committed, committedCrossShard } = counts
  const byShard = Map.groupBy(parts, ({ shard }) => shard)
  const traffic = estimatedTraffic({
    ...{ shards: configuration.shards, validatorsPerShard: configuration.validatorsPerShard },
    placeOf: (shard, validator) =>
      partOf(byShard.get(shard) ?? [], { shard, validator })?.cluster ?? '',
    committed,
    transactionBytes: counting.clientBytesPerTransaction ?? 0,
    crossShard: committed === 0 ? 0 : committedCrossShard / committed,
  })
  const cost = costSectionOf(null, priced({ machines, traffic, runMs: elapsedMs, committed }), null)
  const unpriced = clusters.filter(({ pricePerHour }) => pricePerHour === undefined)
  const notes = [
    'Each Cluster counts with its whole spec.pricePerHour for the whole run, whatever else runs there.',
    ...unpriced.map(
      ({ name }) => `The price of ${clusterText(name)} is unknown, and not in these figures.`,
    ),
  ]
  return cost && { ...cost, notes: [...notes, ...cost.notes] }
}
