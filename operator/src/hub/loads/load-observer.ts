import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import type { V1JobSpec } from '@kubernetes/client-node'
import { randomUUID } from 'node:crypto'
import type { Logger } from 'pino'
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import type { LoadTest } from '../../api/load-test.ts'
import type { ClusterPrice, Observations } from '../../api/observations.ts'
import { FaultStatus } from '../../api/fault-status.ts'
import { type LoadTestStatus, TestnetStatus } from '../../api/testnet-status.ts'
import type { Wire } from '../../api/schema/wire.ts'
import { isOwnedBy, objectKey, type KubernetesObject } from '../../api/kubernetes-object.ts'
import { LABEL } from '../../objects/labels.ts'
import { faultName } from '../../objects/load-faults.ts'
import { readFaultOutcome } from '../../plan/faults/fault-account.ts'
import {
  type Census,
  recordClusterObservation,
  addSetupFactsAndCost,
} from '../../plan/loads/cluster-observation.ts'
import { collectLoadRunEvents, formatManifestValue } from '../../plan/loads/timeline.ts'
import type { SeenFault } from '../../plan/loads/outages.ts'
import type { ClusterSession } from '../../client/cluster-session.ts'
import {
  type FoundShard,
  type HubInformers,
  findShardsInAllClusters,
} from '../clusters/hub-snapshot.ts'
import type { MemberClusters } from '../clusters/member-clusters.ts'
import { isApiError } from '../../client/api-error.ts'
import { PodCensus } from './pod-census.ts'
import type { PodEvictions } from './pod-evictions.ts'

interface ObserverSources {
  readonly informers: HubInformers
  readonly members: MemberClusters
  readonly evictions: PodEvictions
  readonly logger: Logger
}

/** A LoadTest with its status, and the Testnet and Job that are observed during its run. */
interface Watched {
  readonly object: KubernetesObject
  readonly loadTest: LoadTest
  readonly status: LoadTestStatus
  readonly testnet: KubernetesObject | undefined
  readonly job: KubernetesObject | undefined
}

/**
 * The interval at which a testnet under load is observed: a little less than that between two
 * reconciles of a running LoadTest.
 */
const LOOK_EVERY_MS = 8_000
/**
 * The interval between listings of a loaded testnet's pods, per validator, so that large testnets
 * are listed less often.
 */
const CENSUS_MS_PER_VALIDATOR = 50
/** How many deleted Faults are remembered. */
const REMOVED_MAX = 1_000

/**
 * Observes the testnets of running LoadTests. The observations are kept in the LoadTests' statuses.
 */
export class LoadObserver {
  readonly #sources: ObserverSources
  readonly #observer = randomUUID()
  /**
   * The readers of the validators' pods, one for each cluster, by the key of the LoadTest that they
   * observe for.
   */
  readonly #censuses = new Map<string, Map<ClusterSession, PodCensus>>()
  /** The deleted Faults of load tests as they were last seen, by their uid. */
  readonly #removed = new Map<
    string,
    { readonly object: KubernetesObject; readonly atMs: number }
  >()

  constructor(sources: ObserverSources) {
    this.#sources = sources
    const { faults } = sources.informers
    faults.onChange((key, object) => {
      const { labels, deletionTimestamp, uid = key } = object.metadata
      const isGoing = deletionTimestamp !== undefined || faults.get(key) === undefined
      if (!isGoing || labels?.[LABEL.loadTest] === undefined || this.#removed.has(uid)) return
      this.#removed.set(uid, { object, atMs: Date.now() })
      const [oldest = ''] = this.#removed.keys()
      if (this.#removed.size > REMOVED_MAX) this.#removed.delete(oldest)
    })
  }

  /**
   * Observes a LoadTest's testnet if that is due, and returns the LoadTest with the observation in
   * its status. Writes nothing.
   */
  async look<Test extends Watched>(test: Test): Promise<Test> {
    const observations = await this.#observe(test, false)
    if (observations === undefined || observations === test.status.observations) return test
    return { ...test, status: { ...test.status, observations } }
  }

  /**
   * Observes a LoadTest's testnet a last time, and returns the figures and events from which the
   * test is judged.
   */
  async finish(
    test: Watched,
    measured: LoadFigures,
  ): Promise<{ readonly figures: LoadFigures; readonly events: readonly TestnetEvent[] }> {
    const { testnet, job, loadTest } = test
    const { template } = (job?.['spec'] ?? {}) as Partial<Wire<V1JobSpec>>
    const facts = [
      { name: 'generator image', value: template?.spec?.containers?.[0]?.image ?? 'unknown' },
      { name: 'generator resources', value: formatManifestValue(loadTest.spec.resources) },
    ]
    const parts = testnet === undefined ? [] : this.#serving(testnet).map(({ plan }) => plan)
    const seen = await this.#observe(test, true)
    const faults = { planned: loadTest.spec.faults, seen: this.#faults(test) }
    const crashes = await this.#listRpcNodeCrashes(test, seen?.since ?? measured.startedAt)
    const events = [...collectLoadRunEvents(seen, faults, measured), ...crashes]
    return { figures: addSetupFactsAndCost(measured, seen, { facts, parts }), events }
  }

  /** Lists the crashes of the RPC node since a time. Its pod remembers the last one. */
  async #listRpcNodeCrashes({ testnet }: Watched, since: string): Promise<TestnetEvent[]> {
    if (testnet === undefined) return []
    const { namespace = '', name } = testnet.metadata
    const census = new PodCensus(this.#sources.members.own.session.client, () => undefined)
    try {
      return (await census.listRpcNodeEnds(namespace, name))
        .filter(({ atMs, isByMachine }) => !isByMachine && atMs >= Date.parse(since))
        .map(({ atMs, reason }) => {
          const from = new Date(atMs).toISOString()
          const text = `it exited (${reason})`
          return { kind: 'restart', process: 'rpcNode', from, until: from, text }
        })
    } catch (error) {
      if (!isApiError(error)) throw error
      return [{ kind: 'gap', from: since, text: `The RPC node was not observed: ${error.message}` }]
    }
  }

  forget(key: string): void {
    this.#censuses.delete(key)
  }

  async #observe(test: Watched, isLast: boolean): Promise<Observations | undefined> {
    const { testnet, object } = test
    const before = test.status.observations
    const desired = testnet === undefined ? null : parseServedDocument(testnet)
    if (testnet === undefined || desired?.kind !== 'Testnet') return before
    const status = parseServedStatus(TestnetStatus, testnet)
    const { generation: revision = 0 } = testnet.metadata
    const faults = this.#faults(test)
    const nowMs = Date.now()
    const isPast = (time: string | undefined, ms: number) => !(nowMs - Date.parse(time ?? '') < ms)
    const isNews =
      before?.observer !== this.#observer ||
      before.revision !== revision ||
      before.generation !== (status.generation ?? 0) ||
      faults.some((fault) => isUnrecorded(fault, before))
    if (!isLast && !isNews && !isPast(before?.seenUntil, LOOK_EVERY_MS)) return before
    const sets = this.#serving(testnet)
    const censusMs = Math.max(LOOK_EVERY_MS, CENSUS_MS_PER_VALIDATOR * (status.validators ?? 0))
    const isDue = isLast || isPast(before?.podsSeenAt, censusMs)
    const names = [...new Set(sets.map(({ plan }) => plan.cluster ?? ''))].sort()
    return recordClusterObservation(before, {
      observer: this.#observer,
      nowMs,
      spec: desired.spec,
      revision,
      status,
      sets,
      faults,
      clusters: names.map((name) => this.#cluster(object, name)),
      censuses: isDue ? await this.#census(object, sets, status) : null,
    })
  }

  #serving(testnet: KubernetesObject): readonly FoundShard[] {
    const { generation } = parseServedStatus(TestnetStatus, testnet)
    return findShardsInAllClusters(testnet, this.#sources)
      .filter(({ plan }) => plan.network.generation === generation)
      .filter(({ object }) => object.metadata.deletionTimestamp === undefined)
  }

  #cluster({ metadata }: KubernetesObject, name: string): ClusterPrice {
    const object = this.#sources.informers.clusters.get(`${metadata.namespace}/${name}`)
    const cluster = object === undefined ? null : parseServedDocument(object)
    if (cluster?.kind !== 'Cluster') return { name, cloud: 'other', region: '' }
    const { cloud, region = '', pricePerHour } = cluster.spec
    return {
      name,
      cloud,
      region,
      ...(pricePerHour === undefined ? {} : { pricePerHour: String(pricePerHour) }),
    }
  }

  async #census(
    object: KubernetesObject,
    sets: readonly FoundShard[],
    { clusters = [] }: TestnetStatus,
  ): Promise<ReadonlyMap<string, Census>> {
    const known = this.#censuses.get(objectKey(object)) ?? new Map<ClusterSession, PodCensus>()
    this.#censuses.set(objectKey(object), known)
    const onRefused = (message: string): void =>
      this.#sources.logger.debug(
        { loadTest: objectKey(object) },
        `the result will lack some facts: ${message}`,
      )
    const away: Census = { problem: 'its API server does not answer' }
    const taken = [...new Map(sets.map((set) => [set.plan.cluster ?? '', set]))].map(
      async ([name, { member, plan }]): Promise<readonly [string, Census]> => {
        if (!member.isReachable) return [name, away]
        const census = known.get(member.session) ?? new PodCensus(member.session.client, onRefused)
        known.set(member.session, census)
        const { namespace = '' } = object.metadata
        const found = await census.take(namespace, plan.network)
        const { members, evictions } = this.#sources
        if ('problem' in found || member.session !== members.own.session) return [name, found]
        const watched = evictions.listOfValidators(namespace)
        return [name, { ...found, evictions: new Map([...watched, ...(found.evictions ?? [])]) }]
      },
    )
    // A hub that starts while a cluster is away does not even know the Shards there.
    const lost = clusters.flatMap(({ name, reachable }) =>
      reachable ? [] : [[name, away] as const],
    )
    return new Map([...lost, ...(await Promise.all(taken))])
  }

  #faults({ object: { metadata }, loadTest: { spec }, testnet }: Watched): readonly SeenFault[] {
    const network = testnet && this.#serving(testnet)[0]?.plan.network
    const names = spec.faults.map((_, index) => faultName(metadata.name, index))
    const removed = [...this.#removed.values()].filter(({ object }) => isOwnedBy(object, metadata))
    const present = this.#sources.informers.faults
      .all()
      .map((object) => ({ object, atMs: undefined }))
    return [...removed, ...present].flatMap(({ object, atMs }): readonly SeenFault[] => {
      const { name, namespace, uid: id = name } = object.metadata
      const fault = namespace === metadata.namespace ? parseServedDocument(object) : null
      if (fault?.kind !== 'Fault' || fault.spec.testnet !== spec.testnet) return []
      const index = isOwnedBy(object, metadata) ? names.indexOf(name) : null
      const course = readFaultOutcome(
        fault.spec,
        parseServedStatus(FaultStatus, object),
        atMs,
        network,
      )
      return [{ name, id, plan: fault.spec, index, course }]
    })
  }
}

/**
 * Whether a Fault that is not the load test's own has begun and is missing from the run's recorded
 * events.
 */
function isUnrecorded({ id, index, course }: SeenFault, seen: Observations): boolean {
  const isNew = course.hit > 0 && (course.startMs ?? 0) >= Date.parse(seen.since)
  const hasRoom = seen.fullSince === undefined
  return index === null && isNew && hasRoom && !seen.events.some(({ subject }) => subject === id)
}
