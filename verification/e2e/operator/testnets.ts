import { until } from '@shardnet/node/until'
import type { ApiAnswer, ApiClient } from '../cluster/api/api-client.ts'

/** One Testnet, by the API. */
export class TestnetHandle {
  readonly name: string
  readonly #api: ApiClient
  readonly #namespace: string
  readonly #path: string

  constructor(api: ApiClient, namespace: string, name: string) {
    this.name = name
    this.#api = api
    this.#namespace = namespace
    this.#path = `/apis/shardnet.dev/v1alpha1/namespaces/${namespace}/testnets/${name}`
  }

  /** Small enough to be true within seconds. */
  async apply(spec: Readonly<Record<string, unknown>> = {}): Promise<void> {
    await this.#api.apply(this.#path, testnet(this.name, spec), 'user')
  }

  read(): Promise<ApiAnswer> {
    return this.#api.ask({ path: this.#path })
  }

  /** Of each of its validators' pods in this cluster. */
  async images(): Promise<readonly string[]> {
    const items = await this.#listed('/api/v1', 'pods', 'app.kubernetes.io/component=validator')
    return items.flatMap(({ spec }) => spec?.containers?.[0]?.image ?? [])
  }

  /** Names of its Shards in this cluster. */
  async shards(): Promise<readonly string[]> {
    const items = await this.#listed('/apis/shardnet.dev/v1alpha1', 'shards')
    return items.map(({ metadata }) => metadata.name)
  }

  async #listed(root: string, kind: string, ...labels: string[]): Promise<readonly Listed[]> {
    const selector = encodeURIComponent([`shardnet.dev/testnet=${this.name}`, ...labels].join())
    const path = `${root}/namespaces/${this.#namespace}/${kind}?labelSelector=${selector}`
    return this.#api.list<Listed>(path)
  }

  async remove(): Promise<void> {
    await this.#api.ask({ method: 'DELETE', path: this.#path })
  }

  /**
   * What `kubectl wait --for=condition=TYPE=STATUS` waits for, of the newest generation; and for a
   * reason, if given.
   */
  async becomes(
    type: string,
    status: 'True' | 'False',
    maxMs: number,
    reason?: string,
  ): Promise<ConditionSeen> {
    let seen: TestnetSeen | null = null
    let found: ConditionSeen | undefined
    await until(
      `${type}=${status} of ${this.name}`,
      async () => {
        seen = (await this.read()).body as TestnetSeen
        found = seen.status?.conditions?.find((condition) => condition.type === type)
        const isNew = found?.observedGeneration === seen.metadata?.generation
        return isNew && found?.status === status && found.reason === (reason ?? found.reason)
      },
      { withinMs: maxMs, explain: () => JSON.stringify(seen?.status?.conditions ?? seen) },
    )
    return found as ConditionSeen
  }

  async isGone(maxMs: number): Promise<void> {
    let answer: ApiAnswer | null = null
    await until(
      `the end of ${this.name}`,
      async () => (answer = await this.read()).status === 404,
      { withinMs: maxMs, explain: () => JSON.stringify(answer?.body) },
    )
  }
}

interface Listed {
  readonly metadata: { readonly name: string }
  readonly spec?: { readonly containers?: readonly { readonly image: string }[] }
}

export interface ConditionSeen {
  readonly type: string
  readonly status: string
  readonly reason: string
  readonly message: string
  readonly observedGeneration: number
  readonly lastTransitionTime: string
}

interface TestnetSeen {
  readonly metadata?: { readonly generation: number }
  readonly status?: { readonly conditions?: readonly ConditionSeen[] }
}

function testnet(name: string, spec: Readonly<Record<string, unknown>>): object {
  return {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name },
    spec: {
      shards: 2,
      validatorsPerShard: 4,
      genesis: { seed: name, accountsPerShard: 10 },
      storage: { size: '1Gi', retention: 'Delete' },
      ...spec,
    },
  }
}
