/** Renders a run's result for a CI job, as `summary.md` and `junit.xml`. */
import { formatRate, formatCount, formatMs } from '../result/number-text.ts'
import { describeStandout } from '../result/breakdown-text.ts'
import type { LoadResult } from '../result/result.ts'
import { type CriterionOutcome, describeQuoteSource } from '../result/verdict-shape.ts'
import { listFigureCaveats, listResultCaveats, listVerdictCaveats } from '../verdict/caveats.ts'
import { listChainSummaryRows } from '../verdict/chain-text.ts'
import { appendKindLabel } from '../result/latency-shape.ts'
import { labelOf } from '../verdict/table.ts'
import { formatRunTitle } from './first-screen.ts'
import { escapeMarkdown, formatTable } from './markdown.ts'
import { markup, type Markup } from './markup.ts'
import { VERDICT_WORDS } from './verdict-words.ts'

/**
 * The comment in `summary.md` and `junit.xml` by which the `shardnet` command recognises them as
 * its own.
 */
const MARK = '<!-- shardnet report -->'
const VERDICT_CASE = 'Verdict'
const OUTCOME_WORDS = { met: 'met', missed: '**missed**', unknown: 'unknown' }

function formatList(sentences: readonly string[]): string {
  return sentences.map((each) => `- ${escapeMarkdown(each).replace(/\.?$/, '.')}`).join('\n')
}

function listFigures(result: LoadResult): readonly (readonly [string, string])[] {
  const { counts, latency, search, committedPerSecond, offeredPerSecond } = result
  const marks = listFigureCaveats(result)
  const rate = `${formatRate(committedPerSecond)}/s of ${formatRate(offeredPerSecond)}/s offered`
  const latencies = latency.byKind.map(({ kind, summary: { p50Ms, p99Ms } }) => {
    const text = appendKindLabel(
      `p50 ${formatMs(p50Ms)}, p99 ${formatMs(p99Ms)}`,
      kind,
      latency.byKind,
    )
    return ['Latency', [text, ...marks].join(', ')] as const
  })
  return [
    ...(search?.knee ? [['Highest rate', `${formatRate(search.knee.value)}/s`] as const] : []),
    ...(counts.sent === 0 ? [] : [['Committed', [rate, ...marks].join(', ')] as const]),
    ...latencies,
    ['Transactions', `${formatCount(counts.committed)} of ${formatCount(counts.sent)} committed`],
    ...listChainSummaryRows(result),
  ]
}

/** Renders `summary.md`: verdict, reasons, quotes, figures and criteria, in GitHub's Markdown. */
export function renderMarkdownSummary(result: LoadResult): string {
  const { kind, reasons, notes, criteria, quotes = [] } = result.verdict
  const marks = [...(result.simulated ? ['simulated'] : []), ...listVerdictCaveats(result)]
  const caveats = marks.length === 0 ? '' : ` (${marks.join(', ')})`
  const rows = criteria.map(({ name, outcome, expected, measured }) => [
    labelOf(name),
    OUTCOME_WORDS[outcome],
    escapeMarkdown(expected),
    escapeMarkdown(measured),
  ])
  const figures = listFigures(result).map((row) => row.map(escapeMarkdown))
  const standout = describeStandout(result.breakdown)
  const parts = [
    MARK,
    `## ${VERDICT_WORDS[kind]}${caveats}: ${escapeMarkdown(formatRunTitle(result))}`,
    formatList(reasons),
    standout === null ? '' : `Slow part: ${escapeMarkdown(standout)}`,
    ...quotes.map(
      (quote) =>
        `${escapeMarkdown(describeQuoteSource(quote))}:\n\n    ${quote.text.replaceAll('\n', ' ')}`,
    ),
    formatTable(['Criterion', 'Outcome', 'Expected', 'Measured'], rows),
    formatTable(['Figure', 'Value'], figures),
    notes.length === 0 ? '' : `Notes:\n\n${formatList(notes)}`,
  ]
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`
}

/** A test case of JUnit, with the element that says why it did not pass. */
interface TestCase {
  readonly name: string
  readonly element: 'failure' | 'error' | 'skipped' | null
  readonly message: string
}

/**
 * Renders `junit.xml`, with a test case for each criterion and one for the verdict. Some case is a
 * failure or an error exactly if the command's exit code is not 0.
 */
export function renderJunit(result: LoadResult): string {
  const { kind, reasons, criteria, quotes = [] } = result.verdict
  const problem = kind === 'passed' ? (result.chain?.money?.problem ?? null) : (reasons[0] ?? '')
  const trouble = kind === 'failed' ? 'failure' : 'error'
  const toCase = ({ name, outcome, expected, measured }: CriterionOutcome): TestCase => {
    const elements = { met: null, missed: trouble, unknown: 'skipped' } as const
    const message = `expected ${expected}, measured ${measured}`
    return { name: labelOf(name), element: elements[outcome], message }
  }
  const message = `${VERDICT_WORDS[kind]}: ${problem}`
  const verdict = {
    name: VERDICT_CASE,
    element: problem === null ? null : trouble,
    message,
  } as const
  const cases = [verdict, ...criteria.map(toCase)]
  const details = [
    ...reasons,
    ...quotes.map((each) => `${describeQuoteSource(each)}: ${each.text}`),
  ]
  return renderSuite(result, cases, details, listResultCaveats(result))
}

/** Renders `summary.md` and `junit.xml` for a command that ended with an error and no result. */
export function renderErrorFiles(text: string): Record<'summary' | 'junit', string> {
  const lines = text.split('\n')
  const quoted = lines.map((line) => `    ${line}`).join('\n')
  const verdict = {
    name: VERDICT_CASE,
    element: 'error',
    message: `No result: ${lines[0]}`,
  } as const
  const run = { name: 'run', startedAt: new Date().toISOString(), elapsedMs: 0 }
  return {
    summary: `${MARK}\n\n## No result\n\n${quoted}\n`,
    junit: renderSuite(run, [verdict], lines),
  }
}

function renderSuite(
  result: Pick<LoadResult, 'name' | 'startedAt' | 'elapsedMs'>,
  cases: readonly TestCase[],
  details: readonly string[],
  caveats: readonly string[] = [],
): string {
  const output =
    caveats.length === 0
      ? ''
      : markup`    <system-out>Caveats: ${caveats.join(', ')}</system-out>\n`
  const count = (wanted: TestCase['element']) =>
    cases.filter(({ element }) => element === wanted).length
  const seconds = (result.elapsedMs / 1_000).toFixed(3)
  const sums = markup`tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" time="${seconds}"`
  const { text } = markup`<testsuites ${sums}>
  <testsuite name="${result.name}" ${sums} skipped="${count('skipped')}" timestamp="${result.startedAt.slice(0, 19)}">
${cases.map((each) => renderCase(each, `shardnet.${result.name}`, details.join('\n')))}${output}  </testsuite>
</testsuites>
`
  // XML has no way to write most control characters.
  const printable = text.replaceAll(/[^\P{C}\n]/gu, ' ')
  return `<?xml version="1.0" encoding="UTF-8"?>\n${MARK}\n${printable}`
}

function renderCase({ name, element, message }: TestCase, group: string, details: string): Markup {
  const head = markup`    <testcase classname="${group}" name="${name}"`
  if (element === null) return markup`${head}/>\n`
  const body = element === 'skipped' ? '' : details
  return markup`${head}>
      <${element} message="${message}">${body}</${element}>
    </testcase>
`
}
