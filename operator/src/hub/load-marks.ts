import type { LoadResult, ResultMark } from '@shardnet/load-generator'
import { statusOf } from '../api/cluster-object.ts'
import type { LoadTest } from '../api/load-test.ts'
import { FaultStatus } from '../api/testnet-status.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { faultName } from '../objects/load-faults.ts'
import { markOfFault } from '../plan/fault-mark.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'

/** What the faults of a load test did when, on the clock of its load. */
export async function marksOfFaults(
  client: ApiClient,
  { metadata: { namespace = '', name } }: KubernetesObject,
  { spec }: LoadTest,
  { startedAt }: LoadResult,
): Promise<ResultMark[]> {
  const marks = spec.faults.map(async (fault, index) => {
    const path = objectPath(RESOURCES.faults, { namespace, name: faultName(name, index) })
    try {
      const found = (await client.request({ verb: 'get', path })) as KubernetesObject
      return markOfFault(fault, statusOf(FaultStatus, found), Date.parse(startedAt))
    } catch (error) {
      if (isApiError(error, 404)) return null
      throw error
    }
  })
  return (await Promise.all(marks)).filter((mark) => mark !== null)
}
