/** The criteria on what became of the ledger and the transactions. */
import { isPartlyReviewed, type Review } from '../result/chain-shape.ts'
import { formatCount, formatMs, formatPercent } from '../result/number-text.ts'
import { formatInvariantResult } from '../result/scenario-shape.ts'
import { must } from '@shardnet/protocol/primitives'
import { findChainKind } from '../common/chain-kinds.ts'
import { describeAgreement, describeChainLosses, describeFirstFailure } from './chain-text.ts'
import { countFailures, describeFailureGroup, exceedsFailureLimit } from './failures.ts'
import { type Finding, findIf, type Judgement, truncateSentences } from './finding.ts'
import type { JudgedRun } from './judged-run.ts'
import { describeLastAnswers } from './observations.ts'

/** The note that is added to the verdict of a run without a safety check. */
export const SAFETY_NOTE = 'Safety was not checked'
const OUTLASTED = 'A shard was still beyond its tolerance then. Let the fault end during the load'

function countFindings({ length }: readonly string[]): string {
  return `${formatCount(length)} ${length === 1 ? 'finding' : 'findings'}`
}

function describeFindings(check: string, findings: readonly string[]): string {
  const first = findings[0] === undefined ? '' : `, first ${findings[0]}`
  return `The ${check} has ${countFindings(findings)}${first}`
}

export function judgeSafety({ safety }: JudgedRun): Judgement {
  const { kind, findings, reason, leftOut = [] } = safety
  const clean = leftOut.length === 0 ? 'no findings' : 'no findings in what it could read'
  const isSkipped = kind === 'notChecked' && reason === undefined
  const gaps = leftOut.map(({ generation, what }) => {
    return `The safety check of generation ${generation} left out ${what}`
  })
  return {
    expected: 'no findings',
    measured: { passed: clean, failed: countFindings(findings), notChecked: 'not checked' }[kind],
    findings: [
      ...findIf(kind === 'failed', 'failed', 'violation', () => {
        return describeFindings('safety check', findings)
      }),
      ...findIf(isSkipped, 'unchecked', 'notChecked', () => SAFETY_NOTE),
      ...findIf(reason !== undefined, 'undecided', 'noResult', () => {
        return `The safety check gave no result: ${reason}`
      }),
      ...findIf(gaps.length > 0, 'note', 'partial', () =>
        truncateSentences(gaps, 'gaps in the safety check'),
      ),
    ],
  }
}

export function judgeAgreement({ figures }: JudgedRun): Judgement {
  const chain = must(figures.chain, 'endpoints agree on a chain')
  const { findings, compared, openFork } = chain.agreement
  return {
    expected: 'no findings',
    measured: describeAgreement(chain),
    findings: [
      ...findIf(findings.length > 0, 'failed', 'fork', () => {
        return describeFindings('agreement check', findings)
      }),
      ...findIf(findings.length === 0 && openFork !== null, 'undecided', 'openFork', () => {
        return `The agreement check gave no result: at the end, ${openFork}`
      }),
      ...findIf(compared === 0, 'unchecked', 'notCompared'),
      ...(chain.review === undefined ? [] : judgeReview(chain.review)),
    ],
  }
}

/** Judges the extent of the second reading of a driver's blocks. */
function judgeReview(review: Review): readonly Finding[] {
  const { read, blocks, withinMs, isLate } = review
  const share = `${formatCount(read)} of the nodes’ ${formatCount(blocks)} blocks`
  if (isLate)
    return findIf(true, 'undecided', 'lateReview', () => {
      return `The agreement check gave no result: its ${formatMs(withinMs)} ran out when it had read ${share} again. Make the driver’s block faster, or lower the rate`
    })
  return findIf(isPartlyReviewed(review), 'note', 'partial', () => {
    return `Only ${share} could be read again after the load`
  })
}

export function judgeSurplus({ figures }: JudgedRun): Judgement {
  const { count, first } = must(figures.chain?.surplus, 'the run has a driver')
  const findings = findIf(count > 0, 'failed', first?.submitted ? 'repeated' : 'invented', () => {
    const { id, height, submitted } = must(first, 'a surplus has a first write')
    const times = ['never', 'only once'][submitted] ?? `only ${formatCount(submitted)} times`
    const how =
      submitted === 0 ? `, which was ${times} submitted` : ` again, which was submitted ${times}`
    return `Blocks have writes that the load did not submit so often: ${formatCount(count)}. First, block ${height} lists ${id}${how}`
  })
  return { expected: 'none', measured: formatCount(count), findings }
}

export function judgeFailures({ figures, failures, criteria }: JudgedRun): Judgement {
  const { sent, unobserved } = figures.counts
  const allowed = criteria.failedShareMax
  const unplanned = countFailures(failures, 'unplanned')
  const share = formatPercent(unplanned / Math.max(1, sent))
  const expected = allowed === 0 ? 'none' : `at most ${Number((100 * allowed).toFixed(6))} %`
  const describe = (wanted: string) =>
    failures.filter(({ kind }) => kind === wanted).map(describeFailureGroup)
  const isMissed = exceedsFailureLimit(failures, sent, allowed)
  const unknownShare = (countFailures(failures, 'unclear') + unobserved) / sent
  const isKnown = sent > 0 && !exceedsFailureLimit(failures, sent, allowed - unknownShare)
  const excused = failures.filter(({ isExcused }) => isExcused)
  const findings = [
    ...findIf(isMissed, 'failed', 'tooMany', () => {
      const sum = `${formatCount(unplanned)} of ${formatCount(sent)} transactions (${share}) did not succeed, and criteria.failedMax allows ${expected}`
      const causes = truncateSentences(describe('unplanned'), 'causes in the report')
      return causes.length > 1 ? [sum, ...causes] : [...causes, sum]
    }),
    ...findIf(!isMissed && !isKnown, 'unobserved', 'unclear', () => describe('unclear')),
    ...findIf(!isMissed && unplanned > 0, 'note', 'allowed', () =>
      describe('unplanned').map((text) => `Allowed by criteria.failedMax: ${text}`),
    ),
    ...findIf(excused.length > 0, 'note', 'excused', () => excused.map(describeFailureGroup)),
    ...findIf(figures.chain?.firstFailure !== undefined, 'note', 'example', () =>
      describeFirstFailure(figures.chain),
    ),
  ]
  return { expected, measured: `${formatCount(unplanned)} (${share})`, findings }
}

export function judgeLosses({
  figures,
  criteria: { lostMax },
  terms,
  excuses,
}: JudgedRun): Judgement {
  const { counts, bottleneck, chain } = figures
  const { lost, unobserved, sent } = counts
  const allowed = lostMax === 0 ? '' : `, and criteria.lostMax allows ${formatCount(lostMax)}`
  // An outage that outlasts the run keeps transactions from the chain, as a limit on requests does.
  const isOut = excuses.some((of) => of.cause !== 'pause' && of.healedMs >= figures.elapsedMs)
  const gravity = isOut || bottleneck.kind === 'requestLimit' ? 'unobserved' : 'failed'
  const causes = describeChainLosses(chain)
  const silence = `${formatCount(lost)} lost (the ${terms.nodes} answered, but reported no outcome before the timeout)${allowed}`
  const isToldByCause = lostMax === 0 && Object.keys(chain?.lostByCause ?? {}).length > 0
  const findings = [
    ...findIf(lost > lostMax, gravity, 'tooMany', () => [
      ...(isToldByCause ? causes : [silence]),
      ...(isOut ? [OUTLASTED] : describeLastAnswers(counts.lostByAnswer)),
      ...describeLostIds(figures),
    ]),
    ...findIf(sent === 0 || unobserved > 0, 'unobserved', 'unknown'),
    ...findIf(lost > 0 && lost <= lostMax, 'note', 'allowed', () => [
      `Allowed by criteria.lostMax: ${formatCount(lost)} lost`,
      ...describeLostIds(figures),
    ]),
    ...findIf(lost > 0 && chain !== undefined && !isToldByCause, 'note', 'causes', () => causes),
  ]
  const unknown = unobserved > 0 ? `, and ${formatCount(unobserved)} not observed` : ''
  return { expected: `at most ${lostMax}`, measured: `${formatCount(lost)}${unknown}`, findings }
}

/** Names lost transactions, as the chain's own RPC and logs show them. */
function describeLostIds({ counts, chain }: JudgedRun['figures']): readonly string[] {
  const { lost, lostIds = [] } = counts
  const ids = chain ? lostIds.map(findChainKind(chain.kind).formatId) : lostIds
  return ids.length === 0
    ? []
    : [`Lost: ${ids.join(', ')}${lost > ids.length ? ' and others' : ''}`]
}

export function judgeMoves({ figures: { moves, interrupted, unseen } }: JudgedRun): Judgement {
  const { sent, confirmed } = must(moves, 'the run has moves')
  const isKnown = !interrupted && unseen.every(({ untilMs }) => untilMs !== null)
  return {
    expected: 'all confirmed',
    measured: `${formatCount(confirmed)} of ${formatCount(sent)}`,
    findings: findIf(confirmed < sent, isKnown ? 'failed' : 'unobserved', 'unconfirmed', () => {
      return `${formatCount(sent - confirmed)} moves of accounts were not confirmed`
    }),
  }
}

export function judgeInvariant({ figures }: JudgedRun): Judgement {
  const scenario = must(figures.scenario, 'the run has an invariant')
  const { name, outcome } = scenario
  const measured = formatInvariantResult(scenario)
  const gravity = outcome === 'broken' ? 'failed' : 'unobserved'
  const word = () => `The invariant of ${name} is ${outcome}: ${measured}`
  const findings = findIf(outcome !== 'holds', gravity, outcome, word)
  return { expected: `the invariant of ${name} holds`, measured, findings }
}
