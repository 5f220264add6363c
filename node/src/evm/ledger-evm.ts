import type { EvmParameters } from '@shardnet/protocol/evm'
import type { LedgerParameters } from '@shardnet/protocol/ledger'
import { loadEvmEngine } from './engine.ts'

/** The field `evm` of `LedgerParameters`. The engine is loaded only if the genesis has chains. */
export function ledgerEvmOf(parameters: EvmParameters | undefined): LedgerParameters['evm'] {
  return parameters && { parameters, engine: loadEvmEngine() }
}
