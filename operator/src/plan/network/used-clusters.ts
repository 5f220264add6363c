import type { TestnetStatus } from '../../api/testnet-status.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { ShardPlan } from './shard-plan.ts'

/**
 * Clusters in which sets of a testnet are, as far as anybody knows: those where some were found,
 * and those where some were at the last look. What cannot be looked at is not known to be gone.
 */
export function placedClusters(
  { clusters = [] }: TestnetStatus,
  found: readonly ShardPlan[],
): ReadonlySet<string | null> {
  const reported = clusters.map(({ name }) => (name === '' ? null : name))
  return new Set([...reported, ...found.map(({ cluster }) => cluster)])
}

/** The clusters that hold sets of a testnet, and those that its placement names. */
export function usedClusters(
  desired: Testnet | null,
  placed: ReadonlySet<string | null>,
): ReadonlySet<string | null> {
  const named = desired?.spec.placement.clusters.map(({ name }) => name) ?? []
  return new Set([...placed, ...named])
}
