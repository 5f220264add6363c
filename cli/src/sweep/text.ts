import { rateText, timeText } from '@shardnet/load-generator/report'
import { figureMarksOf } from '@shardnet/load-generator/schema'
import { tableText } from '../view/format.ts'
import {
  kindsOf,
  latencyMeasure,
  marksAmong,
  markText,
  type Point,
  pointsOf,
  rateMeasure,
  signsOf,
  spreadOf,
  verdictText,
} from './points.ts'
import type { Sweep, SweepRun } from './sweep.ts'

/** A table for the terminal with a row for each point, whose figures are means of its repeats. */
export function sweepText(sweep: Sweep): string {
  const points = pointsOf(sweep)
  if (points.length === 0) return 'No run has ended yet.'
  const kinds = kindsOf(points)
  const heads = [rateWord(sweep.isSearch), ...kinds.map((kind) => `p50 ${kind}`), 'verdict']
  const rows = points.map((point) => [
    ...point.values,
    perSecondText(spreadOf(point, rateMeasure(sweep.isSearch))?.mean ?? null),
    ...kinds.map((kind) => timeText(spreadOf(point, latencyMeasure(kind, 'p50'))?.mean ?? null)),
    verdictsText(point),
    signsOf(point.marks),
  ])
  const head = [...sweep.axes.map(({ name }) => name), ...heads.map((each) => each.toUpperCase())]
  return [
    tableText([head, ...rows]),
    ...(sweep.mode === 'simulated' ? ['These figures are simulated, not measured.'] : []),
    ...marksAmong(points.flatMap(({ marks }) => marks)).map(markText),
  ].join('\n')
}

/** The figures and the verdict of a run in one line. */
export function runText(run: SweepRun, isSearch: boolean): string {
  const { outcome } = run
  if ('error' in outcome) return `no result: ${outcome.error.replaceAll(/\s+/g, ' ').trim()}`
  const { latency, verdict } = outcome.result
  const rate = rateMeasure(isSearch)(outcome.result)
  const medians = latency.byKind.map(({ kind, summary }) => `${timeText(summary.p50Ms)} ${kind}`)
  const reasons = verdict.kind === 'passed' ? [] : verdict.reasons.slice(0, 1)
  const marks = rate === null || verdict.kind === 'notSteady' ? [] : figureMarksOf(outcome.result)
  const marked = marks.length === 0 ? '' : ` (${marks.join(', ')})`
  return [
    `${rate === null ? 'no rate' : perSecondText(rate)} ${rateWord(isSearch)}${marked}`,
    ...(medians.length === 0 ? [] : [`p50 ${medians.join(', ')}`]),
    [verdictText(run).toLowerCase(), ...reasons].join(': '),
  ].join('; ')
}

function rateWord(isSearch: boolean): string {
  return isSearch ? 'carried' : 'committed'
}

function perSecondText(rate: number | null): string {
  return rate === null ? '–' : `${rateText(rate)}/s`
}

/** The verdicts of a point's runs in words, such as `passed` or `2 passed, 1 not steady`. */
function verdictsText({ runs }: Point): string {
  return [...Map.groupBy(runs, (run) => verdictText(run).toLowerCase())]
    .map(([word, same]) => (runs.length === 1 ? word : `${same.length} ${word}`))
    .join(', ')
}
