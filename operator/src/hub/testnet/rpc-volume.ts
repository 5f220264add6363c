import type { V1Pod } from '@kubernetes/client-node'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import type { Wire } from '../../api/schema/wire.ts'
import type { TestnetStatus } from '../../api/testnet-status.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import { RESOURCES } from '../../client/resource.ts'
import { readClaimTemplates } from '../../objects/disk-claims.ts'
import { rpcNodeName } from '../../objects/names.ts'
import { readVolumeClaimState, planRecovery } from '../../plan/shard/recovery.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import type { HubInformers, TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'

/**
 * Evicts the RPC node's pod if its volume claim was deleted, so that its StatefulSet makes a new
 * one. Unlike a validator, this pod may be evicted at any time.
 * @throws ApiError
 */
export async function replaceLostRpcNodeVolume(
  set: KubernetesObject,
  claims: KindInformers,
  { session, writer }: MemberCluster,
): Promise<void> {
  const { namespace = '' } = set.metadata
  const name = `${set.metadata.name}-0`
  const claimName = formatClaimName(set)
  const readClaim = () => readVolumeClaimState(claims.get(`${namespace}/${claimName}`))
  if (readClaim() === 'there') return
  const query = { fieldSelector: `metadata.name=${name}` }
  const [pod] = await session.client.list(RESOURCES.pods, namespace, query)
  if (pod === undefined) return
  // A claim is made before its pod, but the cache may be older than both.
  await claims.refresh({ namespace, name: claimName })
  const onDisk = {
    name,
    uid: pod.metadata.uid ?? '',
    claim: readClaim(),
    isUnscheduled: (pod as Wire<V1Pod>).spec?.nodeName === undefined,
    isLeaving: pod.metadata.deletionTimestamp !== undefined,
    isVoting: false,
  }
  for (const { uid } of planRecovery([onDisk], 1, 1)) await writer.evict({ name, namespace, uid })
}

/**
 * Builds the fields `rpcVolume` and `rpcData` of a Testnet's status. Each keeps its last value
 * until there is a new one, and has none once the ledger is being removed.
 */
export function buildStatusRpcVolume(
  { object, before, rpcReport }: TestnetSnapshot,
  plan: Plan,
  { rpcSets, rpcClaims }: HubInformers,
): Pick<TestnetStatus, 'rpcVolume' | 'rpcData'> {
  if (plan.ending !== null) return {}
  const { namespace = '', name } = object.metadata
  const set = rpcSets.get(`${namespace}/${rpcNodeName(name)}`)
  const claim = set && rpcClaims.get(`${namespace}/${formatClaimName(set)}`)
  const rpcVolume = claim?.metadata.uid ?? before.rpcVolume
  const rpcData = rpcReport?.data ?? before.rpcData
  return { ...(rpcVolume !== undefined && { rpcVolume }), ...(rpcData && { rpcData }) }
}

function formatClaimName(set: KubernetesObject): string {
  return `${readClaimTemplates(set)[0]?.metadata.name ?? ''}-${set.metadata.name}-0`
}
