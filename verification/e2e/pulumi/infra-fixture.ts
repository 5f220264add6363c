import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Cluster, startCluster } from '../cluster/cluster.ts'
import { makeProject, type PulumiProject } from './pulumi-project.ts'

/** The one condition with the status True that the fixture reports in place of an operator. */
export interface Reported {
  readonly type: string
  readonly reason: string
  readonly message: string
}

export const READY: Reported = {
  type: 'Ready',
  reason: 'AllReady',
  message: 'all validators are ready',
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
  /** What is reported of the next changes of the testnet, in turn. The last one stays. */
  nextReports: readonly Reported[] = [READY]
  readonly #end = new AbortController()
  readonly #reports: Promise<void>

  private constructor(folder: string, clusters: readonly Cluster[], project: PulumiProject) {
    this.folder = folder
    this.clusters = clusters
    this.project = project
    this.#reports = this.#report()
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

  /** Operators run on fake nodes and do nothing, and `up` waits for what one would report. */
  async #report(): Promise<void> {
    const { signal } = this.#end
    let seen = ''
    let reports = this.nextReports
    while (!signal.aborted) {
      const found = await this.#kubectl(
        'get',
        '-o',
        'jsonpath={.metadata.uid} {.metadata.generation}',
      )
      // There may be none yet.
      if (found?.code === 0) {
        if (found.text !== seen) reports = this.nextReports
        seen = found.text
        const [next, ...later] = reports
        if (next !== undefined) await this.report(next, Number(seen.split(' ')[1]))
        reports = later
      }
      await delay(REPORT_EVERY_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  /** Writes the status of the testnet, as of one generation of its `spec`. */
  async report(condition: Reported, observedGeneration: number): Promise<void> {
    const lastTransitionTime = '2026-01-01T00:00:00Z'
    const conditions = [{ ...condition, status: 'True', lastTransitionTime, observedGeneration }]
    const patch = JSON.stringify({ status: { observedGeneration, conditions } })
    await this.#kubectl('patch', '--subresource=status', '--type=merge', '--patch', patch)
  }

  #kubectl(verb: string, ...words: readonly string[]) {
    const testnet = ['--namespace', 'shardnet', verb, 'testnets.shardnet.dev', 'demo']
    return this.clusters[0]?.run('kubectl', [...testnet, ...words])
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
