/**
 * The entry point for code that describes a load or its result without running one. It exports the
 * schemas of a LoadTest's workload, arrivals, criteria, search and chain, the functions that read
 * and check a workload before a run, and the sentences of a summary. The operator's API and most of
 * the command's argument parsing import it instead of the main entry point, so that they do not
 * load the send loop, the signing pool or the report's renderer.
 */

export {
  ArrivalsSpec,
  resolveArrivals,
  findWarmUpRamp,
  planWarmUpEndMs,
  scheduleMs,
} from '../workload/arrivals/arrivals.ts'
export {
  ChainInputError,
  type ChainInputs,
  chainProfiles,
  ChainSpec,
  ENDPOINTS_MAX,
  parseEndpointList,
  formatEndpointUrl,
  parseEndpointUrl,
  needsFunder,
  findChainProblems,
} from '../workload/profiles/chain-spec.ts'
export { findChainKind } from '../common/chain-kinds.ts'
export {
  listChainSummaryRows,
  hasRefundFailed,
  describeFunderMoney,
} from '../verdict/chain-text.ts'
export { resolveCriteria, CriteriaSpec } from '../analysis/criteria.ts'
export { findImpossibleCriteria } from '../analysis/criteria-check.ts'
export { findLoadEndMs } from '../result/result.ts'
export { testnetEventKinds } from '../result/event-shape.ts'
export { verdictKinds } from '../result/verdict-shape.ts'
export { durationMs, formatDuration } from '../common/duration.ts'
export { isPlacementFile, percentToShare } from '../workload/api/fields.ts'
export {
  listStageCaveats,
  formatStageSize,
  describeReshardingPause,
} from '../result/resharding-text.ts'
export {
  describeCaptureRisk,
  formatLogProbability,
  describeReconfigurations,
} from '../result/reconfiguration-text.ts'
export { describeRegions } from '../result/regions-shape.ts'
export { estimateOtherProgramsCpuShare } from '../analysis/bottleneck.ts'
export {
  describeFigures,
  listResultCaveats,
  describeResentShare,
  listFigureCaveats,
  listVerdictCaveats,
} from '../verdict/caveats.ts'
export { SAFETY_NOTE } from '../verdict/checks.ts'
export { toRunMs, toWallMs } from '../analysis/clock-watch.ts'
export { groupFailures, describeFailureGroup } from '../verdict/failures.ts'
export {
  needsKindLabels,
  latencyKinds,
  legNames,
  appendKindLabel,
  findPooledLatency,
  TOGETHER,
} from '../result/latency-shape.ts'
export {
  describeKnee,
  describeOverloadRecovery,
  isKneeLowerBound,
  collectTrialLatencies,
} from '../result/search-shape.ts'
export { describeValidatorMode } from '../analysis/mode.ts'
export {
  describeUplinkBurst,
  describeSimulatedUsage,
  describeShardSample,
} from '../result/simulated-shape.ts'
export { formatInvariantResult } from '../result/scenario-shape.ts'
export { formatExitStatus, isCrash } from '../result/program-shape.ts'
export { describeUpgradeStops } from '../verdict/observations.ts'
export { describeProcessExit } from '../result/program-text.ts'
export { findVotingPowers } from '../verdict/tolerance.ts'
export { describeQuoteSource, formatVerdictMessage } from '../result/verdict-shape.ts'
export type { LoadProblem } from '../common/network.ts'
export { findRunProblems } from '../drivers/shardnet/feasibility.ts'
export {
  describeReplayColumns,
  describeSkippedRows,
  listWorkloadRows,
} from '../result/workload-text.ts'
export { WorkloadError } from '../common/workload-error.ts'
export {
  listSearchDefaults,
  planSearch,
  type SearchRequest,
  resolveSearchRequest,
  SearchSpec,
  TRIAL_MS_MIN,
} from '../search/search-spec.ts'
export { limitSearchToTrace } from '../search/search.ts'
export { findTableStart, readTableRows, TableError, type TableRow } from '../common/table.ts'
export { createTextDecoder } from '../common/text.ts'
export { GENERATORS_MAX } from '../workload/share.ts'
export { PACKED_LOAD_KEY, packWorkloadFiles } from '../workload/packed-load.ts'
export { countAccountsNeeded } from '../workload/profiles/replay.ts'
export {
  hashWorkloadFiles,
  type PlannedLoad,
  resolvePlannedLoad,
  type PlanOptions,
  findWorkloadMismatches,
} from '../workload/planned-load.ts'
export {
  maxDealShare,
  profileNames,
  profileSummary,
  isEvmWorkload,
  WorkloadSpec,
  resolveWorkload,
} from '../workload/workload.ts'
export { isWatchOnlyRun } from '../result/chain-shape.ts'
export { describeResultRefusal, parseStoredResult } from '../result/stored-result.ts'
export { asksForFigures } from '../analysis/criteria.ts'
export { describeStandout } from '../result/breakdown-text.ts'
export { isPublicOption, isWithheld, WITHHELD, withholdText } from '../result/withheld.ts'
