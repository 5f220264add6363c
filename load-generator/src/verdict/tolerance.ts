/**
 * Finds the periods in which a shard is not expected to work. A BFT shard promises progress while
 * at most f of its validators are away, so a fault that is merely nearby excuses nothing. A shard
 * is beyond its tolerance while more than f distinct validators are stopped or cut off at the same
 * moment by the run's own faults and upgrades, or while a resharding pauses it. Where a chain
 * reports its voting powers, a third of the power takes the place of f + 1 validators. A program
 * that tolerates a minority is beyond its tolerance when half are away.
 * `account.ts` turns these outages into excuses.
 *
 * If a program neither reports its powers nor says what it tolerates, one node may have nearly all
 * the stake, or nearly none. Then only the absence of all is known to be an outage, and
 * `decision.ts` also judges the run as if every absence were one.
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
  const faultsOf = indexByShard(byFaults)
  const byEvictions = findStoppages(figures, stops, 'eviction').filter(
    (outage) => planned.length < stops.length && subtractSpans([outage], faultsOf(outage.shard))[0],
  )
  return [...listPauses(figures), ...byFaults, ...byEvictions]
}

/** Whether nothing tells how many of a program's validators may be away. */
function hasUnknownStakes({ chain }: LoadFigures): boolean {
  const program = chain?.program
  return program?.tolerates === undefined && program?.votingPowers.length === 0
}

/**
 * Changes figures so that every absence of a validator is an outage; null if their outages are
 * known, or nobody was away.
 */
export function assumeOutages(figures: LoadFigures): LoadFigures | null {
  const isStop = ({ stopped = [] }: RunEvent) => stopped.length > 0
  if (!hasUnknownStakes(figures) || !figures.events.some(isStop)) return null
  const stopped = listCommittees(figures).flatMap(({ members }) => members)
  const events = figures.events.map((event) => (isStop(event) ? { ...event, stopped } : event))
  return { ...figures, events }
}

/** Returns a function that lists the periods of a shard; all of them for the network (null). */
export function indexByShard<Each extends Pick<Outage, 'shard'>>(periods: readonly Each[]) {
  const groups = Map.groupBy(periods, ({ shard }) => shard)
  return (shard: number | null): readonly Each[] =>
    shard === null ? periods : [null, shard].flatMap((each) => groups.get(each) ?? [])
}

/**
 * Lists the resharding pauses. A pause begins when a shard stops for it, and ends when the
 * successor takes transactions, however long before and after that nothing commits.
 */
function listPauses({ resharding, events }: LoadFigures): readonly Outage[] {
  const all = { cause: 'pause', shard: null } as const
  if (resharding !== null)
    return resharding.pauses.map(({ fromMs, stoppedMs = fromMs, resumedMs, untilMs }) => {
      return { ...all, fromMs: stoppedMs, untilMs: resumedMs ?? untilMs }
    })
  // A load on Ethereum chains has no stages.
  return events
    .filter(({ kind }) => kind === 'pause')
    .map(({ atMs, untilMs = atMs }) => ({ ...all, fromMs: atMs, untilMs }))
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
  const ofProgram = figures.chain?.program?.tolerates === 'minority' ? 2 : 3
  const parts = hasUnknownStakes(figures) ? 1 : ofProgram
  const absences = stops.flatMap(({ atMs, untilMs = atMs, stopped = [] }) =>
    stopped.map((id) => ({ id, atMs, untilMs })),
  )
  const byId = Map.groupBy(absences, ({ id }) => id)
  const outages = listCommittees(figures).flatMap(({ shard, members, atMs: sinceMs, endMs }) => {
    const own = members.flatMap((id) => byId.get(id) ?? []).sort((a, b) => b.untilMs - a.untilMs)
    // The number of validators that are away rises only with an event, or with a new committee.
    const startsMs = new Set(own.map(({ atMs }) => Math.max(atMs, sinceMs)))
    return [...startsMs].flatMap((fromMs) => {
      const { total, absent, weigh } = findVotingPowers(figures, fromMs, members.length)
      const now = own.filter(
        ({ atMs, untilMs }) => atMs === fromMs || (atMs < fromMs && untilMs > fromMs),
      )
      const away = [...Map.groupBy(now, ({ id }) => id)]
      // The outage ends with the return that leaves a tolerated share away.
      let weight = absent
      const last = away.find(([id]) => parts * (weight += weigh(id)) >= total)?.[1][0]
      return last && fromMs < endMs ? [{ cause, shard, fromMs, untilMs: last.untilMs }] : []
    })
  })
  return outages.sort((a, b) => a.fromMs - b.fromMs)
}

/** Lists the committees of a run's shards, with the ids of their members and their terms. */
function listCommittees(figures: LoadFigures) {
  const seenOf = indexByShard(figures.committees ?? [])
  return listStages(figures).flatMap(({ fromMs, shards, validatorsPerShard }, index, stages) => {
    const endMs = stages[index + 1]?.fromMs ?? Infinity
    // A chain's place in the load says nothing about its shard.
    const length = figures.chain?.testnet === undefined ? validatorsPerShard : 0
    return shards.flatMap(({ shard }) => {
      const members = Array.from({ length }, (_, seat) => `${shard}/${seat}`)
      const seen = seenOf(shard).filter(({ atMs }) => atMs >= fromMs && atMs < endMs)
      return [{ shard, members, atMs: fromMs }, ...seen].map((each, i) => {
        return { ...each, endMs: seen[i]?.atMs ?? endMs }
      })
    })
  })
}
