/**
 * The hub role, which reconciles what users write: Testnets, Clusters, LoadTests and Faults. It
 * turns a Testnet into Shard objects in the member clusters and leaves the validators' StatefulSets
 * to the member role, so validators go on while the hub is away.
 *
 * This file creates the four controllers, and says which changes make which controller reconcile.
 * The controllers are in `testnet`, `clusters`, `loads` and `faults`, and `keys` makes geneses and
 * signs with the owner's key. `hub-facts.ts` reads the caches for the leader's metrics about
 * testnets. `run/run-operator.ts` creates the role at its start, and calls `begin` once it holds
 * the lease.
 */
import { logWaits } from '@shardnet/node/waits'
import { objectKey, type KubernetesObject } from '../api/kubernetes-object.ts'
import { LABEL } from '../objects/labels.ts'
import { RESULTS, summariseResultConfigMap } from '../objects/result-config-map.ts'
import { ClusterController, describeUnreadyClusters } from './clusters/cluster-controller.ts'
import { MANAGED_SELECTOR, type SessionOptions } from '../client/cluster-session.ts'
import { createControllerQueue } from '../client/controller-queue.ts'
import { HubFaultController, type HubFaultControllerOptions } from './faults/fault-controller.ts'
import { LoadTestController, OLD_RUNS } from './loads/load-test-controller.ts'
import { collectRunFacts, type RunCaches } from './loads/finished-runs.ts'
import { collectHubMetricFacts } from './hub-facts.ts'
import { PodEvictions } from './loads/pod-evictions.ts'
import { LoadObserver } from './loads/load-observer.ts'
import type { HubInformers } from './clusters/hub-snapshot.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { MemberClusters } from './clusters/member-clusters.ts'
import { createNetworkInformers } from './clusters/network-informers.ts'
import { RESOURCES } from '../client/resource.ts'
import { RpcNodeReports } from './testnet/rpc-node-reports.ts'
import { createRpcNodeInformers } from './testnet/rpc-nodes.ts'
import { QueuedController, type Role, type RoleOptions } from '../client/role.ts'
import { TestnetController, type TestnetControllerOptions } from './testnet/testnet-controller.ts'

export interface HubRoleOptions extends RoleOptions, Pick<TestnetControllerOptions, 'addressOf'> {
  readonly cacheFolder: string
  readonly otherChains?: boolean
  readonly ownProfiles?: boolean
  /** The options for the hub's connections to the API servers of remote clusters. */
  readonly sessions: Omit<SessionOptions, 'access' | 'namespaces'>
}

type JobSources = Pick<TestnetControllerOptions, 'jobs' | 'evictions'>

const MANAGER = 'shardnet-hub'

export class HubRole implements Role {
  readonly #members: MemberClusters
  readonly #testnets: QueuedController
  readonly #clusters: QueuedController
  readonly #loadTests: QueuedController
  readonly #faults: QueuedController
  readonly #rpcReports = new RpcNodeReports((key) => this.#testnets.add(key))
  readonly #logWaits: () => Disposable
  #waits: Disposable | null = null

  constructor(options: HubRoleOptions, shards: KindInformers) {
    const { session } = options
    const informers: HubInformers = {
      testnets: session.follow(RESOURCES.testnets),
      clusters: session.follow(RESOURCES.clusters),
      faults: session.follow(RESOURCES.faults),
      ...createRpcNodeInformers(session),
    }
    this.#logWaits = () =>
      logWaits(options.logger, () => describeUnreadyClusters(informers.clusters))
    const networks = createNetworkInformers(session)
    this.#members = new MemberClusters({
      own: { session, shards, networks },
      session: options.sessions,
      onChange: (object) => this.#testnets.add(TestnetController.keyOf(object)),
      onFault: (key) => this.#faults.add(key),
      manager: MANAGER,
    })
    const jobs = session.follow(RESOURCES.jobs, { labelSelector: MANAGED_SELECTOR })
    const evictions = new PodEvictions(session)
    this.#testnets = this.#controlTestnets(options, informers, { jobs, evictions })
    this.#clusters = this.#controlClusters(options, informers)
    const runs = {
      informers,
      members: this.#members,
      loadTests: session.follow(RESOURCES.loadTests),
      results: session.follow(RESOURCES.configMaps, {
        labelSelector: RESULTS,
        project: summariseResultConfigMap,
      }),
    }
    options.metrics.reportState(() => ({
      ...collectHubMetricFacts(runs, runs.loadTests.all()),
      runs: collectRunFacts(runs),
    }))
    this.#loadTests = controlLoadTests(options, runs, { jobs, evictions })
    this.#faults = controlFaults(options, runs)
    const { configMaps, networkPolicies } = networks
    const { rpcServices, rpcSets, rpcClaims } = informers
    for (const informer of [shards, configMaps, networkPolicies, rpcServices, rpcSets, rpcClaims]) {
      informer.onChange((_key, object) => this.#testnets.add(TestnetController.keyOf(object)))
    }
    informers.testnets.onChange((key) => this.#testnets.add(key))
    informers.faults.onChange((_key, { metadata, spec }) => {
      const { testnet = '' } = (spec ?? {}) as { readonly testnet?: string }
      this.#testnets.add(`${metadata.namespace ?? ''}/${testnet}`)
    })
    informers.clusters.onChange((key) => {
      this.#clusters.add(key)
      this.#testnets.addAll()
    })
  }

  #controlTestnets(
    options: HubRoleOptions,
    informers: HubInformers,
    { jobs, evictions }: JobSources,
  ): QueuedController {
    const writer = options.session.writer(MANAGER)
    const controller = new TestnetController({
      ...options,
      informers,
      members: this.#members,
      rpcReports: this.#rpcReports,
      jobs,
      evictions,
      writer,
    })
    jobs.onChange((_key, job) => {
      if (job.metadata.labels?.[LABEL.loadTest] === undefined)
        this.#testnets.add(TestnetController.keyOf(job))
    })
    const reconcile = (key: string) => controller.reconcile(key)
    const queue = createControllerQueue({ ...options, name: 'testnet', reconcile })
    return new QueuedController(queue, () => informers.testnets.all().map(objectKey))
  }

  #controlClusters(options: HubRoleOptions, informers: HubInformers): QueuedController {
    const controller = new ClusterController({
      clusters: informers.clusters,
      testnets: informers.testnets,
      members: this.#members,
      writer: options.session.writer(MANAGER),
      events: options.events,
      onHealth: () => {
        this.#testnets.addAll()
        this.#faults.addAll()
      },
    })
    const reconcile = (key: string) => controller.reconcile(key)
    const queue = createControllerQueue({ ...options, name: 'cluster', reconcile })
    return new QueuedController(queue, () => informers.clusters.all().map(objectKey))
  }

  begin(): void {
    this.#waits = this.#logWaits()
    this.#clusters.begin()
    this.#testnets.begin()
    this.#loadTests.begin()
    this.#faults.begin()
  }

  async stop(): Promise<void> {
    this.#waits?.[Symbol.dispose]()
    const controlled = [this.#clusters, this.#testnets, this.#loadTests, this.#faults]
    await Promise.all(controlled.map((each) => each.stop()))
    this.#rpcReports.stop()
    await this.#members.stop()
  }
}

/** The caches and connections that the controllers of LoadTests and Faults share. */
type RunSources = Pick<HubFaultControllerOptions, 'informers' | 'members'> & RunCaches

function controlFaults(options: HubRoleOptions, sources: RunSources): QueuedController {
  const controller = new HubFaultController({ ...options, ...sources })
  const reconcile = (key: string) => controller.reconcile(key)
  const queue = createControllerQueue({ ...options, name: 'fault', reconcile })
  const role = new QueuedController(queue, () => controller.keys())
  sources.informers.faults.onChange((key) => role.add(key))
  // A fault ends with its network and with its load test.
  for (const informer of [sources.informers.testnets, sources.loadTests])
    informer.onChange(() => role.addAll())
  return role
}

function controlLoadTests(
  options: HubRoleOptions,
  sources: RunSources,
  { jobs, evictions }: JobSources,
): QueuedController {
  const { loadTests, informers } = sources
  const observer = new LoadObserver({ ...sources, evictions, logger: options.logger })
  const controller = new LoadTestController({ ...options, ...sources, jobs, evictions, observer })
  const reconcile = (key: string) => controller.reconcile(key)
  const queue = createControllerQueue({ ...options, name: 'loadtest', reconcile })
  const role = new QueuedController(queue, () => [...loadTests.all().map(objectKey), OLD_RUNS])
  for (const informer of [loadTests, sources.results]) informer.onChange(() => role.add(OLD_RUNS))
  loadTests.onChange((key) => {
    role.add(key)
    // When one LoadTest ends, the next one can begin.
    for (const each of loadTests.all()) role.add(objectKey(each))
  })
  const addOfTestnet = (namespace: string | undefined, name: string | undefined): void => {
    for (const each of loadTests.all())
      if (readTestnetName(each) === name && each.metadata.namespace === namespace)
        role.add(objectKey(each))
  }
  // Generators have to know a successor before the pause, and it shows in the testnet's status.
  informers.testnets.onChange((_key, { metadata }) =>
    addOfTestnet(metadata.namespace, metadata.name),
  )
  // They are also told when a successor's validators have moved.
  sources.members.own.networks.configMaps.onChange((_key, { metadata: { namespace, labels } }) => {
    if (labels?.[LABEL.part] === 'peers') addOfTestnet(namespace, labels[LABEL.testnet])
  })
  informers.faults.onChange((_key, fault) =>
    addOfTestnet(fault.metadata.namespace, readTestnetName(fault)),
  )
  jobs.onChange((_key, { metadata }) => {
    const name = metadata.labels?.[LABEL.loadTest]
    if (name !== undefined) role.add(`${metadata.namespace ?? ''}/${name}`)
  })
  return role
}

function readTestnetName({ spec }: KubernetesObject): string | undefined {
  return (spec as { readonly testnet?: string } | undefined)?.testnet
}
