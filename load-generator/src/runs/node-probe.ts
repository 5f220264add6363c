/** Asks one node for its progress, for the agent that runs beside it in a pod. */
import { findChainKind } from '../common/chain-kinds.ts'
import { Endpoint } from '../drivers/chain/endpoint.ts'
import { openChain } from './open-chain.ts'

/** The most blocks that one probe reads. */
const BLOCKS_MAX = 16

/** A node's newest block, and whether it says that it is still fetching blocks. */
export interface NodeProgress {
  readonly height: number
  readonly isSyncing: boolean
  /** The number of transactions in each new block, oldest first; of many, only in the last 16. */
  readonly transactions: readonly number[]
}

/**
 * Returns a function that reads a node's progress since a height, and rejects without an answer.
 * Null for a chain that only a user's driver can ask.
 */
export async function openNodeProbe(kind: string, url: string) {
  if (findChainKind(kind).isDriver) return null
  const { chain } = await openChain({ kind }, {})
  const endpoint = new Endpoint(new URL(url), chain.callsMax)
  return async (since: number | null): Promise<NodeProgress> => {
    const height = await chain.head(endpoint)
    const length = Math.min(BLOCKS_MAX, Math.max(0, height - (since ?? height)))
    const heights = Array.from({ length }, (_, index) => height - length + 1 + index)
    // A node that began with a snapshot lacks the blocks before it.
    const headers = length === 0 ? [] : await chain.headers(endpoint, heights).catch(() => [])
    const transactions = headers.map((header) => header.transactions)
    return { height, isSyncing: await chain.isSyncing(endpoint), transactions }
  }
}
