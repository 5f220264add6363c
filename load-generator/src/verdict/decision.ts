import { formatCount, formatMs } from '../result/number-text.ts'
import {
  checkBasicCriteria,
  type Check,
  checkCommittedShare,
  checkRunAsSpecified,
  checkGeneratorAndSteadiness,
  truncateSentences,
  checkRateAndLatency,
  checkSafetyFindings,
} from './checks.ts'
import { formatEventEffect } from './effect.ts'
import type { RunEvidence } from './evidence.ts'
import { describeFailureGroup, exceedsFailureLimit, FAULT_CAUSE } from './failures.ts'
import { describeUnseenPeriod } from '../result/unseen-shape.ts'
import type { CriterionOutcome, Verdict } from '../result/verdict-shape.ts'

/** The note that is added to the verdict of a run without a safety check. */
export const SAFETY_NOTE = 'Safety was not checked'

type Decision = readonly [kind: Verdict['kind'], reasons: readonly string[]]

/** A reason why the measured rate and latency may not describe the testnet. */
interface Doubt {
  readonly kind: 'clockJumped' | 'generatorLimited' | 'notSteady' | 'undecided'
  readonly text: string
}

/**
 * Decides the verdict of a run. An observed problem always fails it: a safety finding, a broken
 * invariant, a crash, unplanned failures, lost transactions, a stalled shard. A gap in the
 * observations leaves it undecided. Limits on rate and latency are judged only if the figures
 * describe the testnet at a load that it carries, and are met only if they would hold for longer.
 * @param ofProgram further criteria, which fail a run if they are missed and may stay unknown.
 */
export function decideVerdict(evidence: RunEvidence, ofProgram: readonly Check[] = []): Verdict {
  const { criteria, deviations } = evidence
  const safety = checkSafetyFindings(evidence)
  const basic = checkBasicCriteria(evidence)
  const carried = checkCommittedShare(evidence)
  const overload = collectReasons(carried, 'missed')
  const figures = checkRateAndLatency(evidence)
  const needsFigures = figures.length > 0 || criteria.steady
  const doubts = listDoubts(evidence)
  const doubt = needsFigures || overload.length > 0 ? doubts[0] : undefined
  const end = listAbortReasons(evidence)
  const gap = explainMissingFigures(evidence)
  const isJudged = doubt === undefined && [end, gap, deviations, overload].flat().length === 0
  const worsening = needsFigures ? describeWorsening(evidence) : []
  const limits = figures.map((check) =>
    isJudged && (check.outcome !== 'met' || worsening.length === 0) ? check : markUnjudged(check),
  )
  const missed = collectReasons([safety, ...ofProgram, ...basic, ...limits], 'missed')
  const open = [...describeUnobserved(evidence), ...collectReasons(basic, 'unknown'), ...gap]
  const unanswered = safety.outcome === 'unknown' ? safety.reasons : []
  const { isDisturbed } = evidence.steadyState
  const isSteadyAsked = criteria.steady && !isDisturbed
  const shortness = isSteadyAsked ? describeShortness(evidence) : []
  const decisions: readonly Decision[] = [
    ['failed', missed.length > 0 ? [...missed, ...deviations] : []],
    ['invalid', deviations],
    ['aborted', end],
    ['undecided', hasUnknownOutcome(basic) || gap.length > 0 ? open : []],
    // A generator is held back by an overload, while its own lateness only looks like one.
    ['overloaded', doubt === undefined || doubt.kind === 'notSteady' ? overload : []],
    [doubt?.kind ?? 'undecided', doubt === undefined ? [] : [doubt.text]],
    ['undecided', doubts.length === 0 ? collectReasons(carried, 'unknown') : []],
    ['notSteady', isSteadyAsked ? describeDrift(evidence) : []],
    ['notSteady', worsening],
    ['undecided', [...collectReasons(limits, 'unknown'), ...shortness, ...unanswered]],
  ]
  const [kind, why] = decisions.find(([, reasons]) => reasons.length > 0) ?? ['passed', []]
  const reasons = [...new Set([...why, ...describeEvents(evidence)])]
  // A chain that has stopped is not overloaded, and a lower rate would not help it.
  const hasStopped =
    kind === 'failed' && evidence.progress.some((each) => each.outcome !== 'met' && 'gap' in each)
  const omitted = hasStopped ? [...overload, ...describeDrift(evidence)] : []
  const notes = [
    ...end,
    ...(kind === 'failed' ? overload : []),
    ...listNotes(evidence, basic, needsFigures || kind !== 'passed'),
    ...(safety.outcome === 'unknown' && unanswered.length === 0 ? [SAFETY_NOTE] : unanswered),
  ]
  // The share leaves out the time that a fault excuses, in which the chain may have stopped for
  // good.
  const hasStalled = basic.some(({ name, outcome }) => name === 'progress' && outcome === 'missed')
  const shownCarried = hasStalled && overload.length === 0 ? carried.map(markUnjudged) : carried
  return {
    kind,
    reasons,
    notes: [...new Set(notes)].filter((note) => !reasons.includes(note) && !omitted.includes(note)),
    criteria: [
      ...[safety, ...ofProgram, ...basic, ...shownCarried, ...limits].map(omitReasons),
      ...checkRunAsSpecified(evidence),
      ...(needsFigures ? checkGeneratorAndSteadiness(evidence) : []),
    ],
  }
}

function omitReasons({ name, expected, measured, outcome }: Check): CriterionOutcome {
  return { name, expected, measured, outcome }
}

/**
 * Lists the notes of a verdict.
 * @param areFiguresJudged false adds that a doubt about rate and latency decided nothing.
 */
function listNotes(evidence: RunEvidence, basic: readonly Check[], areFiguresJudged: boolean) {
  const { criteria, warmUpPeakMs, uplinkBurst = null } = evidence
  const doubts = [...listDoubts(evidence).map(({ text }) => text), ...describeDrift(evidence)]
  const aside = areFiguresJudged ? '' : '. No criterion asks for rate or latency'
  const warmUp = `The figures leave out the warm-up, in which the median latency reached ${formatMs(warmUpPeakMs)}`
  return [
    ...(uplinkBurst === null ? [] : [uplinkBurst]),
    ...describeSafetyGaps(evidence),
    ...describeUnobserved(evidence),
    ...collectReasons(basic, 'met'),
    ...describeTolerated(evidence),
    ...(evidence.otherClients ?? []),
    ...doubts.map((text, i) => (i === 0 ? `${text}${aside}` : text)),
    ...(criteria.steady ? describeShortness(evidence) : []),
    ...(warmUpPeakMs === null ? [] : [warmUp]),
    ...(evidence.pauses?.notes ?? []),
  ]
}

function describeSafetyGaps({ safety: { leftOut = [] } }: RunEvidence): readonly string[] {
  const texts = leftOut.map(({ generation, what }) => {
    return `The safety check of generation ${generation} left out ${what}`
  })
  return truncateSentences(texts, 'gaps in the safety check')
}

function markUnjudged(check: Check): Check {
  return { ...check, measured: `${check.measured} (not judged)`, outcome: 'unknown', reasons: [] }
}

function hasUnknownOutcome(checks: readonly Check[]): boolean {
  return checks.some(({ outcome }) => outcome === 'unknown')
}

/**
 * Collects the reasons of a verdict's checks that have the given outcome. Of the checks that are
 * met, only that of block progress gives reasons.
 */
function collectReasons(checks: readonly Check[], wanted: Check['outcome']): readonly string[] {
  return checks
    .filter(({ outcome, name }) => outcome === wanted && (wanted !== 'met' || name === 'progress'))
    .flatMap(({ reasons }) => reasons)
}

/** Describes the gaps in the generator's observation, first those that lasted until the end. */
function describeUnobserved({ unseen, unobserved, sent, terms }: RunEvidence): readonly string[] {
  const open = unseen.filter(({ untilMs }) => untilMs === null)
  const ordered = [...open, ...unseen.filter((each) => !open.includes(each))]
  const ofShards = ordered.filter(
    ({ shard }, i) => ordered.findIndex((each) => each.shard === shard) === i,
  )
  const texts = truncateSentences(
    ofShards.map((each) => describeUnseenPeriod(each, terms)),
    'shards that were not observed',
  )
  if (unobserved === 0) return texts
  const why =
    unseen.length > 0
      ? `the generator cannot tell whether the ${terms.nodes} failed or only its connections to ` +
        'them'
      : 'the run ended before their timeout'
  const count = `${formatCount(unobserved)} of ${formatCount(sent)} transactions`
  return [...texts, `The outcome of ${count} is unknown: ${why}`]
}

/** The kinds of events that explain others: faults, evictions and reshardings. */
const CAUSES: ReadonlySet<RunEvidence['events'][number]['kind']> = new Set([
  'fault',
  'eviction',
  'pause',
])
const NO_RECOVERY = 'Figures of recovery need a second of load before it, and three after'

/**
 * Describes the testnet's events during the load. A fault stands for the outages that it caused.
 */
function describeEvents({ events, isUnloaded }: RunEvidence): readonly string[] {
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
      if (isUnloaded) return `${event}. Longest gap between blocks: ${gap}`
      return `${event}. Lowest rate: ${lowest}; longest gap between blocks: ${gap}; load caught up: ${caughtUp}`
    })
  return truncateSentences(texts, 'events in the report')
}

/**
 * Describes the failures and losses that stayed within the bounds of the criteria and the protocol.
 */
function describeTolerated(evidence: RunEvidence): readonly string[] {
  const { failures, sent, lost, contradictions, criteria } = evidence
  const behind = evidence.search?.overload?.lost ?? 0
  const isAllowed = !exceedsFailureLimit(failures, sent, criteria.failedShareMax)
  const allowed = failures.filter(({ kind }) => isAllowed && kind === 'unplanned')
  return [
    ...allowed.map((failure) => `Allowed by criteria.failedMax: ${describeFailureGroup(failure)}`),
    ...failures.filter(({ why }) => why === FAULT_CAUSE).map(describeFailureGroup),
    ...(lost > 0 && lost <= criteria.lostMax
      ? [`Allowed by criteria.lostMax: ${formatCount(lost)} lost`]
      : []),
    ...(behind > 0
      ? [`${formatCount(behind)} transactions of the overload got no outcome in time`]
      : []),
    ...(contradictions > 0
      ? [`${formatCount(contradictions)} of the validators reported two blocks for one height`]
      : []),
  ]
}

/**
 * Lists the reasons why a run's measured rate and latency may not describe the testnet, the gravest
 * first.
 */
function listDoubts(evidence: RunEvidence): readonly Doubt[] {
  const { clockJumps, generatorReasons, search, terms } = evidence
  const doubts: Doubt[] = []
  const [jump] = clockJumps
  if (jump !== undefined) {
    const text = `The clock jumped by ${(jump.byMs / 1_000).toFixed(1)} s at ${formatMs(jump.atMs)}, so times may be wrong: the machine slept, or its clock was set`
    doubts.push({ kind: 'clockJumped', text })
  }
  if (evidence.isWindowUnseen) {
    const text = `Rate and latency include a time in which the generator could not see ${terms.aShard}`
    doubts.push({ kind: 'undecided', text })
  }
  if (evidence.wasHeldBack) {
    const text = `The ${terms.network} left so many transactions open that later ones had to wait in the generator: ${generatorReasons.join('; ')}`
    doubts.push({ kind: 'notSteady', text })
  } else if (generatorReasons.length > 0) {
    const text = `The load generator fell behind its schedule, so the ${terms.network} may be faster than these figures: ${generatorReasons.join('; ')}`
    doubts.push({ kind: 'generatorLimited', text })
  }
  if (search?.limit === 'generator')
    doubts.push({ kind: 'generatorLimited', text: search.endedBecause })
  return doubts
}

function describeDrift({ steadyState, search }: RunEvidence): readonly string[] {
  if (steadyState.kind !== 'notSteady' || search !== null) return []
  const cause = steadyState.isDisturbed ? ', as is expected of a disturbed testnet' : ''
  const reasons = [...steadyState.reasons, ...suggestRemedy(steadyState)].join('; ')
  return [
    `Rate and latency did not reach a steady state${cause}, and describe this run only: ${reasons}`,
  ]
}

function describeWorsening({ worsening, search }: RunEvidence): readonly string[] {
  if (worsening.length === 0 || search !== null) return []
  return [`Rate and latency would not stay as they are: ${worsening.join('; ')}; try a lower rate`]
}

/** Suggests a change to a run that was not steady, unless a fault made it so. */
function suggestRemedy({ causes, isDisturbed }: RunEvidence['steadyState']): readonly string[] {
  if (isDisturbed || causes.includes('blockGap')) return []
  const overloads = new Set(['backlogGrows', 'latencyRises', 'baseFeeRises', 'generatorLimit'])
  const isOverloaded = causes.some((cause) => overloads.has(cause))
  return [isOverloaded ? 'try a lower rate' : 'try a longer run at one rate']
}

function describeShortness({ steadyState, search }: RunEvidence): readonly string[] {
  if (steadyState.kind !== 'unknown' || search !== null) return []
  return [
    'It is not known whether rate and latency reached a steady ' +
      `state: ${steadyState.reasons.join('; ')}`,
  ]
}

function listAbortReasons(evidence: RunEvidence): readonly string[] {
  const { budgetEndedTheRun, interrupted, pauses, search, events } = evidence
  if (pauses?.earlyEnd?.kind === 'aborted') return [pauses.earlyEnd.reason]
  if (search !== null && events.some(({ kind }) => kind === 'pause'))
    return [search.endedBecause.replace(/\.$/, '')]
  if (budgetEndedTheRun) return ['The budget was used up before the schedule ended']
  return interrupted ? [evidence.interruption ?? 'The run was interrupted'] : []
}

/** Explains why a run has no figures; empty if something was measured. */
function explainMissingFigures(evidence: RunEvidence): readonly string[] {
  const { sent, committedPerSecond, latency, pauses } = evidence
  if (evidence.isUnloaded) return []
  if (sent === 0) return ['Nothing was measured: the load sent no transaction']
  if (committedPerSecond > 0) return []
  // After a resharding, the latency may be that of another stage than the one without a rate.
  if (latency === null || pauses !== undefined)
    return ['Nothing was measured: no transaction was seen to commit in the window']
  return [
    'No rate was measured: all commits came before or after the window. Let the load last ' +
      `several times as long as the latency, which reached ${formatMs(latency.maxMs)}`,
  ]
}
