import { RpcCallError, RpcClient } from '@shardnet/node/client'
import type { TestnetStatus, ValidatorStatus } from '@shardnet/operator/local'

const ANSWER_MS = 2_000

/** Committed height of every shard, as its furthest validator says; null where none answers. */
export async function heightsOf(status: TestnetStatus): Promise<readonly (number | null)[]> {
  const heights: (number | null)[] = Array.from({ length: status.network?.shards ?? 0 }, () => null)
  await Promise.all(
    status.validators.map(async (validator) => {
      const height = (await progressOf(validator))?.committedHeight ?? null
      if (height !== null)
        heights[validator.shard] = Math.max(height, heights[validator.shard] ?? 0)
    }),
  )
  return heights
}

/** The answer of one validator to `shardnet_status`; null when it does not answer. */
export async function progressOf({ httpAddress, state }: ValidatorStatus) {
  if (state !== 'ready' && state !== 'standby') return null
  try {
    return await new RpcClient(httpAddress).status({ timeoutMs: ANSWER_MS })
  } catch (error) {
    if (error instanceof RpcCallError) return null
    throw error
  }
}
