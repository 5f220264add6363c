import type { Successors } from '@shardnet/load-generator/pod'
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import { TestnetStatus } from '../../api/testnet-status.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { httpHostPattern, type LoadedNetwork } from '../../objects/load-job.ts'
import { buildAddressBook, findUnreachableShards } from '../../plan/network/address-book.ts'
import { findLoadObstacle } from '../../plan/loads/load-start.ts'
import type { LoadTestSnapshot } from '../../plan/loads/load-test-plan.ts'
import { planFreshNetwork } from '../../plan/network/network-plan.ts'
import type { ObservedGeneration } from '../../plan/network/observed.ts'
import { hasSuspendedSet } from '../../plan/network/shard-plan.ts'
import {
  type FoundShard,
  readCutRecord,
  listGenerationShardParts,
  listRecordedNetworks,
  findShardsInAllClusters,
  type TestnetSources,
} from '../clusters/hub-snapshot.ts'

/** A testnet as its load tests see it, from the cluster in which their generators run. */
export interface LoadedTestnet {
  readonly observed: NonNullable<LoadTestSnapshot['testnet']>
  /** A testnet's network that takes transactions; null if its Testnet object is invalid. */
  readonly serving: LoadedNetwork | null
  /** The serving network with the generations before it and its successors, oldest first. */
  ledger(): readonly LoadedNetwork[]
  /** Lists the testnet's generations with the records of their cut checks, oldest first. */
  cutRecords(): readonly Pick<ObservedGeneration, 'network' | 'cut'>[]
  /** Lists the networks newer than a generation that inherit a ledger, oldest first. */
  listSuccessors(generation: number): Successors
}

/** Reads a testnet and its Shards in all clusters from the informer caches. */
export function observeLoadedTestnet(
  object: KubernetesObject,
  sources: TestnetSources,
): LoadedTestnet {
  const document = parseServedDocument(object)
  const desired = document?.kind === 'Testnet' ? document : null
  const status = parseServedStatus(TestnetStatus, object)
  const { generation = 0 } = status
  const shards = findShardsInAllClusters(object, sources)
  const networks = new Map(shards.map(({ plan: { network } }) => [network.generation, network]))
  const buildBook = (of: number) =>
    buildAddressBook(listGenerationShardParts(sources, of, shards), 'http')
  const listSuccessors = (after: number): Successors =>
    [...networks.values()]
      .sort((one, other) => one.generation - other.generation)
      .flatMap((network) => {
        const { predecessor, shards: count, validatorsPerShard } = network
        if (predecessor === undefined || network.generation <= after) return []
        const { local, exposedValidators } = buildBook(network.generation)
        return {
          predecessor: predecessor.networkId,
          shards: count,
          validatorsPerShard,
          httpHost: httpHostPattern(network),
          book: { format: 1, local: [...local], exposedValidators: [...exposedValidators] },
        }
      })
  const found = networks.get(generation)
  const book = buildBook(generation)
  const countUnready = (shard: number): number =>
    shards
      .filter(({ plan }) => plan.shard === shard && plan.network.generation === generation)
      .reduce(
        (sum, { plan, status }) => sum + plan.ordinals.count - (status.readyValidators ?? 0),
        0,
      )
  const { name, generation: revision = 0 } = object.metadata
  // While a new, empty network is created, the serving one is about to be removed.
  const hasStarted = shards.length > 0 && shards.every((each) => each.status.activated === true)
  return {
    observed: {
      obstacle: findLoadObstacle({ name, status, revision, hasStarted }, Date.now()),
      generation,
      isSuspended: desired?.spec.suspend === true && hasSuspendedSet(shards),
      // Its Shards may reach the cache later than the status that names them.
      isInherited:
        found === undefined ? desired?.spec.reshard === 'Live' : found.predecessor !== undefined,
      isResharding: listSuccessors(generation).length > 0,
      outOfReach: desired === null ? [] : findUnreachableShards(desired, book, countUnready),
    },
    serving: desired && {
      network: found ?? planFreshNetwork(desired, generation),
      book,
      program: desired.spec.program,
    },
    ledger: () =>
      [...networks.values()]
        .filter((network) => network.generation <= generation || network.predecessor !== undefined)
        .sort((one, other) => one.generation - other.generation)
        .map((network) => ({
          network,
          book: buildBook(network.generation),
          images: listRunningImages(shards, network.generation),
        })),
    cutRecords: () =>
      listRecordedNetworks(object.metadata, sources.members.own.networks.configMaps)
        .map(([network, record]) => ({ network, cut: readCutRecord(record) }))
        .sort((one, other) => one.network.generation - other.network.generation),
    listSuccessors,
  }
}

/** Lists the running image of each Shard of a generation; null if that is not certain. */
function listRunningImages(shards: readonly FoundShard[], generation: number) {
  return shards
    .filter(({ plan }) => plan.network.generation === generation)
    .map(({ object, plan, status }) => {
      const isCurrent = status.observedGeneration === object.metadata.generation
      const isRolledOut = status.revision !== undefined && (status.updatedValidators ?? 0) > 0
      return isCurrent && isRolledOut ? (plan.image ?? status.defaultImage ?? null) : null
    })
}
