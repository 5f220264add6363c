import { faultText } from '../../api/fault-text.ts'
import {
  type Observations,
  OBSERVED_MAX,
  type ObservedEvent,
  type ObservedFact,
} from '../../api/observations.ts'
import { quantityText } from '../../api/schema/quantity.ts'
import type { Testnet } from '../../api/testnet.ts'
import { exactMoment } from '../faults/fault-order.ts'
import { CPU_ADVICE } from '../shard/shard-health.ts'
import { DIGEST, factsAfter } from './facts.ts'
import { outagesAfter } from './outages.ts'
import { bounded, witnessedClusterName, type Sight, manifestValueText } from './sight.ts'

/**
 * What an edit of each field is to a run. A deviation replaces the validators' pods under the
 * load. A resharding is none: each network is measured as a stage of its own.
 */
export const EDITS: Readonly<Record<keyof Testnet['spec'], 'Deviation' | 'Change'>> = {
  image: 'Deviation',
  resources: 'Deviation',
  storage: 'Deviation',
  priorityClassName: 'Deviation',
  imagePullSecrets: 'Deviation',
  nodeSelector: 'Deviation',
  tolerations: 'Deviation',
  affinity: 'Deviation',
  podMetadata: 'Deviation',
  corsOrigins: 'Deviation',
  shards: 'Change',
  validatorsPerShard: 'Change',
  protocol: 'Change',
  placement: 'Change',
  genesis: 'Change',
  reshard: 'Change',
  paused: 'Change',
  ttl: 'Change',
  idleAfter: 'Change',
}

/** The time without an observation after which the operator counts as having been away. */
export const AWAY_MS = 45_000
/** The room reserved for deviations, so that other events cannot crowd them out. */
const DEVIATIONS_MAX = 24
const VALUE_CHARACTERS_MAX = 200
/** The time over which a validator averages its wait for a processor. */
const CPU_WAIT_WINDOW_MS = 30_000

/** The record of a run after one more observation. Pure. */
export function observe(before: Observations | undefined, sight: Sight): Observations {
  const now = exactMoment(sight.nowMs)
  const spec = specFieldTexts(sight.spec)
  const { generation = 0 } = sight.status
  const generationSince = before?.generation === generation ? before.generationSince : now
  const facts = factsAfter(before?.facts ?? [], sight)
  const news = before === undefined ? [] : newsSince(before, sight, { spec, facts })
  const lasting = withLasting([...(before?.events ?? []), ...news], sight, before?.since ?? now)
  const events = outagesAfter(lasting, sight, Date.parse(generationSince))
  const kept = withinBounds(events)
  const podsSeenAt = sight.censuses === null ? before?.podsSeenAt : now
  const fullSince = before?.fullSince ?? (kept.length < events.length ? now : undefined)
  const clusters = [...sight.clusters, ...(before?.clusters ?? [])]
  return {
    ...{ observer: sight.observer, since: before?.since ?? now, seenUntil: now },
    ...{ revision: sight.revision, generation, generationSince, spec, facts, events: kept },
    clusters: clusters.filter((each) => clusters.find(({ name }) => name === each.name) === each),
    ...(podsSeenAt === undefined ? {} : { podsSeenAt }),
    ...(fullSince === undefined ? {} : { fullSince }),
  }
}

function specFieldTexts(spec: Testnet['spec']): Observations['spec'] {
  return Object.keys(EDITS).map((name) => {
    const given: unknown = Reflect.get(spec, name)
    const value = name === 'resources' || name === 'storage' ? inOneSpelling(given) : given
    return { name, value: bounded(manifestValueText(value), OBSERVED_MAX.value) }
  })
}

/** Normalises the quantities in a value, since another spelling replaces no pod. */
function inOneSpelling(value: unknown, name = ''): unknown {
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, inOneSpelling(inner, key)]),
    )
  const isAmount = ['cpu', 'memory', 'size'].includes(name)
  const isGiven = typeof value === 'string' || typeof value === 'number'
  return isAmount && isGiven ? quantityText(value) : value
}

/** The events for what changed since the last observation, and for a gap in the observations. */
function newsSince(
  before: Observations,
  { observer, nowMs, revision }: Sight,
  after: Pick<Observations, 'spec' | 'facts'>,
): readonly ObservedEvent[] {
  const until = exactMoment(nowMs)
  const isAnother = observer !== before.observer
  const wasAway = isAnother || nowMs - Date.parse(before.seenUntil) > AWAY_MS
  const times = { from: wasAway ? before.seenUntil : until, until }
  const edits = after.spec.flatMap(({ name, value }): readonly ObservedEvent[] => {
    const old = before.spec.find((each) => each.name === name)?.value ?? value
    if (old === value) return []
    const text = `The Testnet’s spec.${name} was changed ${changeText(old, value)}`
    return [{ kind: EDITS[name as keyof typeof EDITS], subject: `spec.${name}`, ...times, text }]
  })
  const count = revision - before.revision
  const hidden = `The Testnet was edited ${count} times, and the operator saw only the final spec`
  const why = isAnother ? 'it was restarted or replaced' : 'it was disconnected or delayed'
  const away = `The operator did not observe this period: ${why}`
  return [
    ...(wasAway ? [{ kind: 'Unseen', subject: 'operator', ...times, text: away } as const] : []),
    ...(count > 1 ? [{ kind: 'Change', subject: 'spec', ...times, text: hidden } as const] : []),
    ...edits,
    ...otherImage(before, after.facts.slice(before.facts.length), until),
  ]
}

/** Describes a change as `from … to …`; for a flat object, only the fields that differ. */
function changeText(old: string, value: string): string {
  const [before, after] = [old, value].map((text) => text.replace(/^\{|\}$/g, '').split(', '))
  const only = (parts: string[] = [], others: string[] = []): string =>
    bounded(
      parts.filter((part) => !others.includes(part)).join(', ') || 'none',
      VALUE_CHARACTERS_MAX,
    )
  const isFlat = [old, value].every((text) => !/.[[{]/.test(text))
  return isFlat
    ? `from ${only(before, after)} to ${only(after, before)}`
    : `from ${only([old])} to ${only([value])}`
}

/** The deviation that pods run a new image digest, which a tag can cause without an edit. */
function otherImage(
  { facts, podsSeenAt, since }: Observations,
  news: readonly ObservedFact[],
  until: string,
): readonly ObservedEvent[] {
  const digestsIn = (some: readonly ObservedFact[]): readonly string[] =>
    some.flatMap(({ name, value }) => (name === DIGEST && value.match(/sha256:\w+/g)) || [])
  const known = digestsIn(facts)
  const other = digestsIn(news).find((digest) => !known.includes(digest))
  if (known.length === 0 || other === undefined) return []
  const text = `Validators changed to another image, ${other}`
  return [{ kind: 'Deviation', subject: DIGEST, from: podsSeenAt ?? since, until, text }]
}

/** Begins, updates and ends what lasts: others' Faults, rollouts, lack of CPU, unseen clusters. */
function withLasting(
  known: readonly ObservedEvent[],
  sight: Sight,
  since: string,
): readonly ObservedEvent[] {
  const now = exactMoment(sight.nowMs)
  const current = [
    ...faultsOfOthers(sight, since),
    ...rollout(sight),
    ...starvation(sight),
    ...unseenClusters(sight),
  ]
  const isSame = (one: ObservedEvent, other: ObservedEvent): boolean =>
    one.subject === other.subject && (one.until === undefined || one.kind === 'Fault')
  const kept = known.map((event) => {
    const isLasting =
      ['Fault', 'Change'].includes(event.kind) ||
      (event.kind === 'Unseen' && sight.censuses !== null)
    if (!isLasting || event.until !== undefined) return event
    const found = current.find((each) => isSame(event, each))
    return found === undefined ? { ...event, until: now } : { ...found, from: event.from }
  })
  return [...kept, ...current.filter((each) => !known.some((event) => isSame(event, each)))]
}

function faultsOfOthers({ faults }: Sight, since: string): readonly ObservedEvent[] {
  return faults.flatMap(({ name, uid, spec, status, isPlanned }): readonly ObservedEvent[] => {
    const { startTime: from, endTime: until, targets = [], count = targets.length } = status
    if (isPlanned || from === undefined || status.state === 'Failed') return []
    if (Date.parse(until ?? '') < Date.parse(since)) return []
    const whom = count > 8 ? `${count} validators` : targets.join(', ') || 'nobody'
    const text = `Fault ${name}, which does not belong to this load test: ${faultText(spec)} on ${whom}`
    return [{ kind: 'Fault', subject: uid, from, ...(until === undefined ? {} : { until }), text }]
  })
}

function rollout({ status, nowMs }: Sight): readonly ObservedEvent[] {
  const progressing = status.conditions?.find(({ type }) => type === 'Progressing')
  if (progressing?.reason !== 'RollingOut') return []
  const text = 'A rolling update replaced validators'
  return [{ kind: 'Change', subject: 'rollout', from: exactMoment(nowMs), text }]
}

/** The event for a lack of CPU, which a generator misses when starved validators answer late. */
function starvation({ sets }: Sight): readonly ObservedEvent[] {
  const observedTime = sets.find(({ status }) =>
    status.conditions?.some(({ message }) => message.includes(CPU_ADVICE)),
  )?.status.observedTime
  if (observedTime === undefined) return []
  const from = exactMoment(Date.parse(observedTime) - CPU_WAIT_WINDOW_MS)
  const advice = 'raise spec.resources.requests.cpu and any limits.cpu of the Testnet'
  const text = `Validators were short of CPU and mostly waited for a processor; ${advice}`
  return [{ kind: 'Change', subject: 'cpu', from, text }]
}

function unseenClusters({ censuses, nowMs }: Sight): readonly ObservedEvent[] {
  return [...(censuses ?? [])].flatMap(([name, census]): readonly ObservedEvent[] => {
    if (!('problem' in census)) return []
    const text = `The operator did not see the pods of ${witnessedClusterName(name)}: ${census.problem}`
    return [{ kind: 'Unseen', subject: `cluster ${name}`, from: exactMoment(nowMs), text }]
  })
}

function withinBounds(events: readonly ObservedEvent[]): ObservedEvent[] {
  const room = { deviations: DEVIATIONS_MAX, others: OBSERVED_MAX.events - DEVIATIONS_MAX }
  return events
    .filter(({ kind }) => room[kind === 'Deviation' ? 'deviations' : 'others']-- > 0)
    .map((event) => ({ ...event, text: bounded(event.text, OBSERVED_MAX.text) }))
}
