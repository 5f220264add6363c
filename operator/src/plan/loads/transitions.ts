/**
 * Records the transitions of validators under load, without asking for their causes. An outage
 * begins when a validator is no longer ready, enters each of the kinds `outage`, `eviction` and
 * `restart` at most once, and ends with a `recovery`. `outages.ts` attributes them.
 */
import type { Observations, ObservedEvent, Transition } from '../../api/observations.ts'
import { formatTimestampMs } from '../faults/fault-order.ts'
import type { FaultTarget } from '../faults/fault-plan.ts'

/** One validator in an observation, with its last exits, which may lie between two observations. */
export interface SeenValidator extends FaultTarget {
  /** The validator's name, which no other generation has, such as `demo-g1-shard-0-2`. */
  readonly name: string
  /** Whether the validator is ready; null if it could not be seen. */
  readonly isReady: boolean | null
  /** The loss of its pod or machine, as in `exits`, if that holds now and has no known time. */
  readonly displacement?: string | undefined
  /** The time at which a validator's readiness last changed; null if that is not known. */
  readonly changedMs: number | null
  /** A validator's last exits, oldest first. The kind `outage` marks a deliberate one. */
  readonly exits: readonly Step[]
}

/** A transition of a known validator. `text` follows the validator's name in a sentence. */
interface Step {
  readonly kind: Transition['kind']
  readonly atMs: number
  readonly text?: string
}

/** The transitions of one validator from the start of an outage to its recovery, or until now. */
export type Outage = readonly [Transition, ...Transition[]]

/** Groups transitions into outages, in the order in which their starts were recorded. */
export function groupOutages(transitions: readonly Transition[]): readonly Outage[] {
  const outages: Outage[] = []
  const open = new Map<string, [Transition, ...Transition[]]>()
  for (const transition of transitions) {
    const outage = open.get(transition.name) ?? [transition]
    if (outage[0] === transition) outages.push(outage)
    else outage.push(transition)
    if (transition.kind === 'recovery') open.delete(transition.name)
    else open.set(transition.name, outage)
  }
  return outages
}

/**
 * Lists the transitions that an observation adds to the known ones. A validator that is no longer
 * listed is not meant to run, which ends its outage.
 * @param sinceMs the first observation of this network; outages that ended earlier are ignored.
 */
export function findTransitions(
  known: readonly Transition[],
  validators: readonly SeenValidator[],
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): readonly Transition[] {
  const byName = Map.groupBy(known, ({ name }) => name)
  const listed = new Set(validators.map(({ name }) => name))
  const retired = [...byName.values()]
    .flatMap((own) => own.slice(-1))
    .filter(({ name, kind }) => kind !== 'recovery' && !listed.has(name))
    .map((last) => toTransition(last, { kind: 'recovery', atMs: nowMs }))
  const found = validators.flatMap((seen) => {
    const own = byName.get(seen.name) ?? []
    const recovered = own.findLastIndex(({ kind }) => kind === 'recovery')
    const afterMs = Math.max(sinceMs, Date.parse(own[recovered]?.at ?? '') || 0)
    const open = own.slice(recovered + 1)
    // Machines differ in their clocks, and a validator's transitions have to stay in order.
    let lastMs = Math.max(afterMs, Date.parse(open.at(-1)?.at ?? '') || 0)
    return findSteps(seen, open, { afterMs, nowMs }).map((step) => {
      lastMs = Math.max(lastMs, step.atMs)
      return toTransition(seen, { ...step, atMs: lastMs })
    })
  })
  return [...retired, ...found]
}

/**
 * Finds the new transitions of one validator.
 * @param open those of its unfinished outage.
 * @param afterMs the time from which nothing else is recorded of it.
 */
function findSteps(
  { isReady, displacement, changedMs, exits }: SeenValidator,
  open: readonly Transition[],
  { afterMs, nowMs }: { readonly afterMs: number; readonly nowMs: number },
): readonly Step[] {
  if (isReady === null) return []
  const steps = exits.filter(({ atMs }) => atMs > afterMs)
  const hasCrashed = steps.some(({ kind }) => kind === 'restart')
  if (open.length === 0 && isReady && (changedMs ?? 0) <= afterMs && !hasCrashed) return []
  if (displacement !== undefined) steps.push({ kind: 'eviction', atMs: nowMs, text: displacement })
  const kinds = [...open, ...steps].map(({ kind }) => kind)
  const news = steps.filter(({ kind }, at) => kinds.indexOf(kind) === open.length + at)
  const atMs = changedMs ?? nowMs
  if (open.length === 0) {
    const [first = { kind: 'outage', atMs, text: 'was not ready' } as const] = news
    news[0] = { ...first, atMs: Math.min(first.atMs, atMs) }
  }
  return isReady ? [...news, { kind: 'recovery', atMs }] : news
}

function toTransition(
  { name, shard, validator }: FaultTarget & { readonly name: string },
  { kind, atMs, text }: Step,
): Transition {
  const words = text === undefined ? {} : { text: `${name} ${text}` }
  return { name, shard, validator, kind, at: formatTimestampMs(atMs), ...words }
}

/**
 * Reads the events and transitions of a stored timeline. The operator of 0.5 kept outages among the
 * events, with the id only in the validator's name and the Fault at the end of the text.
 */
export function readStoredEvents({
  events,
  transitions,
}: Pick<Observations, 'events' | 'transitions'>): {
  readonly events: readonly ObservedEvent[]
  readonly transitions: readonly Transition[]
} {
  if (transitions !== undefined) return { events, transitions }
  const convert = ({
    kind,
    subject: name,
    from,
    until,
    text,
    fault,
  }: ObservedEvent): Transition[] => {
    if (kind !== 'outage' && kind !== 'eviction' && kind !== 'restart') return []
    const [shard = 0, validator = 0] = name.split('-').slice(-2).map(Number)
    const bare = fault === undefined ? text : text.slice(0, -`, under Fault ${fault}`.length)
    const start = { name, shard, validator, kind, at: from, text: bare }
    return until === undefined
      ? [start]
      : [start, { name, shard, validator, kind: 'recovery', at: until }]
  }
  return {
    events: events.filter((event) => convert(event).length === 0),
    transitions: events.flatMap(convert),
  }
}
