/**
 * The load generator sends transactions to a chain, follows each to its final status, and turns the
 * counts into a result and a report. This file is the package's main entry point, which the
 * command, the operator and the benchmarks import.
 *
 * A run begins in `runs/`, which connects three parts. `workload/` says which transaction is sent
 * and when, `engine/` keeps the schedule and the clock, and one of the `drivers/` talks to the
 * chain. Outcomes are recorded in `counting/`, and `resources/` reads the validators' metrics
 * meanwhile. After the run, `analysis/` computes the figures, `cost/` prices them, `verdict/`
 * judges them, and `report/` shows and compares results, whose schema is in `result/`.
 *
 * `search/` repeats runs to find the highest rate, `metrics/` shows a running load to
 * Prometheus, and `pod/` is the program that runs a load in a cluster.
 */

export {
  ArrivalsSpec,
  resolveArrivals,
  expectedArrivalCount,
  peakRate,
  scheduleMs,
  type Arrivals,
  type Phase,
} from './workload/arrivals/arrivals.ts'
export { ArrivalClock } from './workload/arrivals/arrival-clock.ts'
export { CriteriaSpec, resolveCriteria, type Criteria } from './analysis/criteria.ts'
export {
  discoverNetwork,
  type Discovery,
  type LoadAccountTable,
} from './drivers/shardnet/discover-network.ts'
export { Duration, formatDuration } from './common/duration.ts'
export { addStreamDelay } from './drivers/shardnet/delayed-stream.ts'
export type { LoadProgress } from './engine/send-loop.ts'
export { LoadMeter } from './metrics/load-meter.ts'
export { LoadError, type FindSuccessor, type LoadNetwork } from './common/network.ts'
export type { Target } from '@shardnet/node/follow'
export { NonceTracker } from './drivers/shardnet/nonces.ts'
export { PaymentSource } from './workload/profiles/payments.ts'
export { renderErrorFiles, renderJunit, renderMarkdownSummary } from './report/ci-files.ts'
export { addRollCall } from './runs/roll-call.ts'
export { renderReport } from './report/render-report.ts'
export { sumBucketIncreases, interpolateQuantile, scrapeMetrics } from './resources/scrape.ts'
export {
  LoadFigures,
  LoadResult,
  resultJsonSchema,
  SAFETY_TURNED_OFF,
  type SafetyCheck,
  seriesLengthMs,
} from './result/result.ts'
export {
  describeResultRefusal,
  parseStoredFigures,
  parseStoredResult,
  type ResultReading,
} from './result/stored-result.ts'
export type { TestnetEvent } from './result/event-shape.ts'
export type { ResultFact } from './result/shapes.ts'
export type { ProcessEnd, ProgramResult, Recovery } from './result/program-shape.ts'
export type { Quote, Verdict } from './result/verdict-shape.ts'
export {
  runLoad,
  runSaturation,
  runSearch,
  type LoadOptions,
  type RunOptions,
  type RunSearchOptions,
  type SaturationOptions,
} from './runs/runs.ts'
export type { Trial } from './result/search-shape.ts'
export { searchMsMax } from './search/run-search.ts'
export {
  applySearchObjective,
  fitSearchToTestnet,
  planSearch,
  resolveSearchRequest,
} from './search/search-spec.ts'
export { verdictExitCode, judgeRun } from './verdict/verdict.ts'
export { WorkloadSpec, resolveWorkload, type Workload } from './workload/workload.ts'
export { listRunDoubts } from './verdict/caveats.ts'
