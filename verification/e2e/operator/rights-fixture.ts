import type { ApiCall } from '../cluster/api-proxy/api-call.ts'
import { ApiProxy } from '../cluster/api-proxy/api-proxy.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { waitUntil } from '../cluster/process/wait-until.ts'
import { installOperator, NAMESPACE, operatorToken } from './install.ts'
import { OperatorProcess } from './operator-process.ts'
import {
  nameOfRight,
  type Right,
  rightsIn,
  rightsOfCall,
  type Rule,
  without,
} from './rights-seen.ts'
import { suiteCluster } from './suite-cluster.ts'

const ROLES = ['hub', 'member'] as const
const REVIEWS = '/apis/authorization.k8s.io/v1/subjectaccessreviews'
const TAKEN_MAX_MS = 30_000
export type RoleName = (typeof ROLES)[number]

/** A Role or ClusterRole that the chart made for an operator. */
export interface GrantedRole {
  readonly role: RoleName
  readonly path: string
  readonly rules: readonly Rule[]
}

/**
 * A hub and a member of one cluster, each with an installation, a service account and a proxy of
 * its own.
 */
export class RightsFixture {
  readonly cluster: Cluster
  readonly granted: readonly GrantedRole[]
  readonly #parts: ReadonlyMap<RoleName, Part>

  private constructor(
    cluster: Cluster,
    parts: ReadonlyMap<RoleName, Part>,
    granted: readonly GrantedRole[],
  ) {
    this.cluster = cluster
    this.granted = granted
    this.#parts = parts
  }

  static async create(): Promise<RightsFixture> {
    const cluster = await suiteCluster('rights')
    const parts = new Map<RoleName, Part>()
    const granted: GrantedRole[] = []
    for (const role of ROLES) {
      const release = releaseOf(role)
      const values = { role, gateways: true }
      await installOperator(cluster, { namespace: NAMESPACE, release, values })
      const token = await operatorToken(cluster, NAMESPACE, release)
      const part = new Part(new ApiProxy(cluster.access), token)
      await part.listen()
      parts.set(role, part)
      granted.push(...(await rolesOf(cluster, role)))
    }
    return new RightsFixture(cluster, parts, granted)
  }

  /** Rights that are used from now on are for this step of the scenario. */
  beginStep(step: number): void {
    for (const part of this.#parts.values()) part.step = step
  }

  part(role: RoleName): Part {
    const part = this.#parts.get(role)
    if (part === undefined) throw new RangeError(`no ${role}`)
    return part
  }

  /** Starts both, as if nobody had held their leases. */
  async startOperators(): Promise<void> {
    for (const [role, part] of this.#parts) await part.start(this.cluster, role)
  }

  async restart(role: RoleName): Promise<void> {
    await this.part(role).start(this.cluster, role)
  }

  async killOperators(): Promise<void> {
    for (const part of this.#parts.values()) await part.operator?.kill()
  }

  /** Resolves when the API server goes by it, which is a moment after it has the rules. */
  async take(grant: GrantedRole, right: Right): Promise<void> {
    await this.#setRules(grant.path, without(grant.rules, right))
    const what = `a ${grant.role} that may not ${nameOfRight(right)}`
    await waitUntil(what, TAKEN_MAX_MS, async () => !(await this.#may(grant.role, right)))
  }

  giveBack({ path, rules }: GrantedRole): Promise<void> {
    return this.#setRules(path, rules)
  }

  async #setRules(path: string, rules: readonly Rule[]): Promise<void> {
    await this.cluster.api.merge(path, { rules })
  }

  async #may(role: RoleName, { resource: name, verb }: Right): Promise<boolean> {
    const [group, resource, subresource] = name.split('/')
    const { status } = (await this.cluster.api.must({
      method: 'POST',
      path: REVIEWS,
      body: {
        apiVersion: 'authorization.k8s.io/v1',
        kind: 'SubjectAccessReview',
        spec: {
          user: `system:serviceaccount:${NAMESPACE}:${releaseOf(role)}`,
          resourceAttributes: { namespace: NAMESPACE, verb, group, resource, subresource },
        },
      },
    })) as { readonly status: { readonly allowed: boolean } }
    return status.allowed
  }

  async stop(): Promise<void> {
    for (const part of this.#parts.values()) await part.proxy.close()
    await this.cluster.stop()
  }
}

/** The hub or the member, with its granted and refused requests. */
export class Part {
  readonly proxy: ApiProxy
  /**
   * What was needed and granted, by name, and the step of the scenario in which it was asked for
   * first.
   */
  readonly used = new Map<string, number>()
  step = 0
  readonly refused: ApiCall[] = []
  operator: OperatorProcess | null = null
  readonly #token: string
  #url = ''

  constructor(proxy: ApiProxy, token: string) {
    this.proxy = proxy
    this.#token = token
    const steps = new WeakMap<ApiCall, number>()
    const use = (call: ApiCall, status: number): void => {
      for (const name of rightsOfCall(call, status).map(nameOfRight))
        if (!this.used.has(name)) this.used.set(name, steps.get(call) ?? this.step)
    }
    proxy.interference = {
      // What a request did is seen before its answer comes by here: the next step may be on by
      // then.
      onCall: (call) => {
        steps.set(call, this.step)
        return { kind: 'forward' }
      },
      onAnswered: (call, status) => {
        if (status === 403) this.refused.push(call)
        else use(call, status)
      },
    }
  }

  async listen(): Promise<void> {
    this.#url = await this.proxy.listen()
  }

  async start(cluster: Cluster, role: RoleName): Promise<void> {
    await this.operator?.kill()
    const lease = releaseOf(role)
    await cluster.api.ask({
      method: 'DELETE',
      path: `/apis/coordination.k8s.io/v1/namespaces/${NAMESPACE}/leases/${lease}`,
    })
    this.operator = await OperatorProcess.start(cluster, {
      name: role,
      namespace: NAMESPACE,
      token: this.#token,
      url: this.#url,
      environment: { SHARDNET_ROLE: role, SHARDNET_LEASE: lease },
    })
  }
}

function releaseOf(role: RoleName): string {
  return `shardnet-operator-${role}`
}

/** What the chart bound to its service account: in the namespace, and in the whole cluster. */
async function rolesOf(cluster: Cluster, role: RoleName): Promise<readonly GrantedRole[]> {
  const root = '/apis/rbac.authorization.k8s.io/v1'
  const folders = [`${root}/namespaces/${NAMESPACE}/roles`, `${root}/clusterroles`]
  const lists = await Promise.all(
    folders.map(async (folder) => {
      const path = `${folder}?labelSelector=app.kubernetes.io%2Finstance%3D${releaseOf(role)}`
      const items = await cluster.api.list<{
        readonly metadata: { readonly name: string }
        readonly rules: readonly Rule[]
      }>(path)
      return items.map(({ metadata, rules }) => ({
        role,
        path: `${folder}/${metadata.name}`,
        rules,
      }))
    }),
  )
  return lists.flat()
}

/** Every right of both, with the role that grants it. */
export function grantsOf(granted: readonly GrantedRole[]) {
  return granted.flatMap((grant) => rightsIn(grant.rules).map((right) => ({ grant, right })))
}
