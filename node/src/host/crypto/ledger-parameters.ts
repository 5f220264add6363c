import { committeesOf, hasConfigurations } from '@shardnet/client/genesis'
import { ACCOUNTS_MAX, type LedgerParameters } from '@shardnet/protocol/ledger'
import type { NodeSetup } from '../../config/node-setup.ts'
import { ledgerEvmOf } from '../../evm/ledger-evm.ts'
import { createCryptoVerifier } from './crypto.ts'
import { rowHashing } from './row-hashing.ts'

/** The ledger's parameters for this validator's shard. */
export function ledgerParametersOf({ config, genesis, networkId }: NodeSetup): LedgerParameters {
  return {
    networkId,
    shard: config.shard,
    shards: genesis.shards,
    outboxWindow: genesis.protocol.outboxWindow,
    accountsMax: ACCOUNTS_MAX,
    reconfiguration: hasConfigurations(genesis)
      ? {
          everyMs: genesis.protocol.reconfigureEveryMs,
          committeeSize: genesis.validatorsPerShard,
          registry: { committees: committeesOf(genesis), verifier: createCryptoVerifier() },
        }
      : undefined,
    evm: ledgerEvmOf(genesis.evm),
    hashRows: rowHashing.hashRows,
  }
}
