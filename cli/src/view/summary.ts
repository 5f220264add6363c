import type { LoadResult } from '@shardnet/load-generator'
import {
  listChainSummaryRows,
  listStageCaveats,
  describeResentShare,
  describeStandout,
  describeQuoteSource,
  describeSimulatedUsage,
  groupFailures,
  describeFailureGroup,
  describeFigures,
  listFigureCaveats,
  isWatchOnlyRun,
  formatStageSize,
  describeValidatorMode,
  describeReshardingPause,
  describeReconfigurations,
  describeRegions,
  SAFETY_NOTE,
  describeShardSample,
  formatInvariantResult,
  listVerdictCaveats,
  listWorkloadRows,
  appendKindLabel,
  asksForFigures,
  findPooledLatency,
  TOGETHER,
} from '@shardnet/load-generator/schema'
import { formatClockTime, formatWholeNumber, formatLatencyMs } from './format.ts'
import { applyTextStyle } from './run-view.ts'
import { formatSearchResult } from './search-text.ts'
import { buildTitledRows, formatWrappedTable } from './wrap.ts'

const FINDINGS_SHOWN_MAX = 5

const VERDICT_WORDS: Readonly<Record<LoadResult['verdict']['kind'], string>> = {
  passed: 'PASSED',
  failed: 'FAILED',
  notSteady: 'NOT STEADY',
  generatorLimited: 'GENERATOR LIMITED',
  invalid: 'INVALID',
  clockJumped: 'CLOCK JUMPED',
  aborted: 'ABORTED',
  undecided: 'UNDECIDED',
  overloaded: 'OVERLOADED',
}

/**
 * Formats the terminal summary of a result: the verdict, rate, latencies and counts, and then
 * anything unusual.
 */
export function formatResultSummary(result: LoadResult, stream: NodeJS.WriteStream): string {
  const { counts, verdict, safety, configuration } = result
  const isStaged = (result.resharding?.stages.length ?? 1) > 1
  const reconfigured = describeReconfigurations(result)
  const sample = describeShardSample(result.simulated)
  // A run on several networks has these figures for each of its stages instead.
  const hasFigures = !isStaged && !isWatchOnlyRun(result)
  const standout = describeStandout(result.breakdown)
  const rows = [
    ...(standout === null ? [] : [['Slow part', standout]]),
    ...(hasFigures ? buildFigureRows(result) : []),
    ...buildStageRows(result),
    ['Transactions', formatTransactionCounts(result)],
    ...buildDealRows(counts),
    ...buildPlannedFailureRows(result),
    ...buildScenarioRows(result),
    ...listChainSummaryRows(result),
    ...(result.chain && !result.chain.testnet ? [] : [['Safety', formatSafetyCell(result)]]),
    ...safety.findings.slice(0, FINDINGS_SHOWN_MAX).map((finding) => ['', finding]),
    ...safety.facts.flatMap(({ name, value, about }) => (about ? [['', `${name}: ${value}`]] : [])),
    ...(hasFigures ? buildCaveatRows(result) : []),
    ...listWorkloadRows(result),
    ...(reconfigured === null ? [] : [['Reconfigured', reconfigured]]),
    ...(result.regions
      ? buildTitledRows('Regions', [
          describeRegions(result.regions),
          `round trips from ${result.regions.source}`,
        ])
      : []),
    ...(result.simulated
      ? buildTitledRows('Machines', describeSimulatedUsage(result.simulated))
      : []),
    ...(sample === null ? [] : [['Sample', sample]]),
    ...(configuration.mode === 'dense'
      ? buildTitledRows('Mode', describeValidatorMode(configuration))
      : []),
    ...buildCostRows(result),
    ...(result.logs?.length
      ? [['Logs', `The report has the last lines of ${result.logs.length} pods.`]]
      : []),
  ]
  const search = result.search === null ? [] : ['', formatSearchResult(result.search)]
  const shown = new Set([SAFETY_NOTE, ...rows.map(([, text]) => text)])
  const notes = verdict.notes.filter((note) => !shown.has(note)).map((note) => ['Note', note])
  return [
    formatWrappedTable([...buildVerdictRows(result, stream), ...rows, ...notes]),
    ...search,
  ].join('\n')
}

/**
 * Builds the rows of a run's summary for the committed rate, with half the width of its confidence
 * interval, and for the latencies.
 */
function buildFigureRows(result: LoadResult): readonly (readonly string[])[] {
  const { committedPerSecond, offeredPerSecond, steadyState, window, latency } = result
  const estimate = steadyState.kind === 'steady' ? steadyState.committedPerSecond : null
  const half = estimate === null ? '' : ` ± ${((estimate.high - estimate.low) / 2).toFixed(1)}`
  const offered = `${offeredPerSecond.toFixed(1)}/s offered for ${formatClockTime(window.toMs - window.fromMs)}`
  const marks = listFigureCaveats(result)
  const rate = [`${committedPerSecond.toFixed(1)}/s${half}`, ...describeFigures(result)]
  const isOutside = committedPerSecond === 0 && result.counts.committed > 0
  const outside = isOutside ? 'all commits came before or after that time' : []
  const beside = [offered, outside, describeResentShare(result) ?? []].flat().join('; ')
  const pooled = findPooledLatency(latency)
  const latencies = [
    ...formatPercentiles(latency.byKind),
    ...(pooled === null ? [] : [`${formatSummary(pooled)} ${TOGETHER}`]),
  ].map((text) => [text, ...marks].join(', '))
  return [
    ['Committed', `${rate.join(', ')} (${beside})`],
    ...buildTitledRows('Latency', latencies.length === 0 ? ['–'] : latencies),
  ]
}

/**
 * Builds the rows of a run's summary on an unsteady rate and a saturated resource; empty if neither
 * applies.
 */
function buildCaveatRows(result: LoadResult): readonly (readonly string[])[] {
  const { steadyState, bottleneck, chain, configuration } = result
  // Advice on how to show a steady state is of no use to a run that asks for no figure.
  const matters =
    steadyState.kind === 'notSteady' ||
    (steadyState.kind === 'unknown' && asksForFigures(configuration.criteria))
  const isUnexplained = matters && !isInVerdict(steadyState, result)
  return [
    ...(isUnexplained ? [['Steady', formatSteadiness(steadyState, result)]] : []),
    ...((chain && !chain.testnet) || isFull(bottleneck) ? [['Bottleneck', bottleneck.text]] : []),
  ]
}

function isFull({ kind }: LoadResult['bottleneck']): boolean {
  return kind !== 'none' && kind !== 'unknown'
}

/** Builds the row with a run's cost; there is none unless the user has given prices. */
function buildCostRows({ cost, search, simulated }: LoadResult): readonly (readonly string[])[] {
  const priced = simulated === undefined ? cost?.actual : cost?.estimate
  if (!priced) return []
  const { run, perHour } = priced
  return [
    [
      'Cost',
      `${formatDollars(run)}${search === null ? '' : ' for one trial'}, ${formatDollars(perHour)} an hour`,
    ],
  ]
}

type ByKind = LoadResult['latency']['byKind']

/**
 * Formats one line of latencies for each kind of transaction, such as "p50 48 ms  p99 90 ms inside
 * a shard".
 */
function formatPercentiles(kinds: readonly Pick<ByKind[number], 'kind' | 'summary'>[]): string[] {
  return kinds.map(({ kind, summary }) => appendKindLabel(formatSummary(summary), kind, kinds))
}

function formatSummary({ p50Ms, p99Ms }: ByKind[number]['summary']): string {
  return `p50 ${formatLatencyMs(p50Ms)}  p99 ${formatLatencyMs(p99Ms)}`
}

function formatTransactionCounts(result: LoadResult): string {
  const { counts, chain, admission } = result
  const { sent, committed, committedCrossShard, failed, refused, expired, lost, unobserved } =
    counts
  const share = committed === 0 ? 0 : (100 * committedCrossShard) / committed
  return [
    `${formatWholeNumber(sent)} sent`,
    `${formatWholeNumber(committed)} committed${chain ? '' : ` (${share.toFixed(1)} % cross-shard)`}`,
    ...formatNonZeroCounts({ failed, refused, expired, lost, 'not observed': unobserved }),
    ...formatNonZeroCounts({
      'sent again': chain || describeResentShare(result) !== null ? admission.resent : 0,
      'waited for admission': admission.waited,
    }),
  ].join(', ')
}

/** Formats each count above zero with its name, such as `3 failed`. */
function formatNonZeroCounts(counts: Readonly<Record<string, number>>): string[] {
  return Object.entries(counts).flatMap(([name, count]) =>
    count > 0 ? `${formatWholeNumber(count)} ${name}` : [],
  )
}

/**
 * Builds the rows of a run's summary for planned failures. The verdict reports the unplanned ones.
 */
function buildPlannedFailureRows(result: LoadResult): readonly (readonly string[])[] {
  return groupFailures(result)
    .filter(({ kind }) => kind === 'planned')
    .map((failure, index) => [index === 0 ? 'As planned' : '', describeFailureGroup(failure)])
}

/**
 * Builds the summary's rows for the stages of a run that met a resharding, each with the pauses
 * that interrupted or ended it.
 */
function buildStageRows(result: LoadResult): readonly (readonly string[])[] {
  const { resharding } = result
  if (resharding === null) return []
  const rows = resharding.stages.flatMap((stage, index) => {
    const pauses = resharding.pauses
      .filter((pause) => pause.stage === index)
      .map((pause) => ['Pause', describeReshardingPause(pause, resharding)])
    if (resharding.stages.length === 1) return pauses
    const { window, offeredPerSecond, committedPerSecond, steadyState, bottleneck } = stage
    const title = `Stage ${index + 1}`
    if (window.toMs <= window.fromMs)
      return [[title, `${formatStageSize(stage)}: too short to measure`], ...pauses]
    const figures = [
      `${offeredPerSecond.toFixed(1)}/s offered for ${formatClockTime(window.toMs - window.fromMs)}`,
      `${committedPerSecond.toFixed(1)}/s committed`,
      ...listFigureCaveats(result, stage),
    ]
    return [
      [title, `${formatStageSize(stage)}: ${figures.join(', ')}`],
      ...formatPercentiles(stage.latencyByKind).map((text) => ['', `latency: ${text}`]),
      ...(steadyState.kind === 'steady'
        ? []
        : [['', `steady: ${formatSteadiness(steadyState, result)}`]]),
      ...(isFull(bottleneck) ? [['', `bottleneck: ${bottleneck.text}`]] : []),
      ...pauses,
    ]
  })
  return [...rows, ...listStageCaveats(resharding).map((text) => ['Note', text])]
}

function buildScenarioRows({ scenario, verdict }: LoadResult): readonly (readonly string[])[] {
  if (scenario === null) return []
  const { name, outcome } = scenario
  const isReason = outcome === 'broken' || (outcome === 'undecided' && verdict.kind === 'undecided')
  const details = isReason ? '' : ` (${formatInvariantResult(scenario)})`
  return [['Invariant', `${name}: ${outcome === 'broken' ? 'BROKEN' : outcome}${details}`]]
}

function buildDealRows(counts: LoadResult['counts']): readonly (readonly string[])[] {
  const { sentDeals, committedDeals, failedByCode } = counts
  if (sentDeals === 0) return []
  const { REFUSED = 0, TIMED_OUT = 0 } = failedByCode
  const failed = formatNonZeroCounts({ REFUSED, TIMED_OUT })
  const text = [
    `${formatWholeNumber(sentDeals)} sent`,
    `${formatWholeNumber(committedDeals)} committed`,
    ...failed,
  ].join(', ')
  return [['Deals', text]]
}

/**
 * Whether the reasons or notes of a load's verdict already say why the run, or a stage of it, had
 * no steady rate.
 */
function isInVerdict({ kind }: LoadResult['steadyState'], { verdict, search }: LoadResult) {
  if (kind === 'notSteady') return search === null
  return verdict.criteria.some(({ name, outcome }) => name === 'steady' && outcome === 'unknown')
}

function formatSteadiness(state: LoadResult['steadyState'], result: LoadResult): string {
  const word = state.kind === 'notSteady' ? 'NO' : 'cannot tell'
  return isInVerdict(state, result) ? word : `${word}: ${state.reasons.join('; ')}`
}

function formatSafetyCell({ safety, simulated }: LoadResult): string {
  switch (safety.kind) {
    case 'passed':
      return safety.leftOut === undefined ? 'passed' : 'passed, as far as it was checked'
    case 'failed':
      return `FAILED with ${safety.findings.length} findings`
    case 'notChecked':
      if (simulated) return `not modelled. ${safety.advice}`
      if (safety.reason !== undefined) return `not checked: ${safety.reason}`
      return safety.advice === undefined ? 'not checked' : `not checked. ${safety.advice}`
  }
}

/**
 * Builds the rows of a run's summary for its verdict, one for each reason. The word PASSED is
 * followed by its caveats.
 */
function buildVerdictRows(
  result: LoadResult,
  stream: NodeJS.WriteStream,
): readonly (readonly string[])[] {
  const { kind, reasons } = result.verdict
  const style = kind === 'passed' ? 'green' : kind === 'failed' ? 'red' : 'yellow'
  const word = applyTextStyle(stream, style, VERDICT_WORDS[kind])
  const [first, ...others] = reasons
  if (kind === 'passed')
    return buildTitledRows('Verdict', [
      [word, ...listVerdictCaveats(result)].join(', '),
      ...reasons,
    ])
  const quotes = (result.verdict.quotes ?? []).flatMap((quote) => [
    `${describeQuoteSource(quote)}:`,
    quote.text,
  ])
  return [
    ...buildTitledRows('Verdict', first === undefined ? [word] : [`${word}: ${first}`, ...others]),
    ...buildTitledRows('Log', quotes),
  ]
}

/** Formats US dollars. Amounts below one dollar keep two significant digits. */
function formatDollars(amount: number): string {
  if (amount === 0) return '$0'
  if (amount >= 1_000) return `$${Math.round(amount).toLocaleString('en-US')}`
  return amount >= 1 ? `$${amount.toFixed(2)}` : `$${amount.toPrecision(2)}`
}
