import { formatDuration } from '../common/duration.ts'
import { formatCount, formatPercent, formatMs } from '../result/number-text.ts'
import { minSamplesForPercentile } from '../counting/latency-histogram.ts'
import { CARRIED_SHARE_MIN } from './carried.ts'
import type { RunEvidence } from './evidence.ts'
import { countFailures, describeFailureGroup, exceedsFailureLimit } from './failures.ts'
import { describeLastAnswers } from './observations.ts'
import { formatInvariantResult } from '../result/scenario-shape.ts'
import type { CriterionOutcome } from '../result/verdict-shape.ts'

/** The minimum share of the knee's rate that must still commit during the overload test. */
const OVERLOAD_SHARE_MIN = 0.8
/** The minimum share of the offered rate that must commit again after an overload. */
const AFTER_SHARE_MIN = 0.95
const SENTENCES_SHOWN_MAX = 3

/** A criterion, with the sentences that a verdict says of it when it is not met. */
export interface Check extends CriterionOutcome {
  readonly reasons: readonly string[]
}

/**
 * Shortens a list of more than four sentences to its first three and `There are N more <others>`.
 */
export function truncateSentences(sentences: readonly string[], others: string): readonly string[] {
  const more = sentences.length - SENTENCES_SHOWN_MAX
  if (more <= 1) return sentences
  return [
    ...sentences.slice(0, SENTENCES_SHOWN_MAX),
    `There are ${formatCount(more)} more ${others}`,
  ]
}

export function checkSafetyFindings({ safety, terms }: RunEvidence): Check {
  const { kind, findings, reason, leftOut } = safety
  const clean = leftOut === undefined ? 'no findings' : 'no findings in what it could read'
  const unanswered = reason === undefined ? [] : [`The ${terms.check} gave no result: ${reason}`]
  const found = `${formatCount(findings.length)} ${findings.length === 1 ? 'finding' : 'findings'}`
  const first = findings[0] === undefined ? '' : `, first ${findings[0]}`
  return {
    name: 'safety',
    expected: 'no findings',
    measured: { passed: clean, failed: found, notChecked: 'not checked' }[kind],
    outcome: ({ passed: 'met', failed: 'missed', notChecked: 'unknown' } as const)[kind],
    reasons: kind === 'failed' ? [`The ${terms.check} has ${found}${first}`] : unanswered,
  }
}

/**
 * Checks the criteria that fail any run, apart from safety: crashes, failures, losses, moves, gaps
 * between blocks and the invariant.
 */
export function checkBasicCriteria(evidence: RunEvidence): readonly Check[] {
  const ofTransactions = evidence.isUnloaded ? [] : [checkFailed(evidence), checkLost(evidence)]
  const checks = [...ofTransactions, ...checkMoves(evidence), checkProgress(evidence)]
  return [...checkCrashes(evidence), ...checks, ...checkInvariant(evidence)]
}

/**
 * Reports crashes as a missed criterion. Without any it reports nothing, since not every backend
 * sees the validators' processes.
 */
function checkCrashes({ events }: RunEvidence): readonly Check[] {
  const crashes = events.filter(({ kind }) => kind === 'restart')
  if (crashes.length === 0) return []
  const texts = crashes.map(({ atMs, text }) => {
    const when = atMs === 0 ? 'before the measured load' : `at ${formatMs(atMs)}`
    return `A validator ended unasked ${when}: ${text}`
  })
  return [
    {
      name: 'crashes',
      expected: 'none',
      measured: formatCount(crashes.length),
      outcome: 'missed',
      reasons: truncateSentences(texts, 'such ends'),
    },
  ]
}

/** Returns a missed criterion if the run did not take place as specified, and none otherwise. */
export function checkRunAsSpecified({ deviations }: RunEvidence): readonly CriterionOutcome[] {
  if (deviations.length === 0) return []
  const measured = truncateSentences(deviations, 'deviations').join('; ')
  return [{ name: 'deviations', expected: 'none', measured, outcome: 'missed' }]
}

/**
 * Checks that a run committed most of its load. Returns nothing if that does not apply to the run.
 */
export function checkCommittedShare({ carried, failures, terms }: RunEvidence): readonly Check[] {
  if (carried === null) return []
  const share = formatPercent(carried.share)
  const without = failures.length > 0 ? ', not counting what failed' : ''
  const isByChance = carried.outcome === 'met' && carried.share < CARRIED_SHARE_MIN
  return [
    {
      name: 'carried',
      expected: `at least ${formatPercent(CARRIED_SHARE_MIN)} of what is offered`,
      measured: `${share}${isByChance ? ', within the error of so few transactions' : without}`,
      outcome: carried.outcome,
      reasons: [
        carried.outcome === 'unknown'
          ? `When blocks had resumed after a fault, only ${share} of what was offered committed. Let the load go on for longer after the fault, to tell a slow recovery from an overload`
          : `The ${terms.network} committed only ${share} of what was offered after the warm-up${without}, so latency grows with the length of the run. Lower the rate, or use a search`,
      ],
    },
  ]
}

function checkFailed({ failures, sent, unobserved, criteria }: RunEvidence): Check {
  const allowed = criteria.failedShareMax
  const unplanned = countFailures(failures, 'unplanned')
  const unclear = countFailures(failures, 'unclear')
  const share = formatPercent(unplanned / Math.max(1, sent))
  const expected = allowed === 0 ? 'none' : `at most ${Number((100 * allowed).toFixed(6))} %`
  const check = {
    name: 'failed',
    expected,
    measured: `${formatCount(unplanned)} (${share})`,
  } as const
  const describeFailures = (wanted: string) =>
    failures.filter(({ kind }) => kind === wanted).map(describeFailureGroup)
  if (exceedsFailureLimit(failures, sent, allowed)) {
    const sum = `${formatCount(unplanned)} of ${formatCount(sent)} transactions (${share}) did not succeed, and criteria.failedMax allows ${expected}`
    const causes = truncateSentences(describeFailures('unplanned'), 'causes in the report')
    return {
      ...check,
      outcome: 'missed',
      reasons: causes.length > 1 ? [sum, ...causes] : [...causes, sum],
    }
  }
  const isKnown =
    sent > 0 && !exceedsFailureLimit(failures, sent, allowed - (unclear + unobserved) / sent)
  return { ...check, outcome: isKnown ? 'met' : 'unknown', reasons: describeFailures('unclear') }
}

function checkLost({
  lost,
  lostByAnswer,
  unobserved,
  sent,
  criteria: { lostMax },
  terms,
}: RunEvidence): Check {
  const unknown = unobserved > 0 ? `, and ${formatCount(unobserved)} not observed` : ''
  const measured = `${formatCount(lost)}${unknown}`
  const check = { name: 'lost', expected: `at most ${lostMax}`, measured } as const
  if (lost > lostMax) {
    const allowed = lostMax === 0 ? '' : `, and criteria.lostMax allows ${formatCount(lostMax)}`
    const reason = `${formatCount(lost)} lost (the ${terms.nodes} answered, but reported no outcome before the timeout)${allowed}`
    return { ...check, outcome: 'missed', reasons: [reason, ...describeLastAnswers(lostByAnswer)] }
  }
  return { ...check, outcome: sent > 0 && unobserved === 0 ? 'met' : 'unknown', reasons: [] }
}

/** Checks that every move of an account was confirmed. Returns nothing for a run without moves. */
function checkMoves({ moves, interrupted, unseen }: RunEvidence): readonly Check[] {
  if (moves === undefined || moves.sent === 0) return []
  const open = moves.sent - moves.confirmed
  const measured = `${formatCount(moves.confirmed)} of ${formatCount(moves.sent)}`
  const check = { name: 'moves', expected: 'all confirmed', measured } as const
  if (open === 0) return [{ ...check, outcome: 'met', reasons: [] }]
  const isKnown = !interrupted && unseen.every(({ untilMs }) => untilMs !== null)
  const reasons = [`${formatCount(open)} moves of accounts were not confirmed`]
  return [{ ...check, outcome: isKnown ? 'missed' : 'unknown', reasons }]
}

function checkProgress(evidence: RunEvidence): Check {
  const { progress, progressLimit, pauses, unseen, unobserved, terms } = evidence
  const check = { name: 'progress', expected: progressLimit } as const
  const isBlind = unseen.some(({ untilMs }) => untilMs === null)
  if (pauses?.earlyEnd?.kind === 'stuck') {
    const { reason } = pauses.earlyEnd
    const reasons = [`${reason.slice(0, 1).toUpperCase()}${reason.slice(1)}`]
    return { ...check, measured: reason, outcome: isBlind ? 'unknown' : 'missed', reasons }
  }
  const outcomes = new Set(progress.map((each) => each.outcome))
  if (isBlind && unobserved > 0) outcomes.add('unknown')
  const outcome = (['missed', 'unknown'] as const).find((each) => outcomes.has(each)) ?? 'met'
  const texts = progress.flatMap((each) => (each.outcome === outcome ? (each.text ?? []) : []))
  const reasons = truncateSentences(texts, 'such shards')
  const otherwise =
    outcome === 'met' ? `${terms.everyShard} kept making blocks` : terms.notAllObserved
  return { ...check, measured: reasons.join('; ') || otherwise, outcome, reasons }
}

function checkInvariant({ scenario }: RunEvidence): readonly Check[] {
  if (scenario === null) return []
  const { name, outcome } = scenario
  const measured = formatInvariantResult(scenario)
  const outcomes = { holds: 'met', broken: 'missed', undecided: 'unknown' } as const
  const reasons = [`The invariant of ${name} is ${outcome}: ${measured}`]
  const expected = `the invariant of ${name} holds`
  return [{ name: 'invariant', expected, measured, outcome: outcomes[outcome], reasons }]
}

/** Checks the limits on rate and latency that the criteria or a search set. */
export function checkRateAndLatency(evidence: RunEvidence): readonly Check[] {
  const { criteria, committedPerSecond, p99, latency, search } = evidence
  const { committedPerSecondMin: rateMin, p99MaxMs } = criteria
  const checks = search === null ? [] : checkSearch(search)
  if (rateMin !== null) {
    const figures = [`${committedPerSecond.toFixed(1)}/s`, `at least ${rateMin}/s`] as const
    const isMet = committedPerSecond >= rateMin
    checks.push(checkFigure('committedPerSecond', 'The committed rate', figures, isMet))
  }
  // A search has judged a trial with few transactions by the longest latency.
  if (p99MaxMs === null || (p99 === null && search !== null)) return checks
  const expected = `at most ${formatDuration(p99MaxMs)}`
  if (p99 !== null) {
    const measured = `${formatMs(p99.ms)}${p99.kindWords}`
    const isMet = p99.ms <= p99MaxMs
    return [...checks, checkFigure('p99', 'The p99 latency', [measured, expected], isMet)]
  }
  const reason = `A p99 needs ${minSamplesForPercentile(99)} transactions after the warm-up, and ${formatCount(latency?.count ?? 0)} committed. Raise the rate or the duration`
  const measured = 'too few transactions'
  return [...checks, { name: 'p99', expected, measured, outcome: 'unknown', reasons: [reason] }]
}

function checkFigure(
  name: Check['name'],
  subject: string,
  [measured, expected]: readonly [string, string],
  isMet: boolean,
): Check {
  const outcome = isMet ? 'met' : 'missed'
  const reasons = [`${subject} was ${measured}, and has to be ${expected}`]
  return { name, expected, measured, outcome, reasons }
}

function checkSearch(search: NonNullable<RunEvidence['search']>): Check[] {
  const { knee, limit, endedBecause, overload } = search
  const found: Check = {
    name: 'knee',
    expected: 'a rate meets the objective',
    measured: knee === null ? 'none found' : `${formatCount(knee.value)}/s`,
    outcome: knee !== null ? 'met' : limit === 'floor' ? 'missed' : 'unknown',
    reasons: [`The search found no rate that meets its objective. ${endedBecause}`],
  }
  if (overload === null) return [found]
  const { goodputDuringShare: during, goodputAfterShare: after } = overload
  const shares = (share: number, min: number, of: string) =>
    [`${formatPercent(share)} of ${of}`, `at least ${formatPercent(min)}`] as const
  return [
    found,
    checkFigure(
      'goodputOverload',
      'The committed rate under overload',
      shares(during, OVERLOAD_SHARE_MIN, 'the knee'),
      during >= OVERLOAD_SHARE_MIN,
    ),
    checkFigure(
      'goodputAfter',
      'The committed rate after the overload',
      shares(after, AFTER_SHARE_MIN, 'what was offered'),
      after >= AFTER_SHARE_MIN,
    ),
  ]
}

/** Returns the criteria on whether the generator kept up and, if required, the run was steady. */
export function checkGeneratorAndSteadiness(evidence: RunEvidence): readonly CriterionOutcome[] {
  const { criteria, generatorReasons, steadyState, search } = evidence
  const held = generatorReasons.length === 0
  const generator = {
    name: 'generator',
    expected: 'keeps up with the schedule',
    measured: held ? 'held it' : generatorReasons.join('; '),
    outcome: held ? 'met' : 'missed',
  } as const
  // Trials have their own test, and no shard is expected to be steady beyond its tolerance.
  const isExcused = steadyState.kind !== 'steady' && steadyState.isDisturbed
  if (!criteria.steady || search !== null || isExcused) return [generator]
  const outcomes = { steady: 'met', notSteady: 'missed', unknown: 'unknown' } as const
  const measured = steadyState.kind === 'steady' ? 'steady' : steadyState.reasons.join('; ')
  const expected = 'rate and backlog are steady'
  return [generator, { name: 'steady', expected, measured, outcome: outcomes[steadyState.kind] }]
}
