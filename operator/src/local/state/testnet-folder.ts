import { createHash } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'

/** Absolute paths of the files of a local testnet. */
export interface TestnetFolder {
  readonly name: string
  readonly root: string
  /** The JSON file in which the supervisor stores the testnet's state. */
  readonly stateFile: string
  /** The file of the root secret, from which the owner's key and a dealer's keys are derived. */
  readonly secretFile: string
  /** The file of the secret from which the validators' admin and data tokens are derived. */
  readonly adminSecretFile: string
  /** The folder of the exported snapshots that the testnet began with, if any. */
  readonly originDirectory: string
  readonly supervisorLog: string
  readonly logs: string
  /** The file by which the supervisor describes the testnet to its RPC node. */
  readonly descriptionFile: string
  /** The folder of the RPC node's index. */
  readonly rpcNodeDirectory: string
  readonly rpcNodeLog: string
  /** The path of the Unix socket on which the supervisor takes commands. */
  readonly controlSocket: string
}

/** The paths of the testnet `name` below `home`. Nothing is created. */
export function testnetFolder(home: string, name: string): TestnetFolder {
  const root = resolve(home, name)
  return {
    name,
    root,
    stateFile: join(root, 'testnet.json'),
    secretFile: join(root, 'root.secret'),
    adminSecretFile: join(root, 'admin.secret'),
    originDirectory: join(root, 'origin'),
    supervisorLog: join(root, 'supervisor.log'),
    logs: join(root, 'logs'),
    descriptionFile: join(root, 'rpc-node.json'),
    rpcNodeDirectory: join(root, 'rpc-node'),
    rpcNodeLog: join(root, 'logs', 'rpc-node.log'),
    controlSocket: socketPath(root),
  }
}

/** The longest path of a Unix socket that all systems allow, in bytes. */
const SOCKET_BYTES_MAX = 103

function socketPath(root: string): string {
  const inside = join(root, 'control.sock')
  if (Buffer.byteLength(inside) <= SOCKET_BYTES_MAX) return inside
  const name = createHash('sha256').update(root).digest('hex').slice(0, 16)
  return join(tmpdir(), `shardnet-${name}.sock`)
}

/** Lists the names of all testnets that have a folder below `home`, sorted. */
export function listLocalTestnetNames(home: string): readonly string[] {
  if (!existsSync(home)) return []
  return readdirSync(home, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(home, entry.name, 'testnet.json')))
    .map((entry) => entry.name)
    .toSorted()
}

/** Folder of the run of a `spec.program`. It lies below a name that no testnet can have. */
export function programRunFolder(home: string, name: string): string {
  return join(home, '.programs', name)
}

/** Folder of one generation of the network: its genesis, address book and validators. */
export function generationFolder(
  folder: TestnetFolder,
  network: Pick<NetworkPlan, 'generation'>,
): string {
  return join(folder.root, `generation-${network.generation}`)
}

/** The paths of the files that all validators of a generation share. */
export function generationFiles(folder: TestnetFolder, network: Pick<NetworkPlan, 'generation'>) {
  const root = generationFolder(folder, network)
  return {
    genesisFile: join(root, 'genesis.json'),
    ceremonyFile: join(root, 'ceremony.json'),
    peersFile: join(root, 'peers.json'),
    predecessorFile: join(root, 'predecessor.json'),
  }
}

/**
 * The path of a network's table of funded accounts. The generations of a testnet differ only in the
 * number of shards for which accounts were funded.
 */
export function accountTableFile(
  folder: TestnetFolder,
  { accounts, shards }: Pick<NetworkPlan, 'accounts' | 'shards'>,
): string {
  return join(folder.root, 'accounts', `for-${accounts.shards ?? shards}-shards.bin`)
}

/** The paths of one validator's configuration, keys, data folder and log. */
export function validatorFiles(
  folder: TestnetFolder,
  generation: number,
  shard: number,
  validator: number,
) {
  const root = join(
    folder.root,
    `generation-${generation}`,
    `shard-${shard}`,
    `validator-${validator}`,
  )
  const logName = `generation-${generation}-shard-${shard}-validator-${validator}.log`
  return {
    root,
    configFile: join(root, 'node.json'),
    keyFile: join(root, 'validator.key'),
    /**
     * The path of a validator's key file in a testnet without a dealer. It is on the validator's
     * disk, and is lost with it.
     */
    ownKeyFile: join(root, 'data', 'validator.key'),
    dataDirectory: join(root, 'data'),
    linkRulesFile: join(root, 'data', 'link-rules.json'),
    logFile: join(folder.logs, logName),
  }
}
