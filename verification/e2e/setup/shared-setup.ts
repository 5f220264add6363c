import { join } from 'node:path'
import type { Shared } from '../../../tools/suites/step.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { capture } from '../cluster/process/capture.ts'
import { buildApplicationTree } from '../image/application-tree.ts'
import {
  sharingOf,
  startFakeNodes,
  startRealNodes,
  startWithoutNodes,
} from '../operator/suite-cluster.ts'
import { packedFolder, RELEASE_VARIABLE } from '../packages/packed-files.ts'
import { workflowStep } from '../release/release-files.ts'

/**
 * The cluster and the operator build that all files of a step share. A file that runs alone
 * creates its own.
 */
export class SharedSetup {
  /** The environment variables by which the test files find it. */
  readonly environment: NodeJS.ProcessEnv
  readonly #cluster: Cluster | null

  private constructor(environment: NodeJS.ProcessEnv, cluster: Cluster | null) {
    this.environment = environment
    this.#cluster = cluster
  }

  /** @param folder receives its files; the caller removes it. */
  static async start(shared: Shared | undefined, folder: string): Promise<SharedSetup> {
    if (shared === 'real-nodes' || shared === 'api-server') {
      const cluster = await (shared === 'real-nodes' ? startRealNodes() : startWithoutNodes())
      return new SharedSetup(sharingOf(cluster), cluster)
    }
    if (shared === 'packages')
      return new SharedSetup({ [RELEASE_VARIABLE]: await packedFolder(folder) }, null)
    if (shared === 'release' && process.env[RELEASE_VARIABLE] === undefined) {
      await workflowStep('build', join(folder, 'release'))
      return new SharedSetup({ [RELEASE_VARIABLE]: join(folder, 'release') }, null)
    }
    if (shared !== 'fake-nodes') return new SharedSetup({}, null)
    if (process.env['KUBECONFIG'] !== undefined)
      return new SharedSetup(await shippedOperator(folder), null)
    const [cluster, operator] = await Promise.allSettled([
      startFakeNodes(),
      shippedOperator(folder),
    ])
    if (cluster.status === 'rejected') throw cluster.reason
    const { value } = cluster
    if (operator.status === 'fulfilled')
      return new SharedSetup({ ...operator.value, ...sharingOf(value) }, value)
    await value.stop()
    throw operator.reason
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.stop()
  }
}

/**
 * The operator as the image has it: started from its sources each time, it took a quarter of the
 * suite's processor time. Those that are killed keep nothing of what Node compiled for them, so one
 * that ends by itself does it first.
 */
async function shippedOperator(folder: string): Promise<NodeJS.ProcessEnv> {
  const application = await buildApplicationTree(join(folder, 'image'))
  const program = join(application, 'operator/src/main.js')
  const compiled = join(folder, 'compiled')
  const nowhere = { NODE_COMPILE_CACHE: compiled, KUBECONFIG: join(folder, 'none') }
  await capture(process.execPath, [program], { env: { ...process.env, ...nowhere } })
  return { SHARDNET_E2E_OPERATOR: program, SHARDNET_E2E_COMPILED: compiled }
}
