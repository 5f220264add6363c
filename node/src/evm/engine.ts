import type { HostEvmEngine } from './types.ts'

/** The engine of this thread. The first call compiles its WebAssembly. */
export function loadEvmEngine(): HostEvmEngine {
  throw new Error('native/evm.wasm is missing')
}
