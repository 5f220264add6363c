import type { Testnet } from '../../api/testnet.ts'

/** The fields of a Testnet that decide where its validators run. */
export interface Placed {
  readonly spec: Pick<Testnet['spec'], 'shards' | 'validatorsPerShard' | 'placement'>
}

/** A range of a shard's validators that runs in one cluster. */
export interface Part {
  readonly shard: number
  /** The cluster's name; null for the operator's own cluster, or this machine. */
  readonly cluster: string | null
  /** The range of the validators' indexes within their shard. */
  readonly ordinals: { readonly start: number; readonly count: number }
}

/** f, the number of Byzantine validators that a committee of size n tolerates: ⌊(n − 1) / 3⌋. */
export function faultyMax(validatorsPerShard: number): number {
  return Math.floor((validatorsPerShard - 1) / 3)
}

/** The NodePorts of Kubernetes' default range. An exposed validator takes two. */
export const NODE_PORTS_DEFAULT = 2_768

/**
 * How many of a shard's `count` validators in one cluster are exposed. A whole shard has 2f + 1,
 * since a client needs f + 1 equal reports and f may fail. A spread shard, or one with drawn seats,
 * needs all of them.
 */
export function countValidatorsToExpose(
  count: number,
  validatorsPerShard: number,
  hasDrawnSeats = false,
): number {
  return hasDrawnSeats || count < validatorsPerShard ? count : 2 * faultyMax(validatorsPerShard) + 1
}

/**
 * Assigns every validator of a testnet to a cluster. The result depends only on the spec, so
 * validators never move by themselves.
 */
export function computePlacement(testnet: Placed): readonly Part[] {
  const { shards, placement } = testnet.spec
  if (placement.clusters.length > 0 && placement.spread === 'Validators')
    return spreadValidators(testnet)
  const clusters = weightedRoundRobin(placement.clusters, shards)
  return Array.from({ length: shards }, (_, shard) =>
    wholeShard(testnet, shard, clusters[shard] ?? null),
  )
}

/**
 * Whether `spread: Validators` has enough clusters to keep at most f validators of a shard in each.
 * Always true for other placements, which do not ask for that.
 */
export function survivesOneCluster(testnet: Placed): boolean {
  const { placement, validatorsPerShard } = testnet.spec
  if (placement.clusters.length === 0 || placement.spread === 'Shards') return true
  return placement.clusters.length * faultyMax(validatorsPerShard) >= validatorsPerShard
}

function wholeShard(testnet: Placed, shard: number, cluster: string | null): Part {
  return { shard, cluster, ordinals: { start: 0, count: testnet.spec.validatorsPerShard } }
}

interface Weighted {
  readonly name: string
  readonly weight: number
}

/**
 * Smooth weighted round robin: the shares are right after any number of turns, and turns do not
 * clump.
 */
function weightedRoundRobin(clusters: readonly Weighted[], turns: number): readonly string[] {
  const total = clusters.reduce((sum, cluster) => sum + cluster.weight, 0)
  const candidates = clusters.map((cluster) => ({ ...cluster, credit: 0 }))
  return Array.from({ length: clusters.length === 0 ? 0 : turns }, () => {
    for (const candidate of candidates) candidate.credit += candidate.weight
    const winner = candidates.reduce((best, each) => (each.credit > best.credit ? each : best))
    winner.credit -= total
    return winner.name
  })
}

/**
 * Spreads each shard with at most f validators in a cluster if the numbers allow it, or else as
 * evenly as possible.
 */
function spreadValidators(testnet: Placed): readonly Part[] {
  const { shards, validatorsPerShard, placement } = testnet.spec
  const cap = survivesOneCluster(testnet)
    ? faultyMax(validatorsPerShard)
    : Math.ceil(validatorsPerShard / placement.clusters.length)
  const shares = cappedShares(placement.clusters, validatorsPerShard, cap)
  return Array.from({ length: shards }, (_, shard) => {
    let start = 0
    return shares.flatMap(({ name, count }) => {
      const part = { shard, cluster: name, ordinals: { start, count } }
      start += count
      return count === 0 ? [] : [part]
    })
  }).flat()
}

/**
 * Divides a shard's validators among weighted clusters, at most `cap` for each. Each next validator
 * goes to the cluster that is then least full relative to its weight.
 */
function cappedShares(
  clusters: readonly Weighted[],
  validators: number,
  cap: number,
): readonly Share[] {
  const shares = clusters.map((cluster): Share => ({ ...cluster, count: 0 }))
  const relativeLoad = ({ count, weight }: Share): number =>
    count >= cap ? Number.POSITIVE_INFINITY : (count + 1) / weight
  for (let placed = 0; placed < validators; placed++) {
    const emptiest = shares.reduce((best, each) =>
      relativeLoad(each) < relativeLoad(best) ? each : best,
    )
    emptiest.count += 1
  }
  return shares
}

interface Share extends Weighted {
  count: number
}
