import { unwrapped } from '@shardnet/cli/testing'
import { resolveProgramPath } from '@shardnet/node/config'
import { verdictExitCode, LoadResult } from '@shardnet/load-generator'
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isReady, type WithConditions } from '../../cluster/api/readiness.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { capture } from '../../cluster/process/capture.ts'
import { install, type Values } from '../../operator/install.ts'
import { NamespaceReader } from '../../operator/snapshot.ts'
import { startRealNodes, suiteCluster } from '../../operator/suite-cluster.ts'
import { writeKubernetesFiles } from '../../release/kubernetes-files.ts'

export const NAMESPACE = 'shardnet'
/** On a busy machine, a wait on pods can take five minutes. */
export const MAX_MS = 600_000
/**
 * Up to twenty validators and a cluster share two cores here: blocks come rarely, and nobody is
 * given up soon.
 */
export const SLOW = {
  viewTimeoutMs: 8_000,
  idleBlockIntervalMs: 4_000,
  networkDelayMs: 500,
  blockIntervalMs: 1_000,
  batchAgeMs: 1_000,
}
const CLI = resolveProgramPath('cli/src/main.ts')
const WAIT = `--timeout=${MAX_MS / 1_000}s`

/** A pod as the API server has it, as far as tests look. */
export interface PodSeen extends WithConditions {
  readonly metadata: {
    readonly name: string
    readonly uid: string
    readonly labels: Readonly<Record<string, string>>
  }
  readonly spec: { readonly containers: readonly { readonly image: string }[] }
}

/** Both charts in a cluster of real nodes, and `kubectl` as its user has it. */
export class PodFixture {
  readonly cluster: Cluster
  readonly folder: string
  /** Of its testnets. The operator is in {@link NAMESPACE}. */
  readonly namespace: string
  readonly contents: NamespaceReader
  #release: string | undefined

  /** Of a cluster without the charts. @param folder is removed by `stop` */
  constructor(cluster: Cluster, folder: string, namespace = NAMESPACE) {
    this.namespace = namespace
    this.cluster = cluster
    this.folder = folder
    this.contents = new NamespaceReader(cluster.api, namespace)
  }

  /** @param values of the operator's chart */
  static async create(name: string, values: Values = {}): Promise<PodFixture> {
    const folder = await mkdtemp(join(tmpdir(), 'shardnet-pods-'))
    const cluster = await suiteCluster(name, startRealNodes)
    const fixture = new PodFixture(cluster, folder)
    await install(cluster, { namespace: NAMESPACE, values: { exposeValidators: true, ...values } })
    await fixture.kubectl('rollout', 'status', 'deployment/shardnet-operator', WAIT)
    return fixture
  }

  async stop(): Promise<void> {
    await this.cluster.stop()
    await rm(this.folder, { recursive: true, force: true })
  }

  kubectl(...words: readonly string[]): Promise<string> {
    return this.cluster.mustRun('kubectl', ['--namespace', this.namespace, ...words])
  }

  /** A line as somebody types it in the folder of a release, with kubectl set to our namespace. */
  async typed(command: string): Promise<string> {
    const kubeconfig = join(this.folder, 'kubeconfig')
    await copyFile(this.cluster.kubeconfig, kubeconfig)
    const ours = ['config', 'set-context', '--current', `--namespace=${this.namespace}`]
    await this.cluster.mustRun('kubectl', [...ours, `--kubeconfig=${kubeconfig}`])
    const PATH = `${this.cluster.tools}:${process.env['PATH'] ?? ''}`
    const env = { ...this.cluster.environment(), PATH, KUBECONFIG: kubeconfig }
    this.#release ??= writeKubernetesFiles(this.cluster)
    // What is refused is an answer as well.
    return (await capture('sh', ['-c', command], { cwd: this.#release, env })).text
  }

  /** `shardnet` as the user of this cluster has it. */
  shardnet(...words: readonly string[]): ReturnType<typeof capture> {
    const env = {
      ...this.cluster.environment(),
      SHARDNET_HOME: join(this.folder, 'home'),
      INIT_CWD: this.folder,
    }
    return capture(process.execPath, [CLI, ...words], { env })
  }

  /** Runs a LoadTest to its verdict as a pipeline does. Its report is in the folder `name`. */
  async load(name: string, spec: object, ...flags: readonly string[]) {
    const object = {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'LoadTest',
      metadata: { name },
      spec,
    }
    await writeFile(join(this.folder, `${name}.yaml`), JSON.stringify(object))
    const words = ['--cluster', `${name}.yaml`, '-n', this.namespace, '--out', name, ...flags]
    const { code, text } = await this.shardnet('load', ...words)
    const created = /^LoadTest (\S+) was created/m.exec(text)?.[1] ?? ''
    return { code, text: unwrapped(text), name: created, result: await this.#resultIn(name, text) }
  }

  /** Fetches the report of a LoadTest, which need not be there any more. */
  async report(loadTest: string): Promise<LoadResult> {
    await rm(join(this.folder, loadTest), { recursive: true, force: true })
    const words = ['show', loadTest, '--cluster', '--namespace', this.namespace, '--out', loadTest]
    const { code, text } = await this.shardnet('report', ...words)
    const result = await this.#resultIn(loadTest, text)
    assert.equal(code, verdictExitCode(result.verdict), text)
    return result
  }

  async #resultIn(folder: string, said: string): Promise<LoadResult> {
    const file = join(this.folder, folder, 'result.json')
    if (!existsSync(file)) assert.fail(`${said}\n${await this.account()}`)
    return LoadResult.parse(JSON.parse(await readFile(file, 'utf8')))
  }

  async apply(kind: string, name: string, spec: object): Promise<void> {
    const object = { apiVersion: 'shardnet.dev/v1alpha1', kind, metadata: { name }, spec }
    const words = ['-n', this.namespace, 'apply', '-f', '-']
    await this.cluster.mustRun('kubectl', words, JSON.stringify(object))
  }

  /** Waits as a user does, and says everything that tells why it did not come. */
  async until(what: string, object: string): Promise<void> {
    try {
      await this.kubectl('wait', `--for=${what}`, object, WAIT)
    } catch (error) {
      throw new Error(`${String(error)}\n${await this.account()}`, { cause: error })
    }
  }

  /** How things stand, for the message of a failed test. */
  async account(): Promise<string> {
    const state = await this.kubectl('get', 'tn,shards,loadtests,faults,pods,jobs', '-o', 'wide')
    const events = await this.kubectl('get', 'events', '--sort-by=.lastTimestamp')
    const log = await this.kubectl(
      'logs',
      'deployment/shardnet-operator',
      '--tail=30',
      `-n=${NAMESPACE}`,
    )
    return `${state}\n${events.slice(-3_000)}\n${log}`
  }

  /** The status of an object; empty while it has none. */
  async read(kind: string, name: string): Promise<Readonly<Record<string, unknown>>> {
    const object = JSON.parse(await this.kubectl('get', kind, name, '-o', 'json')) as {
      readonly status?: Readonly<Record<string, unknown>>
    }
    return object.status ?? {}
  }

  /** Validators of a testnet. */
  validators(testnet: string): Promise<readonly PodSeen[]> {
    return this.podsOf(`shardnet.dev/testnet=${testnet},app.kubernetes.io/component=validator`)
  }

  /** Names of the validators' volume claims. */
  async validatorClaims(): Promise<readonly string[]> {
    const selector = '--selector=app.kubernetes.io/component=validator'
    return (await this.kubectl('get', 'pvc', selector, '-o', 'name')).trim().split('\n')
  }

  async podsOf(selector: string): Promise<readonly PodSeen[]> {
    const path = `/api/v1/namespaces/${this.namespace}/pods?labelSelector=${encodeURIComponent(selector)}`
    return this.cluster.api.list<PodSeen>(path)
  }
}

export function generationOf({ metadata }: PodSeen): number {
  return Number(metadata.labels['shardnet.dev/generation'])
}

/** How many pods of each of the first shards are ready. */
export function readyByShard(pods: readonly PodSeen[], shards: number): readonly number[] {
  return Array.from({ length: shards }, (_, shard) => {
    const ours = pods.filter(({ metadata }) => metadata.labels['shardnet.dev/shard'] === `${shard}`)
    return ours.filter(isReady).length
  })
}
