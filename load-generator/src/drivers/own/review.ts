/**
 * The second reading of a driver's blocks. They need not be chained by hashes, so the last block
 * says nothing of earlier ones. After the load every block is therefore read again from every node,
 * which shows a write that has vanished, and `fork-search.ts` compares the blocks before and after
 * the load. The load has read each block once beside its other work, so the second reading gets as
 * much time as the load took.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Review } from '../../result/chain-shape.ts'
import { catchRpcError, type Endpoint, RpcError } from '../chain/endpoint.ts'
import { searchFork } from './fork-search.ts'
import type { BlockDigest, SeenBlocks } from './seen-blocks.ts'

/** The wait for nodes to catch up, and the least time for reading, as multiples of `answerMs`. */
const ANSWERS = { catchUp: 3, reading: 12 }
/** The most blocks from before the load that are compared. */
const EARLIER_MAX = 1_000
const CATCH_UP_POLL_MS = 250
/** The number of blocks that are read from a node at once. */
const AT_ONCE = 16

/** The nodes of a driver, and the blocks that they have shown during a load. */
export interface ReviewedNodes {
  readonly endpoints: readonly Endpoint[]
  readonly seen: SeenBlocks
  /** The lowest head that a node has had. */
  readonly firstHeight: number
  /** The time limit of one call. */
  readonly answerMs: number
  readonly head: (endpoint: Endpoint) => Promise<number>
  readonly read: (endpoint: Endpoint, height: number) => Promise<BlockDigest>
  readonly signal: AbortSignal
}

/**
 * Reads the blocks again. `findings` describes those that differ, and `gaps` those that a node does
 * not give although it answers.
 */
export async function reviewBlocks(nodes: ReviewedNodes) {
  const { endpoints, seen, read, signal } = nodes
  const heads = await awaitEqualHeads(nodes)
  const withinMs = Math.round(Math.max(ANSWERS.reading * nodes.answerMs, seen.spanMs))
  const untilMs = performance.now() + withinMs
  let isLate = false
  const goesOn = () => !signal.aborted && !(isLate ||= performance.now() > untilMs)
  const reads = await Promise.all(
    endpoints.map((each, at) => readAgain(nodes, each, heads[at] ?? -1, goesOn)),
  )
  const fork = await searchFork({
    endpoints,
    heads,
    goesOn,
    read,
    lowest: Math.max(1, nodes.firstHeight - EARLIER_MAX),
    isWanted: (height) => !seen.has(height),
  })
  const extent: Review = {
    withinMs,
    isLate,
    blocks: endpoints.length * seen.count,
    read: reads.reduce((sum, { count }) => sum + count, 0),
  }
  const found = [...reads.map(({ finding }) => finding), findLostEnd(seen, heads), fork]
  const gaps = reads.flatMap(({ gap }) => gap ?? [])
  return { extent, gaps, findings: found.filter((each) => each !== null) }
}

/** Waits until no node lacks a counted block that another has. A silent one has the head -1. */
async function awaitEqualHeads({ endpoints, seen, answerMs, head, signal }: ReviewedNodes) {
  const untilMs = performance.now() + ANSWERS.catchUp * answerMs
  for (; ; await delay(CATCH_UP_POLL_MS)) {
    const heads = await Promise.all(endpoints.map((each) => head(each).catch(() => -1)))
    const areEqual = Math.min(...heads) >= Math.min(seen.highest, Math.max(...heads))
    if (areEqual || signal.aborted || performance.now() >= untilMs) return heads
  }
}

/** Reads a node's blocks again, the newest first, and describes the lowest that has changed. */
async function readAgain(
  nodes: ReviewedNodes,
  endpoint: Endpoint,
  head: number,
  goesOn: () => boolean,
) {
  const { seen } = nodes
  const result = { count: 0, finding: null as string | null, gap: null as string | null }
  const read = (height: number) => nodes.read(endpoint, height)
  const readTwice = (height: number) => read(height).catch(() => read(height))
  const lacks = (height: number, why: string) =>
    `After the load, ${endpoint.name} did not give block ${height} again, so it may have lost it: ${why}`
  if (head >= 0 && seen.has(head + 1)) result.gap = lacks(head + 1, `its head stayed at ${head}`)
  // A node that has stopped answering would take the full time for each further block.
  for (let top = head, isLacking = false; !isLacking;) {
    const heights = [...seen.listDownFrom(top).take(AT_ONCE)]
    if (heights.length === 0 || !goesOn()) break
    const reads = heights.map(async (height) => {
      return [height, await readTwice(height).catch(catchRpcError)] as const
    })
    for (const [height, block] of await Promise.all(reads)) {
      top = height - 1
      if (block instanceof RpcError) {
        isLacking = true
        result.gap = lacks(height, block.message)
        continue
      }
      result.count += 1
      if (!seen.isSame(height, block))
        result.finding = `block ${height} was ${seen.describe(height)}, and after the load is ${block.hash} at ${endpoint.name}`
    }
  }
  return result
}

/** Describes a block above the heads of all nodes, if all have answered. */
function findLostEnd(seen: SeenBlocks, heads: readonly number[]): string | null {
  const height = Math.max(...heads) + 1
  if (!seen.has(height) || heads.includes(-1)) return null
  return `block ${height} was ${seen.describe(height)}, and no node has it any more`
}
