/** The Ethereum chains of a testnet: their place in the ledger, and the port of their engine. */
export * from './block-record.ts'
export * from './chains.ts'
export * from './engine.ts'
export * from './envelope.ts'
export * from './fragment.ts'
export * from './gateway.ts'
export * from './head-cell.ts'
