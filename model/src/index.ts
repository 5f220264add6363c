/** Simulates the run that a Testnet and a LoadTest describe. */
export { estimateIdealRate } from './bottleneck.ts'
export { describePlan } from './describe.ts'
export { planSimulation } from './documents.ts'
export { simulate } from './simulate.ts'
