/** What the operator writes and how it compares, for tests on real API servers. */
export { driftOf } from './drift.ts'
export { goldenObjects } from './golden.ts'
