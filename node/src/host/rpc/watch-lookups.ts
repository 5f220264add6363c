import type { ReadParams, WrittenResult } from '@shardnet/client/rpc'
import { type Hash, hexOf } from '@shardnet/protocol/primitives'
import { resultNameOf } from '@shardnet/protocol/wire'
import type { TransactionStatus } from '../chain/receipt-cache.ts'
import type { Lookups, ValidatorApi } from './validator-api.ts'

type Watched = WrittenResult<'shardnet_watch'>

/** The lookups of which `shardnet_watch` is made. */
export interface WatchSources {
  status(): Watched['status']
  findAccount(address: Uint8Array): Watched['answers'][number]['account']
  beginTagSearch(): (sought: ReadParams<'shardnet_findTag'>) => WrittenResult<'shardnet_findTag'>
  findStatuses(ids: readonly Hash[]): Promise<ReadonlyMap<Hash, TransactionStatus>>
}

/**
 * Resolves when the validator has the first block that a call asks about, or after its `waitMs`.
 */
export function awaitWatchedBlock(
  api: Pick<ValidatorApi, 'status' | 'subscribeCommits'>,
  { questions, waitMs }: ReadParams<'shardnet_watch'>,
): Promise<void> {
  const height = Math.min(...questions.map(({ fromHeight }) => fromHeight))
  if (waitMs === 0 || api.status().executedHeight >= height) return Promise.resolve()
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      unsubscribe()
      resolve()
    }
    const timer = setTimeout(end, waitMs).unref()
    const unsubscribe = api.subscribeCommits((notice) => {
      if (notice.height >= height) end()
    })
  })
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
