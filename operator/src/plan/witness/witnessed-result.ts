import {
  type LoadResult,
  type ResultFact,
  type ResultMark,
  withDeviations,
  withMarks,
} from '@shardnet/load-generator'
import {
  costSectionOf,
  estimatedTraffic,
  type MachineGroup,
  priced,
} from '@shardnet/load-generator/cost'
import type { ClusterPrice, Observations, ObservedEvent } from '../../api/observations.ts'
import { exactMoment } from '../faults/fault-order.ts'
import { partOf } from '../faults/fault-plan.ts'
import type { Part } from '../network/placement.ts'
import { factsUntil } from './facts.ts'
import { AWAY_MS } from './observe.ts'
import { witnessedClusterName } from './sight.ts'

const MARK_OF: Readonly<Record<ObservedEvent['kind'], ResultMark['kind']>> = {
  Deviation: 'note',
  Change: 'note',
  NotReady: 'note',
  Unseen: 'note',
  Restart: 'restart',
  Fault: 'fault',
  Ordered: 'note',
}

/** What a result gets beside the observations of its run. */
export interface RunSetup {
  readonly facts: readonly ResultFact[]
  /** Where the validators of its last network run; empty if that is not known any more. */
  readonly parts: readonly Part[]
}

/**
 * Adds what the operator saw of a run to its result: facts, cost, marks and deviations. What began
 * after the run or ended before it is left out, and times that nobody saw are marked. Pure.
 */
export function witnessed(
  result: LoadResult,
  seen: Observations | undefined,
  setup: RunSetup,
): LoadResult {
  const startMs = Date.parse(result.startedAt)
  const endMs = startMs + result.elapsedMs
  const events = [...(seen?.events ?? []), ...gapsOf(seen, startMs, endMs)].filter(
    ({ kind, from, until = '' }) =>
      // The validators are replaced after the edit, so one just before the load counts as well.
      Date.parse(from) <= endMs && (kind === 'Deviation' || !(Date.parse(until) < startMs)),
  )
  const onClock = (time: string): number =>
    Math.min(result.elapsedMs, Math.max(0, Date.parse(time) - startMs))
  const marks = events.map(({ kind, from, until = exactMoment(endMs), text }): ResultMark => {
    const [atMs, untilMs] = [onClock(from), onClock(until)]
    const mark = { atMs, ...(untilMs > atMs ? { untilMs } : {}), kind: MARK_OF[kind], text }
    return kind === 'Fault' ? { ...mark, unplanned: true } : mark
  })
  const { configuration } = result
  const facts = [...configuration.facts, ...factsUntil(seen?.facts ?? [], endMs), ...setup.facts]
  const cost = costOf(result, seen?.clusters ?? [], setup.parts)
  const described = { ...result, cost, configuration: { ...configuration, facts } }
  const deviations = events.filter(({ kind }) => kind === 'Deviation').map(({ text }) => text)
  return withDeviations(withMarks(described, marks), deviations)
}

function gapsOf(seen: Observations | undefined, startMs: number, endMs: number): ObservedEvent[] {
  const gap = (fromMs: number, untilMs: number, text: string): ObservedEvent => {
    return {
      kind: 'Unseen',
      subject: '',
      from: exactMoment(fromMs),
      until: exactMoment(untilMs),
      text,
    }
  }
  const away = 'The operator did not observe this period'
  if (seen === undefined) return [gap(startMs, endMs, away)]
  const [sinceMs, untilMs] = [Date.parse(seen.since), Date.parse(seen.seenUntil)]
  const full = 'More happened to the testnet from here on than the operator could record'
  return [
    ...(sinceMs > startMs ? [gap(startMs, sinceMs, away)] : []),
    ...(untilMs < endMs - AWAY_MS ? [gap(untilMs, endMs, away)] : []),
    ...(seen.fullSince === undefined ? [] : [gap(Date.parse(seen.fullSince), endMs, full)]),
  ]
}

/** The cost of a run by the Clusters' own prices; null if none has one. */
function costOf(
  { elapsedMs, counts, counting, configuration }: LoadResult,
  clusters: readonly ClusterPrice[],
  parts: readonly Part[],
): LoadResult['cost'] {
  const machines = clusters.flatMap(({ name, cloud, region, pricePerHour }): MachineGroup[] => {
    if (pricePerHour === undefined) return []
    const whole = { machineType: 'whole cluster', purchase: 'onDemand', count: 1 } as const
    return [
      {
        place: name,
        cloud,
        region,
        ...whole,
        diskGigabytes: 0,
        pricePerHour: Number(pricePerHour),
      },
    ]
  })
  if (machines.length === 0) return null
  const { committed, committedCrossShard } = counts
  const byShard = Map.groupBy(parts, ({ shard }) => shard)
  const traffic = estimatedTraffic({
    ...{ shards: configuration.shards, validatorsPerShard: configuration.validatorsPerShard },
    placeOf: (shard, validator) =>
      partOf(byShard.get(shard) ?? [], { shard, validator })?.cluster ?? '',
    committed,
    transactionBytes: counting.clientBytesPerTransaction ?? 0,
    crossShard: committed === 0 ? 0 : committedCrossShard / committed,
  })
  const cost = costSectionOf(null, priced({ machines, traffic, runMs: elapsedMs, committed }), null)
  const unpriced = clusters.filter(({ pricePerHour }) => pricePerHour === undefined)
  const notes = [
    'Each Cluster counts with its whole spec.pricePerHour for the whole run, whatever else runs there.',
    ...unpriced.map(
      ({ name }) =>
        `The price of ${witnessedClusterName(name)} is unknown, and not in these figures.`,
    ),
  ]
  return cost && { ...cost, notes: [...notes, ...cost.notes] }
}
