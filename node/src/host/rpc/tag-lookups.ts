import type { ReadParams, WrittenResult } from '@shardnet/client/rpc'
import { hexOf } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  isResultWithoutEffect,
  findCellRead,
  resultNameOf,
  TAG_BYTES,
} from '@shardnet/protocol/wire'
import { decodeStoredEvent } from '../chain/event-history.ts'
import type { CommitRing } from './commit-ring.ts'
import type { Lookups } from './validator-api.ts'

/** Maximum commit events decoded for one call. A real tag is in only a few. */
const DECODED_MAX = 64
/**
 * Maximum bytes of commit events that one call searches, counted again for each tag: what the ring
 * holds at most.
 */
const SEARCHED_BYTES_MAX = 20 * 1_048_576
/** The fixed cost of searching one commit event for a tag, counted as this many searched bytes. */
export const EVENT_COST_BYTES = 1_024

type Found = WrittenResult<'shardnet_findTag'>
type Ring = Pick<CommitRing, 'from' | 'at'>

/** Creates the handler of `shardnet_findTag`. */
export function createTagLookups(ring: Ring, ledger: { readonly height: number }) {
  return {
    shardnet_findTag: (params) => beginTagSearch(ring, ledger)(params),
  } satisfies Partial<Lookups>
}

/**
 * Returns the function with which one call searches the commit events in memory. Only events that
 * contain a tag's bytes are decoded. All its searches share one budget, and end where it runs out.
 */
export function beginTagSearch(ring: Ring, ledger: { readonly height: number }) {
  const decoded = new Map<number, CommitEvent>()
  let searchedBytes = 0
  return ({ tag: text, fromHeight: asked }: ReadParams<'shardnet_findTag'>): Found => {
    const tag = Buffer.from(text, 'hex')
    const fromHeight = Math.max(asked, ring.from(0)?.height ?? ledger.height + 1)
    const found: Found = {
      fromHeight,
      toHeight: fromHeight - 1,
      executed: null,
      credits: null,
      forfeited: 0,
    }
    for (
      let notice = ring.at(fromHeight);
      notice !== null && decoded.size < DECODED_MAX && searchedBytes < SEARCHED_BYTES_MAX;
      notice = ring.at(notice.height + 1)
    ) {
      const { height, event: bytes } = notice
      found.toHeight = height
      searchedBytes += EVENT_COST_BYTES + bytes.length
      if (asBuffer(bytes).indexOf(tag) === -1) continue
      const event = decoded.getOrInsertComputed(height, () => decodeStoredEvent(bytes))
      found.executed ??= findExecution(event, tag)
      found.forfeited += findTagPositions(tag, event.forfeits).length
      const count = event.credits.flatMap(({ tags }) => findTagPositions(tag, tags)).length
      if (count > 0) found.credits = { count: count + (found.credits?.count ?? 0), height }
    }
    return found
  }
}

function findExecution(
  { batches, height, blockHash }: CommitEvent,
  tag: Buffer,
): Found['executed'] {
  for (const { tags, results, reads } of batches) {
    for (const place of findTagPositions(tag, tags)) {
      const result = results[place]
      if (result === undefined || isResultWithoutEffect(result)) continue
      const read = findCellRead(reads, place)
      return { height, blockHash, result: resultNameOf(result), read: read && hexOf(read) }
    }
  }
  return null
}

function findTagPositions(tag: Buffer, tags: Uint8Array): number[] {
  const places: number[] = []
  const all = asBuffer(tags)
  // The search goes on at the next whole tag, since a match across two tags does not count.
  for (
    let at = all.indexOf(tag);
    at !== -1;
    at = all.indexOf(tag, at - (at % TAG_BYTES) + TAG_BYTES)
  )
    if (at % TAG_BYTES === 0) places.push(at / TAG_BYTES)
  return places
}

/** Returns a Buffer that shares its memory with the bytes. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}
