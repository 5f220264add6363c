import { z } from 'zod'
import { listEqualFields } from '../../api/kept-defaults.ts'
import { parseRoundTrips } from '../../api/round-trip-table.ts'
import { StoredNetwork } from '../../api/shard.ts'
import { StoredTestnet, type Testnet } from '../../api/testnet.ts'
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

const Regions = z.looseObject({
  names: z.array(z.string()),
  roundTripsMs: z.array(z.array(z.number())),
})

const Format1 = z.looseObject({
  format: z.literal(1),
  document: StoredTestnet,
  generations: z.array(
    z.looseObject({
      network: StoredNetwork,
      accountsFile: z.string(),
      regions: Regions.optional(),
    }),
  ),
})

/**
 * Converts the content of a `testnet.json` of format 1 to format 2, and returns any other as it is.
 * Format 1 has the absolute path of a table of accounts and the time of a drain request, and does
 * not say which values are defaults.
 */
export function migrateTestnetState(stored: unknown): unknown {
  const old = Format1.safeParse(stored).data
  if (old === undefined) return stored
  const document = keepRoundTrips(old.document, old.generations.at(-1)?.regions)
  const generations = old.generations.map((each) => {
    const { accountsFile: _, attemptAtMs: _began, ...generation } = each
    return { ...generation, overridden: listOverriddenFields(document, generation.network) }
  })
  const defaulted = listEqualFields(document, FORMAT_1_DEFAULTS)
  return { ...old, format: 2, document, defaulted, generations }
}

/**
 * Replaces a table of round trips that those releases read differently by a list of the figures
 * that the testnet runs with.
 */
function keepRoundTrips(document: Testnet, regions?: z.infer<typeof Regions>): Testnet {
  const { placement } = document.spec
  if (placement.roundTrips === undefined || regions === undefined) return document
  const { names, roundTripsMs } = regions
  if (names.join() !== placement.regions?.join()) return document
  const pairs = names.flatMap((a, from) =>
    names.slice(from).map((b, more) => ({ a, b, ms: roundTripsMs[from]?.[from + more] })),
  )
  const table = parseRoundTrips(placement.roundTrips)
  if ('names' in table && pairs.every(({ a, b, ms }) => (table.between(a, b) ?? ms) === ms))
    return document
  const roundTrips = ['a,b,roundTripMs', ...pairs.map(({ a, b, ms }) => `${a},${b},${ms}`)].join(
    '\n',
  )
  return { ...document, spec: { ...document.spec, placement: { ...placement, roundTrips } } }
}
