import { Ledger } from '@shardnet/protocol/ledger'
import type { NodeSetup } from '../../config/node-setup.ts'
import { withGenesisAccounts } from '../chain/first-state.ts'

interface Original {
  /**
   * The function that copies a shard's ledger at height 0; null once each validator of the shard
   * has had its copy.
   */
  copies: Promise<() => Ledger> | null
  taken: number
}

/** Builds the ledger at height 0 once for each shard, and gives each validator its own copy. */
export class FirstLedgers {
  readonly #originals = new Map<string, Original>()

  /**
   * Returns a ledger at height 0 for the validator's shard.
   * @throws ConfigError when the table of accounts is missing or wrong.
   */
  async load(setup: NodeSetup): Promise<Ledger> {
    const { networkId, config, genesis } = setup
    const key = `${networkId} ${config.shard} ${config.accountsFile}`
    const original = this.#originals.getOrInsertComputed(key, () => ({ copies: null, taken: 0 }))
    // For a single restart an original is not worth its memory.
    if (original.taken++ >= genesis.validatorsPerShard)
      return withGenesisAccounts(setup, (...parts) => Ledger.genesis(...parts))
    const copies = (original.copies ??= withGenesisAccounts(setup, (...parts) =>
      Ledger.genesisCopies(...parts),
    ))
    if (original.taken === genesis.validatorsPerShard) original.copies = null
    try {
      return (await copies)()
    } catch (error) {
      this.#originals.delete(key)
      throw error
    }
  }
}
