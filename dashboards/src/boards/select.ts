import type { MetricDefinition } from '@shardnet/node/metrics'
import { seriesNamesOf } from '../catalogues.ts'
import { scrapeLabelsOf } from '../scrape-labels.ts'
import { ofCurrent } from '../rules/generation-rules.ts'
import { recorded } from '../rules/recording-rules.ts'
import { levelLabels, levelOf, type RecordingRule } from '../rules/recording-rule.ts'

type Part = 'value' | 'bucket' | 'sum' | 'count'

/** A recorded series narrowed by the board's variables and by further matchers. */
export function from(
  { record }: Pick<RecordingRule, 'record'>,
  ...matchers: readonly string[]
): string {
  const level = levelOf(record) ?? 'testnet'
  return selector(record, levelLabels[level], matchers)
}

/** The series of an expression that belong to the current generation of their testnet. */
export function current(expression: string): string {
  return ofCurrent(expression, from(recorded.generation.current))
}

/** A PromQL condition that holds while a series has a value for every current shard. */
export function inEveryShard(rule: Pick<RecordingRule, 'record'>): string {
  return `count(${current(from(rule))}) == count(${current(from(recorded.shard.validators))})`
}

/** An exported series, filtered by the board's variables and by further matchers. */
export function raw(metric: MetricDefinition, ...matchers: readonly string[]): string {
  return rawPart(metric, 'value', ...matchers)
}

/** A histogram's bucket, sum or count series, filtered like `raw`. */
export function rawPart(
  metric: MetricDefinition,
  part: Part,
  ...matchers: readonly string[]
): string {
  const names = seriesNamesOf(metric)
  const name = part === 'value' ? (names[0] ?? metric.name) : `${metric.name}_${part}`
  return selector(name, scrapeLabelsOf(metric.name), matchers)
}

/** The per-second rate over Grafana's `$__rate_interval`. */
export const rate = (series: string): string => `rate(${series}[$__rate_interval])`

/** A series narrowed by the variables of some labels, and by further matchers. */
export function selector(
  name: string,
  labels: readonly string[],
  matchers: readonly string[],
): string {
  const variables = labels.map((label) => `${label}=~"$${label}"`)
  return `${name}{${[...variables, ...matchers].join(', ')}}`
}
