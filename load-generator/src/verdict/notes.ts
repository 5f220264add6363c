/** The sentences of a verdict that belong to no criterion, and decide nothing. */
import { isWatchOnlyRun } from '../result/chain-shape.ts'
import { type RunEvent, testnetEventKinds } from '../result/event-shape.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import { describeReshardingPause } from '../result/resharding-text.ts'
import type { LoadFigures } from '../result/result.ts'
import { describeUplinkBurst } from '../result/simulated-shape.ts'
import { listChainNotes } from './chain-text.ts'
import { formatEventEffect } from './effect.ts'
import { truncateSentences } from './finding.ts'
import { formatStageName, type JudgedRun } from './judged-run.ts'
import { describeDrift } from './limits.ts'
import { MODEL_ERRORS } from './model-errors.ts'

const EVENTS: ReadonlySet<RunEvent['kind']> = new Set([...testnetEventKinds, 'stall', 'lateBlocks'])
/** The kinds of events that explain others: faults, evictions and reshardings. */
const CAUSES: ReadonlySet<RunEvent['kind']> = new Set(['fault', 'eviction', 'pause'])
const NO_RECOVERY = 'Figures of recovery need a second of load before it, and three after'

/**
 * Describes the testnet's events during the load. A fault stands for the outages that it caused.
 */
export function describeEvents({ figures }: JudgedRun): readonly string[] {
  // A load on Ethereum chains has no stages, so only its events show a resharding's pause.
  const events = figures.events.filter(
    ({ kind }) => EVENTS.has(kind) || (kind === 'pause' && figures.resharding === null),
  )
  const hasFault = events.some(({ kind }) => kind === 'fault')
  const texts = events
    .filter(({ deviation, fault }) => !deviation && !(hasFault && fault !== undefined))
    // A crash is a reason of its own.
    .filter(({ kind }) => kind !== 'restart')
    // Only the first few are reported, and effects must not push out a later cause.
    .sort((a, b) => Number(CAUSES.has(b.kind)) - Number(CAUSES.has(a.kind)))
    .map(({ kind, atMs, text, effect }) => {
      const event = `Meanwhile, ${atMs === 0 ? 'from the start' : `at ${formatMs(atMs)}`}: ${text}`
      if (effect === undefined) return kind === 'fault' ? `${event}. ${NO_RECOVERY}` : event
      const [lowest, gap, caughtUp] = formatEventEffect(effect)
      if (isWatchOnlyRun(figures)) return `${event}. Longest gap between blocks: ${gap}`
      return `${event}. Lowest rate: ${lowest}; longest gap between blocks: ${gap}; load caught up: ${caughtUp}`
    })
  return truncateSentences(texts, 'events in the report')
}

const MODEL_NOTE =
  MODEL_ERRORS &&
  `Against small testnets of real processes, the model’s median latency was off by up to ${MODEL_ERRORS.median} %, its p99 by ${MODEL_ERRORS.p99} % and its CPU time by ${MODEL_ERRORS.cpu} %`

/** Lists what a reader of a run's figures should know. */
export function listRunNotes(run: JudgedRun): readonly string[] {
  const { figures, stages } = run
  const { search, resharding, admission, simulated } = figures
  const drifting = stages.filter(({ steadyState }) => steadyState.kind === 'notSteady')
  const empty = stages.filter(({ committedPerSecond }) => committedPerSecond === 0)
  const overloadLost = search?.overload?.lost ?? 0
  return [
    simulated !== undefined && MODEL_NOTE,
    describeUplinkBurst(simulated),
    ...listChainNotes(figures),
    overloadLost > 0 &&
      `${formatCount(overloadLost)} transactions of the overload got no outcome in time`,
    admission.contradictions > 0 &&
      `${formatCount(admission.contradictions)} of the validators reported two blocks for one height`,
    ...(search === null ? drifting : []).map((stage) => describeDrift(stage, run)),
    describeWarmUp(figures),
    ...(resharding?.pauses.map((pause) => describeReshardingPause(pause, resharding)) ?? []),
    ...(empty.length < stages.length ? empty : []).map((stage) => {
      return `Nothing was measured in ${formatStageName(stage, stages)}`
    }),
  ].filter((note) => typeof note === 'string')
}

/** The warm-up latency above which a note reports it, if it is also twice the window's longest. */
const NOTABLE_WARM_UP_MS = 2_000

function describeWarmUp({ series, latency, window, resharding }: LoadFigures): string | null {
  if (resharding !== null || latency.summary === null) return null
  const rows = Math.ceil(window.fromMs / series.intervalMs)
  const mediansMs = series.latencyByKind.flatMap(({ p50Ms }) => p50Ms.slice(0, rows))
  const peakMs = Math.max(0, ...mediansMs.filter((ms) => ms !== null))
  if (peakMs <= Math.max(NOTABLE_WARM_UP_MS, 2 * latency.summary.maxMs)) return null
  return `The figures leave out the warm-up, in which the median latency reached ${formatMs(peakMs)}`
}
