/** The counting of a run and its result, for a load that does not come from this generator. */
export { assembleResult, type RunRequest } from '../assemble.ts'
export { type LoadResult } from '../result.ts'
export { Tally, type TallyRecord, totalOf } from '../tally.ts'
export { judgedAgain } from '../verdict.ts'
