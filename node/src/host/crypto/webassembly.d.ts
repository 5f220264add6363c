/**
 * The part of the WebAssembly API that the kernel and the EVM use: neither the es2025 library nor
 * @types/node declares it.
 */
declare namespace WebAssembly {
  interface Module {
    readonly [Symbol.toStringTag]: 'WebAssembly.Module'
  }
  const Module: new (bytes: Uint8Array) => Module
  interface Instance {
    readonly exports: Readonly<Record<string, unknown>>
  }
  const Instance: new (module: Module, imports?: object) => Instance
  interface Memory {
    readonly buffer: ArrayBuffer
  }
}
