import type {
  V1Container,
  V1EnvVar,
  V1PodAntiAffinity,
  V1PodSpec,
  V1Probe,
  V1StatefulSet,
  V1TopologySpreadConstraint,
  V1Volume,
  V1VolumeMount,
} from '@kubernetes/client-node'
import { allocatorEnvironment, validatorNodeFlags } from '@shardnet/node/config'
import type { PodConfig } from '@shardnet/node/pod'
import type { Wire } from '../api/schema/wire.ts'
import { computeDiskBytesMax } from '../plan/network/disk-budget.ts'
import { estimateValidatorMebibytes } from '../plan/network/evm-chains.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'
import {
  buildAddressBookVolume,
  describePredecessorAddressBooks,
} from './address-book-config-map.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import type { ClaimTemplate } from './disk-claims.ts'
import { countGenesisParts } from './genesis-config-map.ts'
import { buildGenesisVolume } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import type { Manifest } from '../api/kubernetes-object.ts'
import { METRICS_PODS, PROGRAM_LABEL, shardLabels, shardSelector } from './labels.ts'
import { validatorHostPattern, PORTS } from './names.ts'
import { podMetadata, podScheduling } from './pod-fields.ts'
import { buildNodeOptionsEnvVar, podResources } from './pod-resources.ts'
import { containerSecurityContext, podSecurityContext } from './pod-security.ts'
import { toProgramPod } from './program-pod.ts'
import { buildKeysVolume } from './shard-secret.ts'

/** The mount paths in a validator's pod. */
const POD_PATHS = {
  data: '/data',
  /**
   * The mount path of the in-memory volume for the configuration and keys that a validator's pod
   * makes for itself.
   */
  run: '/run/shardnet',
  genesis: '/etc/shardnet/genesis',
  keys: '/etc/shardnet/keys',
  peers: '/etc/shardnet/peers',
  predecessor: '/etc/shardnet/predecessor',
} as const

const STOP_SECONDS = 30

/**
 * The image and the claim templates of a StatefulSet. The templates cannot change once it exists.
 */
interface SetParts {
  readonly image: string
  readonly claims: readonly ClaimTemplate[]
}

/**
 * The StatefulSet of a Shard; a pod's ordinal is its index in the committee. Pods start in
 * parallel, because none is ready without a quorum. The update strategy is `OnDelete`, because the
 * operator replaces at most f at a time.
 */
export function buildStatefulSet(
  shard: ShardPlan,
  { image, claims }: SetParts,
  context: BuildContext,
): Manifest<V1StatefulSet> {
  const { program } = shard
  const pod = validatorPodSpec(shard, { image, claims })
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: buildMetadata(shard.name, shardLabels(shard), context),
    spec: {
      serviceName: shard.name,
      replicas: shard.suspend === true ? 0 : shard.ordinals.count,
      ordinals: { start: shard.ordinals.start },
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      revisionHistoryLimit: 2,
      persistentVolumeClaimRetentionPolicy: {
        whenDeleted: shard.storage.retention,
        whenScaled: 'Retain',
      },
      selector: { matchLabels: shardSelector(shard) },
      template: {
        metadata: podMetadata(shard, { ...shardLabels(shard), ...(program && PROGRAM_LABEL) }),
        spec: program === undefined ? pod : toProgramPod(pod, shard, program),
      },
      volumeClaimTemplates: claims,
    },
  }
}

function validatorPodSpec(shard: ShardPlan, parts: SetParts): Wire<V1PodSpec> {
  const scheduling = podScheduling(shard)
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: STOP_SECONDS,
    ...scheduling,
    affinity: { podAntiAffinity: preferSeparateMachines(shard), ...scheduling.affinity },
    securityContext: podSecurityContext(),
    topologySpreadConstraints: ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'].map(
      (topologyKey): Wire<V1TopologySpreadConstraint> => ({
        maxSkew: 1,
        topologyKey,
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: shardSelector(shard) },
      }),
    ),
    containers: [validatorContainer(shard, parts)],
    volumes: listVolumes(shard),
  }
}

/**
 * Builds the soft anti-affinity that keeps a shard's validators on separate machines. The spread
 * constraints alone lose against the scheduler's preference for idle machines, and put two of four
 * validators on one machine although another has none. A hard rule would leave a pod `Pending`
 * wherever machines are too few or full, or its volume ties it to one.
 */
function preferSeparateMachines(shard: ShardPlan): Wire<V1PodAntiAffinity> {
  const podAffinityTerm = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: shardSelector(shard) },
  }
  return { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] }
}

function validatorContainer(shard: ShardPlan, { image, claims }: SetParts): Wire<V1Container> {
  const probe = (path: string): Wire<V1Probe> => ({ httpGet: { path, port: 'http' } })
  return {
    name: 'validator',
    image,
    args: IMAGE_PROGRAMS.validator,
    env: [
      { name: 'SHARDNET_POD', value: JSON.stringify(buildPodConfig(shard)) },
      buildNodeOptionsEnvVar(validatorNodeFlags),
      ...Object.entries(allocatorEnvironment).map(([name, value]): Wire<V1EnvVar> => ({
        name,
        value,
      })),
    ],
    ports: [
      { name: 'p2p', containerPort: PORTS.p2p, protocol: 'TCP' },
      { name: METRICS_PODS.validator.port, containerPort: PORTS.http, protocol: 'TCP' },
    ],
    resources: validatorResources(shard),
    securityContext: containerSecurityContext(),
    // The first start derives the table of accounts, which takes as long as there are accounts.
    startupProbe: {
      ...probe('/livez'),
      periodSeconds: 1,
      timeoutSeconds: 2,
      failureThreshold: 600,
    },
    // Two minutes: restarting validators does not help an overloaded machine.
    livenessProbe: {
      ...probe('/livez'),
      periodSeconds: 20,
      timeoutSeconds: 10,
      failureThreshold: 6,
    },
    // A rollout waits for each validator's next probe. A validator counts as not ready only after a
    // quarter of a minute.
    readinessProbe: {
      ...probe('/readyz'),
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 8,
    },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      ...claims.map(({ metadata }): Wire<V1VolumeMount> => ({
        name: metadata.name,
        mountPath: POD_PATHS.data,
      })),
      { name: 'run', mountPath: POD_PATHS.run },
      { name: 'genesis', mountPath: POD_PATHS.genesis, readOnly: true },
      { name: 'keys', mountPath: POD_PATHS.keys, readOnly: true },
      { name: 'peers', mountPath: POD_PATHS.peers, readOnly: true },
      ...(shard.network.predecessor === undefined
        ? []
        : [{ name: 'predecessor', mountPath: POD_PATHS.predecessor, readOnly: true }]),
      { name: 'tmp', mountPath: '/tmp' },
    ],
  }
}

/**
 * Builds the configuration of `main.ts pod` (`@shardnet/node/pod`). A validator takes its index
 * from its pod's name.
 */
function buildPodConfig({ shard, network, storage, corsOrigins }: ShardPlan): PodConfig {
  const { testnet, predecessor: from } = network
  const predecessor = from && {
    host: validatorHostPattern({ testnet, generation: from.generation }),
    shards: from.shards,
    validatorsPerShard: from.validatorsPerShard,
  }
  return {
    format: 1,
    shard,
    genesisParts: countGenesisParts(network),
    ...(network.keys && { keys: network.keys }),
    peerHost: validatorHostPattern(network),
    service: testnet,
    ...(corsOrigins && { corsOrigins }),
    diskBytesMax: computeDiskBytesMax(storage.size, 'pods'),
    ...(predecessor && { predecessor }),
  }
}

/**
 * Builds the resource requests and limits of a validator's pod. Its needs depend on its load,
 * except for the memory that full Ethereum chains take.
 */
function validatorResources({ resources, network }: ShardPlan): ReturnType<typeof podResources> {
  if (network.evm === undefined) return podResources(resources)
  return podResources(resources, { memory: `${estimateValidatorMebibytes(network)}Mi` })
}

function listVolumes(shard: ShardPlan): Wire<V1Volume[]> {
  const books = describePredecessorAddressBooks(shard.network)
  return [
    { name: 'run', emptyDir: { medium: 'Memory', sizeLimit: '64Mi' } },
    { name: 'tmp', emptyDir: { sizeLimit: '64Mi' } },
    buildGenesisVolume(shard.network),
    buildKeysVolume(shard),
    buildAddressBookVolume(shard.network),
    ...(books === null
      ? []
      : [{ ...buildAddressBookVolume(books.network, books.nameOf), name: 'predecessor' }]),
  ]
}
