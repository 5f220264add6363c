import type { FaultPlan } from '../../api/fault.ts'
import {
  type FaultInCluster,
  type FaultOrder,
  type FaultReport,
  type FaultStatus,
  PROBLEM_CHARACTERS_MAX,
  TARGETS_MAX,
} from '../../api/fault-status.ts'
import type { ConditionUpdate } from '../kubernetes/conditions.ts'
import { computeFaultEndMs, formatTimestampMs, parseTimestampMs } from './fault-order.ts'
import { targetName, parseTargetNames } from './fault-plan.ts'
import {
  formatClusterName,
  describeHitValidators,
  findShortenedDurationMs,
  describeUnknownProposers,
  formatValidatorCount,
} from './fault-words.ts'

/** The state of a fault in one cluster, as the hub sees it. */
export type FaultSeen =
  | { readonly kind: 'unreachable' }
  /**
   * The cluster does not have the hub's order to inject the fault; `problem` is why it did not take
   * it.
   */
  | { readonly kind: 'notHanded'; readonly problem?: string | undefined }
  | { readonly kind: 'handed'; readonly report: FaultReport | undefined }

/** The status that the hub writes for a Fault, and the delay until its next reconcile. */
export interface FaultUpdate {
  readonly status: FaultStatus
  readonly condition: ConditionUpdate
  readonly againMs: number | null
}

type Ordered = FaultStatus & { readonly order: FaultOrder }

/** The time after which a member cluster that has not reported on a fault counts as silent. */
const SILENT_MS = 15_000
const UNREACHABLE = 'the cluster cannot be reached'
const SILENT = 'no operator with the member role reports from that cluster'

/** Merges the members' reports on a fault into its status and condition. Pure. */
export function mergeFaultReports(
  fault: FaultPlan,
  before: Ordered,
  seenIn: (cluster: string) => FaultSeen,
  nowMs: number,
): FaultUpdate {
  const seen = (before.clusters ?? []).map((known) => ({ known, found: seenIn(known.name) }))
  const clusters = seen.map(({ known, found }) =>
    updateClusterProgress(known, found, { fault, order: before.order, nowMs }),
  )
  const names = seen.flatMap(
    ({ found }) => (found.kind === 'handed' && found.report?.targets) || [],
  )
  const targets = parseTargetNames([...(before.targets ?? []), ...names])
  const count = clusters.reduce((sum, { hit }) => sum + hit, 0)
  const state = overallFaultState(clusters, count)
  const [startTime] = clusters.flatMap((each) => each.startTime ?? []).sort()
  const ends = state === 'Undone' ? clusters.flatMap((each) => each.endTime ?? []) : []
  const endTime = ends.sort().at(-1)
  const status = {
    ...before,
    state,
    clusters,
    count,
    targets: targets.slice(0, TARGETS_MAX).map(targetName),
    ...(startTime === undefined ? {} : { startTime }),
    ...(endTime === undefined ? {} : { endTime }),
  }
  const isOpen = clusters.some((each) => each.state !== 'Ended')
  return {
    status,
    condition: faultCondition(fault, status),
    againMs: isOpen ? SILENT_MS / 3 : null,
  }
}

function overallFaultState(clusters: readonly FaultInCluster[], hit: number): string {
  if (clusters.some(({ state }) => state === 'Unknown')) return 'Unknown'
  if (clusters.every(({ state }) => state === 'Ended')) return hit > 0 ? 'Undone' : 'Failed'
  return hit > 0 ? 'Active' : 'Injecting'
}

function updateClusterProgress(
  known: FaultInCluster,
  seen: FaultSeen,
  { fault, order, nowMs }: { fault: FaultPlan; order: FaultOrder; nowMs: number },
): FaultInCluster {
  if (known.state === 'Ended') return known
  if (seen.kind === 'unreachable') return { ...known, state: 'Unknown', problem: UNREACHABLE }
  const { problem: _, ...counted } = known
  if (seen.kind === 'notHanded') {
    const isLate = order.withdrawn !== undefined || nowMs >= computeFaultEndMs(fault, order)
    const late =
      known.hit > 0 ? 'its Fault was deleted there' : 'the fault did not reach the cluster in time'
    const problem = seen.problem?.slice(0, PROBLEM_CHARACTERS_MAX) ?? (isLate ? late : undefined)
    const state = isLate ? 'Ended' : 'Injecting'
    return { ...counted, state, ...(problem === undefined ? {} : { problem }) }
  }
  const { report } = seen
  const orderedMs = Date.parse(order.time)
  const dated = report && toHubClock(report, known, { fromMs: orderedMs, untilMs: nowMs })
  const dueMs = dated
    ? computeFaultEndMs(fault, order, parseTimestampMs(dated.startTime))
    : orderedMs
  const found = dated === undefined ? counted : withMemberReport(counted, dated)
  if (report?.over === true) return { ...found, state: 'Ended' }
  if (nowMs > dueMs + SILENT_MS) return { ...found, state: 'Unknown', problem: SILENT }
  return { ...found, state: found.hit > 0 ? 'Active' : 'Injecting' }
}

/**
 * Converts the times of a member's report to the hub's clock, on which a run is judged. Whatever
 * the member's clock shows, the fault began after its order and before the hub first heard of it.
 */
function toHubClock(
  report: FaultReport,
  known: FaultInCluster,
  possible: { readonly fromMs: number; readonly untilMs: number },
): FaultReport {
  const reportedMs = parseTimestampMs(report.startTime)
  if (reportedMs === undefined) return report
  const startMs =
    parseTimestampMs(known.startTime) ??
    Math.max(possible.fromMs, Math.min(reportedMs, possible.untilMs))
  const convert = (ms: number) => formatTimestampMs(ms - reportedMs + startMs)
  const endMs = parseTimestampMs(report.endTime)
  return { ...report, startTime: convert(reportedMs), ...(endMs && { endTime: convert(endMs) }) }
}

function withMemberReport(known: FaultInCluster, report: FaultReport): FaultInCluster {
  const { clusters, targets: _, over: __, problem, ...times } = report
  const hit = clusters.find(({ name }) => name === known.name)?.hit ?? 0
  return {
    ...known,
    ...(hit > 0 ? { ...times, hit } : {}),
    ...(problem === undefined ? {} : { problem }),
  }
}

const VERBS: Readonly<Record<FaultPlan['action'], string>> = {
  kill: 'Killed',
  pause: 'Paused',
  partition: 'Cut off',
  delay: 'Delayed the messages of',
  loss: 'Dropped messages of',
  bandwidth: 'Throttled',
}

function faultCondition(fault: FaultPlan, status: Ordered): ConditionUpdate {
  const { state = '', count = 0, selected = 0, clusters = [], order } = status
  const unheard = clusters.reduce((rest, each) => rest - each.selected, selected)
  const cutMs = findShortenedDurationMs(fault, clusters)
  const length = fault.for === undefined ? '' : ` for ${fault.for}`
  const why = order.withdrawn === undefined ? '' : `, because ${order.withdrawn}`
  const nobody =
    state === 'Failed'
      ? `The fault hit no validator${why}.`
      : 'The fault is not known to have hit any validator.'
  const sentences = [
    count > 0 ? `${VERBS[fault.action]} ${describeHitValidators(status)}${length}.` : nobody,
    ...clusters.flatMap(shortfallText),
    ...(unheard > 0 ? [describeUnknownProposers(unheard)] : []),
    ...(cutMs === null ? [] : [`The fault ended after ${Math.round(cutMs / 1_000)}s${why}.`]),
  ]
  const message = sentences.join(' ')
  const said = (is: ConditionUpdate['status'], reason: string): ConditionUpdate => {
    return { type: 'Succeeded', status: is, reason, message }
  }
  if (state === 'Failed') return said('False', 'NobodyHit')
  if (state !== 'Undone') return said('Unknown', state === 'Unknown' ? 'OutcomeUnknown' : state)
  if (count < selected) return said('False', 'SomeNotHit')
  return said('True', cutMs === null ? 'Undone' : 'EndedEarly')
}

/** Describes the missed validators or the problem in one cluster, in one sentence or none. */
function shortfallText(cluster: FaultInCluster): readonly string[] {
  const { name, state, selected, hit, problem } = cluster
  const why = problem === undefined ? '' : `: ${problem.replace(/\.$/, '')}`
  if (state === 'Unknown') return [`Its state in ${formatClusterName(name)} is unknown${why}.`]
  if (hit >= selected) return problem === undefined ? [] : [`In ${formatClusterName(name)}${why}.`]
  const where = name === '' ? '' : ` in ${name}`
  const when = state === 'Ended' ? 'Not hit' : 'Not hit yet'
  return [
    `${when}: ${selected - hit} of ${formatValidatorCount(selected)}${where}${why.replace(':', ';')}.`,
  ]
}
