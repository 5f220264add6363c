/** The operator's example objects and drift detection, for tests on real API servers. */
export { driftOf } from './drift.ts'
export { goldenObjects } from './golden.ts'
