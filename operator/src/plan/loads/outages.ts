/**
 * Turns the recorded transitions of validators into events, and attributes each to the fault that
 * caused it. That waits for the end of the run, because a fault may name its targets late.
 */
import type { TestnetEvent } from '@shardnet/load-generator'
import type { FaultPlan } from '../../api/fault.ts'
import { OBSERVED_MAX, type ObservedFault, type Transition } from '../../api/observations.ts'
import type { FaultCourse } from '../faults/fault-account.ts'
import { formatTimestampMs } from '../faults/fault-order.ts'
import { targetName } from '../faults/fault-plan.ts'
import { groupOutages, type Outage } from './transitions.ts'

/** A fault of the testnet, whoever injected it. */
export interface SeenFault {
  readonly name: string
  /** A fault's unique id, which even an earlier fault of the same name does not have. */
  readonly id: string
  readonly plan: FaultPlan & { readonly testnet?: string | undefined }
  /** A fault's index in the LoadTest's `faults`; null if it is none of them. */
  readonly index: number | null
  readonly course: FaultCourse
}

/** A fault that may have caused outages. */
interface Suspect extends ObservedFault {
  /** Whether it belongs to the LoadTest. */
  readonly isPlanned?: boolean
  /** Its selector, if it hit more validators than `targets` has. */
  readonly selector?: FaultPlan['selector']
}

/** The faults of a run: those that the timeline remembers, and those of the last observation. */
export interface KnownFaults {
  readonly recorded: readonly ObservedFault[]
  readonly seen: readonly SeenFault[]
}

/** The tolerance for Kubernetes' times, which are whole seconds from several machines' clocks. */
const CLOCKS_MS = 2_000
/**
 * The time within which a fault's effect shows on a pod: its probes have to fail, or its
 * replacement has to be created.
 */
const FAULT_SHOWS_WITHIN_MS = 30_000
/** The time that a killed validator may take to come back. */
const RESTART_MS_MAX = 30_000

function listSuspects({ recorded, seen }: KnownFaults): readonly Suspect[] {
  const present = seen.flatMap(({ id, name, plan, index, course }): readonly Suspect[] => {
    const { startMs, endMs, targets, hit } = course
    if (startMs === undefined) return []
    const from = formatTimestampMs(startMs)
    const fault = { id, name, kills: plan.action === 'kill', from, targets: [...targets] }
    const until = endMs === undefined ? {} : { until: formatTimestampMs(endMs) }
    const selector = hit > targets.length ? { selector: plan.selector } : {}
    return [{ ...fault, ...until, ...selector, isPlanned: index !== null }]
  })
  return [...new Map([...recorded, ...present].map((each) => [each.id, each])).values()]
}

/** The faults for a timeline to remember. One that is gone without an end has ended `now`. */
export function recordFaults(faults: KnownFaults, now: string): ObservedFault[] {
  const present = new Set(faults.seen.map(({ id }) => id))
  return listSuspects(faults)
    .toSorted((one, other) => one.from.localeCompare(other.from))
    .slice(-OBSERVED_MAX.faults)
    .map(({ isPlanned: _isPlanned, selector: _selector, targets, ...fault }) => ({
      ...(!present.has(fault.id) && { until: now }),
      ...fault,
      targets: targets.slice(0, OBSERVED_MAX.targets),
    }))
}

/** Lists the events of validators, each with the fault that caused it. Pure. */
export function listOutageEvents(
  transitions: readonly Transition[],
  faults: KnownFaults,
): readonly TestnetEvent[] {
  return attributeOutages(transitions, faults).flatMap(({ events }) => events)
}

function attributeOutages(
  transitions: readonly Transition[],
  faults: KnownFaults,
): readonly { readonly outage: Outage; readonly events: readonly TestnetEvent[] }[] {
  const suspects = listSuspects(faults)
  const shown = new Map<string, readonly (Suspect | undefined)[]>()
  return groupOutages(transitions).map((outage) => {
    const earlier = shown.get(outage[0].name) ?? []
    const causes = outage.map((each) =>
      suspects.find((fault) => isCause(fault, each, earlier.includes(fault))),
    )
    shown.set(outage[0].name, [...earlier, ...causes])
    return {
      outage,
      events: outage.flatMap((each, at) => toEvents(each, outage[at + 1]?.at, causes[at])),
    }
  })
}

/** @param hasShown whether the fault has caused an earlier outage of this validator. */
function isCause(fault: Suspect, transition: Transition, hasShown: boolean): boolean {
  const { kind, at } = transition
  // A kill is known as such, or replaces the pod, so no fault explains a crash.
  if (kind === 'restart' || kind === 'recovery') return false
  if (kind === 'eviction' && !fault.kills) return false
  if (!isTarget(fault, transition)) return false
  if (Date.parse(at) < Date.parse(fault.from) - CLOCKS_MS) return false
  // Once a kill has shown on a validator, the loss of its pod after the end has another cause.
  const lateMs = hasShown && kind === 'eviction' ? CLOCKS_MS : FAULT_SHOWS_WITHIN_MS
  return fault.until === undefined || Date.parse(at) <= Date.parse(fault.until) + lateMs
}

function isTarget({ targets, selector }: Suspect, id: Transition): boolean {
  if (targets.includes(targetName(id))) return true
  if (selector === undefined) return false
  const { shards = [id.shard], validators = [id.validator] } = selector
  return shards.includes(id.shard) && validators.includes(id.validator)
}

/**
 * The events from one transition to the next. The validator counts as `stopped` in an eviction, and
 * after a kill of the LoadTest for a limited time, since a restart that never ends is a defect.
 */
function toEvents(
  transition: Transition,
  until: string | undefined,
  cause: Suspect | undefined,
): readonly TestnetEvent[] {
  const { kind, at: from, text = '' } = transition
  if (kind === 'recovery') return []
  const stopped = [targetName(transition)]
  const own = { kind, from, ...(until !== undefined && { until }), text }
  if (cause === undefined) return [kind === 'eviction' ? { ...own, stopped } : own]
  const event = {
    ...own,
    kind: 'outage',
    fault: cause.name,
    text: `${text}, under Fault ${cause.name}`,
  } as const
  if (!cause.kills || cause.isPlanned !== true) return [event]
  const limitMs = Math.max(Date.parse(from), Date.parse(cause.until ?? cause.from) + RESTART_MS_MAX)
  if (until !== undefined && Date.parse(until) <= limitMs) return [{ ...event, stopped }]
  const limit = formatTimestampMs(limitMs)
  return [
    { ...event, until: limit, stopped },
    { ...event, from: limit },
  ]
}

/**
 * Selects the outages that a timeline has no room for. Only whole ones go, since one without its
 * end would excuse the rest of the run. Restarts stay first, then evictions that no fault explains,
 * and the earliest among equals. `isLoss` marks those two kinds, which decide a verdict.
 */
export function selectSurplusOutages(
  transitions: readonly Transition[],
  faults: KnownFaults,
): readonly { readonly outage: Outage; readonly isLoss: boolean }[] {
  if (transitions.length <= OBSERVED_MAX.transitions) return []
  const all = attributeOutages(transitions, faults)
  const listWith = (wanted: TestnetEvent['kind']) =>
    all.filter(({ events }) => events.some(({ kind }) => kind === wanted))
  const losses = new Set([...listWith('restart'), ...listWith('eviction')])
  let count = 0
  return [...losses.union(new Set(all))].flatMap((each) => {
    count += each.outage.length
    return count > OBSERVED_MAX.transitions
      ? [{ outage: each.outage, isLoss: losses.has(each) }]
      : []
  })
}
