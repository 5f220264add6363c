/**
 * Judges a run and builds its result. The load generators count (`LoadFigures`), the backend
 * reports the testnet's events (`TestnetEvent`), and the audit reads the validators' files
 * (`SafetyCheck`). The command, the operator and `large-scale` pass whichever of these they have to
 * `judgeRun`, which refuses figures that already have a verdict. It puts the events on the run's
 * clock, measures the effects of faults and restarts (`effect.ts`), and reduces everything to the
 * `Evidence` (`evidence.ts`) from which `decision.ts` decides.
 *
 * A failed safety check fails a run, while rate and latency may be left unjudged, as when the
 * generator fell behind. `checks.ts` has the single criteria. `tolerance.ts` says when a shard has
 * an excuse. Outside those times, `failures.ts` counts failed transactions against a run,
 * `progress.ts` gaps between blocks, and `carried.ts` a load that did not commit. `chain-text.ts`
 * adapts the verdict to EVM and CometBFT chains. A run can pass with figures that should not be
 * quoted, and `caveats.ts` gives the caveats that say so.
 */
import { mustHold } from '@shardnet/protocol/primitives'
import { measureEventEffect } from './effect.ts'
import { decideChainVerdict } from './chain-text.ts'
import { decideVerdict } from './decision.ts'
import type { RunEvent, TestnetEvent } from '../result/event-shape.ts'
import { collectVerdictEvidence, hasEventInWindow } from './evidence.ts'
import { judgeBlockProgress } from './progress.ts'
import { lengthMs, overlaps, subtractSpans } from './spans.ts'
import { selectShardDowntimes, findExcusedDowntimes } from './tolerance.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import { formatMs } from '../result/number-text.ts'
import type { LoadFigures, LoadResult, SafetyCheck } from '../result/result.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { Verdict } from '../result/verdict-shape.ts'

/**
 * Turns the figures of a run, the events of its testnet and the outcome of the audit into a result
 * with a verdict. Pure.
 * @param reported may include events from before and after the run.
 */
export function judgeRun(
  figures: LoadFigures & { readonly verdict?: never },
  reported: readonly TestnetEvent[] = [],
  safety: SafetyCheck = { kind: 'notChecked', findings: [], facts: [] },
): LoadResult {
  mustHold(!('verdict' in figures), 'a run is judged once')
  const events = [...figures.events, ...reported.flatMap((each) => toRunEvents(each, figures))]
    .sort((a, b) => a.atMs - b.atMs)
    .map((event, _, all) => {
      const effect =
        ['fault', 'restart', 'eviction'].includes(event.kind) &&
        measureEventEffect(event, figures, all)
      return effect ? { ...event, effect } : event
    })
  const whole: LoadFigures = { ...figures, events }
  const { resharding, chain } = whole
  const stages =
    resharding?.stages.map((stage, index) => applyDisturbances(stage, whole, index)) ?? []
  const run = {
    ...applyDisturbances(whole, whole, resharding?.mainStage ?? 0),
    resharding: resharding && { ...resharding, stages },
  }
  const evidence = collectVerdictEvidence(run, safety)
  const verdict = chain ? decideChainVerdict(evidence, chain, run) : decideVerdict(evidence)
  const { format, name, ...rest } = run
  return { format, name, verdict, deviations: [...evidence.deviations], safety, ...rest }
}

/** Converts an event to the run's clock and clips it to the run; empty if it lies outside. */
function toRunEvents(event: TestnetEvent, { startedAt, elapsedMs }: LoadFigures): RunEvent[] {
  const { kind, text, from, until, deviation, unplanned, fault, stopped } = event
  const sinceStart = (time: string): number => Date.parse(time) - Date.parse(startedAt)
  const fromMs = sinceStart(from)
  const endMs = until === undefined ? elapsedMs : sinceStart(until)
  // Validators are replaced after an edit, so a deviation just before the load counts as well.
  // So does a crash, which in a search may lie in an earlier trial.
  if (fromMs > elapsedMs || (endMs < 0 && !deviation && kind !== 'restart')) return []
  const atMs = Math.max(0, fromMs)
  const untilMs = Math.min(elapsedMs, endMs)
  const flags = { ...(deviation && { deviation }), ...(unplanned && { unplanned }) }
  const span = { atMs, ...(untilMs > atMs && { untilMs }) }
  return [{ kind, ...span, text, ...flags, ...(fault && { fault }), ...(stopped && { stopped }) }]
}

type StageFigures = Pick<
  Stage,
  'window' | 'blockGaps' | 'steadyState' | 'bottleneck' | 'offeredPerSecond' | 'committedPerSecond'
>

/**
 * Adjusts a stage's steady state and bottleneck for the faults, restarts and pauses in its window.
 */
function applyDisturbances<Figures extends StageFigures>(
  figures: Figures,
  result: LoadFigures,
  index: number,
): Figures {
  const { events, resharding } = result
  const { window } = figures
  const hasRestarts = hasEventInWindow({ events, window }, 'restart')
  const hasPause = (resharding?.pauses ?? []).some(
    ({ stage, outcome, fromMs, untilMs }) =>
      stage === index &&
      outcome === 'cancelled' &&
      fromMs <= window.toMs &&
      untilMs >= window.fromMs,
  )
  const hasFault = hasEventInWindow({ events, window }, 'fault')
  const hasStood =
    hasFault && judgeBlockProgress(result).some(({ outcome }) => outcome === 'missed')
  // A load on Ethereum chains has no stages, so a resharding lies within its window.
  const isResharded = result.chain !== undefined && hasEventInWindow({ events, window }, 'pause')
  const measured = { fromMs: window.fromMs, untilMs: window.toMs }
  const isBeyondTolerance = findExcusedDowntimes(result).some(
    (excuse) => excuse.cause !== 'pause' && overlaps(excuse, measured),
  )
  const isDisturbed = isBeyondTolerance || hasPause || isResharded
  return {
    ...figures,
    steadyState: { ...withGap(figures, result), isDisturbed },
    ...(isUnlimited(figures, result) && { bottleneck: { ...figures.bottleneck, ...UNLIMITED } }),
    ...(hasStood ? { bottleneck: { ...figures.bottleneck, ...WITHOUT_PROGRESS } } : {}),
    ...(hasRestarts ? { bottleneck: { ...figures.bottleneck, ...WITHOUT_VALIDATORS } } : {}),
  }
}

/**
 * Returns a stage's steady-state result, changed to not steady if its window has an unusually long
 * gap between blocks.
 */
function withGap({ window, blockGaps = [], steadyState }: StageFigures, result: LoadFigures) {
  if (steadyState.kind === 'notSteady') return steadyState
  const excuses = findExcusedDowntimes(result)
  const outside = [
    { fromMs: -Infinity, untilMs: window.fromMs },
    { fromMs: window.toMs, untilMs: Infinity },
  ]
  const gap = blockGaps
    .filter((each) => lengthMs(each) >= unusualGapMs(steadyState.blockIntervalMs ?? 0))
    .find(
      (each) =>
        subtractSpans([each], [...outside, ...selectShardDowntimes(excuses, each.shard)]).length >
        0,
    )
  if (gap === undefined) return steadyState
  const reason = `no block was confirmed for ${formatMs(lengthMs(gap))}`
  return { ...steadyState, kind: 'notSteady', causes: ['blockGap'], reasons: [reason] } as const
}

/**
 * Whether a stage sustained its scheduled load and so has no bottleneck, although a resource of the
 * validators may look saturated: they spend spare capacity on more blocks.
 */
function isUnlimited(stage: StageFigures, result: LoadFigures): boolean {
  const { steadyState, bottleneck, offeredPerSecond, committedPerSecond } = stage
  const { arrivals, criteria } = result.configuration
  const isLate = (result.latency.summary?.p99Ms ?? 0) > (criteria.p99MaxMs ?? Infinity)
  const isCarried =
    steadyState.kind === 'steady' ||
    (committedPerSecond >= KEPT_UP_SHARE_MIN * offeredPerSecond &&
      !steadyState.causes.some((cause) => cause === 'backlogGrows' || cause === 'latencyRises'))
  const isBehind = result.generator.wasLimit || result.counts.lost + result.counts.expired > 0
  const isScheduled = result.search === null && arrivals.process !== 'saturation'
  return (
    isScheduled && isCarried && !isLate && !isBehind && VALIDATOR_RESOURCES.has(bottleneck.kind)
  )
}

const KEPT_UP_SHARE_MIN = 0.98
const VALIDATOR_RESOURCES = new Set(['cpu', 'eventLoop', 'signatures', 'network', 'disk'])
const UNLIMITED = {
  kind: 'none',
  text: 'None: the testnet carried the offered rate. A search finds its limit.',
} as const

/** The bottleneck of a run in which validators exited, so that resource use says little. */
const WITHOUT_VALIDATORS = {
  kind: 'unknown',
  text: 'Validators exited while the load ran; no other bottleneck is known.',
} as const

const WITHOUT_PROGRESS = {
  kind: 'unknown',
  text: 'A shard stalled in a run with a fault; no other bottleneck is known.',
} as const

/** The exit code for a verdict: 0 if it passed, 1 if it failed, and 3 for any other kind. */
export function verdictExitCode(verdict: Pick<Verdict, 'kind'>): 0 | 1 | 3 {
  switch (verdict.kind) {
    case 'passed':
      return 0
    case 'failed':
      return 1
    case 'invalid':
    case 'notSteady':
    case 'generatorLimited':
    case 'clockJumped':
    case 'aborted':
    case 'undecided':
    case 'overloaded':
      return 3
  }
}
