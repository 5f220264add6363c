import {
  createGenesis,
  type GenesisWithKeys,
  type GenesisOptions,
} from '../../src/config/genesis.ts'
import { Secret } from '../../src/config/secret.ts'
import { ZERO_HASH } from '@shardnet/protocol/primitives'

/** A small testnet that is the same every time. */
export function createTestGenesis(changes: Partial<GenesisOptions> = {}): GenesisWithKeys {
  return createGenesis({
    instance: '00112233445566778899aabbccddeeff',
    seed: 'demo',
    shards: 2,
    validatorsPerShard: 4,
    accounts: { perShard: 10, balance: '1000000', tableHash: ZERO_HASH },
    rootSecret: new Secret(new Uint8Array(32).fill(7)),
    ...changes,
  })
}
