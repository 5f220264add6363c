import { describeGaps } from './gaps.ts'
import { type AuditFact, factsOf } from './report-facts.ts'
import { type AuditReport, describeFinding } from './report.ts'

/** The verdict of an audit, in the shape of a load test's `result.safety`. */
export interface AuditOutcome {
  /** `passed` only if nothing was found and nothing was left unchecked. */
  readonly kind: 'passed' | 'failed' | 'notChecked'
  readonly findings: string[]
  readonly facts: AuditFact[]
  /** With `notChecked`: what could not be checked, as a clause. */
  readonly reason?: string
}

/**
 * Turns an audit's report into a verdict: `failed` with any finding, `notChecked` with a gap but no
 * finding, and otherwise `passed`.
 */
export function outcomeOf(report: AuditReport): AuditOutcome {
  const seen = { findings: report.findings.map(describeFinding), facts: factsOf(report) }
  if (seen.findings.length > 0) return { kind: 'failed', ...seen }
  return report.gaps.length === 0
    ? { kind: 'passed', ...seen }
    : { kind: 'notChecked', ...seen, reason: describeGaps(report.gaps) }
}
