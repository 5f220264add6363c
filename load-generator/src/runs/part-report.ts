import { z } from 'zod'
import { assembleFigures, type RunRequest } from '../analysis/assemble.ts'
import { measureScheduleAdherence, worstAdherence } from '../analysis/generator-limit.ts'
import type { LoadRunEnd } from '../analysis/stages.ts'
import type { Measurement } from '../engine/measure.ts'
import { ChainObservation } from '../result/chain-shape.ts'
import { mergeObservations } from '../analysis/chain.ts'
import type { LoadFigures } from '../result/result.ts'
import { EarlyEnd } from '../result/resharding-shape.ts'
import { mergeInvariantResults, ScenarioResult } from '../result/scenario-shape.ts'
import { Unseen } from '../result/unseen-shape.ts'
import { Tally } from '../counting/tally.ts'
import { TallyShape } from './tally-shape.ts'

const SHARDS_MAX = 4_096
const count = z.int().min(0)
const finite = z.number().min(0)
const perShard = z.array(count).max(SHARDS_MAX)

/** The report of one of several generators on its part of a run. */
export const PartReport = z.strictObject({
  tally: TallyShape,
  substitutions: count,
  scenario: ScenarioResult.nullable(),
  end: z.strictObject({
    chain: ChainObservation.optional(),
    startedAt: z.iso.datetime(),
    elapsedMs: finite,
    stoppedMs: finite,
    interrupted: z.boolean(),
    earlyEnd: EarlyEnd.optional(),
    heightsFirst: perShard,
    heightsLast: perShard,
    connectionsLost: count,
    contradictions: count,
    unseen: z.array(Unseen).max(32 * SHARDS_MAX),
    clockJumps: z.array(z.strictObject({ atMs: finite, byMs: z.number() })).max(1_000),
    suspensions: z.array(z.strictObject({ fromMs: finite, untilMs: finite })).max(1_000),
  }),
})
export type PartReport = z.infer<typeof PartReport>

/** Converts one generator's measurement to the report that it sends to the first generator. */
export function buildGeneratorReport({
  tally,
  end,
  substitutions,
  scenario = null,
}: Measurement): PartReport {
  // All generators see the same reconfigurations, committees and heights; the first reports them.
  const { reconfigurations: _, validatorHeights: __, committees: ___, ...own } = end
  return {
    tally: tally.record(),
    substitutions,
    scenario,
    end: {
      ...own,
      startedAt: end.startedAt.toISOString(),
      heightsFirst: [...end.heightsFirst],
      heightsLast: [...end.heightsLast],
      unseen: [...(end.unseen ?? [])],
      clockJumps: end.clockJumps.map((jump) => ({ ...jump })),
      suspensions: [...(end.suspensions ?? [])],
    },
  }
}

/**
 * Computes the figures of a run that several generators made together. The first one read the
 * validators' metrics and counted the blocks, which all of them saw. Pure.
 */
export function mergeGeneratorFigures(
  request: RunRequest,
  first: Measurement,
  others: readonly PartReport[],
): LoadFigures {
  const shards = request.network.shards
  const tallies = others.map((report) => {
    const tally = new Tally(shards, report.tally.window)
    tally.add(report.tally)
    return tally
  })
  const adherence = worstAdherence([first.tally, ...tallies].map(measureScheduleAdherence))
  // A generator that had nothing left to send did not follow the last resharding.
  const stages = Math.max(...[first.tally, ...tallies].map((tally) => tally.stages.length))
  const furthest = others.find(({ tally }) => tally.stages.length === stages)
  const { heightsLast } = first.tally.stages.length === stages ? first.end : (furthest ?? first).end
  for (const { tally } of others) first.tally.add(tally)
  const substitutions = others.reduce((sum, each) => sum + each.substitutions, first.substitutions)
  const end = others.reduce<LoadRunEnd>(
    (all, { tally, end: theirs }, index) =>
      mergeRunEnds(
        all,
        tally.stages.length === stages ? theirs : { ...theirs, heightsLast: [] },
        index + 1,
      ),
    { ...first.end, heightsLast },
  )
  const scenario = others.reduce(
    (all, each) => all && each.scenario && mergeInvariantResults(all, each.scenario),
    first.scenario ?? null,
  )
  return assembleFigures(request, first.tally, end, {
    ...first,
    substitutions,
    scenario,
    adherence,
  })
}

/** Merges how two generators' runs ended: the longer duration, and the events of both. */
function mergeRunEnds(one: LoadRunEnd, other: PartReport['end'], generator: number): LoadRunEnd {
  const each = (
    pick: (first: number, second: number) => number,
    first: readonly number[],
    second: readonly number[],
  ) => first.map((value, index) => pick(value, second[index] ?? value))
  return {
    chain: one.chain && other.chain && mergeObservations(one.chain, other.chain),
    startedAt: one.startedAt,
    elapsedMs: Math.max(one.elapsedMs, other.elapsedMs),
    stoppedMs: Math.max(one.stoppedMs, other.stoppedMs),
    interrupted: one.interrupted || other.interrupted,
    earlyEnd: one.earlyEnd ?? other.earlyEnd,
    heightsFirst: each(Math.min, one.heightsFirst, other.heightsFirst),
    heightsLast: each(Math.max, one.heightsLast, other.heightsLast),
    connectionsLost: one.connectionsLost + other.connectionsLost,
    contradictions: Math.max(one.contradictions, other.contradictions),
    unseen: [...(one.unseen ?? []), ...other.unseen],
    reconfigurations: one.reconfigurations,
    validatorHeights: one.validatorHeights,
    clockJumps: [...one.clockJumps, ...other.clockJumps.map((jump) => ({ ...jump, generator }))],
    suspensions: [...(one.suspensions ?? []), ...other.suspensions],
    committees: one.committees,
  }
}
