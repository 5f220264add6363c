/**
 * The entry point `@shardnet/load-generator/counting`, for a load that this generator does not
 * send. The performance model has clients of its own, which run in simulated time.
 * It takes the workload's draws, the tally, the analysis, the judging of a search's trials and the
 * verdict from here, so that a simulated result can be compared with a measured one.
 */

export { assembleFigures, type RunRequest } from '../analysis/assemble.ts'
export type { LoadFigures, LoadResult } from '../result/result.ts'
export { Tally, type TallyRecord, sumCountsByCode } from '../counting/tally.ts'
export type { Search, Trial } from '../result/search-shape.ts'
export {
  describeSearchCeiling,
  limitSearchToTrace,
  recordSearchTrial,
  findSearchRateBounds,
  findHighestSustainedRate,
  findRateAboveLatencyMiss,
  type SearchOptions,
  summarizeSearch,
  startSearch,
} from '../search/search.ts'
export type { TrialFigures } from '../search/objective.ts'
export { applySearchObjective, fitSearchToTestnet, planSearch } from '../search/search-spec.ts'
export { extractTrialFigures } from '../search/trial-figures.ts'
export { judgeRun } from '../verdict/verdict.ts'
export { chooseEntryCount, chooseEntrySeats } from '../counting/entries.ts'
export { withOutboxBottleneck } from '../analysis/bottleneck.ts'
export { DEFAULT_PAUSES, Router } from '../drivers/shardnet/router.ts'
export { AccountLayout } from '../workload/account-layout.ts'
export { type Draft, draftKind } from '../workload/api/profile.ts'
export { expectedArrivalCount, peakRate } from '../workload/arrivals/arrivals.ts'
export { type ScheduledDraft, SchedulePart } from '../workload/schedule-part.ts'
export { WHOLE } from '../workload/share.ts'
export { checkTraceLength } from '../drivers/shardnet/feasibility.ts'
export { hasAccountMoves, MoveGate } from '../workload/moves.ts'
export { ReplayAccounts } from '../workload/profiles/replay.ts'
