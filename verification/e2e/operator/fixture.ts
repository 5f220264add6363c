import { ApiProxy } from '../cluster/api-proxy/api-proxy.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { openOwnCluster } from '../cluster/own-cluster.ts'
import { installKinds, installOperator, operatorToken, RELEASE } from './install.ts'
import { OperatorProcess } from './operator-process.ts'
import { NamespaceReader } from './snapshot.ts'
import { suiteCluster } from './suite-cluster.ts'

/**
 * A namespace with the charts installed, and a proxy by which its operators reach the API server.
 */
export class Fixture {
  readonly cluster: Cluster
  readonly namespace: string
  readonly contents: NamespaceReader
  readonly proxy: ApiProxy
  readonly url: string
  readonly token: string

  readonly #others: Fixture[] = []
  #close: () => Promise<void>

  private constructor(
    cluster: Cluster,
    namespace: string,
    proxy: ApiProxy,
    { url, token }: { readonly url: string; readonly token: string },
  ) {
    this.cluster = cluster
    this.namespace = namespace
    this.contents = new NamespaceReader(cluster.api, namespace)
    this.proxy = proxy
    this.#close = () => cluster.stop()
    this.url = url
    this.token = token
  }

  /** In the user's own cluster, where there is one: `KUBECONFIG=… npm test -- FILE`. */
  static async createAnywhere(name: string): Promise<Fixture> {
    const kubeconfig = process.env['KUBECONFIG']
    if (kubeconfig === undefined) return Fixture.create(name)
    const { cluster, namespace, close } = await openOwnCluster(kubeconfig)
    try {
      await installKinds(cluster)
      const fixture = await Fixture.#in(cluster, namespace)
      // Its nodes may well run the chart's operators, which would take the lease.
      const words = ['scale', 'deployment', RELEASE, '--replicas=0', '--namespace', namespace]
      await cluster.mustRun('kubectl', words)
      const gone = [
        'wait',
        'pod',
        '--for=delete',
        '--selector=app.kubernetes.io/component=operator',
      ]
      await cluster.mustRun('kubectl', [...gone, '--namespace', namespace, '--timeout=120s'])
      fixture.#close = close
      return fixture
    } catch (error) {
      await close()
      throw error
    }
  }

  /** A namespace of that name in the cluster of the suite. */
  static async create(name: string): Promise<Fixture> {
    const cluster = await suiteCluster(name)
    try {
      return await Fixture.#in(cluster, name)
    } catch (error) {
      await cluster.stop()
      throw error
    }
  }

  static async #in(cluster: Cluster, namespace: string): Promise<Fixture> {
    // The chart's own pods run nowhere: nodes are fake. The operators of the tests are processes
    // beside the cluster.
    await installOperator(cluster, { namespace })
    const token = await operatorToken(cluster, namespace)
    const proxy = new ApiProxy(cluster.access)
    return new Fixture(cluster, namespace, proxy, { url: await proxy.listen(), token })
  }

  /**
   * Another namespace of the same cluster, with an installation of its own. It goes with this one.
   */
  async beside(namespace: string): Promise<Fixture> {
    const other = await Fixture.#in(this.cluster, namespace)
    this.#others.push(other)
    return other
  }

  /** @param url default: of the proxy */
  startOperator(
    environment: Readonly<Record<string, string>> = {},
    url = this.url,
  ): Promise<OperatorProcess> {
    const { namespace, token } = this
    return OperatorProcess.start(this.cluster, { namespace, url, token, environment })
  }

  /** As if the lease of a killed operator had run out: the next one need not wait for it. */
  async forgetLease(): Promise<void> {
    await this.cluster.api.ask({ method: 'DELETE', path: this.#leasePath })
  }

  /** Whether somebody has the lease, and it is not that operator. */
  async isLedByAnother({ name }: OperatorProcess): Promise<boolean> {
    const { body } = await this.cluster.api.ask({ path: this.#leasePath })
    const { spec } = body as { readonly spec?: { readonly holderIdentity?: string } }
    const holder = spec?.holderIdentity ?? ''
    return holder !== '' && !holder.startsWith(`${name}_`)
  }

  get #leasePath(): string {
    return `/apis/coordination.k8s.io/v1/namespaces/${this.namespace}/leases/${RELEASE}`
  }

  async stop(): Promise<void> {
    for (const { proxy } of this.#others) await proxy.close()
    await this.proxy.close()
    await this.#close()
  }
}
