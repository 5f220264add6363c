import { durationText } from '../duration.ts'
import { evidenceOf, isMarked, type Evidence } from './evidence.ts'
import type { LoadResult, SafetyCheck } from './result.ts'
import type { Stage } from './resharding-shape.ts'
import type { ResultMark } from './series-shape.ts'
import { scenarioText } from './scenario-shape.ts'
import type { CriterionOutcome, Verdict } from './verdict-shape.ts'

/** Least part of the knee that still commits while ten times as much is offered. */
const OVERLOAD_SHARE_MIN = 0.8
/** Least part of what is offered that commits again after an overload. */
const AFTER_SHARE_MIN = 0.95

/**
 * Decides the verdict of a run. A safety finding, a broken invariant, too many lost transactions or
 * a shard without progress always fail it. Rate and latency are checked only if they describe the
 * testnet: the generator kept its schedule, no clock jumped, and the run was steady or disturbed by
 * a fault. Otherwise the verdict names which of these did not hold.
 */
export function verdictOf(evidence: Evidence): Verdict {
  const invariants = invariantOutcomes(evidence)
  const always = [
    safetyOutcome(evidence.safety),
    lostOutcome(evidence),
    progressOutcome(evidence),
    ...invariants,
  ]
  const performance = performanceOutcomes(evidence)
  const needsFigures = performance.length > 0 || evidence.criteria.steady
  const conditions = evidence.criteria.steady ? conditionOutcomes(evidence) : []
  const criteria = [...always, ...performance, ...conditions]
  const verdict = (kind: Verdict['kind'], reasons: readonly string[]): Verdict => ({
    kind,
    reasons: [...reasons],
    notes: [],
    criteria,
  })
  const doubts = doubtsOf(evidence)
  const notes = [...doubts.flatMap((doubt) => doubt.reasons), ...(evidence.pauses?.notes ?? [])]
  const broken = always.filter((criterion) => criterion.outcome === 'missed')
  const { deviations } = evidence
  if (broken.length > 0) return verdict('failed', [...broken.map(inWords), ...deviations, ...notes])
  if (deviations.length > 0) return verdict('invalid', [...deviations, ...notes])
  const end = endOf(evidence)
  if (end !== null) return verdict('aborted', [end, ...notes])
  const gap = gapOf(evidence)
  if (gap !== null) return verdict('undecided', [gap, ...notes])
  const doubt = doubts.find((each) => each.kind !== null)
  if (needsFigures && doubt?.kind !== null && doubt !== undefined) return verdict(doubt.kind, notes)
  const missed = performance.filter((criterion) => criterion.outcome === 'missed')
  if (missed.length > 0) return verdict('failed', [...missed.map(inWords), ...notes])
  const unknown = [...invariants, ...performance].filter(
    (criterion) => criterion.outcome === 'unknown',
  )
  if (unknown.length > 0) return verdict('undecided', [...unknown.map(inWords), ...notes])
  if (evidence.criteria.steady && evidence.steadyState.kind === 'unknown' && !evidence.search)
    return verdict('undecided', [
      ...evidence.steadyState.reasons,
      ...(evidence.pauses?.notes ?? []),
    ])
  const unchecked = evidence.safety.kind === 'notChecked' ? ['Safety was not checked'] : []
  return verdict('passed', [...unchecked, ...notes])
}

/** Adds the outcome of the audit to a result and recomputes its verdict. */
export function withSafety(result: LoadResult, safety: SafetyCheck): LoadResult {
  return withVerdict({ ...result, safety })
}

/**
 * Adds sentences that say how the run differed from what was written, and recomputes its verdict.
 * A run with a deviation is `invalid`, unless it failed.
 */
export function withDeviations(result: LoadResult, sentences: readonly string[]): LoadResult {
  return withVerdict({ ...result, deviations: [...new Set([...result.deviations, ...sentences])] })
}

/** A verdict's reasons and then its notes as one paragraph, for a status message or a log. */
export function verdictMessage({ reasons, notes }: Verdict): string {
  const sentences = [...reasons, ...notes.map((note) => `Note: ${note}`)]
  return sentences.map((sentence) => sentence.replace(/\.?$/, '.')).join(' ')
}

/**
 * Adds events to a result's time line and recomputes its verdict. With a fault or restart in the
 * window, the criteria apply even if the run was not steady.
 */
export function withMarks(result: LoadResult, marks: readonly ResultMark[]): LoadResult {
  const marked = { ...result, marks: [...result.marks, ...marks] }
  const { resharding } = marked
  const stages = resharding?.stages.map((stage, index) => disturbed(stage, marked, index)) ?? []
  return withVerdict({
    ...disturbed(marked, marked, resharding?.mainStage ?? 0),
    resharding: resharding && { ...resharding, stages },
  })
}

/** The figures of a stage, with what the events in its window mean for them. */
function disturbed<Figures extends Pick<Stage, 'window' | 'steadyState' | 'bottleneck'>>(
  figures: Figures,
  { marks, resharding }: LoadResult,
  index: number,
): Figures {
  const { window } = figures
  const hasRestarts = isMarked({ marks, window }, 'restart')
  const hasPause = (resharding?.pauses ?? []).some(
    ({ stage, outcome, fromMs, untilMs }) =>
      stage === index &&
      outcome === 'cancelled' &&
      fromMs <= window.toMs &&
      untilMs >= window.fromMs,
  )
  const isDisturbed = hasRestarts || hasPause || isMarked({ marks, window }, 'fault')
  return {
    ...figures,
    steadyState: { ...figures.steadyState, isDisturbed },
    ...(hasRestarts ? { bottleneck: { ...figures.bottleneck, ...WITHOUT_VALIDATORS } } : {}),
  }
}

/** What was full says little while those who should have used it were away. */
const WITHOUT_VALIDATORS = {
  kind: 'unknown',
  text: 'Validators ended while the load ran: nothing else is known to have been the limit.',
} as const

/** Recomputes a result's verdict from its figures, as is needed after any change to them. */
export function withVerdict(result: LoadResult): LoadResult {
  return { ...result, verdict: verdictOf(evidenceOf(result)) }
}

/** The exit code for a verdict: 0 passed, 1 failed, and 3 for a run without a valid figure. */
export function exitCodeOf(verdict: Verdict): 0 | 1 | 3 {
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
      return 3
  }
}

interface Doubt {
  /** Null: worth telling, and no reason to withhold a verdict. */
  readonly kind: 'clockJumped' | 'generatorLimited' | 'notSteady' | null
  readonly reasons: readonly string[]
}

/** Why rate and latency would not be figures of the testnet, the gravest first. */
function doubtsOf(evidence: Evidence): readonly Doubt[] {
  const { clockJumps, generatorReasons, hasRestarts, steadyState, search } = evidence
  const doubts: Doubt[] = []
  if (clockJumps.length > 0) {
    const reasons = clockJumps.map(
      ({ atMs, byMs }) =>
        `The clock jumped by ${(byMs / 1_000).toFixed(1)} s at ${(atMs / 1_000).toFixed(1)} s: the machine slept, or its clock was set`,
    )
    doubts.push({ kind: 'clockJumped', reasons })
  }
  const whose = hasRestarts
    ? 'Validators ended, and the load did not leave as planned'
    : 'The generator was the limit'
  const limits = generatorReasons.map((reason) => `${whose}: ${reason}`)
  if (search?.limit === 'generator') limits.push(search.endedBecause)
  if (limits.length > 0)
    doubts.push({ kind: hasRestarts ? 'notSteady' : 'generatorLimited', reasons: limits })
  if (steadyState.kind === 'notSteady' && search === null) {
    const cause = evidence.pauses === undefined ? 'a fault' : 'a fault or a pause'
    const word = steadyState.isDisturbed ? `Not steady, with ${cause} in the window` : 'Not steady'
    const reasons = steadyState.reasons.map((reason) => `${word}: ${reason}`)
    doubts.push({ kind: steadyState.isDisturbed ? null : 'notSteady', reasons })
  }
  return doubts
}

function endOf({ budgetEndedTheRun, interrupted, pauses }: Evidence): string | null {
  if (pauses?.earlyEnd?.kind === 'aborted') return pauses.earlyEnd.reason
  if (budgetEndedTheRun) return 'The budget was used up before the schedule ended'
  return interrupted ? 'The run was interrupted before its schedule ended' : null
}

/** Why there is nothing to check; null when something was measured. */
function gapOf(evidence: Evidence): string | null {
  if (isIdle(evidence)) return 'Nothing was measured: the load sent no transaction'
  return evidence.committedPerSecond > 0
    ? null
    : 'Nothing was measured: no transaction committed in the window'
}

function isIdle({ shards, committedPerSecond }: Evidence): boolean {
  return shards.length > 0 && committedPerSecond === 0 && shards.every(({ sent }) => sent === 0)
}

function inWords(criterion: CriterionOutcome): string {
  return `${criterion.name}: expected ${criterion.expected}, measured ${criterion.measured}`
}

function safetyOutcome(safety: SafetyCheck): CriterionOutcome {
  const outcome = { passed: 'met', failed: 'missed', notChecked: 'unknown' } as const
  const measured = {
    passed: 'no findings',
    failed: `${safety.findings.length} findings`,
    notChecked: 'not checked',
  }
  return {
    name: 'safety',
    expected: 'no findings',
    measured: measured[safety.kind],
    outcome: outcome[safety.kind],
  }
}

function invariantOutcomes({ scenario = null }: Evidence): CriterionOutcome[] {
  if (scenario === null) return []
  const outcome = ({ holds: 'met', broken: 'missed', undecided: 'unknown' } as const)[
    scenario.outcome
  ]
  const expected = `that of ${scenario.name} holds`
  return [{ name: 'invariant', expected, measured: scenarioText(scenario), outcome }]
}

function lostOutcome({ lost, criteria }: Evidence): CriterionOutcome {
  const outcome = lost <= criteria.lostMax ? 'met' : 'missed'
  return { name: 'lost', expected: `at most ${criteria.lostMax}`, measured: String(lost), outcome }
}

function progressOutcome(evidence: Evidence): CriterionOutcome {
  const { shards, pauses } = evidence
  const criterion = { name: 'progress', expected: 'every shard commits' } as const
  if (pauses?.earlyEnd?.kind === 'stuck')
    return { ...criterion, measured: pauses.earlyEnd.reason, outcome: 'missed' }
  if (pauses?.isDrained === true)
    return { ...criterion, measured: 'every shard drained', outcome: 'met' }
  const stuck = shards.filter(
    (shard) => shard.heightLast <= shard.heightFirst || (shard.sent > 0 && shard.committed === 0),
  )
  const measured =
    stuck.length === 0
      ? 'every shard committed'
      : `no progress in shard ${stuck.map((shard) => shard.shard).join(', ')}`
  const isMet = stuck.length === 0 && shards.length > 0
  return {
    ...criterion,
    measured,
    // A load that sends nothing may be over before the next block.
    outcome: isMet ? 'met' : isIdle(evidence) ? 'unknown' : 'missed',
  }
}

function performanceOutcomes(evidence: Evidence): CriterionOutcome[] {
  const { criteria, committedPerSecond, p99Ms, search } = evidence
  const outcomes: CriterionOutcome[] = []
  if (criteria.committedPerSecondMin !== null) {
    outcomes.push({
      name: 'committedPerSecond',
      expected: `at least ${criteria.committedPerSecondMin}/s`,
      measured: `${committedPerSecond.toFixed(1)}/s`,
      outcome: committedPerSecond >= criteria.committedPerSecondMin ? 'met' : 'missed',
    })
  }
  if (criteria.p99MaxMs !== null) {
    outcomes.push({
      name: 'p99',
      expected: `at most ${durationText(criteria.p99MaxMs)}`,
      measured: p99Ms === null ? 'nothing committed' : `${Math.round(p99Ms)}ms`,
      outcome: p99Ms === null ? 'unknown' : p99Ms <= criteria.p99MaxMs ? 'met' : 'missed',
    })
  }
  const overload = search?.overload ?? null
  return overload === null ? outcomes : [...outcomes, ...overloadOutcomes(overload)]
}

type OverloadFigures = Pick<
  NonNullable<NonNullable<LoadResult['search']>['overload']>,
  'goodputDuringShare' | 'goodputAfterShare'
>

function overloadOutcomes(overload: OverloadFigures): CriterionOutcome[] {
  const share = (value: number): string => `${(100 * value).toFixed(1)} %`
  const outcome = (isMet: boolean) => (isMet ? 'met' : 'missed')
  return [
    {
      name: 'goodputOverload',
      expected: `at least ${share(OVERLOAD_SHARE_MIN)} of the knee`,
      measured: share(overload.goodputDuringShare),
      outcome: outcome(overload.goodputDuringShare >= OVERLOAD_SHARE_MIN),
    },
    {
      name: 'goodputAfter',
      expected: `at least ${share(AFTER_SHARE_MIN)} of what is offered`,
      measured: share(overload.goodputAfterShare),
      outcome: outcome(overload.goodputAfterShare >= AFTER_SHARE_MIN),
    },
  ]
}

/** Whether the figures are the testnet's, as rows of the table that people read. */
function conditionOutcomes({ generatorReasons, steadyState }: Evidence): CriterionOutcome[] {
  const words = {
    steady: ['steady', 'met'],
    notSteady: [steadyState.reasons.join('; '), 'missed'],
    unknown: [steadyState.reasons.join('; '), 'unknown'],
  } as const
  const [measured, outcome] = words[steadyState.kind]
  const held = generatorReasons.length === 0
  return [
    {
      name: 'generator',
      expected: 'holds the schedule',
      measured: held ? 'held it' : generatorReasons.join('; '),
      outcome: held ? 'met' : 'missed',
    },
    { name: 'steady', expected: 'rate and backlog are steady', measured, outcome },
  ]
}
