/** Checks that a chain's nodes still have certain blocks after they have restarted. */
import { setTimeout as delay } from 'node:timers/promises'
import { awaitAnswerBriefly } from './catch-up.ts'
import type { Chain } from './chain.ts'
import { type Endpoint, RpcError } from './endpoint.ts'

const POLL_MS = 250

/** The hashes of blocks by their heights; null where no node gave that block. */
export type KeptBlocks = ReadonlyMap<number, string | null>

/** Reads blocks on which all nodes have agreed, each from the first node that gives it. */
export async function readKeptBlocks(
  chain: Chain,
  endpoints: readonly Endpoint[],
  heights: readonly number[],
): Promise<KeptBlocks> {
  const blocks = new Map<number, string | null>(heights.map((height) => [height, null]))
  for (const height of heights) {
    for (const endpoint of endpoints) {
      const read = await awaitAnswerBriefly(chain.headers(endpoint, [height]))
      if (read instanceof RpcError) continue
      blocks.set(height, read[0]?.hash ?? null)
      break
    }
  }
  return blocks
}

/**
 * Waits until a node gives those blocks again. Returns null then, or what it lacked when `mayWait`
 * returned false.
 */
export async function awaitKeptBlocks(
  chain: Chain,
  endpoint: Endpoint,
  blocks: KeptBlocks,
  mayWait: () => boolean,
): Promise<string | null> {
  for (; ; await delay(POLL_MS)) {
    const answer = await awaitAnswerBriefly(describeLoss(chain, endpoint, blocks))
    const loss = answer instanceof RpcError ? `gave no answer (${answer.message})` : answer
    if (loss === null || !mayWait()) return loss
  }
}

async function describeLoss(chain: Chain, endpoint: Endpoint, blocks: KeptBlocks) {
  const head = await chain.head(endpoint)
  for (const [height, hash] of blocks) {
    if (head < height) return `no longer had block ${height}`
    const [header] = await chain.headers(endpoint, [height])
    if (hash !== null && header?.hash !== hash) return `had another block ${height}`
  }
  return null
}
