import { catchRpcError, type Endpoint, RpcError } from '../chain/endpoint.ts'

/** The number of heights that are read at once. */
const AT_ONCE = 16

/** The input of `searchFork`: the nodes, the heights to compare, and a reader of their blocks. */
export interface ForkSearch {
  readonly endpoints: readonly Endpoint[]
  /** The head of each endpoint; -1 for one that does not answer. */
  readonly heads: readonly number[]
  readonly lowest: number
  readonly isWanted: (height: number) => boolean
  readonly read: (endpoint: Endpoint, height: number) => Promise<{ readonly hash: string }>
  readonly goesOn: () => boolean
}

/**
 * Compares the nodes' blocks height by height, the newest first, and describes one that differs;
 * null if none does. A node may have pruned a block, so one that it does not give is left out, and
 * is not asked for older ones.
 */
export async function searchFork(search: ForkSearch): Promise<string | null> {
  const { lowest, isWanted, goesOn } = search
  const heads = [...search.heads]
  for (let top = Math.max(...heads); top >= lowest && goesOn(); top -= AT_ONCE) {
    const length = Math.min(AT_ONCE, top - lowest + 1)
    const heights = Array.from({ length }, (_, at) => top - at).filter(isWanted)
    const forks = await Promise.all(heights.map((height) => describeFork(search, heads, height)))
    const fork = forks.find((each) => each !== null)
    if (fork !== undefined) return fork
  }
  return null
}

async function describeFork({ endpoints, read }: ForkSearch, heads: number[], height: number) {
  const reads = endpoints.map(async (endpoint, at) => {
    if ((heads[at] ?? -1) < height) return []
    const block = await read(endpoint, height).catch(catchRpcError)
    if (!(block instanceof RpcError)) return [{ hash: block.hash, name: endpoint.name }]
    heads[at] = -1
    return []
  })
  const [one, ...others] = (await Promise.all(reads)).flat()
  const other = others.find(({ hash }) => hash !== one?.hash)
  if (one === undefined || other === undefined) return null
  return `block ${height} is ${one.hash} at ${one.name} and ${other.hash} at ${other.name}`
}
