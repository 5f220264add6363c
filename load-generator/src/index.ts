/**
 * The load generator: what to send and when, the run itself, its result, the verdict and the
 * report.
 */
export {
  ArrivalsSpec,
  arrivalsOf,
  expectedCount,
  peakRate,
  scheduleMs,
  type Arrivals,
  type Phase,
} from './workload/arrivals.ts'
export { ArrivalClock } from './workload/arrival-clock.ts'
export { CriteriaSpec, criteriaOf, type Criteria } from './result/criteria.ts'
export {
  discoverNetwork,
  type Discovery,
  type TableOf,
} from './drivers/shardnet/discover-network.ts'
export { compare, Comparison, type NamedResult } from './analysis/compare.ts'
export { Duration, durationText } from './duration.ts'
export { delayedStreams } from './drivers/shardnet/delayed-stream.ts'
export type { LoadProgress } from './engine/send-loop.ts'
export { LoadMeter } from './metrics/load-meter.ts'
export { LoadError, type FindSuccessor, type LoadNetwork, type Target } from './network.ts'
export { NonceTracker } from './drivers/shardnet/nonces.ts'
export { PaymentSource } from './workload/profiles/payments.ts'
export { renderReport } from './report/render-report.ts'
export { bucketsBetween, quantileOf, scrape } from './resources/scrape.ts'
export { LoadFigures, LoadResult, resultJsonSchema, type SafetyCheck } from './result/result.ts'
export type { TestnetEvent } from './result/event-shape.ts'
export type { ResultFact } from './result/shapes.ts'
export type { Verdict } from './result/verdict-shape.ts'
export {
  runLoad,
  runSaturation,
  runSearch,
  type LoadOptions,
  type RunOptions,
  type RunSearchOptions,
  type SaturationOptions,
} from './runs.ts'
export type { Trial } from './result/search-shape.ts'
export { searchMsMax } from './search/run-search.ts'
export {
  searchCriteria,
  searchInRegions,
  searchPlanOf,
  searchRequestOf,
} from './search/search-spec.ts'
export { exitCodeOf, loadResultOf } from './result/verdict.ts'
export { WorkloadSpec, workloadOf, type Workload } from './workload/workload.ts'
