import type { Fault } from '../../api/fault.ts'
import {
  type FaultOrder,
  type FaultReport,
  type FaultStatus,
  PROBLEM_CHARACTERS_MAX,
  TARGETS_MAX,
} from '../../api/fault-status.ts'
import {
  describeCommittees,
  computeFaultEndMs,
  formatTimestampMs,
  parseTimestampMs,
} from './fault-order.ts'
import {
  type FaultStep,
  findShardPart,
  planFault,
  targetName,
  parseTargetNames,
  parseFaultWindow,
} from './fault-plan.ts'
import type { ShardPlan } from '../network/shard-plan.ts'

/** The observed state from which a member decides its next action for a Fault. */
export interface ObservedFault {
  readonly fault: Fault
  readonly status: FaultStatus
  readonly nowMs: number
  readonly isDeleted: boolean
  /** Whether the finalizer is set, which keeps the Fault until it is undone. */
  readonly hasFinalizer: boolean
  /** The Shards in this cluster of the network that a fault's order names. */
  readonly parts: readonly ShardPlan[]
}

/** A fault's action on one validator, with the plan of the Shard that contains the validator. */
export interface PlacedStep {
  readonly step: FaultStep
  readonly part: ShardPlan
}

/**
 * The actions of a fault on the validators of one cluster, with the fault's spec, the hub's order
 * and the last report.
 */
export interface FaultWork {
  readonly steps: readonly PlacedStep[]
  readonly fault: Fault['spec']
  readonly order: FaultOrder
  /** The last report on a fault from this cluster's operator, or from the leader before it. */
  readonly before: FaultReport | undefined
}

/** A member's next action for a Fault. */
export type FaultAction =
  | { readonly kind: 'wait' | 'addFinalizer' | 'removeFinalizer' }
  /** Injects a fault, ends it early (`undo`), or reports an end that came by itself (`close`). */
  | { readonly kind: 'inject' | 'undo' | 'close'; readonly work: FaultWork }

/** Decides a member's next step for a Fault. Pure. */
export function planFaultAction(observed: ObservedFault): FaultAction {
  const { fault, status, nowMs, hasFinalizer, parts } = observed
  const { order, local: before } = status
  if (order === undefined || before?.over === true)
    return { kind: hasFinalizer ? 'removeFinalizer' : 'wait' }
  const work = { steps: stepsHere(fault, order, parts), fault: fault.spec, order, before }
  if (
    work.steps.length === 0 ||
    nowMs >= computeFaultEndMs(fault.spec, order, parseTimestampMs(before?.startTime))
  )
    return { kind: 'close', work }
  if (observed.isDeleted || order.withdrawn !== undefined) return { kind: 'undo', work }
  // A kill without a duration leaves nothing to undo.
  if (!hasFinalizer && fault.spec.for !== undefined) return { kind: 'addFinalizer' }
  return { kind: 'inject', work }
}

/**
 * Lists a fault's steps for the validators of this cluster, from a plan for the whole network so
 * that link rules name all targets.
 */
function stepsHere(
  { metadata, spec }: Fault,
  order: FaultOrder,
  parts: readonly ShardPlan[],
): readonly PlacedStep[] {
  const [first] = parts
  if (first === undefined) return []
  const byShard = Map.groupBy(parts, ({ shard }) => shard)
  const { steps } = planFault(metadata.name, spec, describeCommittees(first.network, order))
  return steps.flatMap((step) => {
    const part = findShardPart(byShard.get(step.target.shard) ?? [], step.target)
    return part === undefined ? [] : [{ step, part }]
  })
}

/** The results of a fault's steps so far: hits, failures and misses. */
export interface FaultOutcome {
  /** The validators that a fault has hit, as `shard/validator`. */
  readonly hit: ReadonlySet<string>
  readonly firstHitMs: number | undefined
  /**
   * The reasons why a fault could not be injected or undone on some validators; trying again may
   * help.
   */
  readonly failures: readonly string[]
  /** The reasons why a fault will never hit some of its targets. */
  readonly misses: readonly string[]
  /** The time at which the fault was undone early, in Unix milliseconds. */
  readonly undoneMs?: number
}

/** The delay before a fault's failed action on a validator is retried. */
const SOON_MS = 1_000
/**
 * The longest time for which one request of a pause fault suspends a validator. Validators allow a
 * minute, so longer pauses are renewed.
 */
export const PAUSE_MS_MAX = 50_000

/** The report of a member after an action, and the delay until its next reconcile. Pure. */
export function planAfterFaultAction(
  { kind, work }: Extract<FaultAction, { work: FaultWork }>,
  outcome: FaultOutcome,
  nowMs: number,
): { readonly report: FaultReport; readonly againMs: number | null } {
  const { fault, order, before } = work
  const startMs = parseTimestampMs(before?.startTime) ?? outcome.firstHitMs
  const endMs = computeFaultEndMs(fault, order, startMs)
  const isOnce = parseFaultWindow(fault).forMs === 0
  const hasFailed = outcome.failures.length > 0
  const over =
    kind === 'undo' ? outcome.undoneMs !== undefined : kind === 'close' || (isOnce && !hasFailed)
  const [problem = kind === 'inject' ? undefined : before?.problem] = [
    ...outcome.failures,
    ...outcome.misses,
  ]
  const endedMs = isOnce ? startMs : Math.min(endMs, outcome.undoneMs ?? nowMs)
  const report: FaultReport = {
    ...mergeHits(work, outcome),
    ...(startMs === undefined ? {} : { startTime: formatTimestampMs(startMs) }),
    ...(over && startMs !== undefined ? { endTime: formatTimestampMs(endedMs ?? startMs) } : {}),
    over,
    ...(problem === undefined ? {} : { problem: problem.slice(0, PROBLEM_CHARACTERS_MAX) }),
  }
  const againMs = Math.min(endMs - nowMs, hasFailed ? SOON_MS : PAUSE_MS_MAX)
  return { report, againMs: over ? null : Math.max(0, againMs) }
}

/**
 * Merges the validators that a fault has hit with those that an earlier leader of the operator
 * reported.
 */
function mergeHits(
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
    targets: parseTargetNames(names).slice(0, TARGETS_MAX).map(targetName),
  }
}
