/** The counting of a run and its result, for a load that does not come from this generator. */
export { assembleResult, type RunRequest } from '../result/assemble.ts'
export { type LoadResult } from '../result/result.ts'
export { type HistogramRecord, LatencyHistogram } from './latency-histogram.ts'
export { Tally, type TallyRecord, totalOf } from './tally.ts'
export { withVerdict } from '../result/verdict.ts'
