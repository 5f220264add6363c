import type { V1Pod, V1PodStatus } from '@kubernetes/client-node'
import { loadExitCode } from '@shardnet/load-generator/pod'
import type { Wire } from '../../api/schema/wire.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'

/** The label in which an Indexed Job writes a pod's index. */
export const COMPLETION_INDEX = 'batch.kubernetes.io/job-completion-index'

/** The termination of one load generator pod. */
export interface GeneratorEnd {
  readonly index: number
  /**
   * A load generator's exit code; null if none was seen, because the pod was evicted or its machine
   * is gone.
   */
  readonly exitCode: number | null
  /**
   * Kubernetes' reason for the termination of a load generator's pod, such as OOMKilled or Evicted.
   */
  readonly reason: string
  readonly message: string
  readonly finishedAt: string
}

/**
 * Lists the terminations of a Job's failed pods.
 * @param mask hides private texts in a message before that is cut.
 */
export function listPodFailures(
  pods: readonly KubernetesObject[],
  mask = (text: string) => text,
): readonly GeneratorEnd[] {
  return pods.flatMap((pod) => {
    const status = (pod['status'] ?? {}) as Wire<V1PodStatus>
    const index = Number(pod.metadata.labels?.[COMPLETION_INDEX] ?? 0)
    const terminated = status.containerStatuses?.[0]?.state?.terminated
    if (terminated === undefined && status.phase !== 'Failed') return []
    if (terminated?.exitCode === loadExitCode.ok) return []
    return [
      {
        index,
        exitCode: terminated?.exitCode ?? null,
        reason: status.reason ?? terminated?.reason ?? 'Failed',
        message: lastMessage(mask(terminated?.message ?? status.message ?? '')),
        finishedAt: terminated?.finishedAt ?? '',
      },
    ]
  })
}

/** The eviction of a pod: from which node, Kubernetes' reason, and when in Unix milliseconds. */
export interface Eviction {
  readonly node: string
  readonly cause: string
  readonly atMs: number
}

/** Reads the eviction of a pod. Null if it was not evicted, or only after it had ended. */
export function readEviction({ spec, status }: Wire<V1Pod>): Eviction | null {
  const target = status?.conditions?.find(
    (each) => each.type === 'DisruptionTarget' && each.status === 'True',
  )
  // A kubelet sets no condition when a pod exceeds its own limit of disk space.
  const isByKubelet = status?.reason === 'Evicted'
  const finishedAt = status?.containerStatuses?.[0]?.state?.terminated?.finishedAt
  const hadEnded = Date.parse(finishedAt ?? '') < Date.parse(target?.lastTransitionTime ?? '')
  if (!isByKubelet && (target === undefined || hadEnded)) return null
  const why = isByKubelet ? lastMessage(status.message ?? '') : (target?.reason ?? '')
  const cause = why.trim().replace(/\.$/, '') || 'no reason given'
  const atMs = Date.parse(target?.lastTransitionTime ?? finishedAt ?? '')
  return { node: spec?.nodeName ?? 'unknown', cause, atMs }
}

/** The eviction of a pod as a sentence without a full stop; null if there was none. */
export function describeEviction(pod: KubernetesObject): string | null {
  const eviction = readEviction(pod)
  return (
    eviction &&
    `Pod ${pod.metadata.name} was evicted from node ${eviction.node} (${eviction.cause})`
  )
}

/**
 * The verdict and reason of a load that ended without a result, from the first pod that terminated.
 * A generator's own failure is an Error; an outside cause makes it Aborted.
 */
export function judgeFailedLoad(
  ends: readonly GeneratorEnd[],
  generators: number,
  ofJob: string,
): { readonly verdict: 'Aborted' | 'Error'; readonly why: string } {
  const isAftermath = ({ exitCode }: GeneratorEnd) => exitCode === loadExitCode.aborted
  const [first] = ends.toSorted(
    (one, other) =>
      one.finishedAt.localeCompare(other.finishedAt) ||
      Number(isAftermath(one)) - Number(isAftermath(other)),
  )
  if (first === undefined) return { verdict: 'Aborted', why: `The load was aborted: ${ofJob}` }
  const { index, exitCode, reason, message } = first
  const name = generators === 1 ? 'The load generator' : `Load generator ${index} of ${generators}`
  if (isAftermath(first)) return { verdict: 'Aborted', why: `The load was aborted: ${message}.` }
  const isOwn = exitCode !== null && exitCode >= loadExitCode.failed && exitCode < 128
  if (isOwn && reason === 'Error') return { verdict: 'Error', why: `${name} failed: ${message}` }
  const code = exitCode === null ? '' : `, exit code ${exitCode}`
  return { verdict: 'Aborted', why: `${name} was terminated early (${reason}${code}).` }
}

const WORDS_CHARACTERS_MAX = 600

/** A pod's termination message without its progress lines, shortened. */
function lastMessage(log: string): string {
  const lines = log.split('\n').filter((line) => line !== '' && !/^\d+ s of load$/.test(line))
  return lines.join('\n').slice(0, WORDS_CHARACTERS_MAX)
}
