/** Loads on EVM and CometBFT chains. Ethereum's libraries are imported on first use. */
export { refundSenders, runChainLoad } from './chain-load.ts'
