import { z } from 'zod'
import { listEqualFields } from '../../api/kept-defaults.ts'
import { StoredNetwork } from '../../api/shard.ts'
import { StoredTestnet } from '../../api/testnet.ts'
import { listOverriddenFields } from '../../plan/network/network-plan.ts'

/** The defaults of the releases that wrote format 1, which are 0.4.0 and 0.5.0. */
const FORMAT_1_DEFAULTS = {
  spec: {
    shards: 2,
    validatorsPerShard: 4,
    protocol: {
      idleBlockIntervalMs: 1_000,
      blockIntervalMs: 10,
      batchBytesMax: 524_288,
      batchAgeMs: 50,
      payloadBytesMax: 65_536,
      epochBlocks: 10_800,
    },
    genesis: {
      seed: 'shardnet',
      accountsPerShard: 10_000,
      balance: '1000000',
      keys: 'Dealer',
      evm: { chains: 4, gasLimit: 20_000_000, cellsMax: 262_144 },
    },
    placement: { spread: 'Shards', clusters: [] },
    reshard: 'Live',
    storage: { size: '10Gi', retention: 'Delete' },
    paused: false,
  },
}

const Format1 = z.looseObject({
  format: z.literal(1),
  document: StoredTestnet,
  generations: z.array(z.looseObject({ network: StoredNetwork, accountsFile: z.string() })),
})

/**
 * Converts the content of a `testnet.json` of format 1 to format 2, and returns any other as it is.
 * Format 1 has the absolute path of a table of accounts, and does not say which values are
 * defaults.
 */
export function migrateTestnetState(stored: unknown): unknown {
  const old = Format1.safeParse(stored).data
  if (old === undefined) return stored
  const { document } = old
  const generations = old.generations.map((each) => {
    const { accountsFile: _, ...generation } = each
    return { ...generation, overridden: listOverriddenFields(document, generation.network) }
  })
  const defaulted = listEqualFields(document, FORMAT_1_DEFAULTS)
  return { ...old, format: 2, defaulted, generations }
}
