/** The last step of a run of `spec.program`, which the command and the hub share. Pure. */
import { judgeRun, type LoadFigures, type LoadResult } from '@shardnet/load-generator'
import type { Quote, TestnetEvent } from '@shardnet/load-generator'

/** What a run has found out about a program's validators, beside its figures. */
export interface ProgramFindings {
  readonly events: readonly TestnetEvent[]
  /** The lines that explain why validators are stuck or gone. */
  readonly quotes: readonly Quote[]
}

/**
 * Judges a run of a program.
 * @param observed the events that only its host knows, such as those of faults.
 */
export function judgeProgramOutcome(
  figures: LoadFigures,
  { events, quotes }: ProgramFindings,
  observed: readonly TestnetEvent[],
): LoadResult {
  const result = judgeRun(figures, [...observed, ...events])
  if (result.verdict.kind !== 'failed' || quotes.length === 0) return result
  return { ...result, verdict: { ...result.verdict, quotes: [...quotes] } }
}

/** Separates findings from figures in a pod's output. JSON on one line has no line break. */
const SEPARATOR = '\n'

/** Encodes the output of a load's pod for the hub. */
export function encodeProgramOutcome(figures: LoadFigures, findings: ProgramFindings): string {
  return [figures, findings].map((part) => JSON.stringify(part)).join(SEPARATOR)
}

/**
 * Splits the output of a load's pod into the JSON of its figures and a program's findings, which it
 * dates by the hub's clock.
 * @param aheadMs the time by which the pod's clock was ahead.
 */
export function decodeLoadOutput(text: string, aheadMs = 0) {
  const [figures = '', json] = text.split(SEPARATOR)
  if (json === undefined) return { figures, findings: null }
  const { events, quotes }: ProgramFindings = JSON.parse(json)
  const shift = (moment: string) => new Date(Date.parse(moment) - aheadMs).toISOString()
  const dated = events.map(({ from, until, ...rest }) => {
    return { ...rest, from: shift(from), until: until && shift(until) }
  })
  return { figures, findings: { events: dated, quotes } }
}
