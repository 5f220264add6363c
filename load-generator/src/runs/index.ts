/** Loads on EVM and CometBFT chains. Ethereum's libraries are imported on first use. */
export { generateFunderKey, refundSenders, runChainLoad } from './chain-load.ts'
export type { Spares } from '../workload/profiles/chain-spec.ts'
export { ValidatorWatch } from './validator-watch.ts'
export { type NodeProgress, openNodeProbe } from './node-probe.ts'
