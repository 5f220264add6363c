/** Nodes of other chains on loopback, for the tests that load them. */
export { buildCometbft, withCometbft } from './cometbft-network.ts'
export { EvmNode, evmProgram } from './evm-node.ts'
export { toolFolder } from './tools.ts'
