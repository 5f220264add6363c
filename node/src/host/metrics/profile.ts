import type { NodeConfig } from '../../config/node-config.ts'
import type { MetricDefinition, MetricsProfile } from './metric-definition.ts'

/** The most validators that a network may have for all of them to export every metric. */
const FULL_VALIDATORS_MAX = 256
/** The number of a larger network's seats in each shard that export the state of the shard. */
const REPORTING = 5

/**
 * Chooses the metrics profile of the validator in a seat. With `auto` in a large network, the first
 * seat of each shard exports everything, histograms included, and a few others the state of the
 * shard. They are spread evenly, because neighbouring seats share a cluster.
 */
export function chooseMetricsProfile(
  { metrics, validator: seat }: Pick<NodeConfig, 'metrics' | 'validator'>,
  { shards, validatorsPerShard }: { readonly shards: number; readonly validatorsPerShard: number },
): MetricsProfile {
  if (metrics.profile !== 'auto') return metrics.profile
  if (seat === 0 || shards * validatorsPerShard <= FULL_VALIDATORS_MAX) return 'full'
  return (seat * REPORTING) % validatorsPerShard < REPORTING ? 'lean' : 'minimal'
}

/** Whether a validator exports a metric under a profile. */
export function isExported({ profile: least = 'full' }: MetricDefinition, profile: MetricsProfile) {
  return profile === 'full' || least === profile || least === 'minimal'
}
