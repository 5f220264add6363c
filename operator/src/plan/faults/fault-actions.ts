import type { Fault } from '../../api/fault.ts'
import {
  type FaultOrder,
  type FaultReport,
  type FaultStatus,
  PROBLEM_CHARACTERS_MAX,
  TARGETS_MAX,
} from '../../api/fault-status.ts'
import { committeesOf, endOfFault, exactMoment, msOf } from './fault-order.ts'
import {
  type FaultStep,
  partOf,
  planFault,
  targetName,
  targetsOfNames,
  windowOf,
} from './fault-plan.ts'
import type { ShardPlan } from '../network/shard-plan.ts'

/** What a member knows of a Fault. */
export interface ObservedFault {
  readonly fault: Fault
  readonly status: FaultStatus
  readonly nowMs: number
  readonly isDeleted: boolean
  /** Its finalizer is set, so that it stays until it is undone. */
  readonly hasFinalizer: boolean
  /** What runs in this cluster of the network that the order names. */
  readonly parts: readonly ShardPlan[]
}

/** One step, with the part of a shard that its validator is in. */
export interface PlacedStep {
  readonly step: FaultStep
  readonly part: ShardPlan
}

/** The steps of a fault in one cluster, and their time. */
export interface FaultWork {
  readonly steps: readonly PlacedStep[]
  readonly fault: Fault['spec']
  readonly order: FaultOrder
  /** What this member, or the leader before it, has reported. */
  readonly before: FaultReport | undefined
}

/** What a member does next about a Fault. */
export type FaultAction =
  | { readonly kind: 'wait' | 'addFinalizer' | 'removeFinalizer' }
  /** `undo` ends it before its time, and `close` reports an end that came by itself. */
  | { readonly kind: 'inject' | 'undo' | 'close'; readonly work: FaultWork }

/** Decides a member's next step for a Fault. Pure. */
export function planFaultAction(observed: ObservedFault): FaultAction {
  const { fault, status, nowMs, hasFinalizer, parts } = observed
  const { order, local: before } = status
  if (order === undefined || before?.over === true)
    return { kind: hasFinalizer ? 'removeFinalizer' : 'wait' }
  const work = { steps: stepsHere(fault, order, parts), fault: fault.spec, order, before }
  if (work.steps.length === 0 || nowMs >= endOfFault(fault.spec, order, msOf(before?.startTime)))
    return { kind: 'close', work }
  if (observed.isDeleted || order.withdrawn !== undefined) return { kind: 'undo', work }
  // A kill without a length leaves nothing to undo.
  if (!hasFinalizer && fault.spec.for !== undefined) return { kind: 'addFinalizer' }
  return { kind: 'inject', work }
}

/** The steps for this cluster, from a plan for the whole network so that rules name all peers. */
function stepsHere(
  { metadata, spec }: Fault,
  order: FaultOrder,
  parts: readonly ShardPlan[],
): readonly PlacedStep[] {
  const [first] = parts
  if (first === undefined) return []
  const byShard = Map.groupBy(parts, ({ shard }) => shard)
  const { steps } = planFault(metadata.name, spec, committeesOf(first.network, order))
  return steps.flatMap((step) => {
    const part = partOf(byShard.get(step.target.shard) ?? [], step.target)
    return part === undefined ? [] : [{ step, part }]
  })
}

/** What has come of the steps of a fault so far. */
export interface FaultOutcome {
  /** Validators that were hit, as `shard/validator`. */
  readonly hit: ReadonlySet<string>
  readonly firstHitMs: number | undefined
  /** Why validators are not hit, or not released; trying again may help. */
  readonly failures: readonly string[]
  /** Why validators will never be hit. */
  readonly misses: readonly string[]
  /** When it ended before its time. */
  readonly undoneMs?: number
}

/** The delay before a failed step is retried. */
const SOON_MS = 1_000
/** The longest pause of one request. Validators allow a minute, so longer ones are renewed. */
export const PAUSE_MS_MAX = 50_000

/** The report of a member after an action, and the delay until its next reconcile. Pure. */
export function planAfterFaultAction(
  { kind, work }: Extract<FaultAction, { work: FaultWork }>,
  outcome: FaultOutcome,
  nowMs: number,
): { readonly report: FaultReport; readonly againMs: number | null } {
  const { fault, order, before } = work
  const startMs = msOf(before?.startTime) ?? outcome.firstHitMs
  const endMs = endOfFault(fault, order, startMs)
  const isOnce = windowOf(fault).forMs === 0
  const hasFailed = outcome.failures.length > 0
  const over =
    kind === 'undo' ? outcome.undoneMs !== undefined : kind === 'close' || (isOnce && !hasFailed)
  const [problem = kind === 'inject' ? undefined : before?.problem] = [
    ...outcome.failures,
    ...outcome.misses,
  ]
  const endedMs = isOnce ? startMs : Math.min(endMs, outcome.undoneMs ?? nowMs)
  const report: FaultReport = {
    ...hitsOf(work, outcome),
    ...(startMs === undefined ? {} : { startTime: exactMoment(startMs) }),
    ...(over && startMs !== undefined ? { endTime: exactMoment(endedMs ?? startMs) } : {}),
    over,
    ...(problem === undefined ? {} : { problem: problem.slice(0, PROBLEM_CHARACTERS_MAX) }),
  }
  const againMs = Math.min(endMs - nowMs, hasFailed ? SOON_MS : PAUSE_MS_MAX)
  return { report, againMs: over ? null : Math.max(0, againMs) }
}

/** The validators that were hit, merged with what an earlier leader reported. */
function hitsOf(
  { steps, before }: FaultWork,
  { hit }: FaultOutcome,
): Pick<FaultReport, 'clusters' | 'targets'> {
  const names = new Set([...(before?.targets ?? []), ...hit])
  const counts = new Map(before?.clusters.map((each) => [each.name, each.hit]))
  const done = steps.filter(({ step }) => names.has(targetName(step.target)))
  for (const [name, { length }] of Map.groupBy(done, ({ part }) => part.cluster ?? ''))
    counts.set(name, Math.max(length, counts.get(name) ?? 0))
  return {
    clusters: [...counts].map(([name, count]) => ({ name, hit: count })),
    targets: targetsOfNames(names).slice(0, TARGETS_MAX).map(targetName),
  }
}
