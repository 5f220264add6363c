import { verdictExitCode } from '@shardnet/load-generator'
import {
  compareRuns,
  describeComparisonOutcome,
  describeHistoryRule,
  formatMetricCells,
  listNotableMetrics,
  type NamedResult,
} from '@shardnet/load-generator/report'
import type { LoadTest } from '../api/load-test.ts'
import { RESOURCES } from '../client/resource.ts'
import { createLoadTest, deleteLoadTest, followLoadTest } from './cluster-load.ts'
import { requireRights } from './rights.ts'
import { listResults, readResult } from './stored-results.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/** The most earlier runs against which a scheduled load is judged. */
const HISTORY_MAX = 30
const TOLERANCE = 0.05
/** The exit codes of the `shardnet` command. */
export const EXIT = { failed: 1, badInput: 2, platformFailed: 3 } as const

/**
 * Runs a LoadTest under a new name, and judges it against the earlier runs of that load. `signal`
 * deletes it. Returns the exit code of its verdict, or 1 if it is worse than they were.
 * @throws {ClusterError} if it cannot be started.
 */
export async function runScheduledLoad(
  cluster: UserCluster,
  loadTest: LoadTest,
  { signal, say }: { readonly signal: AbortSignal; readonly say: (text: string) => void },
): Promise<number> {
  await requireRights(cluster, [['list', RESOURCES.configMaps]])
  const name = await createLoadTest(cluster, loadTest)
  say(`LoadTest ${name} was created.`)
  const ended = await followLoadTest(cluster, name, { signal, onState: say, onEvent: say }).finally(
    async () => signal.aborted && (await deleteLoadTest(cluster, name)),
  )
  if ('problem' in ended) {
    say(ended.problem)
    return EXIT.platformFailed
  }
  say(`${ended.verdict}. ${ended.message ?? ''}`.trim())
  if (ended.result === undefined)
    return ended.verdict === 'Failed' ? EXIT.failed : EXIT.platformFailed
  const run = { name: ended.result, result: await readResult(cluster, ended.result) }
  say(
    `For its report: shardnet report show ${run.name} --cluster -n ${cluster.namespace} --out DIR`,
  )
  const earlier = await readEarlierRuns(cluster, run.name)
  if (earlier.length === 0) return verdictExitCode(run.result.verdict)
  const comparison = compareRuns(earlier, [run], { tolerance: TOLERANCE })
  for (const metric of listNotableMetrics(comparison)) {
    const [label, before, after, , , outcome] = formatMetricCells(metric, comparison)
    say(`  ${label}: ${after}, before ${before} (${outcome})`)
  }
  say(`${describeHistoryRule(comparison, 'the history')}.`)
  say(`${describeComparisonOutcome(comparison, 'the history', 'This run')}.`)
  return comparison.outcome === 'worse' ? EXIT.failed : verdictExitCode(run.result.verdict)
}

/** Reads the last results of the load that a result belongs to, apart from that one. */
async function readEarlierRuns(cluster: UserCluster, name: string): Promise<NamedResult[]> {
  const all = await listResults(cluster)
  const own = all.find((each) => each.name === name)
  const earlier = all.filter((each) => each !== own && each.series === own?.series)
  const runs = []
  for (const each of earlier.slice(-HISTORY_MAX)) {
    try {
      runs.push({ name: each.name, result: await readResult(cluster, each.name) })
    } catch (error) {
      // The hub may have removed it meanwhile, as one too many.
      if (!(error instanceof ClusterError)) throw error
    }
  }
  return runs
}
