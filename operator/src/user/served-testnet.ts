/** Reads and edits a Testnet for a user's command, and reads its Shards, pods and Faults. */

import type { V1Pod } from '@kubernetes/client-node'
import { isDeepStrictEqual } from 'node:util'
import {
  listObjectProblems,
  parseServedDocument,
  parseServedStatus,
} from '../api/cluster-object.ts'
import type { FaultPlan } from '../api/fault.ts'
import { FaultStatus } from '../api/fault-status.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import type { Wire } from '../api/schema/wire.ts'
import { ShardStatus, TestnetStatus } from '../api/testnet-status.ts'
import type { Testnet } from '../api/testnet.ts'
import { isApiError } from '../client/api-error.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'
import { isObject } from '../common/is-object.ts'
import { COMPONENT, LABEL } from '../objects/labels.ts'
import { isStatusStale, markStatusIfStale } from '../plan/status/staleness.ts'
import { explainApiRefusal, noSuchTestnetError, listTestnetNames } from './cluster-load.ts'
import { explainMissingOperator } from './operator-search.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/** A Testnet in a cluster, with the status that its operator has reported. */
export interface ServedTestnet {
  readonly document: Testnet
  readonly status: TestnetStatus
  /**
   * The generation and size of a Testnet's serving network, or else of the one that its spec asks
   * for.
   */
  readonly network: {
    readonly generation: number
    readonly shards: number
    readonly validatorsPerShard: number
  }
  /** Whether the Testnet's status is about its present `spec`. */
  readonly isSeen: boolean
  /** Whether the Testnet's operator has stopped observing it. The status then says so. */
  readonly isStale: boolean
}

/** A Shard of a cluster: the part of one shard that runs in one cluster. */
export interface ServedShard {
  readonly name: string
  readonly status: ShardStatus
  /**
   * Whether the Shard's operator has stopped observing it, so that its status may no longer be
   * true.
   */
  readonly isStale: boolean
}

/**
 * Reads a Testnet; null if there is none, as in a cluster that is only a member.
 * @throws {ClusterError} if no operator has ever seen it, or this version cannot read it.
 */
export async function findTestnet(
  cluster: UserCluster,
  name: string,
): Promise<ServedTestnet | null> {
  const object = await cluster.find(RESOURCES.testnets, name)
  if (object === null) return null
  const what = `Testnet ${name} in ${cluster.place}`
  if (object['status'] === undefined)
    throw new ClusterError(`No operator has seen ${what}. ${await explainMissingOperator(cluster)}`)
  const document = parseServedDocument(object)
  if (document?.kind !== 'Testnet')
    throw new ClusterError(
      `This version cannot read ${what}: ${listObjectProblems(object).join('; ')}`,
    )
  const status = markStatusIfStale(parseServedStatus(TestnetStatus, object), Date.now())
  const { generation = 1, shards, validators } = status
  const network =
    shards && validators
      ? { generation, shards, validatorsPerShard: validators / shards }
      : {
          generation,
          shards: document.spec.shards,
          validatorsPerShard: document.spec.validatorsPerShard,
        }
  const isSeen = status.observedGeneration === object.metadata.generation
  return { document, status, network, isSeen, isStale: isStatusStale(status, Date.now()) }
}

/**
 * Reads a Testnet that has to exist.
 * @throws {ClusterError} if there is none, or as `findTestnet` does.
 */
export async function readTestnet(cluster: UserCluster, name: string): Promise<ServedTestnet> {
  const found = await findTestnet(cluster, name)
  if (found === null) throw noSuchTestnetError(cluster, name, await listTestnetNames(cluster))
  return found
}

/** The Shards of a testnet in this cluster, by generation and shard. */
export async function listShards(cluster: UserCluster, name: string): Promise<ServedShard[]> {
  const objects = await cluster
    .listWhole(RESOURCES.shards, `${LABEL.testnet}=${name}`)
    .catch((error: unknown) => {
      throw explainApiRefusal(cluster, 'Shard', error)
    })
  return objects
    .map((each) => ({ name: each.metadata.name, status: parseServedStatus(ShardStatus, each) }))
    .map((each) => ({ ...each, isStale: isStatusStale(each.status, Date.now()) }))
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
}

/**
 * Writes the fields in which `after` differs from `before`, and leaves all others to their owners.
 * @throws {ClusterError} when the change is refused.
 */
export async function editTestnet(cluster: UserCluster, before: Testnet, after: Testnet) {
  const body = { spec: buildMergePatch(before.spec, after.spec) }
  await cluster.patch(RESOURCES.testnets, after.metadata.name, body).catch((error: unknown) => {
    throw explainApiRefusal(cluster, 'Testnet', error)
  })
}

/** The JSON merge patch (RFC 7386) from one value to another. */
function buildMergePatch(before: unknown, after: unknown): unknown {
  if (!isObject(before) || !isObject(after)) return after ?? null
  return Object.fromEntries(
    Object.keys({ ...before, ...after })
      .filter((key) => !isDeepStrictEqual(before[key], after[key]))
      .map((key) => [key, buildMergePatch(before[key], after[key])]),
  )
}

/**
 * Lists the Clusters other than this one that run validators of a testnet. A cluster's own name is
 * known only from its Shards, so it is listed too if the user may not read those.
 */
export async function listOtherClusters(
  cluster: UserCluster,
  name: string,
  { clusters = [] }: TestnetStatus,
): Promise<readonly string[]> {
  const names = clusters.flatMap((each) => each.name || [])
  if (names.length === 0) return []
  const shards = await cluster
    .listWhole(RESOURCES.shards, `${LABEL.testnet}=${name}`)
    .catch((error: unknown) => {
      if (isApiError(error, 403)) return []
      throw error
    })
  const own = new Set(shards.map(({ spec }) => (isObject(spec) ? spec['cluster'] : undefined)))
  return names.filter((each) => !own.has(each))
}

/**
 * The pods of a testnet's validators in this cluster.
 * @throws {ClusterError} if there is none, with where to look instead.
 */
export async function listValidatorPods(cluster: UserCluster, name: string) {
  const selector = `${LABEL.testnet}=${name},app.kubernetes.io/component=${COMPONENT.validator}`
  const pods: readonly (KubernetesObject & Wire<V1Pod>)[] = await cluster.listWhole(
    RESOURCES.pods,
    selector,
  )
  if (pods.length > 0)
    return pods.map(({ metadata, status }) => ({
      name: metadata.name,
      isReady: status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True',
    }))
  const { status } = await readTestnet(cluster, name)
  const names = (await listOtherClusters(cluster, name, status)).join(', ')
  const advice = names && ` The testnet is in ${names}: select one of these with --context.`
  throw new ClusterError(`No validator of testnet ${name} has a pod in ${cluster.place}.${advice}`)
}

/**
 * Returns a reader of a pod's log. Its first call gives the last `lines` lines, and each later one
 * the lines written since. A pod that has not started, or is gone, has none.
 */
export function createPodLogReader(cluster: UserCluster, name: string, lines: number) {
  const path = `${objectPath(RESOURCES.pods, { namespace: cluster.namespace, name })}/log`
  // The kubelet stamps each line with a time of fixed width, so stamps compare as text.
  const readTimestamp = (line: string) => line.slice(0, line.indexOf(' '))
  let last = ''
  return async (): Promise<readonly string[]> => {
    const isFirst = last === ''
    // With no line to show, one is still read for its stamp. `sinceTime` has whole seconds.
    const range = isFirst
      ? { tailLines: String(Math.max(1, lines)) }
      : { sinceTime: last.replace(/\.\d+/, '') }
    const text = await cluster
      .text(path, { timestamps: 'true', ...range })
      .catch((error: unknown) => {
        if (isApiError(error, 400) || isApiError(error, 404)) return ''
        throw error
      })
    const fresh = text.split('\n').filter((line) => readTimestamp(line) > last)
    last = readTimestamp(fresh.at(-1) ?? `${last} `)
    return isFirst && lines === 0 ? [] : fresh.map((line) => line.slice(line.indexOf(' ') + 1))
  }
}

/** A Fault in a cluster, with the status that its operator has reported. */
export interface ServedFault {
  readonly name: string
  readonly plan: FaultPlan
  /** When it was created, in Unix milliseconds. */
  readonly createdMs: number
  readonly status: FaultStatus
}

/** The Faults of a testnet, oldest first. */
export async function listFaults(cluster: UserCluster, name: string): Promise<ServedFault[]> {
  const objects = await cluster.listWhole(RESOURCES.faults, '')
  return objects
    .flatMap((object) => {
      const document = parseServedDocument(object)
      if (document?.kind !== 'Fault') return []
      const { testnet, ...plan } = document.spec
      const createdMs = Date.parse(object.metadata.creationTimestamp ?? '')
      const status = parseServedStatus(FaultStatus, object)
      return testnet === name ? { name: object.metadata.name, plan, createdMs, status } : []
    })
    .toSorted((a, b) => a.createdMs - b.createdMs)
}

/** Deletes a Fault, which the operator then undoes. */
export function deleteFault(cluster: UserCluster, name: string): Promise<void> {
  return cluster.remove(RESOURCES.faults, name)
}
