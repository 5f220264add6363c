import {
  type LoadResult,
  searchCriteria,
  searchPlanOf,
  type Trial,
} from '@shardnet/load-generator/counting'
import type { SearchRequest } from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import { withFacts } from './describe.ts'
import { planOfDocuments } from './documents.ts'
import { type RunOptions, runLargeScale } from './run.ts'
import { searchLargeScale } from './search.ts'

/** How `simulate` runs. */
export interface SimulateOptions extends RunOptions {
  /** The command that repeats the run, for the result. */
  readonly command: string
  /**
   * A search for the highest rate, which replaces the LoadTest's schedule. Its rates are those of
   * the whole network, and it has no overload phase.
   */
  readonly search?: SearchRequest | null
  /** Is called after each trial of a search. */
  readonly onTrial?: (trial: Trial) => void
}

/**
 * Simulates the run that the documents describe. The result of a search is that of its highest
 * carried rate, with `search` filled in.
 *
 * Where `simulated.sampledShards` is below `simulated.shards`, these are still those of the whole
 * network: `offeredPerSecond`, `committedPerSecond`, `steadyState.committedPerSecond`, `search` and
 * `configuration`. Latencies hold for both. Every other count and rate is that of the sample:
 * `counts`, `counting`, `series`, `shards`, and the trends and batches of `steadyState`.
 * @throws InputError before it begins, for what the model would ignore or what does not fit into
 * memory; and the reason of `signal` once that is aborted and the threads have ended.
 */
export async function simulate(
  documents: RunDocuments,
  options: SimulateOptions,
): Promise<LoadResult> {
  const plan = planOfDocuments(documents)
  const { search = null, command } = options
  if (search === null) return withFacts(await runLargeScale(plan, options), [], command).load
  const first = { ...plan, rate: search.rateMin, criteria: searchCriteria(plan.criteria, search) }
  const result = await searchLargeScale(first, searchPlanOf(search).search, options)
  return withFacts(result, [], command).load
}
