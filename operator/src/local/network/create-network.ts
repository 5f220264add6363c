import { ENTRY_POINTS_MAX } from '@shardnet/client/rpc'
import {
  computeCeremonyId,
  createGenesis,
  draftGenesis,
  formatAddressBook,
  computeNetworkId,
  type NodeConfigInput,
  saveValidatorKeys,
  deriveShardSecret,
  computeTokenHashes,
  deriveValidatorKeys,
  writeFileDurably,
} from '@shardnet/node/config'
import type { Seat } from '@shardnet/protocol/wire'
import { existsSync, globSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import type { Alloc } from '../../api/evm.ts'
import { oneWayMs, regionOf, type Regions } from '../../api/regions.ts'
import { loadGenesisInputs } from '../../keys/genesis-inputs.ts'
import { computeDiskBytesMax } from '../../plan/network/disk-budget.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { saveGenesisFile } from './ceremony-driver.ts'
import { ensureAdminSecret, loadTokenSecrets } from '../state/admin-secret.ts'
import { LOCAL_HOST } from '../state/ports.ts'
import { ensureRootSecret, hasSecretOfOwnerKey } from '../state/root-secret.ts'
import {
  accountTableFile,
  generationFiles,
  generationFolder,
  type TestnetFolder,
  validatorFiles,
} from '../state/testnet-folder.ts'
import type { GenerationState, Origin, SetState } from '../state/testnet-state.ts'

/** The identity of a newly created generation: its network id and owner key. */
export interface CreatedNetwork {
  readonly networkId: string
  readonly ownerKey: string
  readonly ceremony?: string
}

interface CreationOptions {
  readonly origin: Origin | undefined
  readonly alloc: Alloc | undefined
  /** Gets the number of accounts whose keys are derived so far, unless they are cached. */
  readonly onAccounts?: (accounts: number) => void
}

/**
 * Creates the genesis, the account table and all validators' keys of one generation, with an
 * instance id of its own. Without a dealer it creates the table and the parameters of the ceremony.
 */
export async function createNetwork(
  folder: TestnetFolder,
  cacheFolder: string,
  network: NetworkPlan,
  { origin, alloc, onAccounts }: CreationOptions,
): Promise<CreatedNetwork> {
  const { table, stated } = await loadGenesisInputs(network, alloc, cacheFolder, onAccounts)
  await writeIfChanged(accountTableFile(folder, network), table.table)
  const options = {
    ...stated,
    ...(origin && { predecessor: origin.networkId, snapshots: origin.blocks }),
    rootSecret: await ensureRootSecret(folder.secretFile),
  }
  const { genesisFile, ceremonyFile } = generationFiles(folder, network)
  if (network.keys === 'Distributed') {
    const draft = draftGenesis(options)
    await saveGenesisFile(ceremonyFile, draft)
    const ceremony = 'The ceremony waits for the validators to start.'
    return {
      networkId: computeCeremonyId(draft),
      ownerKey: draft.ownerKey,
      ceremony,
    }
  }
  const { genesis, keys } = createGenesis(options)
  const saves = keys.flat().map((seat) => {
    const { keyFile } = validatorFiles(folder, network.generation, seat.shard, seat.validator)
    return saveValidatorKeys(keyFile, seat)
  })
  await Promise.all([...saves, saveGenesisFile(genesisFile, genesis)])
  return {
    networkId: computeNetworkId(genesis),
    ownerKey: genesis.ownerKey,
  }
}

/** Writes a network's table of accounts again, if it is missing or damaged. */
export async function restoreAccountTable(
  folder: TestnetFolder,
  cacheFolder: string,
  network: NetworkPlan,
): Promise<void> {
  const { table } = await loadGenesisInputs(network, undefined, cacheFolder)
  await writeIfChanged(accountTableFile(folder, network), table.table)
}

/**
 * Points the configurations of a removed generation at the testnet's own table of accounts. Those
 * of state format 1 have an absolute path, and the ports to write them anew are no longer known.
 */
export async function relinkAccountTable(
  folder: TestnetFolder,
  network: GenerationState['network'],
): Promise<void> {
  const cwd = generationFolder(folder, network)
  for (const name of globSync('shard-*/validator-*/node.json', { cwd })) {
    const file = join(cwd, name)
    const path = JSON.stringify(relative(dirname(file), accountTableFile(folder, network)))
    const text = await readFile(file, 'utf8')
    await writeText(file, text.replace(/(?<="accountsFile": )".*"/, path))
  }
}

/** Writes the configuration file of every validator of one shard of a local testnet. */
export async function writeValidatorConfigFiles(
  folder: TestnetFolder,
  { origin, regions }: Pick<GenerationState, 'regions'> & { readonly origin?: Origin | undefined },
  plan: ShardPlan,
  set: Pick<SetState, 'validators'>,
): Promise<void> {
  const { generation } = plan.network
  const hasDealer = plan.network.keys !== 'Distributed'
  await ensureAdminSecret(folder)
  const secrets = loadTokenSecrets(folder)
  const shared = generationFiles(folder, plan.network)
  const locateFirstState = (here: string) => {
    if (origin !== undefined) return { originDirectory: relative(here, folder.originDirectory) }
    if (plan.network.predecessor === undefined)
      return { accountsFile: relative(here, accountTableFile(folder, plan.network)) }
    return { predecessorFile: relative(here, shared.predecessorFile) }
  }
  await Promise.all(
    set.validators.map(async (seat) => {
      const files = validatorFiles(folder, generation, plan.shard, seat.validator)
      const here = dirname(files.configFile)
      const config: NodeConfigInput = {
        format: 1,
        shard: plan.shard,
        validator: seat.validator,
        dataDirectory: relative(here, files.dataDirectory),
        genesisFile: relative(here, shared.genesisFile),
        ...locateFirstState(here),
        ...(hasDealer ? {} : { ceremonyFile: relative(here, shared.ceremonyFile) }),
        keyFile: relative(here, hasDealer ? files.keyFile : files.ownKeyFile),
        peersFile: relative(here, shared.peersFile),
        listen: { p2p: `${LOCAL_HOST}:${seat.p2pPort}`, http: `${LOCAL_HOST}:${seat.httpPort}` },
        admin: {
          listen: `${LOCAL_HOST}:${seat.adminPort}`,
          tokenHashes: computeTokenHashes(secrets, { ...seat, generation, shard: plan.shard }),
        },
        linkDelays: regions && computeLinkDelays(regions, { ...seat, shard: plan.shard }),
        corsOrigins: plan.corsOrigins,
        diskBytesMax: computeDiskBytesMax(plan.storage.size, 'local'),
      }
      await writeText(files.configFile, `${JSON.stringify(config, null, 2)}\n`)
    }),
  )
}

function computeLinkDelays(regions: Regions, id: Seat): NodeConfigInput['linkDelays'] {
  const own = regionOf(regions, id)
  return { by: regions.by, oneWayMs: regions.names.map((_, to) => oneWayMs(regions, own, to)) }
}

/**
 * Writes the configuration and the dealer's key of a validator again, if they are missing. It never
 * touches the data folder: without its log a validator has no activation record, so it does not
 * vote in an epoch in which it may have voted. A dealer's key needs the root secret.
 */
export async function restoreValidatorFiles(
  folder: TestnetFolder,
  generation: Parameters<typeof writeValidatorConfigFiles>[1] & Pick<GenerationState, 'ownerKey'>,
  plan: ShardPlan,
  seat: SetState['validators'][number],
): Promise<void> {
  const { network, shard } = plan
  const { configFile, keyFile } = validatorFiles(folder, network.generation, shard, seat.validator)
  if (!existsSync(configFile))
    await writeValidatorConfigFiles(folder, generation, plan, { validators: [seat] })
  if (network.keys === 'Distributed' || existsSync(keyFile)) return
  if (!hasSecretOfOwnerKey(folder.secretFile, generation.ownerKey)) return
  const secret = deriveShardSecret(await ensureRootSecret(folder.secretFile), shard)
  await saveValidatorKeys(keyFile, deriveValidatorKeys(secret, shard, seat.validator))
}

/**
 * Writes a generation's address book, with the address of every validator, before any starts.
 * @param successor the successor's sets, some of whose validators become entry points for clients.
 */
export function writeAddressBook(
  folder: TestnetFolder,
  network: Pick<NetworkPlan, 'generation'>,
  sets: readonly SetState[],
  successor: readonly SetState[],
): Promise<void> {
  const peers = listValidators(sets).map(({ shard, validator, p2pPort, httpPort }) => {
    return { shard, validator, address: `${LOCAL_HOST}:${p2pPort}`, rpcPort: httpPort }
  })
  const entryPoints = listValidators(successor)
    .slice(0, ENTRY_POINTS_MAX)
    .map(({ httpPort }) => `${LOCAL_HOST}:${httpPort}`)
  return writeText(
    generationFiles(folder, network).peersFile,
    formatAddressBook(peers, entryPoints),
  )
}

/** Writes the address book in which a successor finds the RPC addresses of its predecessor. */
export function writePredecessorAddressBook(
  folder: TestnetFolder,
  successor: Pick<NetworkPlan, 'generation'>,
  sets: readonly SetState[],
): Promise<void> {
  const peers = listValidators(sets).map(({ shard, validator, httpPort }) => {
    return { shard, validator, address: `${LOCAL_HOST}:${httpPort}` }
  })
  return writeText(generationFiles(folder, successor).predecessorFile, formatAddressBook(peers))
}

function listValidators(sets: readonly SetState[]) {
  return sets.flatMap(({ object, validators }) =>
    validators.map((seat) => ({ ...seat, shard: object.spec.shard })),
  )
}

function writeText(file: string, text: string): Promise<void> {
  return writeIfChanged(file, new TextEncoder().encode(text))
}

async function writeIfChanged(file: string, bytes: Uint8Array): Promise<void> {
  if (existsSync(file) && (await readFile(file)).equals(bytes)) return
  await writeFileDurably(file, bytes)
}
