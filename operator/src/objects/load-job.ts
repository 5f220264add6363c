import type {
  V1Container,
  V1Job,
  V1LabelSelector,
  V1NetworkPolicy,
  V1PodSpec,
  V1Service,
  V1Volume,
} from '@kubernetes/client-node'
import {
  resolveArrivals,
  scheduleMs,
  searchMsMax,
  planSearch,
  resolveSearchRequest,
} from '@shardnet/load-generator'
import { findChainKind } from '@shardnet/load-generator/schema'
import {
  BOOK_FOLDER,
  CHAIN_VARIABLES,
  GENESIS_FOLDER,
  LOAD_METRICS_PORT,
  LOAD_PORT,
  type LoadPod,
  WORKLOAD_FOLDER,
} from '@shardnet/load-generator/pod'
import type { LoadTest } from '../api/load-test.ts'
import type { Program } from '../api/program.ts'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import type { AddressBook } from '../plan/network/address-book.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { buildAddressBookVolume } from './address-book-config-map.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import { countGenesisParts } from './genesis-config-map.ts'
import { buildGenesisVolume } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { COMPONENT, LABEL, METRICS_PODS, networkLabels, testnetLabels } from './labels.ts'
import { validatorHostPattern, PORTS } from './names.ts'
import { ADMITTED, OPERATOR } from './network-policy.ts'
import { jobPodMetadata, podScheduling } from './pod-fields.ts'
import { buildNodeOptionsEnvVar, podResources } from './pod-resources.ts'
import { containerSecurityContext, podSecurityContext } from './pod-security.ts'
import { countProgramSeconds, toProgramLoadPod } from './program-load.ts'

/**
 * The seconds that a load Job's deadline allows beyond the load's schedule, for startup, signing,
 * draining and slow nodes.
 */
const BESIDE_SCHEDULE_SECONDS = 900
/** The seconds for which a finished Job's pods and their logs are kept. The result stays longer. */
export const KEPT_SECONDS = 3_600
/** The grace period in which a stopped generator refunds its senders' remaining balances. */
const REFUND_SECONDS = 300

/**
 * The objects of a LoadTest in the order in which they are applied; the Job comes last.
 * @param loaded null with `spec.chain`.
 */
export function buildLoadObjects(
  loadTest: LoadTest,
  loaded: LoadedNetwork | null,
  image: string,
  context: BuildContext,
): readonly KubernetesObject[] {
  const network = loaded?.network
  const job = buildLoadJob(loadTest, loaded, image, context)
  if (loadTest.spec.generators === 1) return [job]
  return [
    generatorService(loadTest, network, context),
    generatorPolicy(loadTest, network, context),
    job,
  ]
}

/** The network that is loaded, and where the load generators find its validators. */
export interface LoadedNetwork {
  readonly network: NetworkPlan
  readonly book: AddressBook
  readonly program?: Program | undefined
  /** The image of each Shard's validators; null where that is unknown, as during a rollout. */
  readonly images?: readonly (string | null)[]
}

/** Whether some validators run in other clusters, so that generators need an address book. */
export function hasValidatorsElsewhere({ book }: LoadedNetwork): boolean {
  return book.exposedValidators.length > 0
}

/** Name of the Job of a LoadTest, of its headless Service, and of its Secret for a program. */
export function loadJobName(loadTest: string): string {
  return `${loadTest}-load`
}

/**
 * Builds the Job of the load generators. It is not retried: a second try would measure a changed
 * testnet.
 */
function buildLoadJob(
  loadTest: LoadTest,
  loaded: LoadedNetwork | null,
  image: string,
  context: BuildContext,
): Manifest<V1Job> {
  const network = loaded?.network
  const { generators } = loadTest.spec
  const name = loadJobName(loadTest.metadata.name)
  const labels = generatorLabels(loadTest, network)
  const program = loaded?.program
  const pod = generatorPodSpec(loadTest, loaded, image, context)
  const besideSeconds = BESIDE_SCHEDULE_SECONDS + (program ? countProgramSeconds(program) : 0)
  const chain = program?.chain ?? loadTest.spec.chain
  // A driver's blocks are read again, for at most as long as the load took.
  const readings = chain !== undefined && findChainKind(chain.kind).isDriver ? 2 : 1
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: buildMetadata(name, labels, context),
    spec: {
      backoffLimit: 0,
      completionMode: 'Indexed',
      completions: generators,
      parallelism: generators,
      activeDeadlineSeconds: readings * longestSeconds(loadTest) + besideSeconds,
      ttlSecondsAfterFinished: KEPT_SECONDS,
      template: {
        metadata: jobPodMetadata(loadTest.spec, labels),
        spec:
          network && program
            ? toProgramLoadPod(pod, loadTest, { network, program, secretName: name })
            : pod,
      },
    },
  }
}

function generatorPodSpec(
  loadTest: LoadTest,
  loaded: LoadedNetwork | null,
  image: string,
  context: BuildContext,
): Wire<V1PodSpec> {
  const { generators, workloadConfigMap } = loadTest.spec
  const volumes: Wire<V1Volume>[] = [
    // Optional, because the pods outlive it in a resharding.
    ...(loaded ? [buildGenesisVolume(loaded.network, { optional: true })] : []),
    { name: 'tmp', emptyDir: { sizeLimit: '512Mi' } },
  ]
  if (loaded && hasValidatorsElsewhere(loaded)) volumes.push(buildAddressBookVolume(loaded.network))
  // Optional, so that without the ConfigMap the pod starts and reports what is missing.
  if (workloadConfigMap !== undefined)
    volumes.push({ name: 'workload', configMap: { name: workloadConfigMap, optional: true } })
  return withoutUndefined<Wire<V1PodSpec>>({
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: loadTest.spec.chain?.funder && REFUND_SECONDS,
    ...podScheduling(loadTest.spec),
    subdomain: generators === 1 ? undefined : loadJobName(loadTest.metadata.name),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: podSecurityContext(),
    containers: [container(loadTest, loaded, image, context)],
    volumes,
  })
}

function longestSeconds({ spec: { arrivals, search } }: LoadTest): number {
  if (search !== undefined)
    return Math.ceil(searchMsMax(planSearch(resolveSearchRequest(search))) / 1_000)
  return Math.ceil(scheduleMs(resolveArrivals(arrivals)) / 1_000)
}

/** The headless Service by which load generators find each other, also before they are ready. */
function generatorService(
  loadTest: LoadTest,
  network: NetworkPlan | undefined,
  context: BuildContext,
): Manifest<V1Service> {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: buildMetadata(
      loadJobName(loadTest.metadata.name),
      generatorLabels(loadTest, network),
      context,
    ),
    spec: {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: generatorSelector(loadTest),
      ports: [{ name: 'http', port: LOAD_PORT, targetPort: 'http', protocol: 'TCP' }],
    },
  }
}

/**
 * Builds the NetworkPolicy of load generators, which admits the other generators, the operator, and
 * metrics scrapes from admitted namespaces.
 */
function generatorPolicy(
  loadTest: LoadTest,
  network: NetworkPlan | undefined,
  context: BuildContext,
): Manifest<V1NetworkPolicy> {
  const pods: Wire<V1LabelSelector> = { matchLabels: generatorSelector(loadTest) }
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: buildMetadata(
      loadJobName(loadTest.metadata.name),
      generatorLabels(loadTest, network),
      context,
    ),
    spec: {
      podSelector: pods,
      policyTypes: ['Ingress'],
      ingress: [
        { from: [{ podSelector: pods }, OPERATOR], ports: [{ protocol: 'TCP', port: LOAD_PORT }] },
        { from: [ADMITTED], ports: [{ protocol: 'TCP', port: LOAD_METRICS_PORT }] },
      ],
    },
  }
}

function generatorSelector({ metadata }: LoadTest): Readonly<Record<string, string>> {
  return { [LABEL.loadTest]: metadata.name, 'app.kubernetes.io/component': COMPONENT.load }
}

function generatorLabels(
  loadTest: LoadTest,
  network: NetworkPlan | undefined,
): Readonly<Record<string, string>> {
  const loaded = network ? networkLabels(network) : testnetLabels(loadTest.spec.testnet)
  return { ...loaded, ...generatorSelector(loadTest) }
}

function container(
  loadTest: LoadTest,
  loaded: LoadedNetwork | null,
  image: string,
  context: BuildContext,
): Wire<V1Container> {
  return {
    name: 'load',
    image,
    args: IMAGE_PROGRAMS.load,
    env: [
      {
        name: 'SHARDNET_LOAD',
        value: JSON.stringify(loadPodConfig(loadTest, loaded?.network, context)),
      },
      ...(['funder', 'endpointsFrom'] as const).flatMap((field) => {
        const valueFrom = loadTest.spec.chain?.[field]
        return valueFrom === undefined ? [] : { name: CHAIN_VARIABLES[field], valueFrom }
      }),
      buildNodeOptionsEnvVar(),
    ],
    ports: [
      { name: 'http', containerPort: LOAD_PORT, protocol: 'TCP' },
      { name: METRICS_PODS.load.port, containerPort: LOAD_METRICS_PORT, protocol: 'TCP' },
    ],
    // Faults wait for this probe, so it runs often.
    readinessProbe: {
      httpGet: { path: '/started', port: 'http' },
      periodSeconds: 1,
      // A generator that is short of CPU needs more than the default of one second.
      timeoutSeconds: 10,
      failureThreshold: 1,
    },
    resources: podResources(loadTest.spec.resources),
    securityContext: containerSecurityContext(),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      ...(loaded ? [{ name: 'genesis', mountPath: GENESIS_FOLDER, readOnly: true }] : []),
      { name: 'tmp', mountPath: '/tmp' },
      ...(loaded && hasValidatorsElsewhere(loaded)
        ? [{ name: 'peers', mountPath: BOOK_FOLDER, readOnly: true }]
        : []),
      ...(loadTest.spec.workloadConfigMap === undefined
        ? []
        : [{ name: 'workload', mountPath: WORKLOAD_FOLDER, readOnly: true }]),
    ],
  }
}

/**
 * Returns the `host:port` pattern of a network's validators inside their cluster, with `{shard}`
 * and `{validator}` as placeholders.
 */
export function httpHostPattern(network: NetworkPlan): string {
  return `${validatorHostPattern(network)}:${PORTS.http}`
}

function loadPodConfig(
  { metadata, spec }: LoadTest,
  network: NetworkPlan | undefined,
  context: BuildContext,
): LoadPod {
  const job = loadJobName(metadata.name)
  return {
    run: context.owner?.uid ?? '',
    testnet: network?.testnet ?? spec.testnet,
    genesisParts: network ? countGenesisParts(network) : 0,
    httpHost: network ? httpHostPattern(network) : '',
    // The testnet's Service has its name.
    rpcNodeUrl: network ? `http://${network.testnet}:${PORTS.http}` : '',
    ...buildChainConfig(spec),
    generators: spec.generators,
    coordinator: `${job}-0.${job}:${LOAD_PORT}`,
    workload: spec.workload,
    arrivals: spec.arrivals,
    criteria: spec.criteria,
    ...(spec.entries === undefined ? {} : { entries: spec.entries }),
    ...(spec.search === undefined ? {} : { search: spec.search }),
  }
}

function buildChainConfig({ chain }: LoadTest['spec']): Pick<LoadPod, 'chain'> {
  if (chain === undefined) return {}
  const { funder: _, endpointsFrom: _from, endpoints = [], ...spec } = chain
  return { chain: { ...spec, endpoints } }
}
