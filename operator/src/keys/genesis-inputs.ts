import { ensureAccountTable } from '@shardnet/node/config'
import { SignatureKernel } from '@shardnet/node/signatures'
import { type Alloc, evmParametersOf } from '../api/evm.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'

/** The table of a network's accounts, derived unless it is cached, and what its genesis states. */
export async function loadGenesisInputs(
  network: NetworkPlan,
  alloc: Alloc | undefined,
  cacheFolder: string,
) {
  const { seed, shards, validatorsPerShard, protocol, accounts, predecessor, evm } = network
  const plan = { seed, shards: accounts.shards ?? shards, perShard: accounts.perShard }
  let kernel: SignatureKernel | undefined
  const table = await ensureAccountTable(cacheFolder, plan, (seeds) =>
    (kernel ??= SignatureKernel.load()).derivePublicKeys(seeds),
  )
  const stated = {
    ...{ seed, shards, validatorsPerShard, protocol },
    ...(predecessor && { predecessor: predecessor.networkId }),
    ...(evm && { evm: evmParametersOf(evm, alloc) }),
    accounts: { ...accounts, shards: plan.shards, tableHash: table.hash },
  }
  return { table, stated }
}
