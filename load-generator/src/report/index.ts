/** The HTML and formatting helpers of the load report, exported for pages in the same style. */
export { formatCount, formatRate, formatMs } from '../result/number-text.ts'
export { markup, type Markup, trustHtml } from './markup.ts'
export { renderHtmlPage } from './page.ts'
export { renderFigureTable, renderHtmlSection } from './tables.ts'
export { VERDICT_WORDS, verdictClass } from './verdict-words.ts'
export {
  labelMetric,
  legMetricName,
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
export { compareRuns, type ComparedMetric, Comparison, type NamedResult } from './compare.ts'
export {
  describeComparisonOutcome,
  describeDetectableChange,
  formatRatioWithInterval,
  formatMetricCells,
  listNotableMetrics,
  OUTCOME_WORDS,
} from './comparison-text.ts'
export { escapeMarkdown, formatTable } from './markdown.ts'
