/** The validator's metrics as data, for dashboards and rules, and a parser of scraped metrics. */
export { catalogue, type NodeCatalogue } from './catalogue.ts'
export type {
  LabelSets,
  MetricCatalogue,
  MetricDefinition,
  MetricsProfile,
} from './metric-definition.ts'
export { parseMetrics, type Sample, type Scrape } from './parse-metrics.ts'
