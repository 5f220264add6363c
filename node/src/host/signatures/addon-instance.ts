import { fileURLToPath } from 'node:url'
import { must } from '@shardnet/protocol/primitives'
import type { KernelInstance, KernelName } from './kernel-instance.ts'

/** The exports of native/src/node_api.rs; `undefined` answers arguments of another type. */
export interface Addon {
  /** `undefined` also for an arithmetic that the processor cannot run. */
  open(
    arithmetic: number,
  ): ((input: Uint8Array, ...lengths: readonly number[]) => number | undefined) | undefined
  derivePublicKeys(seeds: Uint8Array): Uint8Array | undefined
}

/** The numbers of `open` in native/src/addon.rs. */
const ARITHMETICS = {
  'native-portable': 0,
  'native-avx2': 1,
  'native-avx512': 2,
  'native-avx512ifma': 3,
} as const

const FOLDER = new URL('../../../../native/addon/', import.meta.url)

/** @throws when no addon is built for this platform, or the system refuses to load it. */
export function loadAddon(): Addon {
  const module = { exports: {} }
  process.dlopen(module, fileURLToPath(new URL(`${process.platform}-${process.arch}.node`, FOLDER)))
  // The artefact is ours.
  return module.exports as Addon
}

/** @throws like `loadAddon`, and when the processor cannot run this build. */
export function createAddonInstance(name: Exclude<KernelName, 'webassembly'>): KernelInstance {
  const addon = loadAddon()
  const verify = addon.open(ARITHMETICS[name])
  if (verify === undefined) throw new Error('this processor cannot run it')
  let input = new Uint8Array(0)
  let singleChecks = 0
  return {
    buffer(byteLength) {
      if (byteLength > input.length) input = new Uint8Array(byteLength)
      return input.subarray(0, byteLength)
    },
    verifyRows(lengths) {
      const answer = must(verify(input, ...lengths), 'the addon takes its arguments')
      if (answer < 0) return -answer
      singleChecks = answer
      return 0
    },
    derivePublicKeys(keys) {
      must(addon.derivePublicKeys(input.subarray(0, 32 * keys)), 'the addon takes its arguments')
      return 0
    },
    singleChecks: () => singleChecks,
  }
}
