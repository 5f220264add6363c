import { ensureAccountTable } from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { resolveLocalPaths } from '../process/place.ts'

/** Returns the path of a network's table of accounts in the cache, and derives it if needed. */
export async function ensureCachedAccountTable(network: {
  readonly seed: string
  readonly accounts: { readonly shards: number; readonly perShard: number }
}): Promise<string> {
  const { shards, perShard } = network.accounts
  const plan = { seed: network.seed, shards, perShard }
  const deriveKeys = (seeds: Uint8Array) => SignatureKernel.load().derivePublicKeys(seeds)
  return (await ensureAccountTable(resolveLocalPaths().cacheFolder, plan, deriveKeys)).file
}
