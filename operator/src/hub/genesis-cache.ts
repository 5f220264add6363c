import type { NetworkGenesis } from '../objects/genesis-config-map.ts'
import type { NetworkPlan } from '../plan/network-plan.ts'
import { buildGenesisInWorker, instanceOf } from './genesis.ts'
import type { TestnetSnapshot } from './hub-snapshot.ts'
import type { MemberCluster } from './member-clusters.ts'
import { ensureRoot } from './root-secret.ts'

const CACHED_MAX = 4

/** Caches the most recently built geneses. Building one is deterministic but slow. */
export class GenesisCache {
  readonly #own: MemberCluster
  readonly #cacheFolder: string
  readonly #cached = new Map<string, NetworkGenesis>()

  /** @param cacheFolder where account tables are cached on disk */
  constructor(own: MemberCluster, cacheFolder: string) {
    this.#own = own
    this.#cacheFolder = cacheFolder
  }

  async of(network: NetworkPlan, snapshot: TestnetSnapshot): Promise<NetworkGenesis> {
    const key = keyOf(network, snapshot)
    const known = this.#cached.get(key)
    if (known !== undefined) return known
    const { secret } = await ensureRoot(this.#own.session.client, this.#own.writer, snapshot.object)
    const built = await buildGenesisInWorker({
      network,
      rootSecret: Buffer.from(secret.reveal()).toString('hex'),
      instance: instanceOf(snapshot.object.metadata.uid ?? '', network.generation),
      cacheFolder: this.#cacheFolder,
    })
    const [oldest] = this.#cached.keys()
    if (this.#cached.size >= CACHED_MAX && oldest !== undefined) this.#cached.delete(oldest)
    this.#cached.set(key, built)
    return built
  }

  forget(network: NetworkPlan, snapshot: TestnetSnapshot): void {
    this.#cached.delete(keyOf(network, snapshot))
  }
}

function keyOf(network: NetworkPlan, { object }: TestnetSnapshot): string {
  // With the plan: a generation that was never recorded may be planned anew under the same number.
  return `${object.metadata.uid}/${JSON.stringify(network)}`
}
