/**
 * Estimates the throughput and latency of a testnet that is too large to launch, for the `shardnet`
 * command's `--simulate`. A formula would miss the queues and timeouts of the protocol, and would
 * go stale when a rule changes. So a simulated validator runs the real replica and relay, on a
 * modelled machine whose thread, disk and uplink take simulated time. Overload then shows as
 * latency and backlog.
 *
 * documents.ts turns a Testnet and a LoadTest into a plan (plan.ts), and refuses settings that the
 * model does not have. run.ts runs a plan on worker threads, and search.ts runs several to find the
 * highest rate. shard-run.ts is one shard, member.ts one validator, and entry.ts an admission
 * queue. resources.ts and links.ts model machines and links, and costs.ts and charged-*.ts have the
 * CPU times. draws.ts and clients.ts send the load generator's transfers, and faults.ts applies
 * faults. tally.ts and meter.ts count, and result.ts evaluates the counts with the load generator's
 * code.
 *
 * Two things make large sizes affordable. The members of a shard share one ledger and one log,
 * while each is charged the time (shard-chain.ts), so a run cannot show that their execution
 * agrees. And where all shards are alike, a few can be simulated whole while stand-ins replace the
 * others (stand-in.ts). docs/explanation/large-scale-simulation.md says what the figures are worth.
 */
import {
  limitSearchToTrace,
  type LoadResult,
  judgeRun,
  applySearchObjective,
  fitSearchToTestnet,
  planSearch,
  type Trial,
} from '@shardnet/load-generator/counting'
import type { SearchRequest } from '@shardnet/load-generator/schema'
import { resolveRegions } from '@shardnet/operator/api'
import { type Fact, listRunFacts } from './describe.ts'
import {
  estimateSimulatedCost,
  planSimulation,
  buildSimulatedRegions,
  type SimulatedRun,
} from './documents.ts'
import { SAMPLE_SHARDS, findShardSamplingObstacle } from './plan.ts'
import { type RunOptions, runLargeScale } from './run.ts'
import { searchHighestSimulatedRate } from './search.ts'

/**
 * The options of `simulate`: an optional search, and the command and facts to record in the result.
 */
export interface SimulateOptions extends RunOptions {
  /** The command line to record in the result. */
  readonly command: string
  /** Facts for the result besides those of the simulation, such as the version. */
  readonly facts?: readonly Fact[]
  /**
   * A search for the highest rate, which replaces the LoadTest's schedule. Its rates are those of
   * the whole network, and it has no overload phase. It samples two shards where all are alike.
   */
  readonly search?: SearchRequest | null
  /** Called after each trial of a search. */
  readonly onTrial?: (trial: Trial) => void
}

/**
 * Simulates the run that a Testnet and a LoadTest describe. The result of a search is that of its
 * highest carried rate, with `search` filled in. If only a sample of the shards is simulated, the
 * schema of `simulated.sampledShards` says which figures are scaled up to the whole network.
 * @throws InputError before it begins, for a setting that the model would ignore or a run that does
 * not fit into memory; and the reason of `signal` once that is aborted and the threads have ended.
 */
export async function simulate(
  documents: SimulatedRun,
  options: SimulateOptions,
): Promise<LoadResult> {
  const { search = null, command, facts = [] } = options
  const result = await (search === null
    ? runLargeScale(planSimulation(documents), options)
    : simulateSearch(documents, search, options))
  const { figures, plan, load, events } = result
  const configuration = {
    ...figures.configuration,
    facts: [...listRunFacts(result), ...facts],
    command,
  }
  const { committedPerSecond, counts } = figures
  const crossShard = counts.committedCrossShard / Math.max(1, counts.committed)
  const cost = estimateSimulatedCost(documents.testnet.spec, plan, {
    committedPerSecond,
    crossShard,
  })
  const whole = { ...figures, ...buildSimulatedRegions(documents), configuration, cost }
  return judgeRun(whole, events, load.safety)
}

function simulateSearch(documents: SimulatedRun, asked: SearchRequest, options: SimulateOptions) {
  const plan = planSimulation(documents)
  const regions = resolveRegions(documents.testnet.spec.placement)
  const isPlaced = plan.workload.placement !== undefined
  const search = fitSearchToTestnet(asked, { shards: plan.shards, isPlaced }, regions)
  // A search saturates every shard and is costly to simulate, so it samples even small networks.
  const canSample = findShardSamplingObstacle(plan) === null && regions?.by !== 'shard'
  const { wholeShards = canSample ? Math.min(SAMPLE_SHARDS, plan.shards) : plan.shards } =
    documents.testnet.spec.simulation ?? {}
  const criteria = applySearchObjective(plan.criteria, search)
  const first = { ...plan, wholeShards, criteria, rate: search.rateMin }
  return searchHighestSimulatedRate(
    first,
    limitSearchToTrace(planSearch(search).search, plan.workload.replay),
    options,
  )
}
