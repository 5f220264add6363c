import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import { findLoadEndMs, findVotingPowers, toRunMs, toWallMs } from '@shardnet/load-generator/schema'
import type { FaultPlan } from '../../api/fault.ts'
import type { FaultStatus } from '../../api/fault-status.ts'
import { formatFault } from '../../api/fault-text.ts'
import type { NetworkPlan } from '../network/network-plan.ts'
import { describeCommittees, formatTimestampMs, parseTimestampMs } from './fault-order.ts'
import { isDisablingFault, planFault, targetName, parseFaultWindow } from './fault-plan.ts'
import {
  formatClusterName,
  describeHitValidators,
  hasFaultEndedEarly,
  findShortenedDurationMs,
  formatValidatorCount,
} from './fault-words.ts'

/** The observed outcome of one fault: whom it hit and when, in Unix milliseconds. */
export interface FaultCourse {
  /** The number of validators that a fault's selector chose; undefined if the fault never began. */
  readonly selected: number | undefined
  readonly hit: number
  /** The validators that a fault hit, as text for the report. */
  readonly whom: string
  /**
   * The ids of the validators that a fault hit, such as `0/2`; fewer than `hit` if not all are
   * known.
   */
  readonly targets: readonly string[]
  readonly startMs: number | undefined
  /** When the fault ended; undefined while it lasts. */
  readonly endMs: number | undefined
  /** The fault's shortest duration in any cluster. Set only if it ended early there. */
  readonly lastedMs?: number | undefined
  /** The clusters in which the fault's outcome is unknown. */
  readonly unknownIn?: readonly string[]
  /** Remarks on a fault for the run's report, such as why a validator was not hit. */
  readonly notes: readonly string[]
}

/**
 * The events of a load test's faults: when each lasted, and how it deviated from the plan. Pure.
 * @param courses one for each fault; null for one that was deleted without a trace.
 */
export function listPlannedFaultEvents(
  faults: readonly FaultPlan[],
  courses: readonly (FaultCourse | null)[],
  load: LoadFigures,
): readonly TestnetEvent[] {
  const end = formatTimestampMs(Math.floor(toWallMs(load, load.elapsedMs)))
  return faults.flatMap((fault, index): readonly TestnetEvent[] => {
    const course = courses[index] ?? null
    const events = course === null ? [] : faultEvents(fault, course, load)
    const words = course === null ? GONE : describeDeviation(fault, course, load)
    if (words === null) return events
    const text = `faults[${index}] (${formatFault(fault)}) ${words}${course ? notesText(course) : ''}`
    return [...events, { kind: 'note', from: end, until: end, text, deviation: true }]
  })
}

const GONE = 'was removed, and its effect is unknown'

function notesText({ notes }: FaultCourse): string {
  const texts = [...new Set(notes)].map((note) => note.replace(/\.$/, ''))
  return texts.length === 0 ? '' : ` (${texts.join('; ')})`
}

function faultEvents(fault: FaultPlan, course: FaultCourse, load: LoadFigures): TestnetEvent[] {
  const { startMs, endMs, whom } = course
  if (startMs === undefined) return []
  // The load generator may have another clock, by which the fault began before the load.
  const fromMs = Math.max(startMs, Date.parse(load.startedAt))
  const untilMs =
    fault.for === undefined ? fromMs : (endMs ?? startMs + parseFaultWindow(fault).forMs)
  const times = {
    from: formatTimestampMs(fromMs),
    until: formatTimestampMs(Math.max(fromMs, untilMs)),
  }
  const text = `${formatFault(fault)} on ${whom}${notesText(course)}`
  const stopped = isDisablingFault(fault) ? { stopped: listStopped(fault, course, load) } : {}
  return [{ kind: 'fault', ...times, text, ...stopped }]
}

/**
 * Lists the validators that a fault takes out of their shards. If a partition splits a single
 * shard, these are the side with less voting power.
 */
function listStopped({ action }: FaultPlan, course: FaultCourse, load: LoadFigures): string[] {
  const { targets, startMs = 0 } = course
  const { shards, validatorsPerShard: size } = load.configuration
  // With several shards, the heavier side would still be cut off from the others.
  if (action !== 'partition' || shards > 1 || load.resharding !== null) return [...targets]
  const atMs = Math.max(0, toRunMs(load, startMs))
  const { total, absent, weigh } = findVotingPowers(load, atMs, size)
  if (2 * targets.reduce((sum, id) => sum + weigh(id), 0) <= total - absent) return [...targets]
  const all = Array.from({ length: size }, (_, validator) => targetName({ shard: 0, validator }))
  return all.filter((id) => !targets.includes(id))
}

/** Whether a load ended before its schedule did, which keeps later faults from beginning. */
function hasEndedEarly({ interrupted, cost, resharding }: LoadFigures): boolean {
  const isAborted = resharding?.earlyEnd?.kind === 'aborted'
  return interrupted || isAborted || cost?.budget?.endedTheRun === true
}

function describeDeviation(
  fault: FaultPlan,
  course: FaultCourse,
  load: LoadFigures,
): string | null {
  const { selected, hit, startMs, endMs, unknownIn = [] } = course
  const loadEndMs = toWallMs(load, load.elapsedMs)
  if (selected === undefined) return hasEndedEarly(load) ? null : 'never began'
  if (unknownIn.length > 0) return `has an unknown outcome in ${unknownIn.join(', ')}`
  if (hit === 0 || startMs === undefined) return 'hit nobody'
  if (startMs > loadEndMs) return 'began only after the load had ended'
  if (hit < selected) return `hit only ${hit} of ${formatValidatorCount(selected)}`
  const lastedMs = course.lastedMs ?? (endMs ?? Infinity) - startMs
  // A fault that outlasts the schedule is no deviation, whenever it ends.
  const sentMs = toWallMs(load, findLoadEndMs(load))
  const isEarly = hasFaultEndedEarly(fault, lastedMs) && startMs + lastedMs < sentMs
  return isEarly ? `ended after ${Math.round(lastedMs / 1_000)}s` : null
}

/**
 * Derives the observed outcome of a fault in clusters from its Fault's status.
 * @param removedMs when the Fault was deleted, if it was.
 * @param network the one that serves. With it, the course has more targets than a status lists.
 */
export function readFaultOutcome(
  fault: FaultPlan,
  status: FaultStatus,
  removedMs: number | undefined,
  network?: NetworkPlan,
): FaultCourse {
  const { selected, count: hit = 0, clusters = [], order, conditions = [] } = status
  const targets = listTargets(fault, status, network)
  const isRemovedEarly = removedMs !== undefined && status.endTime === undefined
  const refusals = conditions.filter(({ reason }) => reason === 'CannotBegin')
  return {
    selected,
    hit,
    targets,
    whom: describeHitValidators(status),
    startMs: parseTimestampMs(status.startTime),
    endMs: parseTimestampMs(status.endTime) ?? removedMs,
    lastedMs: findShortenedDurationMs(fault, clusters) ?? undefined,
    unknownIn: clusters.flatMap(({ name, state }) =>
      state === 'Unknown' ? formatClusterName(name) : [],
    ),
    notes: [
      ...refusals.map(({ message }) => message),
      ...clusters.flatMap(({ problem }) => problem ?? []).slice(0, 3),
      ...(order?.withdrawn === undefined ? [] : [order.withdrawn]),
      ...(isRemovedEarly ? ['the Fault was deleted'] : []),
    ],
  }
}

function listTargets(fault: FaultPlan, status: FaultStatus, network?: NetworkPlan) {
  const { selected, count = 0, targets = [], order } = status
  const isCut = targets.length < count && count === selected
  if (!isCut || order === undefined || order.generation !== network?.generation) return targets
  const { steps } = planFault('', fault, describeCommittees(network, order))
  return steps.map(({ target }) => targetName(target))
}
