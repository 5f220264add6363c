import type { Hash } from '../../../src/primitives/index.ts'
import { type FormRules, networkTagOf } from '../../../src/wire/index.ts'

/** The facts of a network that the bytes of its transactions depend on. */
export interface CodecNetwork {
  readonly networkId: Hash
  readonly ownerKey: Uint8Array
}

/** The rules for the form of a client's transaction in shard 0 of two. */
export function shardZeroRules(networkId: Hash): FormRules {
  return {
    networkTag: networkTagOf(networkId),
    slotFirst: 0,
    slotEnd: 32_768,
    ownerKey: null,
    payloadBytesMax: 65_536,
  }
}
