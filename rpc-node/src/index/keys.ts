/** The layout of the index. Ids, addresses and network ids are shortened in keys. */
import type { BlockView } from '../views.ts'

/** One batch of one block. `network` is the beginning of a network id. */
export interface BatchPlace {
  readonly network: string
  readonly shard: number
  readonly height: number
  readonly index: number
}

/** One transaction of a batch. */
export interface Place extends BatchPlace {
  readonly position: number
}

/** What the index keeps of a confirmed block. */
export interface StoredBlock extends Omit<BlockView, 'indexed' | 'shard'> {
  /** When f + 1 validators confirmed it, in Unix milliseconds; null if that was not observed. */
  readonly confirmedAtMs: number | null
  readonly batches: number
}

/** How far one shard is indexed. */
export interface ShardProgress {
  /** The blocks up to this height are indexed, or were given up. */
  height: number
  /** When the shard's first block was asked for, in Unix milliseconds. */
  readonly sinceMs: number
  /** When blocks or credits of the shard were last left out, in Unix milliseconds; 0 if never. */
  gapAtMs: number
  /** Whether the transactions of some batch were left out. */
  hasLeftOut: boolean
}

const shortId = (networkId: string) => networkId.slice(0, 12)

/** The keys of the index. A key that ends in a slash is a prefix, and the rest has the answer. */
export const keyOf = {
  /** A `ShardProgress` as JSON. */
  progress: (network: string, shard: number) => `p/${shortId(network)}/${shard}`,
  /** The number of transactions that were seen and not indexed, as JSON. */
  missed: () => 'm',
  /** A `StoredBlock` as JSON. */
  block: (network: string, shard: number, height: number) =>
    `b/${shortId(network)}/${shard}/${height}`,
  /** The transaction proof of a whole batch. */
  receipt: ({ network, shard, height, index }: BatchPlace) =>
    `r/${shortId(network)}/${shard}/${height}/${index}`,
  /**
   * `EFFECT/PLACE` for each copy of a transaction or a deal's first lock, where `EFFECT` is 1 if it
   * had one. The value is when it was forwarded, or empty.
   */
  id: (id: string) => `i/${id.slice(0, 24)}/`,
  /** The time and place of each transaction of a payer or payee. */
  address: (address: string) => `a/${address.slice(0, 24)}/`,
  /** `KIND/SHARD/HEIGHT/DETAIL` for each credit, forfeit and decision that has this tag. */
  tag: (network: string, tag: string) => `t/${shortId(network)}/${tag}/`,
}

/** A place as the end of a key. */
export function placeText({ network, shard, height, index, position }: Place): string {
  return `${shortId(network)}/${shard}/${height}/${index}/${position}`
}

/** The place with which a key ends. */
export function placeIn(key: string): Place {
  const [network = '', ...numbers] = key.split('/').slice(-5)
  const [shard = 0, height = 0, index = 0, position = 0] = numbers.map(Number)
  return { network, shard, height, index, position }
}
