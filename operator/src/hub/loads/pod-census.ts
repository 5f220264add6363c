import type { V1Node, V1Pod } from '@kubernetes/client-node'
import type { Wire } from '../../api/schema/wire.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type { Census, Machine, SeenPod } from '../../plan/loads/cluster-observation.ts'
import type { ApiClient } from '../../client/api-client.ts'
import { isApiError } from '../../client/api-error.ts'
import { collectionPath, RESOURCES } from '../../client/resource.ts'
import type { Eviction } from '../../plan/loads/generator-end.ts'
import { readValidatorEviction } from './pod-evictions.ts'

/**
 * The timeout of each API request for the validators' pods and nodes, which also delays a load
 * test's faults and result.
 */
const ANSWER_MS = 5_000
const PAGE = '100'
/** The reasons that a kubelet gives for a container that was gone when its machine came back. */
const MACHINE_REASONS = new Set(['Unknown', 'ContainerStatusUnknown'])

/** Reads the validators' pods of one cluster. Nodes are listed when one of them is new. */
export class PodCensus {
  readonly #client: ApiClient
  readonly #onRefused: (message: string) => void
  readonly #machines = new Map<string, Machine | null>()
  /** The node on which each validator's pod was last seen. */
  readonly #nodeOfPod = new Map<string, string>()

  constructor(client: ApiClient, onRefused: (message: string) => void) {
    this.#client = client
    this.#onRefused = onRefused
  }

  async take(
    namespace: string,
    network: Pick<NetworkPlan, 'testnet' | 'generation'>,
  ): Promise<Census> {
    try {
      const pods = new Map<string, SeenPod>()
      const nodes = new Set<string>()
      const evictions = new Map<string, Eviction>()
      const formerNodes = new Map(this.#nodeOfPod)
      const { testnet, generation } = network
      const selector = `${LABEL.testnet}=${testnet},${LABEL.generation}=${generation},app.kubernetes.io/component=${COMPONENT.validator}`
      for await (const pod of this.#pods(namespace, selector)) {
        const name = pod.metadata?.name ?? ''
        pods.set(name, seenPod(pod))
        const eviction = readValidatorEviction(pod)
        if (eviction !== null) evictions.set(name, eviction)
        if (pod.spec?.nodeName === undefined) continue
        nodes.add(pod.spec.nodeName)
        this.#nodeOfPod.set(name, pod.spec.nodeName)
      }
      if (!nodes.isSubsetOf(this.#machines)) await this.#listMachines(nodes)
      const machines = [...nodes].map((name) => this.#machines.get(name) ?? null)
      const version = await this.#get<{ readonly gitVersion?: string }>('/version')
      return { pods, evictions, formerNodes, machines, version: version?.gitVersion ?? null }
    } catch (error) {
      if (!isApiError(error)) throw error
      if (error.isForbidden) this.#onRefused(error.message)
      return { problem: error.message }
    }
  }

  /** Reads when and why the container of a testnet's RPC node last ended, in each of its pods. */
  async listRpcNodeEnds(namespace: string, testnet: string) {
    const selector = `${LABEL.testnet}=${testnet},app.kubernetes.io/component=${COMPONENT.rpc}`
    const pods = await Array.fromAsync(this.#pods(namespace, selector))
    return pods.flatMap((pod) => seenPod(pod, COMPONENT.rpc).lastEnd ?? [])
  }

  #pods(namespace: string, labelSelector: string): AsyncGenerator<Wire<V1Pod>> {
    return this.#list(collectionPath(RESOURCES.pods, namespace), { labelSelector })
  }

  async *#list<Item>(path: string, query: Record<string, string> = {}): AsyncGenerator<Item> {
    let next = ''
    do {
      const page = (await this.#client.request({
        verb: 'list',
        path,
        query: { ...query, limit: PAGE, ...(next === '' ? {} : { continue: next }) },
        signal: AbortSignal.timeout(ANSWER_MS),
      })) as { readonly items?: Item[]; readonly metadata?: { readonly continue?: string } }
      yield* page.items ?? []
      next = page.metadata?.continue ?? ''
    } while (next !== '')
  }

  /** Records the cluster's machines. A wanted one that is gone or may not be read is null. */
  async #listMachines(wanted: ReadonlySet<string>): Promise<void> {
    try {
      const nodes = this.#list<Wire<V1Node>>(collectionPath(RESOURCES.nodes, null))
      for await (const node of nodes)
        this.#machines.set(node.metadata?.name ?? '', machineOfNode(node))
    } catch (error) {
      if (!isApiError(error, 403)) throw error
      this.#onRefused(error.message)
    }
    for (const name of wanted.difference(this.#machines)) this.#machines.set(name, null)
  }

  /** Fetches the object at an API path; null if it does not exist or may not be read. */
  async #get<Found>(path: string): Promise<Found | null> {
    try {
      const signal = AbortSignal.timeout(ANSWER_MS)
      return (await this.#client.request({ verb: 'get', path, signal })) as Found
    } catch (error) {
      if (!isApiError(error, 403) && !isApiError(error, 404)) throw error
      return null
    }
  }
}

function seenPod({ metadata, status }: Wire<V1Pod>, main: string = COMPONENT.validator): SeenPod {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')
  // Other tools may add containers, and Kubernetes lists them by name.
  const container = status?.containerStatuses?.find(({ name }) => name === main)
  const ended = container?.state?.terminated ?? container?.lastState?.terminated
  const isLeaving = metadata?.deletionTimestamp !== undefined
  const isReady = ready?.status === 'True'
  const readCondition = (name: string) =>
    status?.conditions?.find(({ type }) => type === name)?.status
  // For a machine that has stopped answering, Kubernetes changes Ready and no other condition.
  const hasLostMachine = !isReady && readCondition('ContainersReady') === 'True'
  const isEvicted = readCondition('DisruptionTarget') === 'True' || status?.reason === 'Evicted'
  return {
    isDisplaced: isLeaving || isEvicted || hasLostMachine,
    createdMs: Date.parse(metadata?.creationTimestamp ?? ''),
    isReady: isReady && !isLeaving,
    changedMs: (isLeaving && isReady ? null : Date.parse(ready?.lastTransitionTime ?? '')) || null,
    lastEnd:
      ended?.finishedAt === undefined || isLeaving
        ? null
        : {
            atMs: Date.parse(ended.finishedAt) || 0,
            reason: `${ended.reason ?? 'no reason given'}, exit code ${ended.exitCode}`,
            isByMachine: isEvicted || MACHINE_REASONS.has(ended.reason ?? ''),
          },
    digest: /sha256:[0-9a-f]{64}/.exec(container?.imageID ?? '')?.[0] ?? null,
  }
}

function machineOfNode({ metadata, status }: Wire<V1Node>): Machine {
  const { labels = {} } = metadata ?? {}
  const { cpu = '?', memory = '?' } = status?.capacity ?? {}
  // Nodes of one type differ by a few pages of memory.
  const size = /^\d+Ki$/.test(memory)
    ? `${Math.round(Number.parseInt(memory, 10) / 2 ** 20)}Gi`
    : memory
  const type = labels['node.kubernetes.io/instance-type'] ?? 'node without an instance type'
  const text = `${type} (${cpu} CPUs, ${size}, ${status?.nodeInfo?.architecture ?? '?'})`
  return { text, region: labels['topology.kubernetes.io/region'] ?? null }
}
