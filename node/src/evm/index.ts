/** The engine of the Ethereum chains, and the formats of their cells and envelopes. */
export * from './cells.ts'
export * from './engine.ts'
export * from './envelope.ts'
export * from './ledger-evm.ts'
export type * from './types.ts'
