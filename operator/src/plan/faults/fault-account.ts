import type { LoadResult, ResultMark } from '@shardnet/load-generator'
import type { FaultPlan } from '../../api/fault.ts'
import type { FaultStatus } from '../../api/fault-status.ts'
import { faultText } from '../../api/fault-text.ts'
import { msOf } from './fault-order.ts'
import { windowOf } from './fault-plan.ts'
import { clusterText, hitText, isCutShort, shortestMs, validatorsText } from './fault-words.ts'

/** The observed outcome of one fault of a load test: whom it hit and when, in Unix milliseconds. */
export interface FaultCourse {
  /** The number of validators that the selector chose; undefined if the fault never began. */
  readonly selected: number | undefined
  readonly hit: number
  /** The validators that it hit, as text for the report. */
  readonly whom: string
  /** The shard of each validator that it hit, if all are known. */
  readonly shards?: readonly number[] | undefined
  readonly startMs: number | undefined
  /** When the fault ended; undefined while it lasts. */
  readonly endMs: number | undefined
  /** The fault's shortest duration in any cluster. Set only if it ended early there. */
  readonly lastedMs?: number | undefined
  /** The clusters in which the fault's outcome is unknown. */
  readonly unknownIn?: readonly string[]
  /** Remarks for the report, such as why a validator was not hit. */
  readonly notes: readonly string[]
}

/** What faults add to the result of a load. */
export interface FaultAccount {
  readonly marks: readonly ResultMark[]
  /** Sentences that say how they differed from what was written. */
  readonly deviations: readonly string[]
}

/** What of a result says when its load ran. */
type LoadSpan = Pick<LoadResult, 'startedAt' | 'elapsedMs' | 'interrupted'>

/**
 * Turns the outcomes of a load test's faults into marks for the report's timeline, and sentences on
 * how they deviated from the plan. Pure.
 * @param courses one for each fault; null for one that was deleted without a trace.
 */
export function accountOfFaults(
  faults: readonly FaultPlan[],
  courses: readonly (FaultCourse | null)[],
  load: LoadSpan,
): FaultAccount {
  const all = faults.map((fault, index) => ({ fault, index, course: courses[index] ?? null }))
  return {
    marks: all.flatMap(({ fault, course }) =>
      course === null ? [] : faultMarks(fault, course, load),
    ),
    deviations: all.flatMap(({ fault, index, course }) => {
      const words = course === null ? GONE : deviationOf(fault, course, load)
      const notes = course === null ? '' : notesText(course)
      return words === null ? [] : [`faults[${index}] (${faultText(fault)}) ${words}${notes}`]
    }),
  }
}

const GONE = 'was removed, and its effect is unknown'

function notesText({ notes }: FaultCourse): string {
  const texts = [...new Set(notes)].map((note) => note.replace(/\.$/, ''))
  return texts.length === 0 ? '' : ` (${texts.join('; ')})`
}

function faultMarks(fault: FaultPlan, course: FaultCourse, load: LoadSpan): readonly ResultMark[] {
  const { startMs, endMs, whom } = course
  if (startMs === undefined) return []
  const onLoadClock = (ms: number): number =>
    Math.max(0, Math.round(ms - Date.parse(load.startedAt)))
  const text = `${faultText(fault)} on ${whom}${notesText(course)}`
  const mark = { atMs: onLoadClock(startMs), kind: 'fault', text, ...hitOf(course) } as const
  if (fault.for === undefined) return [mark]
  const untilMs =
    endMs ?? Math.min(startMs + windowOf(fault).forMs, Date.parse(load.startedAt) + load.elapsedMs)
  return [{ ...mark, untilMs: onLoadClock(Math.max(startMs, untilMs)) }]
}

function hitOf({ shards }: FaultCourse): Pick<ResultMark, 'hitByShard'> {
  if (shards === undefined) return {}
  const hitByShard = Array.from({ length: Math.max(-1, ...new Set(shards)) + 1 }, () => 0)
  for (const shard of shards) hitByShard[shard] = (hitByShard[shard] ?? 0) + 1
  return { hitByShard }
}

function deviationOf(fault: FaultPlan, course: FaultCourse, load: LoadSpan): string | null {
  const { selected, hit, startMs, endMs, unknownIn = [] } = course
  const loadEndMs = Date.parse(load.startedAt) + load.elapsedMs
  if (selected === undefined) return load.interrupted ? null : 'never began'
  if (unknownIn.length > 0) return `has an unknown outcome in ${unknownIn.join(', ')}`
  if (hit === 0 || startMs === undefined) return 'hit nobody'
  if (startMs > loadEndMs) return 'began only after the load had ended'
  if (hit < selected) return `hit only ${hit} of ${validatorsText(selected)}`
  const lastedMs = course.lastedMs ?? (endMs ?? Infinity) - startMs
  // What outlasts the load is as written, whenever it ends.
  const isEarly = isCutShort(fault, lastedMs) && startMs + lastedMs < loadEndMs
  return isEarly ? `ended after ${Math.round(lastedMs / 1_000)}s` : null
}

/**
 * The course of a fault in clusters, from its status.
 * @param removedMs when the Fault was deleted, if it was.
 */
export function courseOfStatus(
  fault: FaultPlan,
  status: FaultStatus,
  removedMs: number | undefined,
): FaultCourse {
  const { selected, count: hit = 0, targets, clusters = [], order, conditions = [] } = status
  const isRemovedEarly = removedMs !== undefined && status.endTime === undefined
  const refusals = conditions.filter(({ reason }) => reason === 'CannotBegin')
  return {
    ...{ selected, hit, whom: hitText(status), startMs: msOf(status.startTime) },
    shards: targets?.length === hit ? targets.map((seat) => Number.parseInt(seat)) : undefined,
    endMs: msOf(status.endTime) ?? removedMs,
    lastedMs: shortestMs(fault, clusters) ?? undefined,
    unknownIn: clusters.flatMap(({ name, state }) =>
      state === 'Unknown' ? clusterText(name) : [],
    ),
    notes: [
      ...refusals.map(({ message }) => message),
      ...clusters.flatMap(({ problem }) => problem ?? []).slice(0, 3),
      ...(order?.withdrawn === undefined ? [] : [order.withdrawn]),
      ...(isRemovedEarly ? ['the Fault was deleted'] : []),
    ],
  }
}
