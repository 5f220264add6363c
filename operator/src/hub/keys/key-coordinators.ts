import { readPublishedGenesis, type NetworkGenesis } from '../../objects/genesis-config-map.ts'
import { objectKey } from '../../api/kubernetes-object.ts'
import { genesisName } from '../../objects/names.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import type { Attempts } from '../clusters/attempts.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import { KeyCoordinator, type KeyCoordinatorOptions } from './key-coordinator.ts'

/** One {@link KeyCoordinator} for each living generation without a dealer. */
export class KeyCoordinators {
  readonly #options: KeyCoordinatorOptions
  /**
   * The coordinators of ceremonies and key registrations, by the key of their testnet, and then by
   * its UID and generation.
   */
  readonly #testnets = new Map<string, ReadonlyMap<string, KeyCoordinator>>()

  constructor(options: KeyCoordinatorOptions) {
    this.#options = options
  }

  /**
   * Updates the coordinators of ceremonies and key registrations from a testnet's observed state,
   * and returns that state with the reason why each ceremony waits.
   */
  observe(snapshot: TestnetSnapshot): TestnetSnapshot {
    const { object, hub } = snapshot
    const living = new Map<string, KeyCoordinator>()
    const generations = hub.observed.generations.map((each) => {
      const coordinator = each.isEnding === true ? undefined : this.#update(each.network, snapshot)
      if (coordinator === undefined) return each
      living.set(coordinatorKey(each.network, snapshot), coordinator)
      return { ...each, ceremony: each.ceremony && (coordinator.waitsFor ?? each.ceremony) }
    })
    this.#testnets.set(objectKey(object), living)
    return { ...snapshot, hub: { ...hub, observed: { ...hub.observed, generations } } }
  }

  /**
   * Advances all coordinators of a testnet's ceremonies and key registrations. Returns the
   * milliseconds until the next call is due.
   */
  async advance(snapshot: TestnetSnapshot, plan: Plan, attempts: Attempts): Promise<number> {
    let dueMs = Number.POSITIVE_INFINITY
    if (plan.ending !== null || snapshot.desired.spec.paused) return dueMs
    for (const coordinator of this.#listCoordinators(snapshot)) {
      if (!snapshot.records.has(coordinator.published.network.generation)) continue
      await attempts.run(null, () => coordinator.keepCopy(snapshot))
      if (plan.isSuspended) continue
      await attempts.run(null, async () => {
        dueMs = Math.min(dueMs, coordinator.advance(snapshot))
      })
    }
    return dueMs
  }

  findProblem(snapshot: TestnetSnapshot): Cause | undefined {
    return this.#listCoordinators(snapshot).flatMap(({ problem }) => problem ?? [])[0]
  }

  /** Returns the content of a generation's genesis ConfigMap as this process last saw it. */
  findPublished(network: NetworkPlan, snapshot: TestnetSnapshot): NetworkGenesis | undefined {
    return this.#find(network, snapshot)?.published
  }

  forget(key: string): void {
    this.#testnets.delete(key)
  }

  #update(network: NetworkPlan, snapshot: TestnetSnapshot): KeyCoordinator | undefined {
    if (network.keys === undefined) return undefined
    const { namespace = '' } = snapshot.object.metadata
    const map = this.#options.own.networks.configMaps.get(`${namespace}/${genesisName(network, 0)}`)
    const published =
      snapshot.records.has(network.generation) && map && readPublishedGenesis(map, network)
    const known = this.#find(network, snapshot)
    if (!published) return known
    if (known !== undefined) known.published = published
    return known ?? new KeyCoordinator(published, this.#options)
  }

  #find(network: NetworkPlan, snapshot: TestnetSnapshot): KeyCoordinator | undefined {
    return this.#testnets.get(objectKey(snapshot.object))?.get(coordinatorKey(network, snapshot))
  }

  #listCoordinators({ object }: TestnetSnapshot): readonly KeyCoordinator[] {
    return [...(this.#testnets.get(objectKey(object))?.values() ?? [])]
  }
}

function coordinatorKey({ generation }: NetworkPlan, { object }: TestnetSnapshot): string {
  return `${object.metadata.uid}/${generation}`
}
