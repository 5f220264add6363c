/**
 * Exposed validators admit the addresses of the clusters' machines, but a hub behind a NAT calls
 * from one that no node reports. When its RPC node cannot reach a validator in another cluster, the
 * hub asks that validator through the member's API server, whose proxy tells who called it.
 */
import { BlockList, isIPv4 } from 'node:net'
import { isApiError } from '../../client/api-error.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'
import { networkName, PORTS } from '../../objects/names.ts'
import { readAdmittedRanges } from '../../objects/network-policy.ts'
import type { Lockout } from '../../plan/status/status-snapshot.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'

const ANSWER_MS = 3_000

/** Whether another cluster's validators may be refusing the hub; undefined if they are not. */
export async function findLockout(
  { object, rpcReport, shards }: TestnetSnapshot,
  own: MemberCluster,
): Promise<Lockout | undefined> {
  const [target] = (rpcReport?.unreachable ?? []).flatMap(({ shard, validator }) =>
    shards
      .filter(({ member }) => member.session !== own.session && member.isReachable)
      .filter(({ plan }) => plan.network.generation === rpcReport?.serving && plan.shard === shard)
      .filter(
        ({ plan: { ordinals } }) =>
          validator >= ordinals.start && validator < ordinals.start + ordinals.count,
      )
      .filter(({ status }) => status.absentValidators?.includes(validator) !== true)
      .map(({ member, plan }) => ({ member, plan, pod: `${plan.name}-${validator}` })),
  )
  if (target === undefined) return undefined
  const { member, plan, pod } = target
  const { namespace = '' } = object.metadata
  const address = await fetchOwnAddress(member, namespace, pod)
  if (address === null) return { address }
  const policy = member.networks.networkPolicies.get(`${namespace}/${networkName(plan.network)}`)
  const admitted = new BlockList()
  for (const [network = '', bits] of readAdmittedRanges(policy).map((each) => each.split('/')))
    if (isIPv4(network)) admitted.addSubnet(network, Number(bits))
  return admitted.check(address) ? undefined : { address }
}

/** Null if the member does not let the hub ask, or the validator does not know the question. */
async function fetchOwnAddress({ session }: MemberCluster, namespace: string, pod: string) {
  const path = `${objectPath(RESOURCES.pods, { namespace, name: pod })}:${PORTS.http}/proxy/caller`
  try {
    const text = await session.client.text({
      verb: 'get',
      path,
      signal: AbortSignal.timeout(ANSWER_MS),
    })
    return isIPv4(text.trim()) ? text.trim() : null
  } catch (error) {
    if (isApiError(error)) return null
    throw error
  }
}
