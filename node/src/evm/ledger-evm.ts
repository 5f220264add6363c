import type { EvmParameters, EvmSetup } from '@shardnet/protocol/evm'
import { loadEvmEngine } from './engine.ts'

/** The field `evm` of `LedgerParameters`. The engine is loaded only if the genesis has chains. */
export function ledgerEvmOf(parameters: EvmParameters | undefined): EvmSetup | undefined {
  return parameters && { parameters, engine: loadEvmEngine() }
}
