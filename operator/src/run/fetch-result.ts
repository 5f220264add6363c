import { documentOf } from '../api/cluster-object.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { resultName, storedResultOf } from '../objects/result-config-map.ts'
import { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { defaultAccess } from '../client/cluster-access.ts'
import { isOwnedBy } from '../hub/load-pods.ts'
import { objectPath, type Resource, RESOURCES } from '../client/resource.ts'

/** What a cluster keeps of a load test. */
export interface FetchedResult {
  /** `result.json`; null when there is none. */
  readonly result: string | null
  readonly report: string | null
  /** Why there is none, in words. */
  readonly problem: string | null
}

/**
 * Reads the stored result of a LoadTest from the cluster of the current kubeconfig. A missing
 * LoadTest or result is reported in `problem`.
 * @throws {AccessError} without a usable kubeconfig.
 * @throws {ApiError} when a request fails.
 */
export async function fetchResult(namespace: string, name: string): Promise<FetchedResult> {
  const client = new ApiClient(defaultAccess())
  const loadTest = await find(client, RESOURCES.loadTests, namespace, name)
  if (loadTest === null || documentOf(loadTest)?.kind !== 'LoadTest') {
    const problem = `no LoadTest "${name}" in namespace "${namespace}"`
    return { result: null, report: null, problem }
  }
  const map = await find(client, RESOURCES.configMaps, namespace, resultName(name))
  if (map === null || !isOwnedBy(map, loadTest.metadata)) {
    return { result: null, report: null, problem: `LoadTest "${name}", which has no result yet` }
  }
  return { ...storedResultOf(map), problem: null }
}

type Found = KubernetesObject & { readonly binaryData?: Readonly<Record<string, string>> }

async function find(
  client: ApiClient,
  resource: Resource,
  namespace: string,
  name: string,
): Promise<Found | null> {
  try {
    const path = objectPath(resource, { namespace, name })
    return (await client.request({ verb: 'get', path })) as Found
  } catch (error) {
    if (isApiError(error, 404)) return null
    throw error
  }
}
