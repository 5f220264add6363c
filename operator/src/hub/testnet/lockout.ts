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
import type { FoundShard, TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'

const ANSWER_MS = 3_000

/** Whether another cluster's validators may be refusing the hub; undefined if they are not. */
export async function findLockout(
  { object, rpcReport, shards }: TestnetSnapshot,
  own: MemberCluster,
): Promise<Lockout | undefined> {
  const remote = shards.filter(({ member }) => member.session !== own.session && member.isReachable)
  const [target] = remote.flatMap((shard) =>
    listMissedValidators(shard, rpcReport)
      .filter((validator) => shard.status.absentValidators?.includes(validator) !== true)
      .map((validator) => ({ ...shard, pod: `${shard.plan.name}-${validator}` })),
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

/** An RPC node that has reached no validator yet lacks the genesis, and so names none. */
function listMissedValidators({ plan, status }: FoundShard, report: TestnetSnapshot['rpcReport']) {
  const { start, count } = plan.ordinals
  const own = Array.from({ length: count }, (_, index) => start + index)
  if (report?.serving === null) return (status.readyValidators ?? 0) > 0 ? own : []
  if (report?.serving !== plan.network.generation) return []
  const missed = (report.unreachable ?? []).filter(({ shard }) => shard === plan.shard)
  return own.filter((validator) => missed.some((each) => each.validator === validator))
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
