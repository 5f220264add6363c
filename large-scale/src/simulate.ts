import type { RunDocuments } from '@shardnet/operator/api'
import { type Fact, withFacts } from './describe.ts'
import { planOfDocuments } from './documents.ts'
import type { LargeScalePlan } from './plan.ts'
import type { LargeScaleResult } from './result.ts'
import { type RunOptions, runLargeScale } from './run.ts'
import { type RateBounds, searchLargeScale } from './search.ts'

/** How `simulate` runs. */
export interface SimulateOptions extends RunOptions {
  /** The command that repeats the run, for the result. */
  readonly command: string
  /**
   * Whether to search for the highest rate that is carried, beginning with that of the LoadTest.
   * The criteria then judge the last run, and do not steer the search.
   */
  readonly search?: boolean
  /** Is called after each trial of a search. */
  readonly onTrial?: (trial: Fact) => void
}

/** A simulated run. That of a search is the run at the highest rate that was carried. */
export interface Simulated extends LargeScaleResult {
  /** What a search found, for the whole network; null without one, or if an invariant broke. */
  readonly bounds: RateBounds | null
}

/**
 * Simulates the run that the documents describe. If `plan.wholeShards` is below `plan.shards`, the
 * counts and rates of `load` are those of that sample.
 * @throws InputError before it begins for what the model would ignore or what does not fit into
 * memory, and when the trials of a search are too short; also whatever `onProgress` throws.
 */
export async function simulate(
  documents: RunDocuments,
  options: SimulateOptions,
): Promise<Simulated> {
  const plan = planOfDocuments(documents)
  const run = (changes: Partial<LargeScalePlan>) => runLargeScale({ ...plan, ...changes }, options)
  const { result, findings, bounds } = options.search
    ? await searchLargeScale(plan.rate, run, (trial) => options.onTrial?.(trial))
    : { result: await run({}), findings: [], bounds: null }
  return { ...withFacts(result, findings, options.command), bounds }
}
