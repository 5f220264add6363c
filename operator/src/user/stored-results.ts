import { describeResultRefusal, type LoadResult, parseStoredResult } from '@shardnet/load-generator'
import { parseServedStatus } from '../api/cluster-object.ts'
import { LoadTestStatus } from '../api/testnet-status.ts'
import {
  decodeResultConfigMap,
  RESULTS,
  type StoredResult,
  readLoadResultMetadata,
} from '../objects/result-config-map.ts'
import { RESOURCES } from '../client/resource.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/** Lists the load test results that are stored in a namespace, oldest first. */
export async function listResults(cluster: UserCluster): Promise<readonly StoredResult[]> {
  const maps = await cluster.list(RESOURCES.configMaps, RESULTS)
  return maps
    .map(({ metadata }) => readLoadResultMetadata(metadata))
    .sort((one, other) => one.startedAt.localeCompare(other.startedAt))
}

/**
 * Resolves a name to a stored result: the result of that name, that of the LoadTest of that name,
 * or else the newest of the LoadTests that had this name or were generated from it. Without a name,
 * it is the newest of all.
 * @returns the result's name, or the reason why there is none.
 */
export async function findStoredLoadResult(
  cluster: UserCluster,
  name?: string,
): Promise<{ readonly name: string } | { readonly problem: string; readonly isKnown: boolean }> {
  const stored = await listResults(cluster)
  if (name === undefined)
    return stored.at(-1) ?? { problem: `no result in ${cluster.place}`, isKnown: false }
  if (stored.some((each) => each.name === name)) return { name }
  const loadTest = await cluster.find(RESOURCES.loadTests, name)
  // An earlier run of its name must not pass for this one.
  if (loadTest !== null) {
    const {
      result,
      verdict,
      message,
      state = 'not begun',
    } = parseServedStatus(LoadTestStatus, loadTest)
    if (result !== undefined) return { name: result }
    const why =
      verdict === undefined
        ? `has no result yet (${state})`
        : `left no result. ${verdict}: ${message}`
    return { problem: `LoadTest ${name} ${why}`, isKnown: true }
  }
  const newest = stored.findLast(({ loadTest: of, series }) => of === name || series === name)
  return newest ?? { problem: `no LoadTest or result ${name} in ${cluster.place}`, isKnown: false }
}

/**
 * Reads a load test's result from its ConfigMap.
 * @throws {ClusterError} when it is gone, or has a format that this version cannot read.
 */
export async function readResult(cluster: UserCluster, name: string): Promise<LoadResult> {
  const map = await cluster.find(RESOURCES.configMaps, name)
  if (map === null) throw new ClusterError(`The result ${name} is no longer in ${cluster.place}.`)
  const reading = parseStoredResult(decodeResultConfigMap(map))
  if (reading.kind === 'read') return reading.result
  throw new ClusterError(`The ConfigMap ${name}: ${describeResultRefusal(reading)}.`)
}

/** Deletes the ConfigMap of a stored load test result. */
export function removeResult(cluster: UserCluster, { name }: StoredResult): Promise<void> {
  return cluster.remove(RESOURCES.configMaps, name)
}
