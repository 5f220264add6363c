/**
 * Finds the periods in which a shard is not expected to work. A BFT shard promises progress while
 * at most f of its validators are away, so a fault that is merely nearby excuses nothing. A shard
 * is beyond its tolerance while more than f distinct validators are stopped or cut off at the same
 * moment by the run's own faults and upgrades, or while a resharding pauses it. Where a chain
 * reports its voting powers, a third of the power takes the place of f + 1 validators. A program
 * that tolerates a minority is beyond its tolerance when half are away.
 * `account.ts` turns these outages into excuses.
 *
 * Evictions can also take a shard beyond its tolerance. The chain is not to blame then either, but
 * the run is not the one that was specified.
 */
import type { RunEvent } from '../result/event-shape.ts'
import { listStages, type LoadFigures } from '../result/result.ts'
import { type Span, subtractSpans } from '../common/spans.ts'

/** A period in which a shard was beyond its tolerance, or paused. */
export interface Outage extends Span {
  readonly cause: 'fault' | 'eviction' | 'pause'
  /** The shard, by its index in the run's figures; null for all shards. */
  readonly shard: number | null
}

/** Finds the periods in which a run's shards are not expected to work, from its events. Pure. */
export function findOutages(figures: LoadFigures): readonly Outage[] {
  const stops = figures.events.filter(({ stopped }) => stopped !== undefined)
  const planned = stops.filter(({ kind }) => kind !== 'eviction')
  const byFaults = findStoppages(figures, planned, 'fault')
  const withEvictions =
    planned.length === stops.length ? [] : findStoppages(figures, stops, 'eviction')
  const byEvictions = withEvictions.filter(
    (outage) => subtractSpans([outage], selectForShard(byFaults, outage.shard)).length > 0,
  )
  const pauses = listPauseSpans(figures).map((span): Outage => {
    return { cause: 'pause', shard: null, ...span }
  })
  return [...pauses, ...byFaults, ...byEvictions]
}

/** Selects the periods that concern a shard; all of them for the whole network (null). */
export function selectForShard<Each extends Pick<Outage, 'shard'>>(
  periods: readonly Each[],
  shard: number | null,
): readonly Each[] {
  return periods.filter((each) => shard === null || (each.shard ?? shard) === shard)
}

/**
 * Lists the resharding pauses. A pause ends when the successor takes transactions, however long it
 * then needs to commit them.
 */
function listPauseSpans({ resharding, events }: LoadFigures): readonly Span[] {
  if (resharding !== null)
    return resharding.pauses.map(({ fromMs, resumedMs, untilMs }) => {
      return { fromMs, untilMs: resumedMs ?? untilMs }
    })
  // A load on Ethereum chains has no stages.
  return events
    .filter(({ kind }) => kind === 'pause')
    .map(({ atMs, untilMs = atMs }) => ({ fromMs: atMs, untilMs }))
}

/**
 * Finds a shard's voting power at one time: the total, that of the members which the run has not
 * started, and that of a validator by its id. Each of `size` validators has the power 1 unless the
 * chain reports otherwise.
 */
export function findVotingPowers(
  { chain }: Pick<LoadFigures, 'chain'>,
  atMs: number,
  size: number,
) {
  const known = chain?.program?.votingPowers.findLast((each) => each.atMs <= atMs)
  if (known === undefined) return { total: size, absent: 0, weigh: (_id: string) => 1 }
  const { total, powers } = known
  return {
    total,
    absent: powers.reduce((left, power) => left - power, total),
    weigh: (id: string) => powers[Number(id.split('/')[1])] ?? 0,
  }
}

/**
 * Finds the periods in which the given events, such as faults, keep more than f validators of a
 * shard down at once.
 */
function findStoppages(
  figures: LoadFigures,
  stops: readonly RunEvent[],
  cause: Outage['cause'],
): readonly Outage[] {
  const parts = figures.chain?.program?.tolerates === 'minority' ? 2 : 3
  // The number of validators that are away rises only with an event, or with a new committee.
  const startsMs = new Set([...stops, ...(figures.committees ?? [])].map(({ atMs }) => atMs))
  return [...startsMs].flatMap((fromMs) => {
    const returns = findReturns(stops, fromMs)
    if (returns.size === 0) return []
    return listCommittees(figures, fromMs).flatMap((members, shard) => {
      const { total, absent, weigh } = findVotingPowers(figures, fromMs, members.length)
      const backMs = (id: string) => returns.get(id) ?? 0
      const away = members.filter((id) => returns.has(id)).sort((a, b) => backMs(b) - backMs(a))
      // The outage ends with the return that leaves a tolerated share away.
      let weight = absent
      const last = away.find((id) => parts * (weight += weigh(id)) >= total)
      return last === undefined ? [] : [{ cause, shard, fromMs, untilMs: backMs(last) }]
    })
  })
}

/** Finds when each validator that is down at a given time comes back, by its id. */
function findReturns(stops: readonly RunEvent[], nowMs: number): ReadonlyMap<string, number> {
  const returns = new Map<string, number>()
  for (const { atMs, untilMs = atMs, stopped = [] } of stops) {
    if (atMs !== nowMs && (atMs > nowMs || untilMs <= nowMs)) continue
    for (const id of stopped) returns.set(id, Math.max(untilMs, returns.get(id) ?? 0))
  }
  return returns
}

/** Lists the ids of the validators that serve each of a run's shards at a given time. */
function listCommittees(figures: LoadFigures, nowMs: number): readonly (readonly string[])[] {
  const stage = listStages(figures).findLast(({ fromMs }) => fromMs <= nowMs)
  if (stage === undefined) return []
  const seen = figures.committees?.filter(({ atMs }) => atMs >= stage.fromMs && atMs <= nowMs)
  const newest = new Map(seen?.map(({ shard, members }) => [shard, members]))
  // A chain's place in the load says nothing about its shard.
  const length = figures.chain?.testnet === undefined ? stage.validatorsPerShard : 0
  return stage.shards.map(
    ({ shard }) => newest.get(shard) ?? Array.from({ length }, (_, seat) => `${shard}/${seat}`),
  )
}
