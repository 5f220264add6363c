import type { LoadResult } from '@shardnet/load-generator'
import { arrivalsOf, durationMs, scheduleMs } from '@shardnet/load-generator/schema'
import type { LoadTest, Testnet } from '@shardnet/operator/api'
import {
  createGenerated,
  createLoadTest,
  createPackedLoadTest,
  deleteLoadTest,
  deleteTestnet,
  followLoadTest,
  readResult,
  UserCluster,
} from '@shardnet/operator/run'
import { clusterChoiceOf, type ClusterFlags } from '../arguments/cluster-flags.ts'
import { packedInputOf } from '../arguments/load-input.ts'
import { NoResultError } from '../process/error-report.ts'
import { exitCode } from '../process/exit-code.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { isInterruption } from '../process/interrupt.ts'
import type { Backend, Launch, Load, Run, RunContext } from './backend.ts'

/** The time that a Testnet's `ttl` allows beyond its load, for its start and its safety check. */
const TTL_MARGIN_MS = 60 * 60_000
/** The number of trials that a Testnet's `ttl` allows for a search, whose length is unknown. */
const TRIALS_ALLOWED = 100

/** One namespace of a Kubernetes cluster, whose operator runs the Testnets and LoadTests. */
export class ClusterBackend implements Backend {
  readonly kind = 'cluster'
  readonly hasPods = true
  readonly #cluster: UserCluster
  /** The Testnets that were created for one load, and take its LoadTest with them. */
  readonly #ofOneLoad = new Set<string>()

  /** @throws {AccessError} without a usable kubeconfig. */
  constructor(flags: ClusterFlags) {
    this.#cluster = new UserCluster(clusterChoiceOf(flags))
  }

  place(): string {
    return `in ${this.#cluster.place}`
  }

  check({ testnet, load }: Run): void {
    this.#mustBeHere(testnet)
    packedInputOf(load.loadTest)
  }

  async tryOut(run: Run): Promise<void> {
    for (const document of [withTtl(run), run.load.loadTest])
      await createGenerated(this.#cluster, document, { isDryRun: true })
  }

  async create(launch: Launch, { view }: RunContext) {
    const name = await createGenerated(this.#cluster, withTtl(launch))
    if (launch.load !== undefined) this.#ofOneLoad.add(name)
    view.say(`Testnet ${name} was created.`)
    return { name }
  }

  /** Runs the LoadTest under a new name. The local files of its workload go into a ConfigMap. */
  async load({ loadTest }: Load, context: RunContext): Promise<LoadResult> {
    const cluster = this.#cluster
    this.#mustBeHere(loadTest)
    const packed = packedInputOf(loadTest)
    const name = await (packed === null
      ? createLoadTest(cluster, loadTest)
      : createPackedLoadTest(cluster, loadTest, packed))
    context.steps.say(`LoadTest ${name} was created in ${cluster.place}.`)
    let isKept = !this.#ofOneLoad.has(loadTest.spec.testnet)
    try {
      return await this.#resultOf(name, context)
    } catch (error) {
      if (isInterruption(error, context.signal)) {
        isKept = false
        context.steps.say(`Deleting LoadTest ${name}, which ends its load and undoes its faults.`)
      }
      throw error
    } finally {
      if (!isKept) await deleteLoadTest(cluster, name)
    }
  }

  async stop(name: string, { view, signal }: RunContext) {
    view.flash(`Deleting Testnet ${name}`)
    if (!(await deleteTestnet(this.#cluster, name, signal)))
      view.say(`Testnet ${name} is deleted, but its pods have not ended yet.`)
    return null
  }

  async #resultOf(name: string, { view, signal }: RunContext): Promise<LoadResult> {
    const ended = await followLoadTest(this.#cluster, name, {
      signal,
      onState: (text) => view.phase(text),
      onEvent: (text) => view.say(text),
    })
    if ('problem' in ended) throw new NoResultError(ended.problem, exitCode.platformFailed)
    if (ended.result !== undefined) return readResult(this.#cluster, ended.result)
    // A result may be too large to be stored.
    throw new NoResultError(
      `LoadTest ${name} left no result. ${ended.verdict}: ${ended.message}`,
      ended.verdict === 'Failed' ? exitCode.failed : exitCode.platformFailed,
    )
  }

  #mustBeHere({ metadata: { namespace } }: Testnet | LoadTest): void {
    const here = this.#cluster.namespace
    if (namespace !== undefined && namespace !== here)
      refuse([flagProblem('--namespace', `${namespace}, the namespace in the file`, here)])
  }
}

/** Gives the Testnet of one load a `ttl`, which removes it if this command is killed. */
function withTtl({ testnet, load }: Launch): Testnet {
  if (load === undefined) return testnet
  const { search, arrivals } = load.loadTest.spec
  const loadMs = search
    ? TRIALS_ALLOWED * durationMs(search.trial)
    : scheduleMs(arrivalsOf(arrivals))
  const { ttl = `${Math.ceil((loadMs + TTL_MARGIN_MS) / 60_000)}m` } = testnet.spec
  return { ...testnet, spec: { ...testnet.spec, ttl } }
}
