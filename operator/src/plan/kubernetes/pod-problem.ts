import { formatValidatorNames } from '@shardnet/node/observe'
import { AGENT_CONTAINER, IMAGE_UNFIT_EXIT_CODE } from '../../api/agent-config.ts'
import type { Shard } from '../../api/shard.ts'
import type { Cause } from './conditions.ts'

/** The fields of a pod from which its start-up problems are diagnosed. */
export interface PodReport {
  readonly metadata: { readonly name: string }
  /** The name of a pod's node; undefined until the pod is scheduled. */
  readonly machine?: string | undefined
  /**
   * Whether the pod was marked unready although its containers are ready, which only the loss of
   * its node causes.
   */
  readonly isOnLostNode?: boolean
  /** The volume claims of a pod that is not scheduled. */
  readonly claims?: readonly string[]
  /** The node for which such a pod's volume was made, and whether it is known to be deleted. */
  readonly volumeNode?: { readonly name: string; readonly isGone: boolean } | undefined
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string
      readonly status: string
      readonly reason?: string
      readonly message?: string
      readonly lastTransitionTime?: string
    }[]
    readonly initContainerStatuses?: readonly ContainerReport[]
    readonly containerStatuses?: readonly ContainerReport[]
  }
}

interface ContainerReport {
  readonly name?: string
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string }
  }
  readonly lastState?: {
    readonly terminated?: {
      readonly exitCode?: number
      readonly reason?: string
      readonly message?: string
    }
  }
}

/** The reason why validators or load generators do not start, with advice in its message. */
export interface PodProblem {
  readonly reason:
    | 'NodeNotReady'
    | 'ImageCannotStart'
    | 'VolumeUnbound'
    | 'Unschedulable'
    | 'ValidatorFails'
    | 'PodsRefused'
    | 'PodsForbidden'
    | 'KeysMissing'
    | 'ImageMissing'
    | 'ProgramsOff'
    | 'ExposedAddressesUnknown'
    | 'NodePortsExhausted'
    | 'DisksCannotGrow'
  readonly message: string
  /** The arguments of a kubectl command that shows more, in the cluster of the pods. */
  readonly command?: string
}

/**
 * Words a problem of pods, with its command.
 * @param remoteCluster the Cluster of the pods, unless it is the hub's own. The message is read in
 * the hub, which may have another node or pod of the same name. So the command asks for a context,
 * whose name only the reader's kubeconfig has.
 */
export function describePodProblem(
  { reason, message, command }: PodProblem,
  remoteCluster?: string,
): Cause {
  if (command === undefined) return { reason, message }
  const context = remoteCluster === undefined ? '' : `--context CONTEXT-OF-${remoteCluster} `
  return { reason, message: `${message} See: kubectl ${context}${command}`.trim() }
}

/** The problem of a program in a cluster whose operator admits none. */
export const PROGRAMS_OFF: PodProblem = {
  reason: 'ProgramsOff',
  message:
    'spec.program is turned off, because it runs the scripts of a Testnet’s author in pods. The chart value programs=true turns it on, in the hub and in each cluster with validators.',
}

const IMAGE_REASONS = new Set([
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
  'ErrImageNeverPull',
  'ImageInspectError',
])
const START_REASONS = new Set([
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
])
const WORDS_MAX = 300
/** The most volume claims that a message names. */
const CLAIMS_MAX = 6

/** How long a pod may be unscheduled before that is reported, since its volume takes time. */
const SCHEDULED_WITHIN_MS = 15_000
/** The time after a pod became ready during which other, unscheduled pods are not reported. */
const OTHERS_WITHIN_MS = 30_000

/**
 * Finds the worst start-up problem among the pods of a StatefulSet or Job; null when they are only
 * starting.
 * @param calmMs the time since more of them became ready.
 */
export function findWorstPodProblem(
  pods: readonly PodReport[],
  nowMs: number,
  calmMs = Number.POSITIVE_INFINITY,
): PodProblem | null {
  const lost = pods.filter(({ isOnLostNode }) => isOnLostNode === true)
  if (lost.length > 0) return describeLostNodes(lost)
  const waiting =
    calmMs < OTHERS_WITHIN_MS ? [] : pods.flatMap((pod) => readRefusal(pod, nowMs) ?? [])
  const problems = [
    ...pods.flatMap((pod) => diagnosePod(pod) ?? []),
    ...describeStrandedVolumes(waiting.filter(isStranded)),
    ...waiting.map(describeRefusal),
  ]
  const order: readonly PodProblem['reason'][] = [
    'ImageCannotStart',
    'ValidatorFails',
    'VolumeUnbound',
    'Unschedulable',
  ]
  return (
    problems.sort((one, other) => order.indexOf(one.reason) - order.indexOf(other.reason))[0] ??
    null
  )
}

function describeLostNodes(pods: readonly PodReport[]): PodProblem {
  const [first, ...others] = new Set(pods.map(({ machine }) => machine))
  const there = pods.filter(({ machine }) => machine === first).map((pod) => pod.metadata.name)
  const more =
    others.length > 0
      ? ` Neither ${others.length === 1 ? 'is 1 other' : `are ${others.length} others`}.`
      : ''
  return {
    reason: 'NodeNotReady',
    message: `Node ${first}, which has ${formatValidatorNames(there)}, is not ready.${more}`,
    command: `describe node ${first}`,
  }
}

/** A pod for which the scheduler finds no node, with the scheduler's message. */
interface Refusal extends PodReport {
  readonly words: string
}

function readRefusal(pod: PodReport, nowMs: number): Refusal | null {
  const scheduled = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled')
  if (scheduled?.status !== 'False' || scheduled.reason !== 'Unschedulable') return null
  if (nowMs - Date.parse(scheduled.lastTransitionTime ?? '') < SCHEDULED_WITHIN_MS) return null
  return { ...pod, words: scheduled.message ?? '' }
}

/** Matches the scheduler's count of the nodes that cannot mount a pod's volume. */
const VOLUME_CONFLICTS = /(\d+) node\(s\) [^,.]*volume(?:'s)? node affinity/i

/**
 * Whether a pod waits for a volume whose node is gone. Where the operator may not read nodes, that
 * shows only if the scheduler says of every node that it cannot mount the volume.
 */
function isStranded({ words, volumeNode }: Refusal): boolean {
  const conflicts = VOLUME_CONFLICTS.exec(words)?.[1]
  if (conflicts === undefined) return false
  return volumeNode?.isGone === true || conflicts === /^0\/(\d+) nodes/.exec(words)?.[1]
}

function describeStrandedVolumes(pods: readonly Refusal[]): readonly PodProblem[] {
  const [first] = pods
  if (first === undefined) return []
  const node = first.volumeNode?.name
  const there = pods.filter(({ volumeNode }) => volumeNode?.name === node)
  const names = formatValidatorNames(there.map(({ metadata }) => metadata.name))
  const gone = `${node === undefined ? 'The node' : `Node ${node}`}, which had the volumes of ${names}, is gone.`
  return [
    {
      reason: 'Unschedulable',
      message: `${gone} Add a node that can mount them, or ${adviseOnLostDisks(there)}`,
    },
  ]
}

function adviseOnLostDisks(pods: readonly PodReport[]): string {
  const all = pods.flatMap(({ claims = [] }) => claims)
  const more = all.length > CLAIMS_MAX ? ` and ${all.length - CLAIMS_MAX} more` : ''
  const claims = all.length === 0 ? '' : ` (${all.slice(0, CLAIMS_MAX).join(', ')}${more})`
  return `delete the volume claims${claims} to get empty disks. A shard that loses more than f disks in one epoch stops for good.`
}

function describeRefusal(pod: Refusal): PodProblem {
  const { name } = pod.metadata
  const words = shortenMessage(pod.words)
  if (/PersistentVolumeClaim/i.test(pod.words)) {
    const message = `The volume of ${name} is not bound: ${words} Check spec.storage.className.`
    return { reason: 'VolumeUnbound', message, command: 'get storageclass' }
  }
  const node =
    pod.volumeNode === undefined ? 'a node or zone' : `node ${pod.volumeNode.name} or its zone`
  const advice = VOLUME_CONFLICTS.test(pod.words)
    ? `Its volume is tied to ${node}: uncordon that node, or make room there. If the node is gone, ${adviseOnLostDisks([pod])}`
    : 'Add nodes, or ask for less in spec.resources.'
  return { reason: 'Unschedulable', message: `${name} cannot be scheduled: ${words} ${advice}` }
}

function diagnosePod({ metadata, machine, status }: PodReport): PodProblem | null {
  const { initContainerStatuses: inits = [], containerStatuses = [] } = status ?? {}
  const hasAgent = inits.some(({ name }) => name === AGENT_CONTAINER)
  for (const container of [...inits, ...containerStatuses]) {
    const isProgram = hasAgent && container.name !== AGENT_CONTAINER
    const field = isProgram ? 'spec.program.image' : 'spec.image'
    const podProblem = diagnoseContainer(metadata.name, machine, container, field)
    if (podProblem !== null) return podProblem
  }
  return null
}

function diagnoseContainer(
  pod: string,
  machine: string | undefined,
  container: ContainerReport,
  field: string,
): PodProblem | null {
  const subject = machine === undefined ? pod : `${pod} on node ${machine}`
  const { reason = '', message = '' } = container.state?.waiting ?? {}
  if (IMAGE_REASONS.has(reason)) {
    return {
      reason: 'ImageCannotStart',
      message: `The image of ${subject} cannot be pulled (${reason}): ${shortenMessage(message)} Check ${field} of the Testnet.`,
    }
  }
  if (START_REASONS.has(reason)) {
    return {
      reason: 'ImageCannotStart',
      message: `${subject} cannot be started (${reason}): ${shortenMessage(message)} Check ${field} of the Testnet.`,
    }
  }
  const last = container.lastState?.terminated
  if (reason !== 'CrashLoopBackOff' || last === undefined) return null
  const words = shortenMessage(last.message ?? last.reason ?? '')
  return {
    reason: last.exitCode === IMAGE_UNFIT_EXIT_CODE ? 'ImageCannotStart' : 'ValidatorFails',
    message: `${subject} exited with code ${last.exitCode ?? 0}: ${words}`,
    command: `logs ${pod} --previous`,
  }
}

/**
 * The problem that the API server has no NodePort left for an exposed validator.
 * @param words its message.
 */
export function nodePortsExhaustedProblem({ spec }: Shard, words: string): PodProblem {
  return {
    reason: 'NodePortsExhausted',
    message:
      `Not every one of the ${spec.exposedValidators ?? 0} exposed validators of this shard has a port, so other clusters may not reach it: ` +
      `${shortenMessage(words)} Widen --service-node-port-range of the cluster's API server, spread the shards over more clusters, ` +
      'or remove Services of type NodePort.',
  }
}

/** The problem that a set's disks may not grow. @param words the API server's message. */
export function disksCannotGrowProblem({ spec }: Shard, words: string): PodProblem {
  const { size, className } = spec.storage
  const which =
    className === undefined ? 'The StorageClass of the disks' : `StorageClass ${className}`
  return {
    reason: 'DisksCannotGrow',
    message:
      `The disks of this shard cannot grow to ${size}, so its validators keep their current ` +
      `size: ${shortenMessage(words)} ${which} needs allowVolumeExpansion: true, and a provisioner ` +
      'that can do it. Otherwise reshard, which moves the ledger to new disks.',
  }
}

/** The problem that the API server refuses a pod template. @param words its message. */
export function podsRefusedProblem(words: string): PodProblem {
  return {
    reason: 'PodsForbidden',
    message: `The API server refuses what the Testnet specifies for its pods: ${shortenMessage(words)}`,
  }
}

/**
 * Matches the messages with which a LimitRange, or a quota that demands a request or a limit,
 * refuses a pod.
 */
const RESOURCE_REFUSAL =
  /(?:maximum|minimum) \S+ usage per|limit to request ratio|quota: \S+ must specify|resources\.requests: Invalid value/
/**
 * Matches the messages with which validation or an admission policy refuses a pod. A retry of the
 * same pod is refused again.
 */
const POLICY_REFUSAL = / is invalid: |violates PodSecurity|denied (?:the )?request/

/**
 * The problem that a StatefulSet or Job cannot create its pods. It is `PodsForbidden` if waiting
 * cannot cure it, as it may cure a full quota.
 * @param words the message of the `FailedCreate` Event.
 * @param field the field that sets the resources of these pods.
 */
export function podsNotCreatedProblem(words: string, field = 'spec.resources'): PodProblem {
  const message = words.replace(/\.?$/, '.')
  if (RESOURCE_REFUSAL.test(words)) {
    const advice = `Set requests and limits that the namespace allows in ${field}.`
    return { reason: 'PodsForbidden', message: `${message} ${advice}` }
  }
  if (POLICY_REFUSAL.test(words)) return { reason: 'PodsForbidden', message }
  const advice = words.includes('exceeded quota')
    ? ' Beside the validators, the quota has to cover the RPC node (one more pod and volume claim in the cluster of the Testnet), the Jobs of load tests, and in a resharding both generations.'
    : ''
  return { reason: 'PodsRefused', message: `${message}${advice}` }
}

/** The field that sets the resources of the RPC node and of safety checks, for messages. */
export const AUXILIARY_FIELD = 'spec.auxiliaryResources of the Testnet'

/** The last line of a message, shortened and ended as a sentence. */
export function shortenMessage(text: string): string {
  const line = text.trim().split('\n').at(-1) ?? ''
  const cut = line.length <= WORDS_MAX ? line : `${line.slice(0, WORDS_MAX - 1)}…`
  return cut === '' || /[.!?…]$/.test(cut) ? cut : `${cut}.`
}
