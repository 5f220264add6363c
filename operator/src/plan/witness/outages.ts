import type { ObservedEvent } from '../../api/observations.ts'
import { exactMoment } from '../faults/fault-order.ts'
import { validatorsOf } from '../network/shard-plan.ts'
import type { SeenFault, SeenPod, Sight } from './sight.ts'

const OUTAGES: ReadonlySet<ObservedEvent['kind']> = new Set(['Restart', 'NotReady', 'Ordered'])
/** The tolerance for Kubernetes' times, which are whole seconds from several machines' clocks. */
const CLOCKS_MS = 2_000
/** A pod shows what a Fault did to it after its probes have failed, or its successor was made. */
const FAULT_SHOWS_WITHIN_MS = 30_000

/**
 * Adds and ends the times in which a validator was away. A pod tells of its own last restart and
 * readiness, so one that came back between two looks is found as well.
 * @param sinceMs the first look at this network: what ended before is no matter of the run.
 */
export function outagesAfter(
  known: readonly ObservedEvent[],
  sight: Sight,
  sinceMs: number,
): readonly ObservedEvent[] {
  const { censuses, nowMs } = sight
  if (censuses === null) return known
  const events = [...known]
  const lastOf = new Map(
    events.flatMap(({ kind, subject }, at) => (OUTAGES.has(kind) ? [[subject, at] as const] : [])),
  )
  // A network that drains for a resharding is meant to stop.
  const sets = sight.sets.filter(({ status }) => (status.drain?.round ?? 'open') === 'open')
  for (const { plan } of sets) {
    const census = censuses.get(plan.cluster ?? '')
    for (const { name } of validatorsOf(plan)) {
      const at = lastOf.get(name) ?? -1
      lastOf.delete(name)
      if (census === undefined || 'problem' in census) continue
      const last = events[at]
      const outage = outageOf(name, census.pods.get(name), last, { sinceMs, nowMs })
      if (outage !== null) events[last !== undefined && isOpen(last) ? at : events.length] = outage
    }
  }
  const left = new Set(lastOf.values())
  return events.map((event, at) => {
    const ended = left.has(at) && isOpen(event) ? { ...event, until: exactMoment(nowMs) } : event
    return attributed(ended, sight.faults)
  })
}

function isOpen({ until }: ObservedEvent): boolean {
  return until === undefined
}

/** The open outage of a validator as it is now, or a new one; null where there is neither. */
function outageOf(
  subject: string,
  pod: SeenPod | undefined,
  last: ObservedEvent | undefined,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): ObservedEvent | null {
  const open = last !== undefined && isOpen(last) ? last : null
  const afterMs = Math.max(sinceMs, Date.parse(last?.until ?? '') || 0)
  const changedMs = pod?.changedMs ?? nowMs
  const end = pod === undefined ? null : lastPodExit(pod, afterMs)
  if (open === null && pod?.isReady === true && (pod.changedMs ?? 0) <= afterMs) return null
  const fromMs = Math.max(afterMs, Math.min(changedMs, end?.atMs ?? changedMs))
  const from = open?.from ?? exactMoment(fromMs)
  const until =
    pod?.isReady === true ? { until: exactMoment(Math.max(changedMs, Date.parse(from))) } : {}
  if (open !== null && (open.kind !== 'NotReady' || end === null)) return { ...open, ...until }
  if (end !== null)
    return { kind: 'Restart', subject, from, ...until, text: `${subject} ${end.text}` }
  const state = pod === undefined ? 'had no pod' : 'was not ready'
  return { kind: 'NotReady', subject, from, ...until, text: `${subject} ${state}` }
}

function lastPodExit({ createdMs, lastEnd }: SeenPod, afterMs: number) {
  if (createdMs > afterMs) return { atMs: createdMs, text: 'lost its pod and got a new one' }
  if (lastEnd === null || lastEnd.atMs <= afterMs) return null
  return { atMs: lastEnd.atMs, text: `exited (${lastEnd.reason}) and was restarted` }
}

/**
 * Attributes an outage to the Fault that caused it, whose status may name its targets only later.
 */
function attributed(event: ObservedEvent, faults: readonly SeenFault[]): ObservedEvent {
  if (event.kind !== 'Restart' && event.kind !== 'NotReady') return event
  const [shard = -1, validator = -1] = event.subject.split('-').slice(-2).map(Number)
  const fromMs = Date.parse(event.from)
  const cause = faults.find(({ spec: { action, selector }, status }) => {
    const { startTime = '', endTime = '', targets = [], count = 0 } = status
    const isChosen =
      (selector.shards?.includes(shard) ?? true) &&
      (selector.validators?.includes(validator) ?? true)
    const isHit = targets.includes(`${shard}/${validator}`) || (count > targets.length && isChosen)
    const isThen =
      fromMs >= Date.parse(startTime) - CLOCKS_MS &&
      !(fromMs > Date.parse(endTime) + FAULT_SHOWS_WITHIN_MS)
    return isHit && isThen && (action === 'kill' || event.kind === 'NotReady')
  })
  if (cause === undefined) return event
  return { ...event, kind: 'Ordered', text: `${event.text}, under Fault ${cause.name}` }
}
