import type {
  V1Container,
  V1Job,
  V1PodSpec,
  V1ResourceRequirements,
  V1Secret,
  V1Volume,
} from '@kubernetes/client-node'
import type { PodFields, Resources } from '../api/pod.ts'
import { type Wire, withoutUndefined } from '../api/schema/wire.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import type { SafetyBudget } from '../plan/loads/safety-plan.ts'
import { isSameRelease } from '../plan/kubernetes/cluster-image.ts'
import { DATA_SECRET_KEY, SAFETY_PATHS, type SafetyPod } from '../safety/safety-pod.ts'
import { buildAddressBookVolume } from './address-book-config-map.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import { countGenesisParts } from './genesis-config-map.ts'
import { buildGenesisVolume, READ_BY_GROUP } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import { COMPONENT, testnetLabels } from './labels.ts'
import {
  httpHostPattern,
  hasValidatorsElsewhere,
  KEPT_SECONDS,
  type LoadedNetwork,
} from './load-job.ts'
import { networkName } from './names.ts'
import { jobPodMetadata, podScheduling } from './pod-fields.ts'
import { inheritResourceLimits, buildNodeOptionsEnvVar, podResources } from './pod-resources.ts'
import { containerSecurityContext, podSecurityContext } from './pod-security.ts'

/**
 * Maximum number of a safety check's pods at a time. Fewer will do, since none waits for another.
 */
const PODS_AT_ONCE = 32

/** The inputs from which the Job of a safety check is built. */
export interface SafetyJobPlan extends Pick<SafetyPod, 'serving' | 'orderedMs'> {
  /** The name of a safety check's Job and of its Secret. */
  readonly name: string
  readonly testnet: string
  /** The labels that identify the LoadTest or the resharding's cut that a safety check is for. */
  readonly labels: Readonly<Record<string, string>>
  readonly pod: PodFields
  readonly auxiliaryResources?: Resources | undefined
  /** The generations of one ledger that have validators, oldest first. */
  readonly networks: readonly LoadedNetwork[]
  /** The secret from which the read-only tokens for the validators' data are derived. */
  readonly dataSecret: string
  readonly image: string
  readonly budget: SafetyBudget
}

/** Name of the Job that checks the safety after a LoadTest, and of its Secret. */
export function safetyJobName(loadTest: string): string {
  return `${loadTest}-safety`
}

/** Name of the Job that checks the cut that a successor began with, and of its Secret. */
export function cutCheckJobName(successor: NetworkPlan): string {
  return `${networkName(successor)}-cut`
}

/** The objects of a safety check in the order in which they are applied; the Job comes last. */
export function buildSafetyObjects(
  plan: SafetyJobPlan,
  context: BuildContext,
): readonly KubernetesObject[] {
  const { dataSecret, budget } = plan
  // The validators' NetworkPolicy admits clients by the testnet's label.
  const labels = {
    ...testnetLabels(plan.testnet),
    ...plan.labels,
    'app.kubernetes.io/component': COMPONENT.safety,
  }
  const metadata = buildMetadata(plan.name, labels, context)
  const data = { [DATA_SECRET_KEY]: btoa(dataSecret) }
  const secret: Manifest<V1Secret> = { apiVersion: 'v1', kind: 'Secret', metadata, data }
  const job: Manifest<V1Job> = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata,
    spec: {
      completionMode: 'Indexed',
      completions: budget.pieces,
      parallelism: Math.min(budget.pieces, PODS_AT_ONCE),
      // It only reads, so a pod that was evicted can be replaced.
      backoffLimitPerIndex: 1,
      activeDeadlineSeconds: budget.seconds,
      ttlSecondsAfterFinished: KEPT_SECONDS,
      template: { metadata: jobPodMetadata(plan.pod, labels), spec: safetyPodSpec(plan) },
    },
  }
  return [secret, job]
}

interface Mount {
  readonly path: string
  readonly volume: Wire<V1Volume>
}

function listMounts(plan: SafetyJobPlan): readonly Mount[] {
  const secretName = plan.name
  const ofNetworks = plan.networks.flatMap((one): Mount[] => {
    const { generation } = one.network
    // Optional, because a predecessor may be removed at any moment.
    const genesis = buildGenesisVolume(one.network, { optional: true })
    const book = buildAddressBookVolume(one.network)
    return [
      {
        path: SAFETY_PATHS.genesis(generation),
        volume: { ...genesis, name: `genesis-${generation}` },
      },
      ...(hasValidatorsElsewhere(one)
        ? [
            {
              path: SAFETY_PATHS.book(generation),
              volume: { ...book, name: `peers-${generation}` },
            },
          ]
        : []),
    ]
  })
  return [
    ...ofNetworks,
    {
      path: SAFETY_PATHS.tokens,
      volume: { name: 'tokens', secret: { secretName, defaultMode: READ_BY_GROUP } },
    },
    {
      path: SAFETY_PATHS.scratch,
      volume: { name: 'tmp', emptyDir: { sizeLimit: mebibytes(2 * plan.budget.diskBytesMax) } },
    },
  ]
}

function safetyPodSpec(plan: SafetyJobPlan): Wire<V1PodSpec> {
  const mounts = listMounts(plan)
  const container: Wire<V1Container> = {
    name: 'safety',
    image: plan.image,
    args: IMAGE_PROGRAMS.safety,
    env: [
      { name: 'SHARDNET_SAFETY', value: JSON.stringify(safetyPodConfig(plan)) },
      buildNodeOptionsEnvVar(),
    ],
    resources: safetyResources(plan),
    securityContext: containerSecurityContext(),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: mounts.map(({ path, volume: { name } }) => {
      return { name, mountPath: path, readOnly: path !== SAFETY_PATHS.scratch }
    }),
  }
  return withoutUndefined<Wire<V1PodSpec>>({
    restartPolicy: 'Never',
    ...podScheduling(plan.pod),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: podSecurityContext(),
    containers: [container],
    volumes: mounts.map(({ volume }) => volume),
  })
}

function safetyResources(plan: SafetyJobPlan): Wire<V1ResourceRequirements> {
  const { pod, auxiliaryResources, budget } = plan
  const limitsMin = { memory: mebibytes(budget.memoryBytesMax) }
  const given = inheritResourceLimits(pod.resources, auxiliaryResources, limitsMin)
  const resources = podResources(given, { cpu: '100m', memory: mebibytes(budget.memoryBytes) })
  const requests = { ...resources.requests, 'ephemeral-storage': mebibytes(budget.diskBytes) }
  return { ...resources, requests }
}

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)}Mi`
}

function safetyPodConfig({
  networks,
  serving,
  orderedMs,
  budget,
  image,
}: SafetyJobPlan): SafetyPod {
  const generations = networks.map(({ network, images = [] }) => ({
    generation: network.generation,
    genesisParts: countGenesisParts(network),
    httpHost: httpHostPattern(network),
    mayLackTls: images.some((each) => each === null || !isSameRelease(each, image)),
  }))
  return { generations, serving, orderedMs, pieces: budget.pieces, bytesMax: budget.diskBytesMax }
}
