import { ensureAccountTable } from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { type Alloc, buildEvmParameters } from '../api/evm.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'

/**
 * Loads a network's account table, deriving it unless it is cached, and returns it with the genesis
 * fields that follow from the network's plan.
 */
export async function loadGenesisInputs(
  network: NetworkPlan,
  alloc: Alloc | undefined,
  cacheFolder: string,
  onProgress?: (accounts: number) => void,
) {
  const { seed, shards, validatorsPerShard, protocol, accounts, predecessor, evm } = network
  const plan = { seed, shards: accounts.shards ?? shards, perShard: accounts.perShard }
  let kernel: SignatureKernel | undefined
  const deriveKeys = (seeds: Uint8Array) =>
    (kernel ??= SignatureKernel.load()).derivePublicKeys(seeds)
  const table = await ensureAccountTable(cacheFolder, plan, deriveKeys, onProgress)
  const stated = {
    seed,
    shards,
    validatorsPerShard,
    protocol,
    ...(predecessor && { predecessor: predecessor.networkId }),
    ...(evm && { evm: buildEvmParameters(evm, alloc) }),
    accounts: { ...accounts, shards: plan.shards, tableHash: table.hash },
  }
  return { table, stated }
}
