import type { Seat } from '@shardnet/protocol/wire'
import type { Link } from '../world/link-fault.ts'
import type { Random } from '@shardnet/protocol/primitives'

/** How a committee falls apart. */
export type PartitionShape = 'minority' | 'majority' | 'noQuorum' | 'bridge' | 'ring' | 'oneWay'

/** How shards lose each other: both ways, one way, or but for one member of the first. */
export type ShardPartitionShape = 'apart' | 'oneWay' | 'oneRelay'

/** A directed link that is cut: from, to. */
export type CutLink = readonly [number, number]

/**
 * The links that a partition of a shape cuts in a committee. Minority: up to f are alone. Majority:
 * more than a half, but no quorum, faces the rest. No quorum: halves. Bridge: one member sees both
 * halves. Ring: everybody sees some neighbours, and no two see the same majority. One-way: up to f
 * are heard and hear nothing, or the other way round.
 */
export function drawPartition(
  shape: PartitionShape,
  size: number,
  faultyMax: number,
  random: Random,
): CutLink[] {
  const members = random.sample(
    Array.from({ length: size }, (_, index) => index),
    size,
  )
  const sideOf = (count: number) => new Set(members.slice(0, count))
  switch (shape) {
    case 'minority':
      return between(members, sideOf(1 + random.below(faultyMax)))
    case 'majority':
      return between(members, sideOf(faultyMax + 1))
    case 'noQuorum':
      return between(members, sideOf(Math.floor(size / 2)))
    case 'bridge': {
      const bridge = members.at(-1)
      const cut = between(members, sideOf(Math.floor(size / 2)))
      return cut.filter(([from, to]) => from !== bridge && to !== bridge)
    }
    case 'ring':
      return ring(members)
    case 'oneWay': {
      const side = sideOf(1 + random.below(faultyMax))
      const isDeaf = random.chance(0.5)
      return between(members, side).filter(([from]) => side.has(from) !== isDeaf)
    }
  }
}

/** The links between two shards that a partition of a shape cuts. */
export function drawShardPartition(
  shape: ShardPartitionShape,
  some: readonly Seat[],
  others: readonly Seat[],
  random: Random,
): Link[] {
  const there = some.flatMap((from) => others.map((to): Link => [from, to]))
  const back = there.map(([from, to]): Link => [to, from])
  switch (shape) {
    case 'apart':
      return [...there, ...back]
    case 'oneWay':
      return there
    case 'oneRelay': {
      const relay = random.pick(some)
      return [...there, ...back].filter(([from, to]) => from !== relay && to !== relay)
    }
  }
}

function between(members: readonly number[], side: ReadonlySet<number>): CutLink[] {
  return members.flatMap((from) =>
    members.flatMap((to): CutLink[] => (side.has(from) === side.has(to) ? [] : [[from, to]])),
  )
}

/** Members further apart than a quarter of the circle do not see each other. */
function ring(members: readonly number[]): CutLink[] {
  const { length } = members
  return members.flatMap((from, i) =>
    members.flatMap((to, j): CutLink[] => {
      const distance = Math.min(Math.abs(i - j), length - Math.abs(i - j))
      return distance > Math.max(1, length / 4) ? [[from, to]] : []
    }),
  )
}
