import {
  type Comparison,
  formatMetricCells,
  listNotableMetrics,
} from '@shardnet/load-generator/report'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatColumns } from './format.ts'

/** Formats the metrics of a comparison as a table, with the outcomes that decide in capitals. */
export function formatComparison(comparison: Comparison, before: string, after: string): string {
  const rows = listNotableMetrics(comparison).map((metric) => {
    const cells = formatMetricCells(metric, comparison)
    return metric.isJudged ? cells.with(cells.length - 1, `${cells.at(-1)?.toUpperCase()}`) : cells
  })
  const range = comparison.pairs === 0 ? 'EXPECTED' : '95 % INTERVAL'
  return formatColumns([['', before, after, 'RATIO', range, '(CAPITALS DECIDE)'], ...rows])
}

/**
 * Chooses the exit code for a comparison of two sets of runs: 1 if the second set failed or is
 * worse, and 3 if a run of it did not pass or if the figures are undecided.
 */
export function chooseComparisonExitCode({ outcome, verdicts }: Comparison): ExitCode {
  if (outcome === 'worse' || verdicts.after.includes('failed')) return exitCode.failed
  const hasPassed = verdicts.after.every((kind) => kind === 'passed')
  return hasPassed && outcome !== 'undecided' ? exitCode.passed : exitCode.platformFailed
}
