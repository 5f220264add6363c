import { until } from '@shardnet/node/until'
import type { Cluster } from '../cluster/cluster.ts'

const MAX_MS = 120_000

interface FoundFault {
  readonly status?: {
    readonly state?: string
    readonly conditions?: readonly { readonly message: string }[]
  }
}

/** A Fault of the testnet `demo`, as its user sees it in the hub and in members. */
export class FaultHandle {
  readonly #hub: Cluster
  readonly #name: string
  readonly #path: string

  constructor(hub: Cluster, namespace: string, name: string) {
    this.#hub = hub
    this.#name = name
    this.#path = `/apis/shardnet.dev/v1alpha1/namespaces/${namespace}/faults/${name}`
  }

  async create(spec: object): Promise<void> {
    const kind = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Fault' }
    const object = { ...kind, metadata: { name: this.#name }, spec: { testnet: 'demo', ...spec } }
    await this.#hub.api.apply(this.#path, object, 'user')
  }

  /** Waits until its state and message, as `STATE: MESSAGE`, match. */
  async says(pattern: RegExp): Promise<void> {
    let said = ''
    const matches = async (): Promise<boolean> => {
      const { status } = (await this.#hub.api.must({ path: this.#path })) as FoundFault
      said = `${status?.state}: ${status?.conditions?.[0]?.message}`
      return pattern.test(said)
    }
    await until(`a Fault that says ${String(pattern)}`, matches, {
      withinMs: MAX_MS,
      explain: () => said,
    })
  }

  async isIn({ api }: Cluster): Promise<boolean> {
    return (await api.ask({ path: this.#path })).status === 200
  }

  async leaves(cluster: Cluster): Promise<void> {
    const what = `no Fault ${this.#name} in ${cluster.name}`
    await until(what, async () => !(await this.isIn(cluster)), { withinMs: MAX_MS })
  }

  async remove(): Promise<void> {
    await this.#hub.api.must({ method: 'DELETE', path: this.#path })
    await this.leaves(this.#hub)
  }
}
