/**
 * The timeline of a testnet under load, on this machine and in a cluster. The CLI or the hub looks
 * at the testnet now and then, and describes its state as an `Observation`. `extendLoadTimeline`
 * compares that with the timeline so far. It adds events, such as an edit of the Testnet or a long
 * gap between two looks, and the validators' transitions (`transitions.ts`). When the load has
 * ended, `collectLoadRunEvents` attributes the transitions (`outages.ts`) and adds the LoadTest's
 * own faults, and `judgeRun` takes the events.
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
import { listPlannedFaultEvents } from '../faults/fault-account.ts'
import { formatTimestampMs } from '../faults/fault-order.ts'
import {
  type KnownFaults,
  listOutageEvents,
  recordFaults,
  type SeenFault,
  selectSurplusOutages,
} from './outages.ts'
import { findTransitions, readStoredEvents, type SeenValidator } from './transitions.ts'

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
  program: true,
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
const VALUE_CHARACTERS_MAX = 200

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
  const stored = readStoredEvents(before ?? { events: [] })
  const known = [...stored.events, ...(before ? listEditsAndGaps(before, seen, spec) : [])]
  const events = withLasting(known, [...unplannedFaults(seen, since), ...seen.current], now)
  const times = { sinceMs: Date.parse(generationSince), nowMs: seen.nowMs }
  const news = seen.validators && findTransitions(stored.transitions, seen.validators, times)
  const transitions = [...stored.transitions, ...(news ?? [])]
  const faults = { recorded: before?.faults ?? [], seen: seen.faults }
  return {
    observer,
    since,
    seenUntil: now,
    revision,
    generation,
    generationSince,
    spec,
    faults: recordFaults(faults, now),
    ...limitRecords({ events, transitions }, faults, before),
  }
}

/** Cuts a timeline's lists and texts to their limits, and notes since when it is incomplete. */
function limitRecords(
  { events, transitions }: ReturnType<typeof readStoredEvents>,
  faults: KnownFaults,
  before: Timeline | undefined,
): Pick<Timeline, 'events' | 'transitions' | 'fullSince' | 'lossDroppedSince'> {
  const surplus = selectSurplusEvents(events)
  const outages = selectSurplusOutages(transitions, faults)
  const dropped = new Set(outages.flatMap(({ outage }) => outage))
  const starts = [...[...surplus].map(({ from }) => from), ...[...dropped].map(({ at }) => at)]
  const [fullSince] = starts.concat(before?.fullSince ?? []).sort()
  const losses = outages.filter(({ isLoss }) => isLoss).map(({ outage }) => outage[0].at)
  const [lossDroppedSince] = losses.concat(before?.lossDroppedSince ?? []).sort()
  const shorten = <Entry extends { readonly text?: string | undefined }>(entry: Entry): Entry =>
    entry.text === undefined
      ? entry
      : { ...entry, text: truncateWithHash(entry.text, OBSERVED_MAX.text) }
  return {
    events: events.filter((each) => !surplus.has(each)).map(shorten),
    transitions: transitions.filter((each) => !dropped.has(each)).map(shorten),
    ...(fullSince !== undefined && { fullSince }),
    ...(lossDroppedSince !== undefined && { lossDroppedSince }),
  }
}

/**
 * The events of a timeline, with those of its validators. Pure.
 * @param seen the faults of the last observation, which tell more than the timeline has of them.
 */
export function listTimelineEvents(
  timeline: Timeline | undefined,
  seen: readonly SeenFault[] = [],
): readonly TestnetEvent[] {
  const { events, transitions } = readStoredEvents(timeline ?? { events: [] })
  return [...events, ...listOutageEvents(transitions, { recorded: timeline?.faults ?? [], seen })]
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
    ...listTimelineEvents(timeline, faults.seen),
    ...listGaps(timeline, load),
  ]
}

function listGaps(timeline: Timeline | undefined, load: LoadFigures): readonly TestnetEvent[] {
  const { startedAt } = load
  const elapsedMs = seriesLengthMs(load)
  const gap = { kind: 'gap', from: startedAt, text: NOT_OBSERVED } as const
  if (timeline === undefined) return [gap]
  const { since, seenUntil, fullSince, lossDroppedSince } = timeline
  const startMs = Date.parse(startedAt)
  const text = 'More happened to the testnet from here on than could be recorded'
  const loss = {
    ...gap,
    text: 'More validators crashed or lost their pods than could be recorded',
    deviation: true,
  }
  return [
    ...(Date.parse(since) > startMs ? [{ ...gap, until: since }] : []),
    ...(Date.parse(seenUntil) < startMs + elapsedMs - AWAY_MS ? [{ ...gap, from: seenUntil }] : []),
    ...(fullSince === undefined ? [] : [{ ...gap, from: fullSince, text }]),
    ...(lossDroppedSince === undefined ? [] : [{ ...loss, from: lossDroppedSince }]),
  ]
}

/** The fields of a Testnet that may hold a secret, and whose values no result or dump quotes. */
export const PRIVATE_FIELDS: ReadonlySet<unknown> = new Set(['program', 'podMetadata'])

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
    const how = PRIVATE_FIELDS.has(name) ? '' : ` ${changeText(old, value)}`
    const text = `The Testnet’s spec.${name} was changed${how}`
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
    const text = `${formatFault(plan)} on ${whom} (Fault ${name}, which does not belong to this load test)`
    const until = endMs === undefined ? {} : { until: formatTimestampMs(endMs) }
    const from = formatTimestampMs(startMs)
    const { testnet: _, ...fields } = plan
    return [{ kind: 'fault', subject: id, from, ...until, text, unplanned: true, plan: fields }]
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
    if (!isOpen(event)) return event
    const found = current.find((each) => isSame(event, each))
    return found === undefined ? { ...event, until: now } : { ...found, from: event.from }
  })
  return [...kept, ...current.filter((each) => !known.some((event) => isSame(event, each)))]
}

const isOpen = ({ until }: ObservedEvent): boolean => until === undefined

/**
 * Selects the events that a timeline has no room for. It keeps those that matter most to the
 * verdict, and the earliest among equals, so that a flood of minor events cannot hide a deviation.
 */
function selectSurplusEvents(events: readonly ObservedEvent[]): ReadonlySet<ObservedEvent> {
  const deviations = events.filter(({ deviation }) => deviation)
  const others = events.filter(({ deviation }) => !deviation)
  const byImportance = new Set([
    ...deviations.slice(0, DEVIATIONS_MAX),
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
