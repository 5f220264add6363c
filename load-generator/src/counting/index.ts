/** The counting of a run and its result, for a load that does not come from this generator. */
export { assembleResult, type RunRequest } from '../result/assemble.ts'
export { type LoadResult } from '../result/result.ts'
export { Tally, type TallyRecord, totalOf } from './tally.ts'
export { CONFIDENCE } from '../analysis/distributions.ts'
export { trendOf } from '../analysis/trend-test.ts'
export type { Search, Trial } from '../result/search-shape.ts'
export {
  afterTrial,
  type SearchOptions,
  searchResult,
  startSearch,
  trialMsOf,
} from '../search/search.ts'
export { searchCriteria, searchPlanOf } from '../search/search-spec.ts'
export { trialFiguresOf } from '../search/trial-figures.ts'
export { withVerdict } from '../result/verdict.ts'
