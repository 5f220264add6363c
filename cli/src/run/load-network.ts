import type { LoadNetwork, Target } from '@shardnet/load-generator'
import { ACCOUNT_ROW_BYTES } from '@shardnet/node/config'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { LocalError, type TestnetStatus } from '@shardnet/operator/local'
import { readFile } from 'node:fs/promises'

/** Public facts of a testnet that is up. */
export interface UpNetwork {
  readonly name: string
  readonly networkId: string
  readonly genesisFile: string
  readonly accountsFile: string
  readonly network: NonNullable<TestnetStatus['network']>
}

/** @throws {LocalError} while the testnet has no genesis yet. */
export function upNetworkOf(status: TestnetStatus): UpNetwork {
  const { name, networkId, genesisFile, accountsFile, network } = status
  if (networkId === null || genesisFile === null || accountsFile === null || network === null) {
    throw new LocalError('notRunning', `Testnet ${name} has no network yet.`)
  }
  return { name, networkId, genesisFile, accountsFile, network }
}

/**
 * Describes a running local testnet for the load generator, with its account table.
 * @throws {LocalError} while the testnet has no genesis.
 */
export async function loadNetworkOf(status: TestnetStatus): Promise<LoadNetwork> {
  const { name, networkId, accountsFile, network } = upNetworkOf(status)
  const accountTable = await readFile(accountsFile)
  const { perShard } = network.accounts
  return {
    name,
    networkId: hashOfBytes(Buffer.from(networkId, 'hex')),
    shards: network.shards,
    validatorsPerShard: network.validatorsPerShard,
    accounts: { shards: accountTable.length / (perShard * ACCOUNT_ROW_BYTES), perShard },
    genesisSeed: network.seed,
    accountTable,
  }
}

/** Shard, index and HTTP address of every validator of a local testnet. */
export function targetsOf(status: TestnetStatus): readonly Target[] {
  return status.validators.map(({ shard, validator, httpAddress }) => ({
    shard,
    validator,
    httpAddress,
  }))
}
