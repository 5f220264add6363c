/** The schemas of a `LoadTest` alone: light enough for a command line and a supervisor. */
export { ArrivalsSpec, arrivalsOf } from '../arrivals.ts'
export { CriteriaSpec } from '../criteria.ts'
export { contradictionsOfCriteria } from '../criteria-check.ts'
export { simpleProfileNames } from '../profiles/table.ts'
export { storyText } from '../result/story-shape.ts'
export { problemsOfLoad, type LoadProblem } from '../feasibility.ts'
export { hasTraceProblems, parseTrace, type Trace } from '../trace.ts'
export {
  P99_MAX,
  type SearchRequest,
  searchRequestOf,
  SearchSpec,
  TRIAL_MS_MIN,
} from '../search/search-spec.ts'
export { GENERATORS_MAX } from '../share/share.ts'
export { type PlannedLoad, replayedLoad } from '../replayed-load.ts'
export { profileNames, profileSummary, storyNames, WorkloadSpec, workloadOf } from '../workload.ts'
