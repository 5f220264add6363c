import { compare, type Comparison } from '@shardnet/load-generator'
import { metricText, runMetric, VERDICT_WORDS } from '@shardnet/load-generator/report'
import { figureMarksOf } from '@shardnet/load-generator/schema'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { refuse } from '../process/input-error.ts'
import { textStream, writeJson } from '../arguments/output.ts'
import { parseReports } from '../arguments/typed-report.ts'
import { tableText } from '../view/format.ts'
import { sentencesText } from '../view/wrap.ts'

const SHARE = /^(\d{1,2}(?:\.\d+)?)%$/

/**
 * Compares two sides. Each is a list of reports.
 * @throws {InputError} with every problem of both sides.
 */
export async function diff(
  a: string,
  b: string,
  flags: { readonly json?: string; readonly tolerance: string },
): Promise<ExitCode> {
  const problems: string[] = []
  const before = parseReports('A', a, problems)
  const after = parseReports('B', b, problems)
  const share = SHARE.exec(flags.tolerance)?.[1]
  if (share === undefined)
    problems.push(
      `--tolerance: expected a share such as 2%, got ${JSON.stringify(flags.tolerance)}`,
    )
  problems.push(...modeProblems([...before, ...after]))
  refuse(problems)
  const comparison = compare(before, after, Number(share) / 100)
  if (flags.json !== undefined) writeJson(flags.json, comparison)
  textStream(flags.json).write(`${comparisonText(comparison, sideOf(before), sideOf(after))}\n`)
  const { outcome, verdicts } = comparison
  if (outcome === 'worse' || verdicts.after.includes('failed')) return exitCode.failed
  return verdicts.after.every((kind) => kind === 'passed')
    ? exitCode.passed
    : exitCode.platformFailed
}

/** Refuses to compare dense runs with other real ones, since the mode distorts the figures. */
function modeProblems(runs: Parameters<typeof compare>[0]): readonly string[] {
  const dense = runs.find(({ result }) => result.configuration.mode === 'dense')
  const other = runs.find(
    ({ result }) => result.configuration.mode !== 'dense' && !result.simulated,
  )
  if (dense === undefined || other === undefined) return []
  return [
    `A and B: expected runs of one mode, got ${dense.name}, which is dense, and ${other.name}, which is not: repeat one side with --mode`,
  ]
}

/**
 * Describes the runs on one side of a comparison: `sign` is `*` if a figure has a caveat, and
 * `kind` says whether they were simulated, dense or measured.
 */
function sideOf(runs: Parameters<typeof compare>[0]) {
  const kinds = runs.map(({ result }) =>
    result.simulated ? 'simulated' : result.configuration.mode === 'dense' ? 'dense' : 'measured',
  )
  const sign = runs.some(({ result }) => figureMarksOf(result).length > 0) ? '*' : ''
  return { sign, kind: [...new Set(kinds)].sort().join(' and ') }
}
type Side = ReturnType<typeof sideOf>

const SINGLE_RUN =
  'One run does not show how much runs differ, so only a large change of a figure with an interval is told; use three a side'
const OUTCOME_WORDS = {
  better: 'better',
  worse: 'WORSE',
  same: 'the same',
  differs: 'differs',
  cannotTell: 'cannot tell',
} as const

/** Formats the comparison: a table of the metrics that changed, and a sentence on the others. */
function comparisonText(comparison: Comparison, a: Side, b: Side): string {
  const isSingle = comparison.before.length === 1 || comparison.after.length === 1
  const { changed = [], alike = [] } = Object.groupBy(comparison.metrics, ({ effect }) =>
    Math.abs(effect.value) > comparison.tolerance ? 'changed' : 'alike',
  )
  const rows = changed.map(({ name, before, after, text, outcome }) => [
    runMetric(name).title,
    `${metricText(runMetric(name), before.value)}${a.sign}`,
    `${metricText(runMetric(name), after.value)}${b.sign}`,
    text,
    OUTCOME_WORDS[outcome],
  ])
  const folded = alike.map(
    ({ name, after }) => `${runMetric(name).title} ${metricText(runMetric(name), after.value)}`,
  )
  const differences = comparison.differences.flatMap(({ name, before, after }) => [
    `  ${name}`,
    `    A: ${before.join(' | ')}`,
    `    B: ${after.join(' | ')}`,
  ])
  const { outcome, verdicts } = comparison
  const listWords = (kinds: typeof verdicts.before): string =>
    kinds.map((kind) => VERDICT_WORDS[kind].toLowerCase()).join(' and ')
  // The range of a single run leaves out how much runs differ.
  const change = isSingle ? 'CHANGE (RANGE)' : 'CHANGE (95 % CI)'
  const conclusion =
    outcome === 'cannotTell' ? 'Cannot tell which is better' : `B is ${OUTCOME_WORDS[outcome]}`
  const isByVerdict = listWords(verdicts.before) !== listWords(verdicts.after)
  const basis = isByVerdict
    ? 'the verdicts come first'
    : `changes below ${100 * comparison.tolerance} % are ignored`
  const runs = `${comparison.before.length} and ${comparison.after.length} runs`
  const notes = [...comparison.warnings, ...(isSingle ? [SINGLE_RUN] : [])]
  return [
    `Verdicts: A ${listWords(verdicts.before)}, B ${listWords(verdicts.after)}.`,
    ...(a.kind === b.kind ? [] : [`A is ${a.kind}, and B is ${b.kind}.`]),
    ...(rows.length === 0 ? [] : [tableText([['', 'A', 'B', change, ''], ...rows])]),
    ...(folded.length === 0 ? [] : [sentencesText(`Hardly changed: ${folded.join(', ')}.`)]),
    ...(a.sign + b.sign === '' || rows.length === 0 ? [] : ['* in doubt: see the notes']),
    ...(differences.length === 0 ? [] : ['', 'The runs differ in:', ...differences, '']),
    ...notes.map((note) => `Note: ${note}.`),
    `${conclusion} (${runs}; ${basis})`,
  ].join('\n')
}
