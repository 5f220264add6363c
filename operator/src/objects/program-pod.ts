/**
 * The pods of `spec.program`: the Job of its setup, and what its validators' pods have in place of
 * shardnet's validator. Both run the agent (`../agent/main.ts`) in the user's image.
 */
import type {
  V1Container,
  V1Job,
  V1NetworkPolicy,
  V1PodSpec,
  V1Secret,
} from '@kubernetes/client-node'
import { deriveShardSecret, type Secret } from '@shardnet/node/config'
import { AGENT_CONTAINER, AGENT_PATHS, AGENT_VARIABLE } from '../api/agent-config.ts'
import { type AgentConfig, GRACEFUL_MARK, POD_IP_VARIABLE } from '../api/agent-config.ts'
import type { KubernetesObject, Manifest } from '../api/kubernetes-object.ts'
import type { PodFields } from '../api/pod.ts'
import type { Program } from '../api/program.ts'
import { quantityBytes } from '../api/schema/quantity.ts'
import type { Wire } from '../api/schema/wire.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'
import { type BuildContext, buildMetadata } from './build-context.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import { IMAGE_PROGRAMS } from './image-programs.ts'
import { hashSettings } from './kept-template.ts'
import { COMPONENT, LABEL, networkLabels, testnetLabels } from './labels.ts'
import { KEPT_SECONDS } from './load-job.ts'
import { networkName, validatorHostPattern } from './names.ts'
import { jobPodMetadata, podScheduling } from './pod-fields.ts'
import { podResources } from './pod-resources.ts'
import { containerSecurityContext, podSecurityContext } from './pod-security.ts'
import { SHARD_SECRET_KEYS } from './shard-secret.ts'

/** The annotation of a setup's Job with a hash of its pod, by which an edit is noticed. */
export const SETUP_ANNOTATION = 'shardnet.dev/setup'

const { runtime: RUNTIME } = AGENT_PATHS
/** Starts Node with its own loader and libraries, whatever the image has. */
const NODE = [`${RUNTIME}/loader`, '--library-path', `${RUNTIME}/lib`, `${RUNTIME}/node`]
/** The 30 seconds that a script has to stop, and the time of the hook before them. */
const STOP_SECONDS = 40

/** The fields of a program that its validators' pods are made of. Other edits replace no pod. */
export function pickPodProgram({ image, chain, ports, metrics, env, start, ...rest }: Program) {
  const { catchUp, check } = rest
  return { image, kind: chain.kind, ports, metrics, env, script: start, catchUp, check }
}

/** Turns the pod of shardnet's validator into that of a program's. Its image brings the agent. */
export function toProgramPod(
  pod: Wire<V1PodSpec>,
  shard: ShardPlan,
  program: Program,
): Wire<V1PodSpec> {
  const [validator = { name: '' }] = pod.containers
  const { image = '', ...scripts } = pickPodProgram(program)
  const config = buildAgentConfig(shard.network, scripts, quantityBytes(shard.storage.size))
  const agent = buildAgentContainer('run', image, config)
  const hook = `setTimeout(() => fs.writeFileSync('${GRACEFUL_MARK}', ''), 2000)`
  const ownMounts = (validator.volumeMounts ?? [])
    .filter(({ name }) => name !== 'run')
    .map((mount) =>
      mount.name.startsWith('data') ? { ...mount, mountPath: AGENT_PATHS.data } : mount,
    )
  const container: Wire<V1Container> = {
    ...validator,
    ...agent,
    env: [
      ...agent.env,
      { name: POD_IP_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    ],
    lifecycle: { preStop: { exec: { command: [...NODE, '--eval', hook] } } },
    volumeMounts: [...ownMounts, ...agent.volumeMounts],
  }
  const ownVolumes = (pod.volumes ?? []).filter(({ name }) => name !== 'run' && name !== 'tmp')
  return {
    ...pod,
    terminationGracePeriodSeconds: STOP_SECONDS,
    initContainers: [buildInstaller(validator.image ?? '', shard)],
    containers: [container],
    volumes: [...ownVolumes, ...SCRATCH_VOLUMES],
  }
}

const SCRATCH_VOLUMES = [
  { name: 'agent', emptyDir: {} },
  { name: 'tmp', emptyDir: { sizeLimit: '1Gi' } },
]

function buildAgentConfig(
  network: NetworkPlan,
  program: AgentConfig['program'],
  diskBytes = 0,
): AgentConfig {
  const { generation, validatorsPerShard: validators } = network
  const peerHost = validatorHostPattern(network)
  return { format: 1, generation, validators, peerHost, diskBytes, program }
}

function buildAgentContainer(command: 'run' | 'setup', image: string, config: AgentConfig) {
  // Kubernetes would expand `$(NAME)` and `$$` in a script.
  const value = JSON.stringify(config).replaceAll('$', String.raw`\u0024`)
  return {
    image,
    command: NODE,
    args: [`${RUNTIME}/app/${IMAGE_PROGRAMS.agent[0]}`, command],
    env: [{ name: AGENT_VARIABLE, value }],
    // Statuses quote the agent's own message, which is masked. The end of its log is not.
    terminationMessagePolicy: 'File',
    volumeMounts: [{ name: 'agent', mountPath: RUNTIME, readOnly: true }],
  }
}

function buildInstaller(image: string, { resources }: PodFields): Wire<V1Container> {
  return {
    name: AGENT_CONTAINER,
    image,
    args: [...IMAGE_PROGRAMS.agent, 'install'],
    resources: podResources(resources),
    securityContext: containerSecurityContext(),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [{ name: 'agent', mountPath: RUNTIME }],
  }
}

/**
 * Builds a Secret with the key of a program's tunnels and sealed files, under `secret`. Its
 * validators have the same in their shard's Secret.
 */
export function buildProgramKeySecret(
  name: string,
  labels: Readonly<Record<string, string>>,
  root: Secret,
  context: BuildContext,
): Manifest<V1Secret> {
  const data = { [SHARD_SECRET_KEYS.secret]: btoa(deriveShardSecret(root, 0).reveal().toHex()) }
  return { apiVersion: 'v1', kind: 'Secret', metadata: buildMetadata(name, labels, context), data }
}

/** The inputs of the Job that runs a program's setup. */
export interface SetupPlan {
  readonly network: NetworkPlan
  readonly program: Program
  readonly pod: PodFields
  /** The image of shardnet that brings the agent. */
  readonly agentImage: string
}

/** The name of the Job of a generation's setup. */
function setupJobName(network: NetworkPlan): string {
  return `${networkName(network)}-setup`
}

/** Builds the Secret of a testnet's setups, and the NetworkPolicy that gives them no network. */
export function buildSetupAccess(
  testnet: string,
  root: Secret,
  context: BuildContext,
): readonly KubernetesObject[] {
  const name = `${testnet}-setup`
  const labels = testnetLabels(testnet)
  const matchLabels = { [LABEL.testnet]: testnet, 'app.kubernetes.io/component': COMPONENT.setup }
  const policy: Manifest<V1NetworkPolicy> = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: buildMetadata(name, labels, context),
    spec: { podSelector: { matchLabels }, policyTypes: ['Ingress', 'Egress'] },
  }
  return [buildProgramKeySecret(name, labels, root, context), policy]
}

/** Builds the Job of a setup. It is repeated only if its pod is evicted. */
export function buildSetupJob(plan: SetupPlan, context: BuildContext): Manifest<V1Job> {
  const { network, pod } = plan
  const labels = { ...networkLabels(network), 'app.kubernetes.io/component': COMPONENT.setup }
  const template = { metadata: jobPodMetadata(pod, labels), spec: buildSetupPod(plan) }
  const onPodConditions = [{ type: 'DisruptionTarget', status: 'True' }]
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      ...buildMetadata(setupJobName(network), labels, context),
      annotations: { [SETUP_ANNOTATION]: hashSettings(template) },
    },
    spec: {
      backoffLimit: 0,
      podFailurePolicy: { rules: [{ action: 'Ignore', onPodConditions }] },
      ttlSecondsAfterFinished: KEPT_SECONDS,
      template,
    },
  }
}

function buildSetupPod({ network, program, pod, agentImage }: SetupPlan): Wire<V1PodSpec> {
  const { image = '', chain, ports, env, setup } = program
  const config = buildAgentConfig(network, { kind: chain.kind, ports, env, script: setup })
  const agent = buildAgentContainer('setup', image, config)
  const secret = { secretName: `${network.testnet}-setup`, defaultMode: READ_BY_GROUP }
  const container: Wire<V1Container> = {
    name: 'setup',
    ...agent,
    resources: podResources(pod.resources),
    securityContext: containerSecurityContext(),
    volumeMounts: [
      ...agent.volumeMounts,
      { name: 'data', mountPath: AGENT_PATHS.data },
      { name: 'keys', mountPath: AGENT_PATHS.keys, readOnly: true },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  }
  return {
    restartPolicy: 'Never',
    ...podScheduling(pod),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: podSecurityContext(),
    initContainers: [buildInstaller(agentImage, pod)],
    containers: [container],
    volumes: [...SCRATCH_VOLUMES, { name: 'data', emptyDir: {} }, { name: 'keys', secret }],
  }
}
