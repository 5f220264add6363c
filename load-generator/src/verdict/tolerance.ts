/**
 * Finds the periods in which a shard is not expected to work. A BFT shard promises progress while
 * at most f of its validators are away, so a fault that is merely nearby excuses nothing. A shard
 * is beyond its tolerance while more than f distinct validators are stopped or cut off at the same
 * moment by the run's own faults and upgrades, or while a resharding pauses it. Where a chain
 * reports its voting powers, a third of the power takes the place of f + 1 validators.
 * `account.ts` turns these outages into excuses.
 *
 * Evictions can also take a shard beyond its tolerance. The chain is not to blame then either, but
 * the run is not the one that was specified.
 */
import { shardOfChain } from '@shardnet/protocol/evm'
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
  if (stops.length === 0) return []
  // The number of validators that are away rises only with an event, or with a change of seats.
  const startsMs = [...stops, ...(figures.seats ?? [])].map(({ atMs }) => atMs)
  return [...new Set(startsMs)].flatMap((fromMs) => {
    const stage = listStages(figures).findLast((each) => each.fromMs <= fromMs)
    const { total, absent, weigh } = findVotingPowers(
      figures,
      fromMs,
      stage?.validatorsPerShard ?? 0,
    )
    const findShards = locateValidators(figures, { fromMs: stage?.fromMs ?? 0, untilMs: fromMs })
    const seated = [...findReturns(stops, fromMs)].flatMap(([id, untilMs]) =>
      findShards(id).map((shard) => [id, untilMs, shard] as const),
    )
    return [...Map.groupBy(seated, ([, , shard]) => shard)].flatMap(([shard, away]) => {
      // The outage ends with the return that leaves less than a third away.
      let weight = absent
      const [, endMs] =
        away.sort(([, a], [, b]) => b - a).find(([id]) => 3 * (weight += weigh(id)) >= total) ?? []
      if (endMs === undefined) return []
      const outage = { cause, fromMs, untilMs: endMs }
      return listLoadedParts(figures, shard).map((part) => ({ ...outage, shard: part }))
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

/**
 * Returns a function that finds the shards in which a validator has a seat at the end of a span of
 * its stage. It gives null if seats are drawn at random and the generator did not see them.
 */
function locateValidators(figures: LoadFigures, { fromMs, untilMs }: Span) {
  if (figures.seats === undefined && hasDrawnSeats(figures)) return () => [null]
  const changes = (figures.seats ?? []).filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs)
  const holders = new Map(
    changes.map(({ shard, seat, validator }) => [`${shard}/${seat}`, validator]),
  )
  const taken = Map.groupBy(holders.keys(), (seat) => holders.get(seat))
  return (id: string): (number | null)[] =>
    [...(holders.has(id) ? [] : [id]), ...(taken.get(id) ?? [])].map((seat) =>
      Number.parseInt(seat),
    )
}

function hasDrawnSeats({ configuration }: LoadFigures): boolean {
  return configuration.facts.some(
    ({ name, value }) =>
      (name === 'reconfigureEveryMs' && value !== '0') ||
      (name === 'keys' && value === 'Distributed'),
  )
}

/**
 * Maps a shard of the testnet to the indexes under which a run's figures count its load: its own,
 * or those of its Ethereum chains.
 */
function listLoadedParts({ chain, events }: LoadFigures, shard: number | null): (number | null)[] {
  if (shard === null || chain?.testnet === undefined) return [shard]
  // A resharding moves the chains.
  if (events.some(({ kind }) => kind === 'pause')) return [null]
  const { chains, shards } = chain.testnet
  return chains.flatMap((index, place) => (shardOfChain(index, shards) === shard ? [place] : []))
}
