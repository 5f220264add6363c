import type { MetricDefinition } from '@shardnet/node/metrics'
import { load, operator, rpcNode, state } from './catalogues.ts'
import { levelLabels } from './rules/recording-rule.ts'

const namesOf = (catalogue: Readonly<Record<string, MetricDefinition>>): ReadonlySet<string> =>
  new Set(Object.values(catalogue).map(({ name }) => name))

const loadNames = namesOf(load)
const rpcNodeNames = namesOf(rpcNode)
const operatorNames = namesOf(operator)

/** Labels that a scrape gives to an exported metric: by these a board narrows it. */
export function scrapeLabelsOf(metric: string): readonly string[] {
  // The load generator belongs to a testnet and not to a shard, the operator to a cluster alone.
  if (loadNames.has(metric)) return levelLabels.instance.filter((label) => label !== 'shard')
  // The RPC node outlives every generation.
  if (rpcNodeNames.has(metric)) return levelLabels.testnet
  // What a hub says of a testnet holds for all its clusters and validators.
  const ofState = Object.values<MetricDefinition>(state).find(({ name }) => name === metric)
  if (ofState !== undefined) {
    const own = 'openLabels' in ofState ? ofState.openLabels : []
    return levelLabels.shard.filter((label) => label === 'job' || own.includes(label))
  }
  if (operatorNames.has(metric)) return ['cluster', 'job', 'instance']
  return levelLabels.instance
}
