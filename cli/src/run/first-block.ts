import type { TestnetStatus } from '@shardnet/operator/local'
import { setTimeout as delay } from 'node:timers/promises'

const POLL_EVERY_MS = 50

/** Polls the validators until every shard has committed a block. Rejects when the signal aborts. */
export async function waitForFirstBlock(status: TestnetStatus, signal: AbortSignal): Promise<void> {
  const { RpcClient, RpcCallError } = await import('@shardnet/node/client')
  const byShard = new Map(status.validators.map(({ shard, httpAddress }) => [shard, httpAddress]))
  await Promise.all(
    [...byShard.values()].map(async (address) => {
      const client = new RpcClient(address)
      for (;;) {
        try {
          const { committedHeight } = await client.status({ signal })
          if (committedHeight > 0) return
        } catch (error) {
          // It may be restarting, and answers the next time.
          if (!(error instanceof RpcCallError)) throw error
        }
        await delay(POLL_EVERY_MS, undefined, { signal })
      }
    }),
  )
}
