/** Loads on EVM and CometBFT chains. Ethereum's libraries are imported on first use. */
export type { CatchUp } from '../drivers/chain/catch-up.ts'
export { newFunder, refundSenders, runChainLoad } from './chain-load.ts'
export { catchUpOf, clientsOf, evidenceAt } from './connect.ts'
