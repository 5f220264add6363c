import { dirname, resolve } from 'node:path'
import { z } from 'zod'
import { DISK_BYTES_MIN } from './disk-budget.ts'
import { readText } from './files.ts'
import { assertFolderFormat, VALIDATOR_FOLDER_FORMAT } from './folder-format.ts'
import { ConfigError, parseJson, parseWithSchema } from './problems.ts'
import { Address } from './address.ts'
import { SeatNumber, ShardNumber, VALIDATORS_PER_SHARD_MAX } from '@shardnet/client/genesis'
import { TokenHashes } from './tokens.ts'

const MEBIBYTE = 1_048_576
const path = () => z.string().min(1)

/**
 * The pattern of an allowed CORS origin, or `*` for all, with the text for a value that fails it.
 */
export const ORIGIN = {
  pattern: /^([*]|https?:[/][/]([a-z0-9.-]+|\[[0-9a-f:]+\])(:[0-9]{1,5})?)$/,
  expected: 'an origin in small letters without a path, such as "https://app.example.com", or "*"',
}
export const CorsOrigins = z.array(z.string().regex(ORIGIN.pattern, ORIGIN.expected))

/** Schema of a validator's `node.json`. Paths are relative to the file's folder. */
export const NodeConfig = z
  .strictObject({
    format: z.literal(1).describe('Version of this document.'),
    shard: ShardNumber.describe(
      'Shard of its validator id; it serves there unless seats are drawn.',
    ),
    validator: SeatNumber.describe('Index of its validator id.'),
    dataDirectory: path().describe('Log and state lie here; one process at a time.'),
    genesisFile: path(),
    ceremonyFile: path()
      .optional()
      .describe(
        'Without a dealer: the parameters, later the registry. The validator makes keyFile itself, and waits for genesisFile.',
      ),
    accountsFile: path()
      .optional()
      .describe('Table of accounts that the genesis names by its hash; a successor reads none.'),
    predecessorFile: path()
      .optional()
      .describe(
        "A successor's only: address book of the predecessor's HTTP ports; read again when it changes.",
      ),
    originDirectory: path()
      .optional()
      .describe('If the genesis names snapshots: has them as exported files, shard-S.snapshot.'),
    keyFile: path().describe("This validator's keys."),
    peersFile: path().describe('Address book; read again when it changes.'),
    listen: z.strictObject({
      p2p: Address.describe('Where other validators connect.'),
      http: Address.describe('RPC, WebSocket, binary stream, /livez, /readyz, /metrics.'),
    }),
    corsOrigins: CorsOrigins.default([]).describe(
      'Origins whose web pages may call its JSON-RPC; "*" for all.',
    ),
    linkDelays: z
      .strictObject({
        by: z
          .enum(['shard', 'validator'])
          .describe("The part of a peer's id that picks its delay."),
        oneWayMs: z
          .array(z.number().min(0).max(60_000))
          .min(1)
          .describe('Delays; that part of the id, modulo their number, is the index.'),
      })
      .optional()
      .describe('Emulates regions: delays every frame to a peer, in addition to any fault.'),
    admin: z
      .strictObject({
        listen: Address.describe('Where faults are put in; never the port of RPC.'),
        tokenHashes: TokenHashes,
      })
      .optional()
      .describe(
        'Admin API for faults (protocol/spec/admin-api.md) and GET /v1/data; both are closed when left out.',
      ),
    diskBytesMax: z
      .int()
      .min(DISK_BYTES_MIN)
      .default(8 * 1024 * MEBIBYTE)
      .describe(
        'Budget of log and snapshots; near it the validator prunes, then refuses transactions.',
      ),
    metrics: z
      .strictObject({
        profile: z
          .enum(['auto', 'full', 'lean'])
          .default('auto')
          .describe(
            'Series at /metrics: all of them, or about 50. auto: full up to 256 validators; above, each shard has one full seat and four lean ones, and the others export about 25.',
          ),
      })
      .prefault({}),
    limits: z
      .strictObject({
        clientConnectionsMax: z.int().min(1).max(65_536).default(1_024),
        pendingTransactionsMax: z
          .int()
          .min(1)
          .max(10_000_000)
          // About two seconds of work: of a longer queue clients send everything again before its
          // turn comes.
          .default(8_192)
          .describe('Taken from clients and not yet in a batch; above it the API answers 429.'),
      })
      .prefault({}),
  })
  .readonly()
/** A parsed `node.json`, with defaults filled in. */
export type NodeConfig = z.infer<typeof NodeConfig>

/** A validator's `node.json` as a person writes it: fields with defaults may be left out. */
export type NodeConfigInput = z.input<typeof NodeConfig>

/**
 * Reads a validator's configuration and makes its paths absolute.
 * @throws ConfigError with all problems at once, or if its data folder has an unknown format.
 */
export async function loadNodeConfig(file: string): Promise<NodeConfig> {
  const config = parseWithSchema(file, NodeConfig, parseJson(file, await readText(file)))
  const folder = dirname(resolve(file))
  const { ceremonyFile, accountsFile, predecessorFile, originDirectory } = config
  const dataDirectory = resolve(folder, config.dataDirectory)
  await assertFolderFormat(dataDirectory, VALIDATOR_FOLDER_FORMAT)
  return {
    ...config,
    dataDirectory,
    genesisFile: resolve(folder, config.genesisFile),
    ...(ceremonyFile === undefined ? {} : { ceremonyFile: resolve(folder, ceremonyFile) }),
    ...(accountsFile === undefined ? {} : { accountsFile: resolve(folder, accountsFile) }),
    ...(predecessorFile === undefined ? {} : { predecessorFile: resolve(folder, predecessorFile) }),
    ...(originDirectory === undefined ? {} : { originDirectory: resolve(folder, originDirectory) }),
    keyFile: resolve(folder, config.keyFile),
    peersFile: resolve(folder, config.peersFile),
  }
}

/** Returns the path of a shard's exported snapshot in an `originDirectory`. */
export function originSnapshotPath(directory: string, shard: number): string {
  return resolve(directory, `shard-${shard}.snapshot`)
}

/** An address book's entry: a validator's id, and the address at which it listens for peers. */
export interface PeerAddress {
  readonly shard: number
  readonly validator: number
  /** The address of its p2p port, as `host:port`. */
  readonly address: string
  /**
   * The validator's RPC port, on the same host. Without it, clients are not told of this validator.
   */
  readonly rpcPort?: number | undefined
}

/** Returns a peer's RPC address as `host:port`; null if the address book has no RPC port for it. */
export function rpcAddressOf({ address, rpcPort }: PeerAddress): string | null {
  return rpcPort === undefined ? null : address.replace(/\d+$/, String(rpcPort))
}

/** A parsed `peers.json`. */
export interface AddressBook {
  readonly peers: readonly PeerAddress[]
  /** The addresses (`host:port`) at which clients may find the testnet after a resharding. */
  readonly entryPoints: readonly string[]
}

/** Schema of a {@link PeerAddress}. */
export const PeerAddress = z.strictObject({
  shard: ShardNumber,
  validator: SeatNumber,
  address: Address,
  rpcPort: z.int().min(1).max(65_535).optional(),
})

const BookDocument = z.strictObject({
  format: z.literal(1),
  peers: z.array(PeerAddress),
  entryPoints: z.array(Address).default([]),
})

/**
 * Reads an address book.
 * @throws ConfigError with all problems at once, a seat that is there twice included.
 */
export async function loadAddressBook(file: string): Promise<AddressBook> {
  return parseAddressBook(await readText(file), file)
}

/** Parses the text of an address book, with the checks of `loadAddressBook`. */
export function parseAddressBook(text: string, source = 'peers'): AddressBook {
  const { peers, entryPoints } = parseWithSchema(source, BookDocument, parseJson(source, text))
  const seen = new Map<number, number>()
  const problems = peers.flatMap(({ shard, validator }, index) => {
    const number = shard * VALIDATORS_PER_SHARD_MAX + validator
    const first = seen.get(number)
    if (first === undefined) {
      seen.set(number, index)
      return []
    }
    const seat = `validator ${validator} of shard ${shard}`
    return [
      {
        path: `peers[${index}]`,
        expected: 'each seat once',
        got: `${seat} again, as in peers[${first}]`,
      },
    ]
  })
  if (problems.length > 0) throw new ConfigError(source, problems)
  return { peers, entryPoints }
}

/** Formats an address book as the JSON text of `peers.json`. */
export function formatAddressBook(
  peers: readonly PeerAddress[],
  entryPoints: readonly string[] = [],
): string {
  return `${JSON.stringify({ format: 1, peers, entryPoints }, null, 2)}\n`
}
