/**
 * Chooses the validators of a shard that a client follows. All of a small network are followed, so
 * that its fastest f + 1 confirm each block. In a large one that would take thousands of streams,
 * so a shard has f + 1 and a few spare ones, and others replace those that fail. Pure.
 */
import { faultyMaxOf } from '@shardnet/protocol/wire'
import type { NetworkLayout } from './seating.ts'

/** The number of streams that a client keeps even if it needs fewer. */
const STREAMS_MIN = 256
/** The number of a shard's followed validators that can fail at once without a delay. */
const SPARE = 3

/** The state of the stream to one validator. */
export interface StreamState {
  readonly isOpen: boolean
  readonly isAwaited: boolean
  readonly isAnswering: boolean
  readonly isBehind: boolean
}

/** The number of working streams that a shard is to have, and the fewest that will do. */
export interface StreamCounts {
  readonly wanted: number
  readonly needed: number
}

type Size = Omit<NetworkLayout, 'networkId'>

/**
 * Counts the streams of a shard.
 * @param state `heldUp`: its streams have failed to confirm a block. `vouched`: a trusted client
 * confirms its blocks, so they only carry transactions.
 */
export function countStreams(
  { shards, validatorsPerShard: size }: Size,
  state: 'usual' | 'heldUp' | 'vouched',
): StreamCounts {
  if (state === 'vouched') return { wanted: SPARE, needed: 1 }
  const needed = faultyMaxOf(size) + 1
  const usual = Math.max(needed + SPARE, Math.floor(STREAMS_MIN / shards))
  return { wanted: state === 'heldUp' ? size : usual, needed }
}

/** Whether a network is so small that a client follows all of its validators. */
export function followsAllValidators(network: Size): boolean {
  return countStreams(network, 'usual').wanted >= network.validatorsPerShard
}

/**
 * Chooses the streams to open and to close, so that `wanted` of them work. If failures leave
 * fewer than `needed`, all are opened.
 * @param kept streams that are opened first, and never closed.
 */
export function chooseStreams<Stream extends StreamState>(
  streams: readonly Stream[],
  kept: ReadonlySet<Stream>,
  { wanted, needed }: StreamCounts,
): { readonly opening: readonly Stream[]; readonly closing: readonly Stream[] } {
  const open = streams.filter(({ isOpen }) => isOpen)
  const working = open.filter(({ isAnswering, isBehind }) => isAnswering && !isBehind)
  const awaited = open.filter(({ isAwaited }) => isAwaited)
  const closed = streams.filter(({ isOpen }) => !isOpen)
  const hopeful = working.length + awaited.length
  if (open.length > hopeful && hopeful < needed) return { opening: closed, closing: [] }
  const first = closed.filter((each) => kept.has(each))
  const others = closed.filter((each) => !kept.has(each))
  const opening = [...first, ...pickEvenly(others, wanted - hopeful - first.length)]
  if (working.length < wanted) return { opening, closing: [] }
  // One that is behind stays, so that its way back is seen.
  const silent = open.filter((each) => !each.isAnswering && !kept.has(each))
  const optional = working.filter((each) => !kept.has(each))
  return { opening, closing: [...silent, ...pickEvenly(optional, working.length - wanted)] }
}

/** Neighbouring seats share a cluster, and so fail together. */
function pickEvenly<Item>(items: readonly Item[], wanted: number): Item[] {
  const count = Math.max(0, Math.min(items.length, wanted))
  return items.filter((_, at) => (at * count) % items.length < count)
}
