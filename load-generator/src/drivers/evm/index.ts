/**
 * The modules of a load on another EVM chain. They are imported on first use, since they need
 * Ethereum's libraries.
 */
export { ApplicationDriver } from './application-driver.ts'
export { evmChain } from './evm-chain.ts'
export { Funder } from './funder.ts'
export { computeFundingBudget, readGasPrices } from './plan.ts'
export { Senders } from './senders.ts'
export { Key, parsePrivateKey } from './signing.ts'
