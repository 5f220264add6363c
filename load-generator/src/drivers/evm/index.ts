/** All that needs Ethereum's libraries. It is imported on first use. */
export { ApplicationDriver } from './application-driver.ts'
export { evmChain, mustHaveReceipts } from './evm-chain.ts'
export { Funder } from './funder.ts'
export { budgetOf, readGasPrices } from './plan.ts'
export { Senders } from './senders.ts'
export { Key, parseSecret } from './signing.ts'
