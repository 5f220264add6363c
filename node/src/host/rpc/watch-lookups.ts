import type { ReadParams, WrittenResult } from '@shardnet/client/rpc'
import { type Hash, hexOf } from '@shardnet/protocol/primitives'
import { resultNameOf } from '@shardnet/protocol/wire'
import type { TransactionStatus } from '../chain/receipt-cache.ts'
import { asBuffer, EVENT_COST_BYTES } from './tag-lookups.ts'
import type { Lookups, ValidatorApi } from './validator-api.ts'

/** The most bytes of commit events that a waiting `shardnet_watch` searches before answering. */
const AWAITED_BYTES_MAX = 262_144

type Watched = WrittenResult<'shardnet_watch'>

/** The lookups of which `shardnet_watch` is made. */
export interface WatchSources {
  status(): Watched['status']
  findAccount(address: Uint8Array): Watched['answers'][number]['account']
  beginTagSearch(): (sought: ReadParams<'shardnet_findTag'>) => WrittenResult<'shardnet_findTag'>
  findStatuses(ids: readonly Hash[]): Promise<ReadonlyMap<Hash, TransactionStatus>>
}

/**
 * Resolves when a commit event has the bytes of a tag that a call asks about, or after its
 * `waitMs`. While a resharding pauses the shard, every new block ends the wait.
 * @param inTurn runs a search of the new events in the client's turn.
 */
export async function awaitWatchedTags(
  api: Pick<ValidatorApi, 'status' | 'subscribeCommits' | 'eventFrom'>,
  { questions, waitMs }: ReadParams<'shardnet_watch'>,
  inTurn: (search: () => boolean) => Promise<boolean>,
): Promise<void> {
  if (waitMs === 0) return
  const tags = questions.flatMap(({ tag }) => (tag === undefined ? [] : Buffer.from(tag, 'hex')))
  const isPaused = (api.status().drain?.round ?? 'open') !== 'open'
  let height = Math.min(...questions.map(({ fromHeight }) => fromHeight))
  let costBytes = 0
  const hasNews = (): boolean => {
    for (let notice = api.eventFrom(height); notice !== null; notice = api.eventFrom(height)) {
      const event = asBuffer(notice.event)
      height = notice.height + 1
      costBytes += EVENT_COST_BYTES + event.length
      if (isPaused || costBytes > AWAITED_BYTES_MAX) return true
      if (tags.some((tag) => event.includes(tag))) return true
    }
    return false
  }
  const timeout = Promise.withResolvers<'over'>()
  let block = Promise.withResolvers<'new'>()
  const timer = setTimeout(timeout.resolve, waitMs, 'over').unref()
  const unsubscribe = api.subscribeCommits(() => block.resolve('new'))
  try {
    do block = Promise.withResolvers()
    while (
      !(await inTurn(hasNews)) &&
      (await Promise.race([timeout.promise, block.promise])) === 'new'
    )
  } finally {
    clearTimeout(timer)
    unsubscribe()
  }
}

/**
 * Creates the handler of `shardnet_watch`. Everything but the outcomes is read at one height, and
 * they are read later, so a tag that was found has its outcome.
 */
export function createWatchLookups(sources: WatchSources) {
  return {
    shardnet_watch: async ({ questions }) => {
      const { executedHeight, notReady, drain } = sources.status()
      const findTag = sources.beginTagSearch()
      const known = questions.map(({ address, tag, fromHeight, id }) => ({
        id,
        account: address === undefined ? null : sources.findAccount(address),
        found: tag === undefined ? null : findTag({ tag, fromHeight }),
      }))
      const statuses = await sources.findStatuses(questions.flatMap(({ id }) => id ?? []))
      return () => ({
        status: { executedHeight, notReady, drain },
        answers: known.map(({ id, account, found }) => {
          const status = id === undefined ? undefined : statuses.get(id)
          return { account, found, outcome: status === undefined ? null : formatOutcome(status) }
        }),
      })
    },
  } satisfies Partial<Lookups>
}

/** Formats what an executed transaction did, for RPC. */
export function formatOutcome({ height, blockHash, result, read }: TransactionStatus) {
  return { height, blockHash, result: resultNameOf(result), read: read && hexOf(read) }
}
