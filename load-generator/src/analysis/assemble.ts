/**
 * Turns the counts of a finished run into its figures, without a clock or a connection. The engine
 * calls `assembleFigures` after a run, the first of several generators calls it with the merged
 * counts of all, and the model calls it with simulated counts. The verdict comes
 * later, in `verdict/`.
 *
 * A resharding can divide a run into stages, one for each network, and an average over two layouts
 * would describe neither. So `stages.ts` analyses each stage by itself, and the rates and latency
 * at the top of the result are those of the last stage whose measured window has a commit. `counts`
 * and `series` cover the whole run. A stage's window lasts until its pause, so it includes the
 * standby of its successor.
 *
 * Within a stage, `steady-state.ts` tests for trends after the warm-up, `kind-latency.ts` gives the
 * percentiles with their intervals, and `resource-use.ts` turns the validators' metrics into the
 * usage from which `bottleneck.ts` names the full resource. `breakdown.ts` names the slow
 * validator, shard or step. `generator-limit.ts` tells whether the generator kept its schedule. For
 * EVM and CometBFT chains, `chain.ts` adds the driver's observations, and `chain-limit.ts` names
 * the bottleneck. `criteria.ts` is the schema of the criteria that a user sets for a run.
 */
import { resolveCertificateScheme } from '@shardnet/client/genesis'
import { chooseEntryCount } from '../counting/entries.ts'
import type { z } from 'zod'
import { must } from '@shardnet/protocol/primitives'
import { computeStyle2018Rate } from './block-count.ts'
import { withOutboxBottleneck } from './bottleneck.ts'
import { breakDownStage } from './breakdown.ts'
import { computeThroughputPerResource } from './counting.ts'
import { type Arrivals, peakRate, type Phase } from '../workload/arrivals/arrivals.ts'
import { addChainObservation } from './chain.ts'
import { chooseVerdictWording } from '../result/terms.ts'
import type { Criteria } from './criteria.ts'
import {
  measureScheduleAdherence,
  LATENESS_LIMIT_MS_MIN,
  type ScheduleAdherence,
} from './generator-limit.ts'
import type { NetworkFacts } from '../common/network.ts'
import { type Reading, selectStageReadings } from '../resources/reading.ts'
import { detectValidatorMode } from './mode.ts'
import { RESULT_FORMAT, type LoadFigures } from '../result/result.ts'
import type { ResultFact } from '../result/shapes.ts'
import type { Resharding, Stage } from '../result/resharding-shape.ts'
import { toReconfigurationEvent } from '../result/reconfiguration-text.ts'
import { describeReshardingPause } from '../result/resharding-text.ts'
import type { RunEvent } from '../result/event-shape.ts'
import {
  analyseStage,
  type CountedRun,
  listStageEpochEvents,
  type LoadRunEnd,
  listReshardingPauses,
} from './stages.ts'
import { sumCountsByCode, type Tally } from '../counting/tally.ts'
import { describeUnseenPeriod } from '../result/unseen-shape.ts'
import { epochField } from '../workload/api/fields.ts'
import { computeReplayEpochFigures } from '../workload/moves.ts'
import { withholdOption } from '../result/withheld.ts'
import { isEvmWorkload, resolveProfileSettings, type Workload } from '../workload/workload.ts'

type ResultPhase = LoadFigures['configuration']['arrivals']['schedule'][number]

/** The configuration of a run, as `assembleFigures` analyses and reports it. */
export interface RunRequest {
  readonly network: NetworkFacts
  readonly workload: Workload
  readonly arrivals: Arrivals
  readonly criteria: Criteria
  readonly mode: 'open' | 'saturation'
  /** The number of entry validators in a shard; by default that of `chooseEntryCount`. */
  readonly entries?: number | undefined
  readonly facts: readonly ResultFact[]
  readonly command: string | null
}

/** A run's measurements other than its tally of transactions, such as validators' metrics. */
export interface RunReadings {
  readonly readings: readonly Reading[]
  /** The total number of cores available to the validators; null if unknown. */
  readonly cores: number | null
  readonly substitutions: number
  readonly scenario?: LoadFigures['scenario']
  /** How well several generators kept the schedule; derived from the tally if absent. */
  readonly adherence?: ScheduleAdherence
}

/** The adherence of a closed-loop run, which has no schedule to fall behind. */
const NO_SCHEDULE: ScheduleAdherence = {
  reasons: [],
  latenessP99Ms: null,
  latenessLimitMs: LATENESS_LIMIT_MS_MIN,
  unsentShare: 0,
  isHeldBack: false,
}

/**
 * Analyses the counts of a run: tests each stage for a steady state and names the
 * bottleneck. `search` and `cost` are null.
 */
export function assembleFigures(
  request: RunRequest,
  tally: Tally,
  end: LoadRunEnd,
  { readings, cores, substitutions, scenario = null, adherence }: RunReadings,
): LoadFigures {
  const kept =
    request.mode === 'open' ? (adherence ?? measureScheduleAdherence(tally)) : NO_SCHEDULE
  const run = { ...request, tally, end, readings, cores, adherence: kept }
  const analysed = tally.stages.map((_, index) => analyseStage(run, index))
  const stages = analysed.map((each) => each.stage)
  const mainStage = Math.max(
    0,
    stages.findLastIndex((each) => each.committedPerSecond > 0),
  )
  const { stage, columns, firstSlice, latency } = must(analysed[mainStage], 'a run has a stage')
  const { window, committedPerSecond, resources } = stage
  const pauses = listReshardingPauses(run)
  const earlyEnd = end.earlyEnd ?? null
  const resharding = pauses.length === 0 ? null : { stages, pauses, mainStage, earlyEnd }
  const { reconfigurations = [] } = end
  const series = { ...tally.series.columns(), ...listShardQueues(tally) }
  const result: LoadFigures = {
    format: RESULT_FORMAT,
    name: request.network.name,
    startedAt: end.startedAt.toISOString(),
    elapsedMs: end.elapsedMs,
    interrupted: end.interrupted,
    scenario,
    resharding,
    ...(reconfigurations.length > 0 && { reconfigurations }),
    ...(end.committees && { committees: end.committees }),
    window,
    offeredPerSecond: stage.offeredPerSecond,
    committedPerSecond,
    copies: tally.resent / Math.max(1, tally.sent),
    counts: summariseCounts(tally),
    unseen: [...(end.unseen ?? [])],
    latency,
    steadyState: stage.steadyState,
    counting: computeThroughputPerResource({
      committedPerSecond,
      validators: stage.shards.length * stage.validatorsPerShard,
      style2018: unlessClockJumped(
        end,
        computeStyle2018Rate(columns, firstSlice, committedPerSecond),
      ),
      clientBytes: tally.clientBytes,
      committed: tally.committed,
      resources,
    }),
    resources,
    bottleneck: withOutboxBottleneck(stage.bottleneck, tally.overdue.groups),
    ...describeBreakdown(stage, mainStage, run),
    search: null,
    cost: null,
    admission: summariseAdmission(tally, end),
    generator: summariseGenerator(kept, tally, end, substitutions),
    shards: stage.shards,
    ...describeMoves(request, tally),
    blockGaps: stage.blockGaps,
    series,
    ...(end.validatorHeights && { validatorHeights: end.validatorHeights }),
    events: listStageEpochEvents(stages, readings, series),
    configuration: { ...describeConfiguration(request, stage), ...detectValidatorMode(readings) },
  }
  return addDerivedEvents(addChainObservation(result, end.chain))
}

function describeBreakdown(stage: Stage, index: number, { tally, readings }: CountedRun) {
  const entries = tally.stages[index]?.entries.list() ?? []
  const breakdown = breakDownStage(stage, selectStageReadings(readings, index), entries)
  return breakdown && { breakdown }
}

/** Lists the queues of each shard, unless the run's own series is that of its only shard. */
function listShardQueues({ insideByShard, acrossByShard }: Tally) {
  if (insideByShard.length < 2) return {}
  const list = (all: Tally['insideByShard']) =>
    all.map((series) => {
      const { intervalMs, offered, committed, lost, backlog } = series.columns()
      return { intervalMs, offered, committed, ...(lost && { lost }), backlog }
    })
  return { byShard: list(insideByShard), acrossByShard: list(acrossByShard) }
}

function addDerivedEvents(figures: LoadFigures): LoadFigures {
  const events = [
    ...figures.events,
    ...listPauseEvents(figures.resharding),
    ...listUnseenEvents(figures),
    ...(figures.reconfigurations ?? []).map(toReconfigurationEvent),
  ]
  return { ...figures, events }
}

function describeMoves(
  { workload, network }: RunRequest,
  tally: Tally,
): Pick<LoadFigures, 'moves' | 'epochs'> {
  const { replay, epoch = epochField.fallback } = workload
  if (replay === undefined || tally.stages.length > 1) return {}
  return {
    moves: { sent: tally.movesSent, confirmed: tally.movesConfirmed },
    epochs: computeReplayEpochFigures(replay, { shards: network.shards, epoch, sent: tally.sent }),
  }
}

function listUnseenEvents({ unseen, elapsedMs, chain }: LoadFigures): RunEvent[] {
  return unseen.map((each) => {
    const untilMs = each.untilMs ?? elapsedMs
    const text = describeUnseenPeriod(each, chooseVerdictWording({ chain }))
    return { atMs: each.fromMs, untilMs, kind: 'connection', text }
  })
}

function listPauseEvents(resharding: Resharding | null): RunEvent[] {
  if (resharding === null) return []
  return resharding.pauses.map((pause) => {
    const text = describeReshardingPause(pause, resharding)
    return { atMs: pause.fromMs, untilMs: pause.untilMs, kind: 'pause', text }
  })
}

/**
 * Returns the figure, or null if the clock jumped during the run. For figures that compare the
 * proposers' clocks with the generator's.
 */
function unlessClockJumped<Figure>({ clockJumps }: LoadRunEnd, figure: Figure): Figure | null {
  return clockJumps.length > 0 ? null : figure
}

function summariseCounts(tally: Tally): LoadFigures['counts'] {
  return {
    scheduled: tally.scheduled,
    sent: tally.sent,
    committed: tally.committed,
    committedCrossShard: tally.committedCrossShard,
    sentDeals: tally.sentDeals,
    committedDeals: tally.committedDeals,
    failed: sumCountsByCode(tally.failedByCode),
    refused: sumCountsByCode(tally.refusedByCode),
    expired: tally.expired,
    lost: tally.lost,
    unobserved: tally.unobserved,
    failedByCode: Object.fromEntries(tally.failedByCode),
    refusedByCode: Object.fromEntries(tally.refusedByCode),
    ...(tally.lostByAnswer.size > 0 && { lostByAnswer: Object.fromEntries(tally.lostByAnswer) }),
    ...(tally.lostIds.length > 0 && { lostIds: [...tally.lostIds] }),
    overdue: tally.overdue.groups,
  }
}

function summariseGenerator(
  { reasons, isHeldBack }: ScheduleAdherence,
  tally: Tally,
  end: LoadRunEnd,
  substitutions: number,
): LoadFigures['generator'] {
  return {
    wasLimit: reasons.length > 0,
    ...(isHeldBack && { wasHeldBack: true }),
    reasons: [...reasons],
    lateness: tally.lateness.summary(),
    substitutions,
    clockJumps: end.clockJumps.map((jump) => ({ ...jump })),
    ...(end.suspensions?.length && { suspensions: [...end.suspensions] }),
  }
}

function summariseAdmission(tally: Tally, end: LoadRunEnd): LoadFigures['admission'] {
  return {
    acknowledged: tally.acknowledged,
    resent: tally.resent,
    busy: tally.busy,
    waited: tally.waited,
    refusalsByCode: Object.fromEntries(tally.refusalsByCode),
    connectionsLost: end.connectionsLost,
    contradictions: end.contradictions,
  }
}

function describeConfiguration(request: RunRequest, stage: Stage): LoadFigures['configuration'] {
  const { network, workload, arrivals, criteria } = request
  const shards = stage.shards.length
  const { validatorsPerShard } = stage
  const { protocol } = network
  const rate = request.mode === 'open' ? peakRate(arrivals) : Infinity
  const entries = chooseEntryCount(validatorsPerShard, rate / shards, request.entries)
  return {
    networkId: stage.networkId,
    shards,
    validatorsPerShard,
    ...(protocol && { certificates: resolveCertificateScheme({ validatorsPerShard, protocol }) }),
    // Ethereum transactions go through the RPC node.
    ...(protocol && !isEvmWorkload(workload) && { entries }),
    accountsPerShard: Math.round((network.accounts.shards * network.accounts.perShard) / shards),
    workload: describeWorkload(workload),
    arrivals: {
      process: request.mode === 'open' ? arrivals.process : 'saturation',
      schedule: arrivals.schedule.map(copyPhase),
    },
    criteria: { ...criteria },
    facts: request.facts.map((fact) => ({ ...fact })),
    command: request.command,
  }
}

function copyPhase({ burst, ...phase }: Phase): ResultPhase {
  return burst === undefined ? phase : { ...phase, burst: { ...burst } }
}

function describeWorkload(workload: Workload): LoadFigures['configuration']['workload'] {
  const { profile, fee, validityHeights, seed } = workload
  // Settings are numbers, texts and groups of them, as a document has them.
  const settings = structuredClone(resolveProfileSettings(workload)) as Record<
    string,
    z.core.util.JSONType
  >
  if (settings['options'] !== undefined)
    settings['options'] = Object.fromEntries(
      Object.entries(workload.options ?? {}).map(([name, text]) => [name, withholdOption(text)]),
    )
  const replay = workload.replay?.facts === undefined ? {} : { replay: workload.replay.facts }
  const code = workload.module === undefined ? {} : { sha256: workload.module.sha256 }
  const placed = workload.placement === undefined ? {} : { placement: workload.placement.facts }
  return { profile, fee, validityHeights, seed, settings, ...replay, ...code, ...placed }
}
