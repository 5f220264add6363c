/**
 * Judges a run and builds its result. The load generators count (`LoadFigures`), the backend
 * reports the testnet's events (`TestnetEvent`), and the audit reads the validators' files
 * (`SafetyCheck`). The command, the operator and the model pass whichever of these they have to
 * `judgeRun`, which refuses figures that already have a verdict.
 *
 * It puts the events on the run's time line, and accounts for that time (`account.ts`): each moment
 * of each shard is excused, unobserved or judged. Every criterion of `table.ts` that applies then
 * returns findings (`finding.ts`), and `decision.ts` lets the gravest decide. Sentences are written
 * last, and nothing reads them. A run can pass with figures that should not be quoted, and
 * `caveats.ts` gives the caveats that say so.
 */
import { mustHold } from '@shardnet/protocol/primitives'
import { toRunMs } from '../analysis/clock-watch.ts'
import { addUnsteadiness } from '../analysis/steady-state.ts'
import { lengthMs, overlaps, subtractSpans } from '../common/spans.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import type { RunEvent, TestnetEvent } from '../result/event-shape.ts'
import { formatMs } from '../result/number-text.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { LoadFigures, LoadResult, SafetyCheck } from '../result/result.ts'
import type { Verdict } from '../result/verdict-shape.ts'
import { decideVerdict } from './decision.ts'
import { measureEventEffect } from './effect.ts'
import { isBehind, type JudgedRun, NOT_CHECKED, prepareRun } from './judged-run.ts'
import { listDeviations } from './run-checks.ts'
import { hasStalled } from './progress.ts'
import { assumeOutages } from './tolerance.ts'

/**
 * Turns the figures of a run, the events of its testnet and the outcome of the audit into a result
 * with a verdict. Pure.
 * @param reported may include events from before and after the run. Left out if nobody watched the
 * testnet's processes.
 */
export function judgeRun(
  figures: LoadFigures & { readonly verdict?: never },
  reported?: readonly TestnetEvent[],
  safety: SafetyCheck = NOT_CHECKED,
): LoadResult {
  mustHold(!('verdict' in figures), 'a run is judged once')
  const events = [
    ...figures.events,
    ...(reported ?? []).flatMap((each) => toRunEvents(each, figures)),
  ]
    .sort((a, b) => a.atMs - b.atMs)
    .map((event, _, all) => {
      const effect =
        ['fault', 'restart', 'eviction'].includes(event.kind) &&
        measureEventEffect(event, figures, all)
      return effect ? { ...event, effect } : event
    })
  const prepare = (whole: LoadFigures) =>
    prepareRun(applyDisturbances(prepareRun(whole)), safety, reported !== undefined)
  const run = prepare({ ...figures, events })
  const assumed = assumeOutages({ ...figures, events })
  const verdict = decideVerdict(run, assumed && prepare(assumed))
  const { format, name, ...rest } = run.figures
  const deviations = [...listDeviations(run)]
  return { format, name, verdict, deviations, safety, ...rest }
}

/**
 * Converts an event to the run's time line and clips it to the run; empty if it lies outside. A
 * crash or a deviation counts whatever its time is, and an event during the roll call counts as
 * one at the end if it may explain a stuck validator.
 */
function toRunEvents(event: TestnetEvent, figures: LoadFigures): RunEvent[] {
  const { kind, text, from, until, deviation, unplanned, plan, fault, stopped, process } = event
  const { elapsedMs, rollCall } = figures
  const fromMs = toRunMs(figures, Date.parse(from))
  const endMs = until === undefined ? elapsedMs : toRunMs(figures, Date.parse(until), 'last')
  const lastMs = rollCall?.stuck.length ? toRunMs(figures, Date.parse(rollCall.endedAt)) : 0
  const isOutside = fromMs > Math.max(elapsedMs, lastMs) || endMs < 0
  if (isOutside && !deviation && kind !== 'restart') return []
  const atMs = Math.min(elapsedMs, Math.max(0, fromMs))
  const untilMs = Math.min(elapsedMs, endMs)
  const flags = { ...(deviation && { deviation }), ...(unplanned && { unplanned }) }
  const span = { atMs, ...(untilMs > atMs && { untilMs }) }
  const cause = { ...(plan && { plan }), ...(fault && { fault }), ...(stopped && { stopped }) }
  return [{ kind, ...span, text, ...flags, ...cause, ...(process && { process }) }]
}

/** Adjusts the steady state and the bottleneck of each stage for what happened in its window. */
function applyDisturbances(run: JudgedRun): LoadFigures {
  const { figures } = run
  const { resharding } = figures
  const stages = run.stages.map((stage) => ({
    ...stage,
    steadyState: { ...withGap(stage, run), isDisturbed: isDisturbed(stage, run) },
    bottleneck: { ...stage.bottleneck, ...reviseBottleneck(stage, run) },
  }))
  const { steadyState, bottleneck } = stages[resharding?.mainStage ?? 0] ?? figures
  return {
    ...figures,
    steadyState,
    bottleneck,
    ...reviseBreakdown(figures, steadyState.isDisturbed),
    resharding: resharding && { ...resharding, stages },
  }
}

/**
 * Corrects the slow part by the events. Metrics cannot tell a pause or a partition from a slow
 * network, nor the wait for the end of an outage from a slow step.
 */
function reviseBreakdown({ breakdown, events, window }: LoadFigures, hadOutage: boolean) {
  if (breakdown === undefined) return {}
  const { standout } = breakdown
  if (standout?.kind === 'step' && hadOutage) return { breakdown: { ...breakdown, standout: null } }
  if (standout?.kind !== 'validator' || standout.cause === 'cpu') return {}
  const wasStopped = events.some(
    ({ stopped = [], atMs, untilMs = atMs }) =>
      stopped.includes(standout.name) && atMs <= window.toMs && untilMs >= window.fromMs,
  )
  if (!wasStopped) return {}
  return { breakdown: { ...breakdown, standout: { ...standout, cause: 'stopped' as const } } }
}

/** Whether a shard was beyond its tolerance in a stage's window, or the stage itself was paused. */
function isDisturbed({ fromMs, toMs, window }: Stage, { excuses }: JudgedRun): boolean {
  return excuses.some((excuse) =>
    excuse.cause === 'pause'
      ? excuse.healedMs > fromMs && excuse.healedMs <= toMs
      : overlaps(excuse, { fromMs: window.fromMs, untilMs: window.toMs }),
  )
}

/** Returns a stage's steady state, changed to not steady if its window has an unusual gap. */
function withGap(stage: Stage, { tracks }: JudgedRun) {
  const { window, steadyState } = stage
  const gap = tracks
    .filter((track) => track.stage === stage)
    .flatMap(({ waits, excuses }) => subtractSpans(waits, excuses))
    .filter((of) => of.kind === 'noBlock' && of.fromMs < window.toMs && of.untilMs > window.fromMs)
    .find((wait) => lengthMs(wait) >= unusualGapMs(steadyState.blockIntervalMs ?? 0))
  if (gap === undefined) return steadyState
  const reason = `no block was confirmed for ${formatMs(lengthMs(gap))}`
  return addUnsteadiness(steadyState, { cause: 'blockGap', reason })
}

function reviseBottleneck(stage: Stage, run: JudgedRun) {
  const { events, latency, generator, counts } = run.figures
  const { steadyState, bottleneck } = stage
  const { fromMs, toMs } = stage.window
  const inside = events.filter(({ atMs, untilMs = atMs }) => atMs <= toMs && untilMs >= fromMs)
  if (inside.some(({ kind, process }) => kind === 'restart' && process === undefined))
    return blame('Validators exited while the load ran')
  if (inside.some(({ kind }) => kind === 'fault') && hasStalled(run))
    return blame('A shard stalled in a run with a fault')
  // Validators spend spare capacity on more blocks, so a resource may look full at any load.
  const isLimited =
    !run.isScheduled ||
    run.paces.some((pace) => pace.track.stage === stage && isBehind(pace)) ||
    steadyState.causes.some((cause) => cause === 'backlogGrows' || cause === 'latencyRises') ||
    (latency.summary?.p99Ms ?? 0) > (run.criteria.p99MaxMs ?? Infinity) ||
    generator.wasLimit ||
    counts.lost + counts.expired > 0
  return !isLimited && VALIDATOR_RESOURCES.has(bottleneck.kind) ? UNLIMITED : {}
}

const VALIDATOR_RESOURCES = new Set(['cpu', 'eventLoop', 'signatures', 'network', 'disk'])
const UNLIMITED = {
  kind: 'none',
  text: 'None: the testnet carried the offered rate. A search finds its limit.',
} as const

/** The bottleneck of a run in which something happened, so that resource use says little. */
function blame(what: string) {
  return { kind: 'unknown', text: `${what}; no other bottleneck is known.` } as const
}

/** The exit code for a verdict: 0 if it passed, 1 if it failed, and 3 for any other kind. */
export function verdictExitCode(verdict: Pick<Verdict, 'kind'>): 0 | 1 | 3 {
  if (verdict.kind === 'passed') return 0
  return verdict.kind === 'failed' ? 1 : 3
}
