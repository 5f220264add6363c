import { committeesOf, hasConfigurations } from '@shardnet/client/genesis'
import type { EvmEngine, EvmOutput } from '@shardnet/protocol/evm'
import { ACCOUNTS_MAX, type LedgerParameters } from '@shardnet/protocol/ledger'
import type { NodeSetup } from '../../config/node-setup.ts'
import { ledgerEvmOf } from '../../evm/ledger-evm.ts'
import { createCryptoVerifier } from './crypto.ts'
import { rowHashing } from './row-hashing.ts'

const passSeconds = new WeakMap<EvmOutput, number>()

/** The ledger's parameters for this validator's shard. */
export function ledgerParametersOf({ config, genesis, networkId }: NodeSetup): LedgerParameters {
  const evm = ledgerEvmOf(genesis.evm)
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
          registry: { committees: committeesOf(genesis), verifier: createCryptoVerifier('bls') },
        }
      : undefined,
    evm: evm && { ...evm, engine: timed(evm.engine) },
    hashRows: rowHashing.hashRows,
  }
}

/** The seconds that the engine of a validator's ledger took for this output. */
export function secondsOfPass(output: EvmOutput): number {
  return passSeconds.get(output) ?? 0
}

/** Times the engine from outside, since the ledger has no clock. */
function timed(engine: EvmEngine): EvmEngine {
  return {
    genesis: (parameters, chain) => engine.genesis(parameters, chain),
    execute(parameters, input, read) {
      const startMs = performance.now()
      const output = engine.execute(parameters, input, read)
      passSeconds.set(output, (performance.now() - startMs) / 1_000)
      return output
    },
  }
}
