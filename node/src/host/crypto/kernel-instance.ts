/** The builds of native/, the fastest first. All of them give the same verdicts. */
export const KERNEL_NAMES = [
  'native-avx512ifma',
  'native-avx512',
  'native-avx2',
  'native-portable',
  'webassembly',
] as const
export type KernelName = (typeof KERNEL_NAMES)[number]

/** All or none (1 or 0), rows, bytes of the prefix, bytes of the arena. */
export type JobLengths = readonly [number, number, number, number]

/**
 * One build with its input buffer and its cache of keys. The layouts of the buffer and the
 * statuses stand in native/README.md.
 */
export interface KernelInstance {
  /** The start of the buffer, until the next call. What it holds is lost when it has to grow. */
  buffer(byteLength: number): Uint8Array<ArrayBuffer>
  /** @returns a status. */
  verifyRows(lengths: JobLengths): number
  /** @returns a status. */
  derivePublicKeys(keys: number): number
  /** Rows checked alone so far, modulo 2^32. */
  singleChecks(): number
}
