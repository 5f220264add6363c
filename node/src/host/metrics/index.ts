/** The validator's metrics as data, for dashboards and rules, and a parser of scraped metrics. */
export { catalogue, selectMetricCatalogue } from './catalogue.ts'
export type { MetricCatalogue, MetricDefinition, MetricsProfile } from './metric-definition.ts'
export { parseMetrics, type Scrape } from './parse-metrics.ts'
export { chooseMetricsProfile, isExported } from './profile.ts'
