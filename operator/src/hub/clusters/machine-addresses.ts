import type { V1EndpointSlice, V1Node } from '@kubernetes/client-node'
import { isIPv4 } from 'node:net'
import type { Wire } from '../../api/schema/wire.ts'
import type { ApiClient } from '../../client/api-client.ts'
import { isApiError } from '../../client/api-error.ts'
import type { ClusterSession } from '../../client/cluster-session.ts'
import { collectionPath, RESOURCES } from '../../client/resource.ts'
import type { MemberCluster } from './member-clusters.ts'

/**
 * The interval between two listings of a cluster's nodes. A new machine takes longer than this to
 * pull the image.
 */
const LIST_EVERY_MS = 20_000

/** Calico's annotations of a node, with the address from which it calls pods on other nodes. */
const TUNNEL_ANNOTATIONS = ['IPIPTunnel', 'VXLANTunnel', 'WireguardInterface'].map(
  (kind) => `projectcalico.org/IPv4${kind}Addr`,
)

/** The IPv4 ranges from which a cluster calls, such as `203.0.113.7/32`. */
export interface ClusterRanges {
  /** Its machines' public addresses. */
  readonly outer: readonly string[]
  /** What its machines, its pods and its API servers have within their own network. */
  readonly inner: readonly string[]
  /** Whether each machine has a public address, at which other clusters then call it. */
  readonly isPublic: boolean
}

/** The ranges of a cluster that hides its nodes. */
export const NO_RANGES: ClusterRanges = { outer: [], inner: [], isPublic: true }

/**
 * The addresses from which each cluster calls exposed validators. They are listed and not watched,
 * because nodes change their status all the time.
 */
export class MachineAddresses {
  readonly #known = new WeakMap<ClusterSession, { atMs: number; ranges: ClusterRanges }>()

  /**
   * Lists a cluster's addresses. For an unreachable cluster it returns the last list, or null if
   * there is none.
   * @throws {ApiError} if the hub may not list nodes there.
   */
  async list(member: MemberCluster | null): Promise<ClusterRanges | null> {
    if (member === null) return null
    const known = this.#known.get(member.session)
    const atMs = performance.now()
    if (!member.isReachable || (known !== undefined && atMs - known.atMs < LIST_EVERY_MS))
      return known?.ranges ?? null
    const { client } = member.session
    const { items } = (await client.request({
      verb: 'list',
      path: collectionPath(RESOURCES.nodes, null),
      query: { resourceVersion: '0' },
    })) as { readonly items: readonly Wire<V1Node>[] }
    const ranges = {
      outer: keepIPv4Ranges(items.flatMap((node) => listAddresses(node, 'ExternalIP'))),
      inner: keepIPv4Ranges([...items.flatMap(listInner), ...(await fetchApiServers(client))]),
      isPublic: items.every((node) => listAddresses(node, 'ExternalIP').length > 0),
    }
    this.#known.set(member.session, { atMs, ranges })
    return ranges
  }
}

/**
 * The ranges of `caller` that another cluster admits. Calls to a public address come from a public
 * one, and there the caller's inner addresses may belong to strangers.
 */
export function listRangesSeenBy(called: ClusterRanges | null, caller: ClusterRanges) {
  const isApart = called !== caller && called?.isPublic !== false
  return isApart ? caller.outer : [...caller.outer, ...caller.inner]
}

function listAddresses({ status }: Wire<V1Node>, wanted: string): readonly string[] {
  return (status?.addresses ?? []).flatMap(({ type, address }) => (type === wanted ? address : []))
}

function listInner(node: Wire<V1Node>): readonly string[] {
  return [
    ...listAddresses(node, 'InternalIP'),
    ...(node.spec?.podCIDRs ?? []),
    ...TUNNEL_ANNOTATIONS.flatMap((key) => node.metadata?.annotations?.[key] ?? []),
  ]
}

/** EKS' API servers are no nodes, and their proxy calls pods from these addresses. */
async function fetchApiServers(client: ApiClient): Promise<readonly string[]> {
  const named = { namespace: 'default', name: 'kubernetes' }
  try {
    const slice = await client.find<Wire<V1EndpointSlice>>(RESOURCES.endpointSlices, named)
    return (slice?.endpoints ?? []).flatMap(({ addresses }) => addresses)
  } catch (error) {
    // The machines still have to be admitted under a role that lacks this right.
    if (isApiError(error, 403)) return []
    throw error
  }
}

function keepIPv4Ranges(texts: readonly string[]): readonly string[] {
  return texts.flatMap((text) => {
    const [address = '', bits = '32'] = text.split('/')
    return isIPv4(address) ? `${address}/${bits}` : []
  })
}
