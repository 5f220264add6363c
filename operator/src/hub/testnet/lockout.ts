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
/** The ranges of RFC 1918 and RFC 6598. */
const PRIVATE = buildAddressSet(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'])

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
  const { member, plan, pod, status } = target
  const { namespace = '' } = object.metadata
  const address = await fetchOwnAddress(member, namespace, pod)
  if (address === null || isOfProxy(address, status)) return { address: null }
  const policy = member.networks.networkPolicies.get(`${namespace}/${networkName(plan.network)}`)
  return buildAddressSet(readAdmittedRanges(policy)).check(address) ? undefined : { address }
}

/**
 * Whether an address cannot be the one from which the hub calls a shard, and so is that of a load
 * balancer or tunnel before the API server.
 */
function isOfProxy(address: string, { exposedValidators = [] }: FoundShard['status']): boolean {
  const isPublic = exposedValidators
    .map(({ address: own }) => own.replace(/:\d+$/, ''))
    .some((host) => isIPv4(host) && !PRIVATE.check(host))
  return address.startsWith('127.') || (isPublic && PRIVATE.check(address))
}

function buildAddressSet(ranges: readonly string[]): BlockList {
  const addresses = new BlockList()
  for (const [network = '', bits] of ranges.map((each) => each.split('/')))
    if (isIPv4(network)) addresses.addSubnet(network, Number(bits))
  return addresses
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
