/** What a load on another EVM chain imports on first use, since it needs Ethereum's libraries. */
export { ApplicationDriver } from './application-driver.ts'
export { evmChain, mustHaveReceipts } from './evm-chain.ts'
export { Funder } from './funder.ts'
export { budgetOf, readGasPrices } from './plan.ts'
export { Senders } from './senders.ts'
export { Key, parseSecret } from './signing.ts'
