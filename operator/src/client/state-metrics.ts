import { latencyKinds } from '@shardnet/load-generator/schema'
import { createMetrics, type MetricHandles } from '@shardnet/node/metric-registry'
import type { Condition } from '../api/condition.ts'
import { stateCatalogue, TESTNET_PHASES } from './catalogue.ts'

type Conditions = readonly Pick<Condition, 'type' | 'status' | 'reason'>[]

/** The desired and ready validators and the conditions of one serving shard, over all clusters. */
export interface ShardFacts {
  readonly generation: number
  readonly shard: number
  readonly desired: number
  /** The number of a shard's ready validators; null if it is not known. */
  readonly ready: number | null
  readonly conditions: Conditions
}

/** The state of one testnet that the operator exports as metrics. */
export interface TestnetFacts {
  /** The Kubernetes namespace; empty for a local testnet. */
  readonly namespace: string
  readonly name: string
  readonly phase: (typeof TESTNET_PHASES)[number]
  readonly createdMs: number
  /** The hourly price of a testnet's clusters in US dollars; null if it has none. */
  readonly pricePerHour: number | null
  readonly conditions: Conditions
  readonly shards: readonly ShardFacts[]
  /** The faults that are active in the testnet now. */
  readonly faults?: readonly { readonly id: string; readonly action: string }[]
  /** The directions between clusters in which connections fail. */
  readonly brokenLinks?: readonly { readonly from: string; readonly to: string }[]
  /** The verdict of a testnet's latest load test, if that has ended. */
  readonly verdict?: string | undefined
}

/** The facts of a Cluster object that the operator exports as metrics. */
export interface ClusterFacts {
  readonly namespace: string
  readonly name: string
  readonly createdMs: number
  /** The cluster's hourly price in US dollars; null if it has none. */
  readonly pricePerHour: number | null
}

/** A finished load test, as the hub exports it. */
export interface RunFacts {
  readonly namespace: string
  readonly testnet: string
  /** The name that the runs of one load share. */
  readonly load: string
  /** The name of its result, or of its LoadTest if it has none. */
  readonly name: string
  readonly startedAt: string
  readonly verdict: string
  readonly image: string
  /** Whether the run before it had another image, or there was none. */
  readonly isNewImage: boolean
  /** Its figures, by their names in a comparison. */
  readonly figures: Readonly<Record<string, number>>
}

/** The testnets and clusters that a hub, or a local testnet's monitor, exports as metrics. */
export interface StateFacts {
  /** The EVM and CometBFT chains that LoadTests target, each with its latest verdict. */
  readonly chains?: readonly Pick<TestnetFacts, 'namespace' | 'name' | 'verdict'>[]
  readonly runs?: readonly RunFacts[]
  readonly testnets: readonly TestnetFacts[]
  readonly clusters: readonly ClusterFacts[]
}

/**
 * Renders the state of testnets and clusters as metrics in Prometheus' text format. It keeps no
 * state, so no series outlives its object.
 */
export function renderStateMetrics({
  testnets,
  clusters,
  chains = [],
  runs = [],
}: StateFacts): Promise<string> {
  const { handles, render } = createMetrics(stateCatalogue)
  handles.testnets.set(testnets.length)
  for (const testnet of testnets) setTestnet(handles, testnet)
  for (const { namespace, name: member, createdMs, pricePerHour } of clusters) {
    handles.clusterCreated.set(createdMs / 1_000, { namespace, member })
    if (pricePerHour !== null) handles.clusterPrice.set(pricePerHour, { namespace, member })
  }
  for (const { namespace, name: testnet, verdict } of chains)
    if (verdict !== undefined) handles.verdict.set(1, { namespace, testnet, verdict })
  for (const run of runs) setRun(handles, run)
  return render()
}

function setRun(handles: MetricHandles<typeof stateCatalogue>, run: RunFacts): void {
  const { namespace, testnet, load, name, startedAt, verdict, image, isNewImage, figures } = run
  const started = startedAt.replace(/\.\d+Z$/, 'Z')
  const labels = {
    namespace,
    testnet,
    load,
    name,
    started,
    verdict,
    image,
    new_image: String(isNewImage),
  }
  handles.runStart.set(Date.parse(startedAt) / 1_000, labels)
  const rate = figures['carriedPerSecond'] ?? figures['committedPerSecond']
  if (rate !== undefined) handles.runRate.set(rate, labels)
  for (const kind of latencyKinds) {
    for (const percentile of ['p50', 'p99']) {
      const ms = figures[`${kind}${percentile.toUpperCase()}Ms`]
      if (ms !== undefined) handles.runLatency.set(ms / 1_000, { ...labels, kind, percentile })
    }
  }
}

function setTestnet(handles: MetricHandles<typeof stateCatalogue>, facts: TestnetFacts): void {
  const testnet = { namespace: facts.namespace, testnet: facts.name }
  handles.phase.set(TESTNET_PHASES.indexOf(facts.phase), testnet)
  handles.created.set(facts.createdMs / 1_000, testnet)
  if (facts.pricePerHour !== null) handles.testnetPrice.set(facts.pricePerHour, testnet)
  for (const { type, status, reason } of facts.conditions)
    handles.testnetCondition.set(1, { ...testnet, type, status, reason })
  if (facts.verdict !== undefined) handles.verdict.set(1, { ...testnet, verdict: facts.verdict })
  if (facts.phase === 'ended' || facts.phase === 'suspended') return
  for (const { id: fault, action } of facts.faults ?? [])
    handles.faultActive.set(1, { ...testnet, fault, action })
  for (const { from, to } of facts.brokenLinks ?? [])
    handles.linkDown.set(1, { ...testnet, from, to })
  for (const { generation, shard: index, desired, ready, conditions } of facts.shards) {
    const shard = { ...testnet, generation: String(generation), shard: String(index) }
    handles.desiredValidators.set(desired, shard)
    if (ready !== null) handles.readyValidators.set(ready, shard)
    for (const { type, status, reason } of conditions)
      handles.shardCondition.set(1, { ...shard, type, status, reason })
  }
}
