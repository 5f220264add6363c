/**
 * The hub's record of a testnet under load. It turns Shards and pods into an observation for the
 * timeline, and also keeps the facts that only clusters have: images, machines, placement and
 * prices.
 */
import type { LoadFigures, ResultFact } from '@shardnet/load-generator'
import {
  buildCostSection,
  estimateTraffic,
  type MachineGroup,
  priceBill,
} from '@shardnet/load-generator/cost'
import {
  type ClusterPrice,
  type Observations,
  OBSERVED_MAX,
  type ObservedEvent,
  type ObservedFact,
} from '../../api/observations.ts'
import type { ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import { formatTimestampMs } from '../faults/fault-order.ts'
import { findShardPart } from '../faults/fault-plan.ts'
import { formatClusterName } from '../faults/fault-words.ts'
import type { Part } from '../network/placement.ts'
import { type ShardPlan, listShardValidators } from '../network/shard-plan.ts'
import {
  truncateWithHash,
  formatManifestValue,
  type Observation,
  extendLoadTimeline,
} from './timeline.ts'
import type { Eviction } from './generator-end.ts'
import type { SeenValidator } from './transitions.ts'

/** One observation of a testnet by the hub. `revision` is the Testnet's `metadata.generation`. */
export interface ClusterObservation extends Omit<
  Observation,
  'generation' | 'validators' | 'current'
> {
  readonly status: TestnetStatus
  /** The plans and statuses of the Shards of a testnet's serving network. */
  readonly sets: readonly { readonly plan: ShardPlan; readonly status: ShardStatus }[]
  /**
   * The names and prices of the clusters that run the serving network; the hub's own has an empty
   * name unless a Cluster names it.
   */
  readonly clusters: readonly ClusterPrice[]
  /**
   * The validators' pods and machines by cluster name; null if this observation did not list them.
   */
  readonly censuses: ReadonlyMap<string, Census> | null
}

/** The validators' pods in one cluster and their machines, or why they could not be seen. */
export type Census =
  | { readonly problem: string }
  | {
      readonly version: string | null
      readonly pods: ReadonlyMap<string, SeenPod>
      /** The last eviction that was seen of each validator, by its name. */
      readonly evictions?: ReadonlyMap<string, Eviction>
      /** The node on which each validator's pod was when the pods were listed before. */
      readonly formerNodes?: ReadonlyMap<string, string>
      /**
       * The machines of the nodes that have a validator's pod; an entry is null where nodes cannot
       * be read.
       */
      readonly machines: readonly (Machine | null)[]
    }

export interface SeenPod {
  readonly createdMs: number
  /**
   * Whether a validator's pod is being deleted or evicted, or its machine has stopped answering.
   */
  readonly isDisplaced?: boolean
  readonly isReady: boolean
  /** The time at which a pod's readiness last changed; null where the pod does not say. */
  readonly changedMs: number | null
  /**
   * The time and reason of the last termination of a pod's container; `isByMachine` if an eviction
   * or a reboot caused it.
   */
  readonly lastEnd: {
    readonly atMs: number
    readonly reason: string
    readonly isByMachine?: boolean
  } | null
  readonly digest: string | null
}

export interface Machine {
  /** A machine's instance type, processors and memory, as text. */
  readonly text: string
  readonly region: string | null
}

type Counted = Exclude<Census, { readonly problem: string }>

/** The name under which a run's result lists the image digests that the validators' pods report. */
const DIGEST = 'image digest'
const UNKNOWN = 'unknown'
/** The time over which a validator averages its wait for a processor. */
const CPU_WAIT_WINDOW_MS = 30_000

/**
 * Adds one observation of a testnet's Shards and pods to the recorded events and setup facts of a
 * load test. Pure.
 */
export function recordClusterObservation(
  before: Observations | undefined,
  sight: ClusterObservation,
): Observations {
  const { censuses } = sight
  const now = formatTimestampMs(sight.nowMs)
  const facts = appendChangedFacts(before?.facts ?? [], sight)
  const stillUnseen = before?.events.filter(({ kind, until }) => kind === 'gap' && !until) ?? []
  const timeline = extendLoadTimeline(before, {
    ...sight,
    generation: sight.status.generation ?? 0,
    validators: censuses && listSeenValidators(sight),
    current: [
      ...(before === undefined ? [] : otherImage(before, facts.slice(before.facts.length), now)),
      ...rollout(sight),
      ...starvation(sight),
      ...listBrokenLinkEvents(sight),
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
 * Adds the setup facts, such as images, machines and placement, and the cost to a run's figures.
 * Pure.
 * @param setup has further facts, and where the validators of its last network run, if known.
 */
export function addSetupFactsAndCost(
  figures: LoadFigures,
  seen: Observations | undefined,
  setup: { readonly facts: readonly ResultFact[]; readonly parts: readonly Part[] },
): LoadFigures {
  const { configuration, startedAt, elapsedMs } = figures
  const observed = summariseFacts(seen?.facts ?? [], Date.parse(startedAt) + elapsedMs)
  const facts = [...configuration.facts, ...observed, ...setup.facts]
  const cost = estimateCost(figures, seen?.clusters ?? [], setup.parts)
  return { ...figures, cost, configuration: { ...configuration, facts } }
}

function listSeenValidators({ sets, censuses }: ClusterObservation): readonly SeenValidator[] {
  // A network that drains for a resharding is meant to stop.
  const open = sets.filter(({ status }) => (status.drain?.round ?? 'open') === 'open')
  return open.flatMap(({ plan }) => {
    const census = censuses?.get(plan.cluster ?? '')
    return listShardValidators(plan).map((id): SeenValidator => {
      if (census === undefined || 'problem' in census)
        return { ...id, isReady: null, changedMs: null, exits: [] }
      const pod = census.pods.get(id.name)
      const node = census.formerNodes?.get(id.name)
      const where = node === undefined ? '' : ` (it ran on node ${node})`
      const isDisplaced = pod === undefined || pod.isDisplaced === true
      return {
        ...id,
        isReady: pod?.isReady ?? false,
        changedMs: pod?.changedMs ?? null,
        displacement: isDisplaced ? `lost its pod or its machine${where}` : undefined,
        exits: [
          ...listEviction(census.evictions?.get(id.name)),
          ...(pod ? listExits(pod, where) : []),
        ],
      }
    })
  })
}

function listEviction(eviction: Eviction | undefined): SeenValidator['exits'] {
  if (eviction === undefined) return []
  const { atMs, node, cause } = eviction
  return [
    { kind: 'eviction', atMs, text: `lost its pod by an eviction from node ${node} (${cause})` },
  ]
}

function listExits({ createdMs, lastEnd }: SeenPod, where: string): SeenValidator['exits'] {
  const replaced = {
    kind: 'eviction',
    atMs: createdMs,
    text: `lost its pod and got a new one${where}`,
  } as const
  if (lastEnd === null) return [replaced]
  const { atMs, reason, isByMachine } = lastEnd
  const end = isByMachine
    ? ({ kind: 'eviction', atMs, text: `was evicted or lost its machine (${reason})` } as const)
    : ({ kind: 'restart', atMs, text: `exited (${reason}) and was restarted` } as const)
  return [replaced, end]
}

/**
 * Returns the event that pods began to run a new image digest during a load, which a tag can cause
 * without an edit.
 */
function otherImage(
  { facts, podsSeenAt, since }: Observations,
  news: readonly ObservedFact[],
  until: string,
): readonly ObservedEvent[] {
  const listDigests = (some: readonly ObservedFact[]): readonly string[] =>
    some.flatMap(({ name, value }) => (name === DIGEST && value.match(/sha256:\w+/g)) || [])
  const known = listDigests(facts)
  const other = listDigests(news).find((digest) => !known.includes(digest))
  if (known.length === 0 || other === undefined) return []
  const text = `Validators changed to another image, ${other}`
  const from = podsSeenAt ?? since
  return [{ kind: 'edit', subject: DIGEST, from, until, text, deviation: true }]
}

function rollout({ status, nowMs }: ClusterObservation): readonly ObservedEvent[] {
  const progressing = status.conditions?.find(({ type }) => type === 'Progressing')
  if (progressing?.reason !== 'RollingOut') return []
  const text = 'A rolling update replaced validators'
  return [{ kind: 'note', subject: 'rollout', from: formatTimestampMs(nowMs), text }]
}

/**
 * Returns the event that validators were short of CPU during a load, which a generator misses when
 * they answer late.
 */
function starvation({ sets }: ClusterObservation): readonly ObservedEvent[] {
  const observedTime = sets.find(({ status }) => status.cpuWaitPercent !== undefined)?.status
    .observedTime
  if (observedTime === undefined) return []
  const from = formatTimestampMs(Date.parse(observedTime) - CPU_WAIT_WINDOW_MS)
  const advice = 'raise spec.resources.requests.cpu and any limits.cpu of the Testnet'
  const text = `Validators were short of CPU and mostly waited for a processor; ${advice}`
  return [{ kind: 'note', subject: 'cpu', from, text }]
}

/** Lists an event for each direction in which the Testnet's status reports failed connections. */
function listBrokenLinkEvents({ status, nowMs }: ClusterObservation): readonly ObservedEvent[] {
  return (status.brokenLinks ?? []).map(({ from, to, caller, target, address }) => {
    const direction = from === to ? 'inside' : `from ${formatClusterName(from)} to`
    const text = `Link down ${direction} ${formatClusterName(to)}: ${caller} could not reach ${target} at ${address}`
    return { kind: 'note', subject: `${from}/${to}`, from: formatTimestampMs(nowMs), text }
  })
}

function unseenClusters({ censuses, nowMs }: ClusterObservation): readonly ObservedEvent[] {
  return [...(censuses ?? [])].flatMap(([name, census]): readonly ObservedEvent[] => {
    if (!('problem' in census)) return []
    const text = `The operator did not see the pods of ${formatClusterName(name)}: ${census.problem}`
    return [{ kind: 'gap', subject: `cluster ${name}`, from: formatTimestampMs(nowMs), text }]
  })
}

/**
 * Appends to a load test's setup facts, such as images and machines, those of an observation that
 * are new or have changed.
 */
function appendChangedFacts(
  known: readonly ObservedFact[],
  sight: ClusterObservation,
): ObservedFact[] {
  const last = new Map(known.map(({ name, value }) => [name, value]))
  // While pods come and go, so do their machines. That is no change of the setup.
  const ofPods = podFacts(sight).filter(({ name }) => !last.has(name) || haveAllPodsStarted(sight))
  const news = [...setFacts(sight), ...ofPods]
    .map(({ name, value }) => ({ name, value: truncateWithHash(value, OBSERVED_MAX.value) }))
    .filter(({ name, value }) => last.get(name) !== value)
    .map((fact) => ({ ...fact, since: formatTimestampMs(sight.nowMs) }))
  return [...known, ...news].slice(0, OBSERVED_MAX.facts)
}

/**
 * Summarises the setup facts of a load test that ended at `endMs`, such as its image; one that
 * changed has its values in their order.
 */
function summariseFacts(facts: readonly ObservedFact[], endMs: number): readonly ResultFact[] {
  return [...Map.groupBy(facts, ({ name }) => name)].map(([name, all]) => {
    const values = all.filter(({ since }) => Date.parse(since) <= endMs).map(({ value }) => value)
    const late = `${all[0]?.value} (seen only after the run)`
    return { name, value: values.length === 0 ? late : values.join(', then ') }
  })
}

/**
 * Lists a load test's setup facts, such as the image, from the Shards' specs, which an edit of the
 * Testnet may not have reached yet.
 */
function setFacts({ sets, clusters, spec }: ClusterObservation): readonly ResultFact[] {
  const [first] = sets
  if (first === undefined) return []
  const each = (of: (set: ClusterObservation['sets'][number]) => unknown) =>
    distinct(sets.map(of).map(formatManifestValue))
  const facts = {
    image: each(
      ({ plan, status }) => spec.program?.image ?? plan.image ?? status.defaultImage ?? UNKNOWN,
    ),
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
    ...(spec.program === undefined && {
      keys: first.plan.network.keys ?? 'Dealer',
      ...first.plan.network.protocol,
    }),
  }
  return Object.entries(facts).map(([name, value]) => ({ name, value: String(value) }))
}

function placeText({ name, cloud, region }: ClusterPrice): string {
  return name === ''
    ? formatClusterName(name)
    : `${name} (${cloud}, ${region || 'no region named'})`
}

function shareText(cluster: string, sets: ClusterObservation['sets']): string {
  const here = sets.filter(({ plan }) => (plan.cluster ?? '') === cluster)
  const validators = here.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const shards = here.length === 1 ? `shard ${here[0]?.plan.shard}` : `${here.length} shards`
  return `${validators} validators of ${shards} in ${formatClusterName(cluster)}`
}

function podFacts({ censuses, clusters }: ClusterObservation): readonly ResultFact[] {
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

/** Whether the containers of all validators were seen and have started. */
function haveAllPodsStarted({ censuses, sets }: ClusterObservation): boolean {
  const begun = [...(censuses?.values() ?? [])].flatMap((census) =>
    'problem' in census ? [] : [...census.pods.values()].filter(({ digest }) => digest !== null),
  )
  return begun.length >= sets.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
}

function byCluster(clusters: readonly ClusterPrice[], of: (each: ClusterPrice) => string): string {
  return clusters
    .map((each) =>
      clusters.length === 1 ? of(each) : `${formatClusterName(each.name)}: ${of(each)}`,
    )
    .join('; ')
}

function distinct(texts: readonly string[]): string {
  return [...new Set(texts)].sort().join(' and ')
}

/** The cost of a run by the Clusters' own prices; null if none has one. */
function estimateCost(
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
  const traffic = estimateTraffic({
    shards: configuration.shards,
    validatorsPerShard: configuration.validatorsPerShard,
    placeOf: (shard, validator) =>
      findShardPart(byShard.get(shard) ?? [], { shard, validator })?.cluster ?? '',
    committed,
    transactionBytes: counting.clientBytesPerTransaction ?? 0,
    crossShard: committed === 0 ? 0 : committedCrossShard / committed,
  })
  const cost = buildCostSection(
    null,
    priceBill({ machines, traffic, runMs: elapsedMs, committed }),
    null,
  )
  const unpriced = clusters.filter(({ pricePerHour }) => pricePerHour === undefined)
  const notes = [
    'Each Cluster counts with its whole spec.pricePerHour for the whole run, whatever else runs there.',
    ...unpriced.map(
      ({ name }) => `The price of ${formatClusterName(name)} is unknown, and not in these figures.`,
    ),
  ]
  return cost && { ...cost, notes: [...notes, ...cost.notes] }
}
