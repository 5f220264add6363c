import type { LoadResult } from '@shardnet/load-generator'
import { arrivalsOf, scheduleMs } from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import {
  ClusterError,
  createGenerated,
  deleteLoadTest,
  deleteTestnet,
  followLoadTest,
  readResult,
  UserCluster,
} from '@shardnet/operator/run'
import { clusterChoiceOf, type ClusterFlags } from '../arguments/cluster-flags.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { packedInputOf } from '../arguments/load-input.ts'
import { createLoadTest } from '../backends/cluster-load.ts'
import type { PlannedRun } from './plan.ts'
import type { RunContext, Runner } from './runners.ts'

/** The time that a Testnet's `ttl` allows beyond its load, for its start and its safety check. */
const TTL_MARGIN_MS = 60 * 60_000
/** The number of trials that a Testnet's `ttl` allows for a search, whose length is unknown. */
const TRIALS_ALLOWED = 100

/** Creates the runner that makes each run on a new Testnet in a cluster, and then deletes it. */
export function createClusterRunner(flags: ClusterFlags): Runner {
  const cluster = new UserCluster(clusterChoiceOf(flags))
  return {
    check({ testnet, loadTest }) {
      const { namespace = cluster.namespace } = testnet.metadata
      const expected = `${namespace}, the namespace in the file`
      if (namespace !== cluster.namespace)
        refuse([flagProblem('--namespace', expected, cluster.namespace)])
      packedInputOf(loadTest)
    },
    place: () => `in ${cluster.place}`,
    async tryOut(runs) {
      for (const run of runs) {
        const { testnet, loadTest } = documentsForCluster(run)
        await createGenerated(cluster, testnet, { isDryRun: true })
        await createGenerated(cluster, loadTest, { isDryRun: true })
      }
    },
    async run(run, context) {
      const { testnet, loadTest } = documentsForCluster(run)
      const name = await createGenerated(cluster, testnet)
      context.view.say(`Testnet ${name} was created.`)
      try {
        return await measure(
          cluster,
          { ...loadTest, spec: { ...loadTest.spec, testnet: name } },
          context,
        )
      } finally {
        context.view.flash(`Deleting Testnet ${name}`)
        // The next run would otherwise share the nodes with this one's pods.
        if (!(await deleteTestnet(cluster, name, context.signal)))
          context.view.say(`Testnet ${name} is deleted, but its pods have not ended yet.`)
      }
    },
  }
}

async function measure(
  cluster: UserCluster,
  loadTest: RunDocuments['loadTest'],
  { view, signal }: RunContext,
): Promise<LoadResult> {
  const name = await createLoadTest(cluster, loadTest)
  try {
    const ended = await followLoadTest(cluster, name, {
      signal,
      onState: (text) => view.phase(text),
      onEvent: (text) => view.say(text),
    })
    if ('problem' in ended) throw new ClusterError(ended.problem)
    if (ended.result !== undefined) return await readResult(cluster, ended.result)
    throw new ClusterError(`LoadTest ${name} left no result. ${ended.verdict}: ${ended.message}`)
  } finally {
    await deleteLoadTest(cluster, name)
  }
}

/** A run's documents for a cluster. Their `ttl` removes the Testnet if this command is killed. */
function documentsForCluster({
  documents: { testnet, loadTest },
  search,
}: PlannedRun): RunDocuments {
  const loadMs = search
    ? TRIALS_ALLOWED * search.trialMs
    : scheduleMs(arrivalsOf(loadTest.spec.arrivals))
  const { ttl = `${Math.ceil((loadMs + TTL_MARGIN_MS) / 60_000)}m` } = testnet.spec
  return {
    testnet: {
      ...testnet,
      metadata: { ...testnet.metadata, name: 'sweep' },
      spec: { ...testnet.spec, ttl },
    },
    loadTest: { ...loadTest, metadata: { ...loadTest.metadata, name: 'sweep' } },
  }
}
