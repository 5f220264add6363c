/**
 * The timeline of a testnet under load, on this machine and in a cluster. The CLI or the hub looks
 * at the testnet now and then, and describes its state as an `Observation`. `extendLoadTimeline`
 * compares that with the timeline so far, and adds events such as an edit of the Testnet, the
 * restart of a validator, or a long gap between two looks. When the load has ended,
 * `collectLoadRunEvents` adds the LoadTest's own faults, and `judgeRun` takes the events.
 *
 * A timeline is bounded and is plain JSON. The hub keeps it in the LoadTest's status, so the next
 * operator goes on from it.
 */
import { type LoadFigures, seriesLengthMs, type TestnetEvent } from '@shardnet/load-generator'
import { createHash } from 'node:crypto'
import type { FaultPlan } from '../../api/fault.ts'
import { formatFault } from '../../api/fault-text.ts'
import { type Observations, OBSERVED_MAX, type ObservedEvent } from '../../api/observations.ts'
import { formatQuantity } from '../../api/schema/quantity.ts'
import type { Testnet } from '../../api/testnet.ts'
import { type FaultCourse, listPlannedFaultEvents } from '../faults/fault-account.ts'
import { formatTimestampMs } from '../faults/fault-order.ts'

/** The record of a testnet's events since its load was started. */
export type Timeline = Omit<Observations, 'facts' | 'clusters' | 'podsSeenAt'>

/** One observation of a testnet under load. Times are Unix milliseconds. */
export interface Observation {
  /** Identifies the process that observes a testnet under load. */
  readonly observer: string
  readonly nowMs: number
  readonly spec: Testnet['spec']
  /**
   * The revision of a Testnet under load, which grows by one with each edit; always 0 for a local
   * testnet.
   */
  readonly revision: number
  /** The generation of the network that serves. */
  readonly generation: number
  /**
   * The validators of a loaded testnet that are meant to run; null if this observation did not list
   * them.
   */
  readonly validators: readonly SeenValidator[] | null
  readonly faults: readonly SeenFault[]
  /**
   * The events of a loaded testnet, besides those of its validators and faults, that hold at the
   * time of an observation. One without `until` lasts until an observation lacks its `subject`.
   */
  readonly current: readonly ObservedEvent[]
}

/**
 * One validator in an observation. It has its last exits, so a restart between two observations is
 * found.
 */
export interface SeenValidator {
  /** The validator's name, which ends with its shard and index, such as `demo-g1-shard-0-2`. */
  readonly name: string
  /** Whether the validator is ready; null if it could not be seen. */
  readonly isReady: boolean | null
  /**
   * Whether a validator's pod is deleted or being deleted, or its machine has stopped answering.
   */
  readonly isDisplaced?: boolean
  /** The time at which a validator's readiness last changed; null if that is not known. */
  readonly changedMs: number | null
  /**
   * A validator's last exits, oldest first. The kind `outage` marks a deliberate one, and `text`
   * follows the validator's name in a sentence.
   */
  readonly exits: readonly {
    readonly kind: 'restart' | 'eviction' | 'outage'
    readonly atMs: number
    readonly text: string
  }[]
}

/** A fault of the testnet, whoever injected it. */
export interface SeenFault {
  readonly name: string
  /** A fault's unique id, which even an earlier fault of the same name does not have. */
  readonly id: string
  readonly plan: FaultPlan
  /** A fault's index in the LoadTest's `faults`; null if it is none of them. */
  readonly index: number | null
  readonly course: FaultCourse
}

/**
 * For each field of a Testnet's spec, whether its edit makes a load test deviate from its plan, by
 * replacing the validators' pods under the load. A resharding does not: each network is measured as
 * a stage of its own.
 */
export const IS_DEVIATION: Readonly<Record<keyof Testnet['spec'], boolean>> = {
  image: true,
  resources: true,
  storage: true,
  priorityClassName: true,
  imagePullSecrets: true,
  nodeSelector: true,
  tolerations: true,
  affinity: true,
  podMetadata: true,
  corsOrigins: true,
  shards: false,
  validatorsPerShard: false,
  protocol: false,
  placement: false,
  genesis: false,
  reshard: false,
  auxiliaryResources: false,
  service: false,
  suspend: false,
  paused: false,
  ttl: false,
  idleAfter: false,
  program: false,
  simulation: false,
}

/**
 * The time without an observation of a loaded testnet that is recorded as a gap in the run's
 * timeline.
 */
export const AWAY_MS = 45_000
const NOT_OBSERVED = 'The testnet was not observed in this period'
/**
 * The most events in a load test's timeline that report a deviation from the test's plan. A single
 * one keeps the run from passing, so more would only take up room.
 */
const DEVIATIONS_MAX = 24
/**
 * The number of validators' restarts that take precedence over other events when a load test's
 * timeline is full. A single restart fails the run.
 */
const RESTARTS_MAX = 8
const VALUE_CHARACTERS_MAX = 200
/** The tolerance for Kubernetes' times, which are whole seconds from several machines' clocks. */
const CLOCKS_MS = 2_000
/**
 * The time within which a fault's effect shows on a pod: its probes have to fail, or its
 * replacement has to be created.
 */
const FAULT_SHOWS_WITHIN_MS = 30_000
/** The time that a killed validator may take to come back. */
const RESTART_MS_MAX = 30_000

/**
 * Adds one observation of a testnet under load to the timeline of its events, such as faults,
 * outages and edits. Pure.
 */
export function extendLoadTimeline(before: Timeline | undefined, seen: Observation): Timeline {
  const { observer, revision, generation } = seen
  const now = formatTimestampMs(seen.nowMs)
  const spec = specFieldTexts(seen.spec)
  const since = before?.since ?? now
  const generationSince = before?.generation === generation ? before.generationSince : now
  const known =
    before === undefined ? [] : [...before.events, ...listEditsAndGaps(before, seen, spec)]
  const lasting = withLasting(known, [...unplannedFaults(seen, since), ...seen.current], now)
  const events = withOutages(lasting, seen, Date.parse(generationSince))
  const attributed = events.map((event) => attributeOutage(event, seen.faults, events))
  const surplus = selectSurplusEvents(attributed)
  const kept = attributed
    .filter((event) => !surplus.has(event))
    .map((event) => ({ ...event, text: truncateWithHash(event.text, OBSERVED_MAX.text) }))
  const [fullSince] = [before?.fullSince ?? [], [...surplus].map(({ from }) => from)].flat().sort()
  return {
    observer,
    since,
    seenUntil: now,
    revision,
    generation,
    generationSince,
    spec,
    events: kept,
    ...(fullSince === undefined ? {} : { fullSince }),
  }
}

/**
 * The events of a run that has ended, for `judgeRun`: those of its timeline, the times that
 * nobody observed, and the effects of the LoadTest's faults. Pure.
 * @param faults `seen` has those of the last observation.
 */
export function collectLoadRunEvents(
  timeline: Timeline | undefined,
  faults: { readonly planned: readonly FaultPlan[]; readonly seen: readonly SeenFault[] },
  load: LoadFigures,
): readonly TestnetEvent[] {
  const courses = faults.planned.map(
    (_, index) => faults.seen.find((each) => each.index === index)?.course ?? null,
  )
  return [
    ...listPlannedFaultEvents(faults.planned, courses, load),
    ...(timeline?.events ?? []).flatMap((event) => withStopped(event, faults.seen)),
    ...listGaps(timeline, load),
  ]
}

/**
 * Marks a load test's event as a time in which its validator was down, if it is an eviction or the
 * restart after one of the LoadTest's kills. A restart counts for a limited time, since one that
 * never ends is a defect.
 */
function withStopped(event: ObservedEvent, faults: readonly SeenFault[]): readonly TestnetEvent[] {
  const stopped = [event.subject.split('-').slice(-2).join('/')]
  if (event.kind === 'eviction') return [{ ...event, stopped }]
  const cause = faults.find(({ name, index }) => name === event.fault && index !== null)
  if (cause?.plan.action !== 'kill') return [event]
  const { startMs = 0, endMs = startMs } = cause.course
  const limitMs = Math.max(Date.parse(event.from), endMs + RESTART_MS_MAX)
  if (Date.parse(event.until ?? '') <= limitMs) return [{ ...event, stopped }]
  const limit = formatTimestampMs(limitMs)
  return [
    { ...event, until: limit, stopped },
    { ...event, from: limit },
  ]
}

function listGaps(timeline: Timeline | undefined, load: LoadFigures): readonly TestnetEvent[] {
  const { startedAt } = load
  const elapsedMs = seriesLengthMs(load)
  const gap = { kind: 'gap', from: startedAt, text: NOT_OBSERVED } as const
  if (timeline === undefined) return [gap]
  const { since, seenUntil, fullSince } = timeline
  const startMs = Date.parse(startedAt)
  const text = 'More happened to the testnet from here on than could be recorded'
  return [
    ...(Date.parse(since) > startMs ? [{ ...gap, until: since }] : []),
    ...(Date.parse(seenUntil) < startMs + elapsedMs - AWAY_MS ? [{ ...gap, from: seenUntil }] : []),
    ...(fullSince === undefined ? [] : [{ ...gap, from: fullSince, text }]),
  ]
}

function specFieldTexts(spec: Testnet['spec']): Timeline['spec'] {
  return Object.keys(IS_DEVIATION).map((name) => {
    const given: unknown = Reflect.get(spec, name)
    const value = name === 'resources' || name === 'storage' ? normaliseQuantities(given) : given
    return { name, value: truncateWithHash(formatManifestValue(value), OBSERVED_MAX.value) }
  })
}

/**
 * Normalises the Kubernetes quantities in a value of a spec, so that another spelling, which
 * replaces no pod, does not count as an edit.
 */
function normaliseQuantities(value: unknown, name = ''): unknown {
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, normaliseQuantities(inner, key)]),
    )
  const isAmount = ['cpu', 'memory', 'size'].includes(name)
  const isGiven = typeof value === 'string' || typeof value === 'number'
  return isAmount && isGiven ? formatQuantity(value) : value
}

/**
 * Lists the timeline events for edits of a loaded Testnet since its last observation, and for a gap
 * between the observations.
 */
function listEditsAndGaps(
  before: Timeline,
  { observer, nowMs, revision }: Observation,
  spec: Timeline['spec'],
): readonly ObservedEvent[] {
  const until = formatTimestampMs(nowMs)
  const isAnother = observer !== before.observer
  const wasAway = isAnother || nowMs - Date.parse(before.seenUntil) > AWAY_MS
  const times = { from: wasAway ? before.seenUntil : until, until }
  const edits = spec.flatMap(({ name, value }): readonly ObservedEvent[] => {
    const old = before.spec.find((each) => each.name === name)?.value ?? value
    if (old === value) return []
    const text = `The Testnet’s spec.${name} was changed ${changeText(old, value)}`
    const edit = { kind: 'edit', subject: `spec.${name}`, ...times, text } as const
    return [IS_DEVIATION[name as keyof typeof IS_DEVIATION] ? { ...edit, deviation: true } : edit]
  })
  const count = revision - before.revision
  const hidden = `The Testnet was edited ${count} times, and the operator saw only the final spec`
  const why = isAnother ? 'the operator was restarted or replaced' : 'no answer came in time'
  const away = `${NOT_OBSERVED}: ${why}`
  return [
    ...(wasAway ? [{ kind: 'gap', subject: 'observer', ...times, text: away } as const] : []),
    ...(count > 1 ? [{ kind: 'edit', subject: 'spec', ...times, text: hidden } as const] : []),
    ...edits,
  ]
}

/**
 * Describes the change of a spec's field as `from … to …`; for a flat object, only the fields that
 * differ.
 */
function changeText(old: string, value: string): string {
  const [before, after] = [old, value].map((text) => text.replace(/^\{|\}$/g, '').split(', '))
  const only = (parts: string[] = [], others: string[] = []): string =>
    truncateWithHash(
      parts.filter((part) => !others.includes(part)).join(', ') || 'none',
      VALUE_CHARACTERS_MAX,
    )
  const isFlat = [old, value].every((text) => !/.[[{]/.test(text))
  return isFlat
    ? `from ${only(before, after)} to ${only(after, before)}`
    : `from ${only([old])} to ${only([value])}`
}

function unplannedFaults({ faults }: Observation, since: string): readonly ObservedEvent[] {
  return faults.flatMap(({ name, id, plan, index, course }): readonly ObservedEvent[] => {
    const { startMs, endMs, hit, whom } = course
    if (index !== null || startMs === undefined || hit === 0) return []
    if (endMs !== undefined && endMs < Date.parse(since)) return []
    const text = `Fault ${name}, which does not belong to this load test: ${formatFault(plan)} on ${whom}`
    const until = endMs === undefined ? {} : { until: formatTimestampMs(endMs) }
    const from = formatTimestampMs(startMs)
    return [{ kind: 'fault', subject: id, from, ...until, text, unplanned: true }]
  })
}

/**
 * Begins, updates and ends those events of a load test's timeline that last as long as observations
 * show them.
 */
function withLasting(
  known: readonly ObservedEvent[],
  current: readonly ObservedEvent[],
  now: string,
): readonly ObservedEvent[] {
  const isSame = (one: ObservedEvent, other: ObservedEvent): boolean =>
    one.subject === other.subject && (isOpen(one) || one.kind === 'fault')
  const kept = known.map((event) => {
    if (isOfValidator(event) || !isOpen(event)) return event
    const found = current.find((each) => isSame(event, each))
    return found === undefined ? { ...event, until: now } : { ...found, from: event.from }
  })
  return [...kept, ...current.filter((each) => !known.some((event) => isSame(event, each)))]
}

const isOpen = ({ until }: ObservedEvent): boolean => until === undefined
const isOfValidator = ({ kind }: ObservedEvent): boolean =>
  kind === 'restart' || kind === 'eviction' || kind === 'outage'

/**
 * Adds and ends the validators' outages in a load test's timeline.
 * @param sinceMs the first observation of this network; outages that ended earlier are ignored.
 */
function withOutages(
  known: readonly ObservedEvent[],
  { validators, nowMs }: Observation,
  sinceMs: number,
): readonly ObservedEvent[] {
  if (validators === null) return known
  const events = [...known]
  const lastOf = new Map(
    events.flatMap((event, at) => (isOfValidator(event) ? [[event.subject, at] as const] : [])),
  )
  for (const validator of validators) {
    const at = lastOf.get(validator.name) ?? -1
    lastOf.delete(validator.name)
    const last = events[at]
    const outage = findOutage(validator, last, { sinceMs, nowMs })
    if (outage === null) continue
    const [first, ...later] = splitAtCrash(outage, validator)
    events[last !== undefined && isOpen(last) ? at : events.length] = first
    events.push(...later)
  }
  const left = new Set(lastOf.values())
  return events.map((event, at) =>
    left.has(at) && isOpen(event) ? { ...event, until: formatTimestampMs(nowMs) } : event,
  )
}

/**
 * Returns the timeline event for a validator's outage: the unfinished one, updated, or a new one;
 * null where there is neither.
 */
function findOutage(
  validator: SeenValidator,
  last: ObservedEvent | undefined,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): ObservedEvent | null {
  const { name: subject, isReady, exits } = validator
  const open = last !== undefined && isOpen(last) ? last : null
  const afterMs = Math.max(sinceMs, Date.parse(last?.until ?? '') || 0)
  if (isReady === null || (open === null && isReady && (validator.changedMs ?? 0) <= afterMs))
    return null
  const changedMs = validator.changedMs ?? nowMs
  const exit = exits.find(({ atMs }) => atMs > afterMs)
  const fromMs = Math.max(afterMs, Math.min(changedMs, exit?.atMs ?? changedMs))
  const from = open?.from ?? formatTimestampMs(fromMs)
  const until = isReady ? { until: formatTimestampMs(Math.max(changedMs, Date.parse(from))) } : {}
  if (open !== null && (open.kind !== 'outage' || open.fault !== undefined))
    return { ...open, ...until }
  if (exit !== undefined)
    return { kind: exit.kind, subject, from, ...until, text: `${subject} ${exit.text}` }
  if (validator.isDisplaced === true)
    return {
      kind: 'eviction',
      subject,
      from,
      ...until,
      text: `${subject} lost its pod or its machine`,
    }
  return { kind: 'outage', subject, from, ...until, text: `${subject} was not ready` }
}

/**
 * Splits a validator's outage in a load test's timeline at a crash that happened during it, so that
 * the crash is an event of its own.
 */
function splitAtCrash(
  outage: ObservedEvent,
  { name: subject, exits }: SeenValidator,
): readonly [ObservedEvent, ...ObservedEvent[]] {
  const crash = exits.findLast(({ kind }) => kind === 'restart')
  if (crash === undefined || outage.kind === 'restart' || crash.atMs <= Date.parse(outage.from))
    return [outage]
  const from = formatTimestampMs(crash.atMs)
  const until =
    outage.until === undefined ? {} : { until: outage.until > from ? outage.until : from }
  return [
    { ...outage, until: from },
    { kind: 'restart', subject, from, ...until, text: `${subject} ${crash.text}` },
  ]
}

/**
 * Attributes a validator's outage to the fault that caused it, which may name its targets only
 * later.
 */
function attributeOutage(
  event: ObservedEvent,
  faults: readonly SeenFault[],
  all: readonly ObservedEvent[],
): ObservedEvent {
  // A kill is known as such, or replaces the pod, so no fault explains a crash.
  if (!isOfValidator(event) || event.kind === 'restart' || event.fault !== undefined) return event
  const [shard = -1, validator = -1] = event.subject.split('-').slice(-2).map(Number)
  const fromMs = Date.parse(event.from)
  const cause = faults.find(({ name, plan: { action, selector }, course }) => {
    const { startMs = Infinity, endMs = Infinity, targets, hit } = course
    const isChosen =
      (selector.shards?.includes(shard) ?? true) &&
      (selector.validators?.includes(validator) ?? true)
    const isHit = targets.includes(`${shard}/${validator}`) || (hit > targets.length && isChosen)
    // Once a fault has shown on a validator, an exit after its end is the validator's own.
    const hasShown = all.some(({ subject, fault }) => subject === event.subject && fault === name)
    const lateMs = hasShown && event.kind !== 'outage' ? CLOCKS_MS : FAULT_SHOWS_WITHIN_MS
    const isThen = fromMs >= startMs - CLOCKS_MS && fromMs <= endMs + lateMs
    return isHit && isThen && (action === 'kill' || event.kind === 'outage')
  })
  if (cause === undefined) return event
  const text = `${event.text}, under Fault ${cause.name}`
  return { ...event, kind: 'outage', fault: cause.name, text }
}

/**
 * Selects the events that a timeline has no room for. It keeps those that matter most to the
 * verdict, and the earliest among equals, so that a flood of minor events cannot hide a deviation,
 * a restart or an eviction.
 */
function selectSurplusEvents(events: readonly ObservedEvent[]): ReadonlySet<ObservedEvent> {
  const deviations = events.filter(({ deviation }) => deviation)
  const others = events.filter(({ deviation }) => !deviation)
  const byImportance = new Set([
    ...deviations.slice(0, DEVIATIONS_MAX),
    ...others.filter(({ kind }) => kind === 'restart').slice(0, RESTARTS_MAX),
    ...others.filter(({ kind }) => kind === 'eviction'),
    ...others.filter(({ kind }) => kind !== 'note' && kind !== 'gap'),
    ...others,
  ])
  return new Set(events).difference(new Set([...byImportance].slice(0, OBSERVED_MAX.events)))
}

/** Shortens a text to a maximum length, with a hash so that different texts stay different. */
export function truncateWithHash(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 8)
  return `${text.slice(0, charactersMax - 10)}… ${hash}`
}

/** A value of a manifest on one line, the same in whatever order its fields came. */
export function formatManifestValue(value: unknown): string {
  if (value === undefined) return 'none'
  if (Array.isArray(value)) return `[${value.map(formatManifestValue).join(', ')}]`
  if (typeof value === 'string') return value
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).map(
    ([name, inner]) => `${name}: ${formatManifestValue(inner)}`,
  )
  return fields.length === 0 ? 'none' : `{${fields.sort().join(', ')}}`
}
