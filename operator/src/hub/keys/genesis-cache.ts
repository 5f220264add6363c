import { must } from '@shardnet/protocol/primitives'
import { RESOURCES } from '../../client/resource.ts'
import {
  countGenesisParts,
  NETWORK_ID_ANNOTATION,
  type NetworkGenesis,
  readPublishedGenesis,
} from '../../objects/genesis-config-map.ts'
import { LABEL } from '../../objects/labels.ts'
import { genesisCopyName, genesisName, deriveGenesisInstance } from '../../objects/names.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import { loadGenesisCopy } from './genesis-copy.ts'
import { buildGenesisInWorker } from './genesis.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { KeyCoordinators } from './key-coordinators.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { ensureRootKey } from './root-secret.ts'

const CACHED_MAX = 4

/** Caches the most recently built geneses. Building one is deterministic but slow. */
export class GenesisCache {
  readonly #own: MemberCluster
  readonly #cacheFolder: string
  readonly #keys: KeyCoordinators
  readonly #cached = new Map<string, NetworkGenesis>()

  /**
   * Creates the hub's cache of geneses.
   * @param cacheFolder where account tables are cached on disk
   */
  constructor(own: MemberCluster, cacheFolder: string, keys: KeyCoordinators) {
    this.#keys = keys
    this.#own = own
    this.#cacheFolder = cacheFolder
  }

  /**
   * The published or cached genesis of a network, or else a newly built one.
   * @throws RangeError if the genesis of a ceremony is lost, or another than the recorded one
   * results.
   */
  async get(network: NetworkPlan, snapshot: TestnetSnapshot): Promise<NetworkGenesis> {
    const published = this.#keys.findPublished(network, snapshot)
    const held = findCeremonyResult(network, snapshot)
    if (!published?.networkId && held !== undefined) return this.#restore(network, held, snapshot)
    if (published !== undefined) return published
    const key = genesisCacheKey(network, snapshot)
    const known = this.#cached.get(key)
    if (known !== undefined) return known
    if (network.setup !== undefined)
      return this.keep(await this.#fetch(network, snapshot), snapshot)
    const secret = await ensureRootKey(this.#own.session.client, this.#own.writer, snapshot)
    const built = await buildGenesisInWorker({
      network,
      alloc: snapshot.desired.spec.genesis.evm?.alloc,
      rootSecret: Buffer.from(secret.reveal()).toString('hex'),
      instance: deriveGenesisInstance(snapshot.identity, network.generation),
      cacheFolder: this.#cacheFolder,
    })
    const recorded = snapshot.records.get(network.generation)?.annotations?.[NETWORK_ID_ANNOTATION]
    if (recorded !== undefined && recorded !== built.networkId) {
      throw new RangeError(
        `the genesis of generation ${network.generation} cannot be built again, because the root Secret or spec.genesis is not the one that it was made with`,
      )
    }
    return this.keep(built, snapshot)
  }

  /** Reads a ceremony's genesis from its copy, unless that is of another network. */
  async #restore(network: NetworkPlan, networkId: string, { object }: TestnetSnapshot) {
    const copy = await loadGenesisCopy(this.#own, network, object.metadata.namespace ?? '')
    if (copy?.networkId === networkId) return copy
    throw new RangeError(
      `the ConfigMap ${genesisName(network, 0)} was deleted, and so was its copy in the Secret ${genesisCopyName(network)}: without a dealer it has to be restored from a backup`,
    )
  }

  /** Puts a genesis, or the files of a program's setup, into the cache. */
  keep(built: NetworkGenesis, snapshot: TestnetSnapshot): NetworkGenesis {
    const [oldest] = this.#cached.keys()
    if (this.#cached.size >= CACHED_MAX && oldest !== undefined) this.#cached.delete(oldest)
    this.#cached.set(genesisCacheKey(built.network, snapshot), built)
    return built
  }

  /**
   * Reads the files of a program's setup, which cannot be made again, from the hub's ConfigMaps.
   */
  async #fetch(network: NetworkPlan, { object }: TestnetSnapshot): Promise<NetworkGenesis> {
    const labelSelector = `${LABEL.testnet}=${network.testnet},${LABEL.generation}=${network.generation},${LABEL.part}=genesis`
    const { namespace = '' } = object.metadata
    const maps = await this.#own.session.client.list(RESOURCES.configMaps, namespace, {
      labelSelector,
    })
    const parts = Array.from({ length: countGenesisParts(network) }, (_, part) => {
      const name = genesisName(network, part)
      const map = maps.find(({ metadata }) => metadata.name === name)
      const found = map && readPublishedGenesis(map, network)
      if (found) return found
      throw new RangeError(
        `the ConfigMap ${name} with files of the setup was deleted, and has to be restored from a backup`,
      )
    })
    const genesis = Buffer.concat(parts.map((part) => part.genesis))
    return { ...must(parts[0], 'a genesis has a first part'), genesis }
  }

  forget(network: NetworkPlan, snapshot: TestnetSnapshot): void {
    this.#cached.delete(genesisCacheKey(network, snapshot))
  }
}

/** Finds the network id that a generation's ceremony has given its Shards, if it held one. */
function findCeremonyResult({ keys, generation }: NetworkPlan, { shards }: TestnetSnapshot) {
  const own = shards.filter(({ spec }) => spec.network.generation === generation)
  return keys && own.flatMap(({ spec }) => spec.networkId ?? [])[0]
}

function genesisCacheKey(network: NetworkPlan, { object }: TestnetSnapshot): string {
  // The key includes the plan: a generation that was never recorded may be planned anew under the
  // same number.
  return `${object.metadata.uid}/${JSON.stringify(network)}`
}
