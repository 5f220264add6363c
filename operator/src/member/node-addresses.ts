import type { V1Node } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { RESOURCES } from '../client/resource.ts'

/** The types of a node's addresses, the most public first. */
const ADDRESS_TYPES = ['ExternalIP', 'ExternalDNS', 'InternalIP'] as const
const ZONE_LABEL = 'topology.kubernetes.io/zone'
const ROUND_MS_MIN = 10_000
/**
 * The time per Kubernetes node between two reads of all nodes' addresses, so that a large cluster
 * gets ten requests a second on average.
 */
const ROUND_MS_PER_NODE = 100

/** The host and zone of a Kubernetes node. A node that is gone has neither. */
export interface NodeAddress {
  /** The host at which other clusters reach a Kubernetes node. */
  readonly host: string | undefined
  readonly zone: string | undefined
  readonly isGone: boolean
}

/**
 * A cache of the hosts and zones of this cluster's nodes. All Shards share it, and each node is
 * read at most once in each refresh interval.
 */
export class NodeAddresses {
  readonly #client: ApiClient
  readonly #nodes = new Map<string, Promise<NodeAddress>>()
  #roundStartMs = Number.NEGATIVE_INFINITY

  constructor(client: ApiClient) {
    this.#client = client
  }

  /** Milliseconds until the addresses of the cluster's nodes are read again. */
  get dueInMs(): number {
    const roundMs = Math.max(ROUND_MS_MIN, ROUND_MS_PER_NODE * this.#nodes.size)
    return this.#roundStartMs + roundMs - performance.now()
  }

  /**
   * Finds a node's host and zone.
   * @throws {ApiError} with status 403 if the operator may not read nodes.
   */
  find(name: string): Promise<NodeAddress> {
    if (this.dueInMs <= 0) {
      this.#nodes.clear()
      this.#roundStartMs = performance.now()
    }
    const node = this.#nodes.get(name) ?? this.#fetch(name)
    this.#nodes.set(name, node)
    return node
  }

  async #fetch(name: string): Promise<NodeAddress> {
    try {
      const node = await this.#client.find<Wire<V1Node>>(RESOURCES.nodes, { name })
      const addresses = node?.status?.addresses ?? []
      const [best] = ADDRESS_TYPES.flatMap((type) => addresses.filter((each) => each.type === type))
      const host = best?.address.includes(':') ? `[${best.address}]` : best?.address
      return {
        host,
        zone: node?.metadata?.labels?.[ZONE_LABEL] || undefined,
        isGone: node === null,
      }
    } catch (error) {
      // A refusal lasts, but another failure may be over at the next try.
      if (!isApiError(error, 403)) this.#nodes.delete(name)
      throw error
    }
  }
}
