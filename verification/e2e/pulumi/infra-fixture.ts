import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Cluster, startCluster } from '../cluster/cluster.ts'
import { makeProject, type PulumiProject } from './pulumi-project.ts'

/** What the operator would say of a testnet that serves, of whatever generation. */
const READY = {
  type: 'Ready',
  status: 'True',
  reason: 'AllReady',
  message: 'all validators are ready',
  lastTransitionTime: '2026-01-01T00:00:00Z',
  observedGeneration: 1_000_000,
}
const REPORT_EVERY_MS = 2_000

/**
 * API servers with fake nodes, on which charts' pods run at once, and a machine with Pulumi and
 * infra/ on it.
 */
export class InfraFixture {
  readonly folder: string
  readonly clusters: readonly Cluster[]
  readonly project: PulumiProject
  readonly #end = new AbortController()
  readonly #reports: Promise<void>

  private constructor(folder: string, clusters: readonly Cluster[], project: PulumiProject) {
    this.folder = folder
    this.clusters = clusters
    this.project = project
    this.#reports = this.#reportReady()
  }

  static async create(names: readonly string[]): Promise<InfraFixture> {
    const folder = await mkdtemp(join(tmpdir(), 'shardnet-infra-'))
    const clusters: Cluster[] = []
    try {
      const project = await makeProject(folder)
      for (const name of names) clusters.push(await startCluster({ name, fakeNodes: { count: 3 } }))
      return new InfraFixture(folder, clusters, project)
    } catch (error) {
      await takeDown(folder, clusters)
      throw error
    }
  }

  /**
   * Operators run on fake nodes and do nothing, and `up` waits until one says that the testnet is
   * ready.
   */
  async #reportReady(): Promise<void> {
    const [hub] = this.clusters
    const { signal } = this.#end
    const patch = JSON.stringify({ status: { conditions: [READY] } })
    const words = ['patch', 'testnets.shardnet.dev', 'demo', '--subresource=status', '--type=merge']
    while (!signal.aborted) {
      // There may be none yet; one that is ready stays as it is.
      await hub?.run('kubectl', ['--namespace', 'shardnet', ...words, '--patch', patch])
      await delay(REPORT_EVERY_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  async stop(): Promise<void> {
    this.#end.abort()
    await this.#reports
    await takeDown(this.folder, this.clusters)
  }
}

async function takeDown(folder: string, clusters: readonly Cluster[]): Promise<void> {
  await Promise.all(clusters.map((cluster) => cluster.stop()))
  await rm(folder, { recursive: true, force: true })
}
