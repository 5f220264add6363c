import { parseServedDocument, parseServedStatus } from '../api/cluster-object.ts'
import { LoadTestStatus, TestnetStatus } from '../api/testnet-status.ts'
import type { ClusterFacts, ShardFacts, StateFacts, TestnetFacts } from '../client/state-metrics.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { hasSuspendedSet } from '../plan/network/shard-plan.ts'
import { isStatusStale } from '../plan/status/staleness.ts'
import {
  type FoundShard,
  type HubSources,
  listRecordedNetworks,
  findShardsInAllClusters,
} from './clusters/hub-snapshot.ts'
import { describeFault } from './testnet/rpc-description.ts'

type Sources = Omit<HubSources, 'idle'>

/** Minimum time for which a Fault is exported as active: the chart's longest scrape interval. */
const FAULT_SHOWN_MS_MIN = 30_000

/** Collects the data that the hub exports as metrics: the cached statuses and the desired state. */
export function collectHubMetricFacts(
  sources: Sources,
  loadTests: readonly KubernetesObject[],
): StateFacts {
  const { testnets, clusters } = sources.informers
  return {
    testnets: testnets
      .all()
      .flatMap((object) => testnetFacts(object, sources) ?? [])
      .map((facts) => ({ ...facts, verdict: latestVerdict(facts, loadTests) })),
    chains: collectChainFacts(loadTests).filter(
      ({ namespace, name }) => !testnets.get(`${namespace}/${name}`),
    ),
    clusters: clusters.all().flatMap((object) => clusterFacts(object) ?? []),
  }
}

function collectChainFacts(
  loadTests: readonly KubernetesObject[],
): NonNullable<StateFacts['chains']> {
  const named = loadTests.flatMap((object) => {
    const loadTest = parseServedDocument(object)
    if (loadTest?.kind !== 'LoadTest' || loadTest.spec.chain === undefined) return []
    const chain = { ...objectFacts(object), name: loadTest.spec.testnet, createdMs: 0 }
    return [[`${chain.namespace}/${chain.name}`, chain] as const]
  })
  return [...new Map(named).values()].map((chain) => ({
    ...chain,
    verdict: latestVerdict(chain, loadTests),
  }))
}

/** The verdict of a testnet's latest load test; undefined while one runs or if there is none. */
function latestVerdict(
  testnet: Pick<TestnetFacts, 'namespace' | 'name' | 'createdMs'>,
  loadTests: readonly KubernetesObject[],
): string | undefined {
  const statuses = loadTests.flatMap((object) => {
    const loadTest =
      object.metadata.namespace === testnet.namespace ? parseServedDocument(object) : null
    const isOfIt = loadTest?.kind === 'LoadTest' && loadTest.spec.testnet === testnet.name
    return isOfIt ? [parseServedStatus(LoadTestStatus, object)] : []
  })
  if (statuses.some(({ generators, verdict }) => generators !== undefined && verdict === undefined))
    return undefined
  return statuses
    .map(({ verdict, completionTime = '' }) => ({ verdict, endMs: Date.parse(completionTime) }))
    .filter(({ endMs }) => endMs >= testnet.createdMs)
    .sort((one, other) => one.endMs - other.endMs)
    .at(-1)?.verdict
}

function objectFacts({ metadata: { namespace = '', name, creationTimestamp } }: KubernetesObject) {
  return { namespace, name, createdMs: Date.parse(creationTimestamp ?? '') }
}

function clusterFacts(object: KubernetesObject): ClusterFacts | null {
  const cluster = parseServedDocument(object)
  if (cluster?.kind !== 'Cluster') return null
  return { ...objectFacts(object), pricePerHour: cluster.spec.pricePerHour ?? null }
}

function testnetFacts(object: KubernetesObject, sources: Sources): TestnetFacts | null {
  const desired = parseServedDocument(object)
  if (desired?.kind !== 'Testnet') return null
  const status = parseServedStatus(TestnetStatus, object)
  const { generation = 1 } = status
  const parts = findShardsInAllClusters(object, sources).filter(
    ({ plan }) => plan.network.generation === generation,
  )
  // Not the Shards that are found: one that is gone is still wanted. And not the specification
  // while there is a record: in a resharding it describes the successor.
  const { shards, validatorsPerShard } =
    listRecordedNetworks(object.metadata, sources.members.own.networks.configMaps)
      .map(([network]) => network)
      .find((network) => network.generation === generation) ?? desired.spec
  const byShard = Map.groupBy(parts, ({ plan }) => plan.shard)
  const isAnyAway = status.clusters?.some(({ reachable }) => !reachable) ?? false
  const hasEnded = status.ended !== undefined || object.metadata.deletionTimestamp !== undefined
  // A missing quorum is expected only during a start. Unreachable Shards do not prove a start.
  const isStarting =
    parts.some((part) => part.status.suspended === true) ||
    (generation === 1 &&
      (parts.some((part) => part.member.isReachable && part.status.activated !== true) ||
        (parts.length === 0 && !isAnyAway)))
  const living = hasSuspendedSet(parts) ? 'suspended' : isStarting ? 'starting' : 'started'
  return {
    ...objectFacts(object),
    phase: hasEnded ? 'ended' : living,
    pricePerHour: status.costPerHour === undefined ? null : Number(status.costPerHour),
    conditions: status.conditions ?? [],
    brokenLinks: status.brokenLinks ?? [],
    // The clock decides, because the status of a Fault in an unreachable cluster never ends, and
    // would inhibit alerts for ever.
    faults: sources.informers.faults
      .all()
      .flatMap((fault) => describeFault(fault, object.metadata) ?? [])
      .filter(
        (each) => Date.now() < Math.max(each.endsAtMs, each.startedAtMs + FAULT_SHOWN_MS_MIN),
      ),
    shards: Array.from({ length: shards }, (_, shard) =>
      shardFacts({ generation, shard, desired: validatorsPerShard }, byShard.get(shard), isAnyAway),
    ),
  }
}

function shardFacts(
  wanted: Pick<ShardFacts, 'generation' | 'shard' | 'desired'>,
  parts: readonly FoundShard[] | undefined,
  isAnyAway: boolean,
): ShardFacts {
  // The cache of an unreachable cluster is out of date, and so is a stale status.
  const seen = (parts ?? []).filter(
    ({ member, status }) => member.isReachable && !isStatusStale(status, Date.now()),
  )
  const placed = seen.reduce((sum, { plan }) => sum + plan.ordinals.count, 0)
  const isKnown = seen.length === (parts?.length ?? 0) && (placed >= wanted.desired || !isAnyAway)
  const ready = seen.reduce((sum, { status }) => sum + (status.readyValidators ?? 0), 0)
  const conditions = seen.flatMap(({ status }) => status.conditions ?? [])
  return { ...wanted, ready: isKnown ? ready : null, conditions }
}
