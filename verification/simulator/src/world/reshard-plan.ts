import type { Random } from '@shardnet/protocol/primitives'

/**
 * When the owner cancels an attempt: before its request, right behind it, or once some shard has
 * reached a round. A cancel that comes after the decision changes nothing.
 */
export type CancelMoment = 'early' | 'at once' | 'stopped' | 'flushed' | 'drained' | 'decided'

/** A network to which a world may hand its ledger. */
export interface SuccessorShape {
  /** Of its world. */
  readonly seed: number
  readonly shards: number
  readonly size: number
}

/** How the owner of a world goes about a resharding. Such a world ends with a decision. */
export interface ReshardPlan {
  /** Whom requests name. If none has room, the last resort has as many shards as the world. */
  readonly successors: readonly SuccessorShape[]
  /** The first request comes no sooner. */
  readonly beginMs: number
  /** For the first attempts of the fault phase; later ones run to their end. */
  readonly cancels: readonly CancelMoment[]
  /**
   * What happens if the faults end without a decision. `takenBack`: one more attempt is cancelled,
   * and all shards must execute transactions again. `standing`: the same while one shard is down.
   * `timed`: nothing else gives a proposer work, and the drain must not wait for an idle block.
   */
  readonly ending: 'plain' | 'takenBack' | 'standing' | 'timed'
  /** One shard has more escrows than a block times out. */
  readonly hasManyEscrows: boolean
  /** The successor's own resharding. */
  readonly next?: ReshardPlan
}

const MOMENTS: readonly CancelMoment[] = [
  'early',
  'at once',
  'stopped',
  'flushed',
  'drained',
  'drained',
  'decided',
]
const THIRD_GENERATION_SHARE = 0.08

/** Shards and committees are few and small: every block of every validator costs. */
export function drawReshardPlan(random: Random, faultPhaseMs: number, isFirst = true): ReshardPlan {
  const successors = Array.from({ length: random.pick([1, 1, 2]) }, () => ({
    seed: random.uint32(),
    shards: random.pick([1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 4]),
    size: random.pick([4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 7]),
  }))
  const hasNext = isFirst && random.chance(THIRD_GENERATION_SHARE)
  return {
    successors,
    beginMs: random.between(0.1, 0.6) * faultPhaseMs,
    cancels: Array.from({ length: random.pick([0, 1, 1, 2, 3]) }, () => random.pick(MOMENTS)),
    ending: random.pick(['plain', 'plain', 'takenBack', 'standing']),
    hasManyEscrows: false,
    ...(hasNext && { next: drawReshardPlan(random, faultPhaseMs, false) }),
  }
}
