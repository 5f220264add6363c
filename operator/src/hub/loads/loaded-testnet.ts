import type { Successors } from '@shardnet/load-generator/pod'
import { servedDocument, servedStatus } from '../../api/cluster-object.ts'
import { TestnetStatus } from '../../api/testnet-status.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { httpHostOf, type LoadedNetwork } from '../../objects/load-job.ts'
import { addressBookOf, shardsOutOfReach } from '../../plan/network/address-book.ts'
import { obstacleToLoad } from '../../plan/loads/load-start.ts'
import type { LoadTestSnapshot } from '../../plan/loads/load-test-plan.ts'
import { networkPlanOf } from '../../plan/network/network-plan.ts'
import type { ObservedGeneration } from '../../plan/network/observed.ts'
import { hasSuspended } from '../../plan/network/shard-plan.ts'
import {
  cutRecordOf,
  partsFrom,
  recordedNetworks,
  shardsEverywhere,
  type TestnetSources,
} from '../clusters/hub-snapshot.ts'

/** A testnet as its load tests see it, from the cluster in which their generators run. */
export interface LoadedTestnet {
  readonly observed: NonNullable<LoadTestSnapshot['testnet']>
  /** The network that takes transactions; null where the object is no Testnet. */
  readonly serving: LoadedNetwork | null
  /**
   * The image of its Jobs: that of its validators in this cluster, whose formats they read. Null
   * where it names none and has no validator here; another cluster's registry may be out of reach.
   */
  readonly image: string | null
  /** The serving network with the generations before it and its successors, oldest first. */
  ledger(): readonly LoadedNetwork[]
  /** Its generations with the records of their cuts, oldest first. */
  cutRecords(): readonly Pick<ObservedGeneration, 'network' | 'cut'>[]
  /** The networks after a generation that inherit a ledger. */
  successorsAfter(generation: number): Successors
}

/** Reads a testnet and its Shards in all clusters from the informer caches. */
export function loadedTestnetOf(object: KubernetesObject, sources: TestnetSources): LoadedTestnet {
  const document = servedDocument(object)
  const desired = document?.kind === 'Testnet' ? document : null
  const status = servedStatus(TestnetStatus, object)
  const { generation = 0 } = status
  const shards = shardsEverywhere(object, sources)
  const networks = new Map(shards.map(({ plan: { network } }) => [network.generation, network]))
  const bookOf = (of: number) => addressBookOf(partsFrom(sources, of, shards), 'http')
  const successorsAfter = (after: number): Successors =>
    [...networks.values()]
      .sort((one, other) => one.generation - other.generation)
      .flatMap((network) => {
        const { predecessor, shards: count, validatorsPerShard } = network
        if (predecessor === undefined || network.generation <= after) return []
        const { local, exposedValidators } = bookOf(network.generation)
        return {
          predecessor: predecessor.networkId,
          shards: count,
          validatorsPerShard,
          httpHost: httpHostOf(network),
          book: { format: 1, local: [...local], exposedValidators: [...exposedValidators] },
        }
      })
  const found = networks.get(generation)
  const book = bookOf(generation)
  const downOf = (shard: number): number =>
    shards
      .filter(({ plan }) => plan.shard === shard && plan.network.generation === generation)
      .reduce(
        (sum, { plan, status }) => sum + plan.ordinals.count - (status.readyValidators ?? 0),
        0,
      )
  const { name, generation: revision = 0 } = object.metadata
  // While an empty network is made in its place, the one that serves is about to go.
  const hasStarted = shards.length > 0 && shards.every((each) => each.status.activated === true)
  const [pinned = null] = shards
    .filter(({ member }) => member.session === sources.session)
    .filter(({ plan }) => plan.network.generation === generation)
    .flatMap((each) => each.status.defaultImage ?? [])
  return {
    image: desired?.spec.image ?? pinned,
    observed: {
      obstacle: obstacleToLoad({ name, status, revision, hasStarted }, Date.now()),
      generation,
      isSuspended: desired?.spec.suspend === true && hasSuspended(shards),
      // Its Shards may reach the cache later than the status that names them.
      isInherited:
        found === undefined ? desired?.spec.reshard === 'Live' : found.predecessor !== undefined,
      isResharding: successorsAfter(generation).length > 0,
      outOfReach: desired === null ? [] : shardsOutOfReach(desired, book, downOf),
    },
    serving: desired && { network: found ?? networkPlanOf(desired, generation), book },
    ledger: () =>
      [...networks.values()]
        .filter((network) => network.generation <= generation || network.predecessor !== undefined)
        .sort((one, other) => one.generation - other.generation)
        .map((network) => ({ network, book: bookOf(network.generation) })),
    cutRecords: () =>
      recordedNetworks(object.metadata, sources.members.own.networks.configMaps)
        .map(([network, record]) => ({ network, cut: cutRecordOf(record) }))
        .sort((one, other) => one.network.generation - other.network.generation),
    successorsAfter,
  }
}
