/**
 * Kubernetes conditions, as the statuses of all five kinds use them. A planner gives the current
 * state as a {@link ConditionUpdate}. `mergeConditions` adds the object's generation, and keeps the
 * transition time while a condition's `status` stays the same. `findChangedConditions` and
 * `listConditionEvents` pick the changes that merit an Event.
 *
 * The folder has further pure decisions that concern Kubernetes and not a network.
 * `status-writing.ts` decides whether a changed status is written at once or after a pause.
 * `pod-problem.ts` reads from pods why they do not start, and words the advice. `cluster-image.ts`
 * completes an image that is only a digest, and `kubeconfig-refusal.ts` refuses a kubeconfig from a
 * Secret that would run a program or read a file.
 */
import type { Condition } from '../../api/condition.ts'

/** A condition without its generation and transition time, which `mergeConditions` adds. */
export interface ConditionUpdate {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

/** The reason and message of a condition. */
export type Cause = Pick<ConditionUpdate, 'reason' | 'message'>

/** The cause of a Testnet's or a Shard's conditions while `spec.suspend` removes its pods. */
export const SUSPENDING: Cause = {
  reason: 'Suspending',
  message: 'The pods are being removed, because of spec.suspend. The volumes are kept.',
}
/** The cause of a Testnet's or a Shard's conditions once `spec.suspend` has removed its pods. */
export const SUSPENDED: Cause = {
  reason: 'Suspended',
  message: 'No pod runs, and the volumes are kept. Unset spec.suspend of the Testnet to resume.',
}

const MESSAGE_CHARACTERS_MAX = 1_024

/** Builds the condition `Degraded`: True with the problem's cause, or False for null. */
export function buildDegradedCondition(problem: Cause | null): ConditionUpdate {
  const { reason, message } = problem ?? { reason: 'AsExpected', message: 'No problem was found.' }
  return { type: 'Degraded', status: problem === null ? 'False' : 'True', reason, message }
}

/**
 * Combines the condition `Ready` from pod counts with `Available`. The result is not True while the
 * shard commits no transactions, or its validators have stopped answering.
 */
export function combineReadyAndAvailable(
  ofPods: ConditionUpdate,
  available: ConditionUpdate,
): ConditionUpdate {
  // An operator outside of the cluster never sees a block, and can only count pods.
  const isOut = available.status !== 'True' && available.reason !== 'NotObserved'
  return ofPods.status === 'True' && isOut ? { ...available, type: 'Ready' } : ofPods
}

/**
 * Whether the conditions say that a shard has lost its quorum. The count of ready validators must
 * then be written without delay.
 */
export function lacksQuorum(conditions: readonly Condition[]): boolean {
  return conditions.some(({ type, reason }) => type === 'Available' && reason === 'QuorumMissing')
}

/**
 * The two conditions by which kstatus, and with it Flux, reads a kind that it does not know:
 * `Reconciling` while waiting helps, `Stalled` when somebody has to do something. Never both.
 */
export function buildKstatusConditions({
  moving,
  stuck,
}: {
  readonly moving: Cause | null
  readonly stuck: Cause | null
}): readonly ConditionUpdate[] {
  const cause = stuck ??
    moving ?? { reason: 'UpToDate', message: 'The object matches its specification.' }
  const { reason, message } = cause
  const isMoving = stuck === null && moving !== null
  return [
    { type: 'Reconciling', status: isMoving ? 'True' : 'False', reason, message },
    { type: 'Stalled', status: stuck === null ? 'False' : 'True', reason, message },
  ]
}

/**
 * Applies updates to a list of conditions. `lastTransitionTime` changes only with `status`, and
 * conditions without an update stay.
 */
export function mergeConditions(
  before: readonly Condition[],
  updates: readonly ConditionUpdate[],
  generation: number,
  nowMs: number,
): readonly Condition[] {
  const now = formatApiTimestamp(nowMs)
  const updated = new Set(updates.map(({ type }) => type))
  const kept = before.filter(({ type }) => !updated.has(type))
  const made = updates.map(({ type, status, reason, message }): Condition => {
    const old = before.find((each) => each.type === type)
    return {
      type,
      status,
      observedGeneration: generation,
      lastTransitionTime: old?.status === status ? old.lastTransitionTime : now,
      reason,
      message: truncateConditionMessage(message),
    }
  })
  return [...kept, ...made]
}

/** The updates that change the status or reason of a condition; each merits an Event. */
export function findChangedConditions(
  before: readonly Condition[],
  updates: readonly ConditionUpdate[],
): readonly ConditionUpdate[] {
  return updates.filter(({ type, status, reason }) => {
    const old = before.find((each) => each.type === type)
    return old?.status !== status || old.reason !== reason
  })
}

/**
 * The Events for a Testnet's or Shard's changed conditions: readiness, each new problem, and when
 * commits stop or resume for another reason than a start or a resharding.
 */
export function listConditionEvents(
  before: readonly Condition[],
  updates: readonly ConditionUpdate[],
) {
  const isOutage = ({ reason }: Cause): boolean =>
    reason === 'QuorumMissing' || reason === 'NotCommitting'
  const problem = updates.find(({ type, status }) => type === 'Degraded' && status === 'True')
  const available = updates.find(({ type }) => type === 'Available')
  const wasOut = before.some((each) => each.type === 'Available' && isOutage(each))
  return findChangedConditions(before, updates).flatMap((update) => {
    const { type, status, reason, message: note } = update
    const isNew = reason !== problem?.reason
    const isBad = update === problem || (type === 'Available' && isOutage(update) && isNew)
    const isResumed = type === 'Available' && status === 'True' && wasOut
    // Ready only repeats Available, under the reason `Starting` while it waits for a first block.
    const isEcho = [available?.reason, 'Starting'].includes(reason) && reason !== SUSPENDED.reason
    const isReadiness = type === 'Ready' && isNew && !isEcho
    if (!isBad && !isResumed && !isReadiness) return []
    return [{ type: isBad ? 'Warning' : 'Normal', reason, action: 'Reconcile', note } as const]
  })
}

/** Formats a time as the API server does: RFC 3339 in whole seconds. */
export function formatApiTimestamp(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`
}

/** Joins the given texts. One that ends with a command gets a full stop before the next. */
export function joinSentences(...texts: readonly (string | null | undefined)[]): string {
  const given = texts.filter((text) => typeof text === 'string')
  return given
    .map((text, at) => (at === given.length - 1 || /[.!?…]$/.test(text) ? text : `${text}.`))
    .join(' ')
}

/** Truncates a text to fit the message of a condition. */
export function truncateConditionMessage(text: string): string {
  return text.length <= MESSAGE_CHARACTERS_MAX
    ? text
    : `${text.slice(0, MESSAGE_CHARACTERS_MAX - 1)}…`
}
