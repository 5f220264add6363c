/** The HTML and formatting helpers of the load report, exported for pages in the same style. */
export { formatCount, formatRate, formatMs } from '../result/number-text.ts'
export { markup, type Markup, trustHtml } from './markup.ts'
export { renderHtmlPage } from './page.ts'
export { renderFigureTable, renderHtmlSection } from './tables.ts'
export { VERDICT_WORDS, verdictClass } from './verdict-words.ts'
export {
  labelMetric,
  legMetricName,
  listRunFigures,
  formatMetricValue,
  RUN_METRICS,
  type RunMetric,
  findRunMetric,
} from './run-metrics.ts'
export {
  estimatePairedChange,
  estimateMean,
  reverseOnEvenRound,
  type Pair,
} from '../analysis/paired.ts'
export { compareRuns, type ComparedMetric, Comparison } from './compare.ts'
export type { NamedResult } from './compared-runs.ts'
export {
  describeComparisonOutcome,
  describeDetectableChange,
  describeHistoryRule,
  formatRatioWithInterval,
  formatMetricCells,
  listNotableMetrics,
  OUTCOME_WORDS,
} from './comparison-text.ts'
export { escapeMarkdown, formatTable } from './markdown.ts'
