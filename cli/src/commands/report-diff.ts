import {
  compareRuns,
  type Comparison,
  describeComparisonOutcome,
  describeDetectableChange,
  describeHistoryRule,
  type NamedResult,
} from '@shardnet/load-generator/report'
import type { ExitCode } from '../process/exit-code.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { type ComparisonFlags, parseComparisonFlags } from '../arguments/comparison-flags.ts'
import { chooseTextOutputStream, writeJson } from '../arguments/output.ts'
import type { PlaceFlags } from '../arguments/cluster-flags.ts'
import { checkEndedWithResults } from '../arguments/typed-report.ts'
import { openPersistentBackend } from '../backends/open-backend.ts'
import { chooseComparisonExitCode, formatComparison } from '../view/comparison-text.ts'
import { wrapSentences } from '../view/wrap.ts'

/**
 * Runs `shardnet report diff`: compares the reports that `a` and `b` match, and prints the outcome.
 * @throws {InputError} with every problem of both sides.
 */
export async function runReportDiff(
  a: string,
  b: string,
  flags: ComparisonFlags & PlaceFlags & { readonly json?: string },
): Promise<ExitCode> {
  const problems: string[] = []
  const backend = await openPersistentBackend(flags)
  const before = await backend.matchReports('A', a, problems)
  const after = await backend.matchReports('B', b, problems)
  // A judged run that broke off must not pass by being left out.
  if (!flags.cluster) problems.push(...checkEndedWithResults('B', b))
  const options = await parseComparisonFlags(flags, problems)
  problems.push(...checkComparableModes([...before, ...after]))
  throwIfProblems(problems)
  const comparison = compareRuns(before, after, options)
  if (flags.json !== undefined) writeJson(flags.json, comparison)
  const kinds = [before, after].map(describeKind)
  const origin = kinds[0] === kinds[1] ? [] : [`A is ${kinds[0]}, and B is ${kinds[1]}.`]
  chooseTextOutputStream(flags.json).write(
    `${[...origin, describeComparison(comparison)].join('\n')}\n`,
  )
  return chooseComparisonExitCode(comparison)
}

/**
 * Returns an error line if dense runs are to be compared with other real ones, since the mode
 * distorts the figures.
 */
function checkComparableModes(runs: readonly NamedResult[]): readonly string[] {
  const dense = runs.find(({ result }) => result.configuration.mode === 'dense')
  const other = runs.find(
    ({ result }) => result.configuration.mode !== 'dense' && !result.simulated,
  )
  if (dense === undefined || other === undefined) return []
  return [
    `A and B: expected runs of one mode, got ${dense.name}, which is dense, and ${other.name}, which is not: repeat one side with --mode`,
  ]
}

/** Says whether the runs on one side of a comparison were simulated, dense or measured. */
function describeKind(runs: readonly NamedResult[]): string {
  const kinds = runs.map(({ result }) =>
    result.simulated ? 'simulated' : result.configuration.mode === 'dense' ? 'dense' : 'measured',
  )
  return [...new Set(kinds)].sort().join(' and ')
}

/**
 * Formats the comparison of two sets of runs: the table of the metrics, the settings that differ,
 * the warnings and the outcome.
 */
function describeComparison(comparison: Comparison): string {
  const differences = comparison.differences.flatMap(({ name, before, after }) => [
    `  ${name}`,
    `    A: ${before.join(' | ')}`,
    `    B: ${after.join(' | ')}`,
  ])
  const runs = `${comparison.before.length} and ${comparison.after.length} runs`
  const sentences = [
    ...comparison.warnings.map((warning) => `Note: ${warning}.`),
    `Compared: ${runs}.`,
    ...[
      describeDetectableChange(comparison) ?? describeHistoryRule(comparison, 'A') ?? [],
      describeComparisonOutcome(comparison, 'A', 'B'),
    ]
      .flat()
      .map((text) => `${text}.`),
  ]
  return [
    formatComparison(comparison, 'A', 'B'),
    ...(differences.length === 0 ? [] : ['', 'The runs differ in:', ...differences]),
    '',
    wrapSentences(...sentences),
  ].join('\n')
}
