import { createStandInCrypto } from '@shardnet/protocol/memory'
import type { CryptoPort } from '@shardnet/protocol/primitives'
import type { CommitteeMember } from '@shardnet/protocol/wire'
import { ChargedCrypto } from '../world/charged-crypto.ts'

/** The last check of each sum, with the very objects that it was held against. */
const checked = new WeakMap<
  Uint8Array,
  { readonly keys: readonly string[]; readonly preimage: Uint8Array; readonly isValid: boolean }
>()

/** Stand-in signatures at the CPU time of real ones. Members that check the same share the work. */
export function createMemberCrypto(keys: CommitteeMember): ChargedCrypto {
  const port = createStandInCrypto(keys)
  const verifyAggregate: CryptoPort['verifyAggregate'] = (keys, preimage, signature) => {
    const known = checked.get(signature)
    if (known?.keys === keys && known.preimage === preimage) return known.isValid
    const isValid = port.verifyAggregate(keys, preimage, signature)
    checked.set(signature, { keys, preimage, isValid })
    return isValid
  }
  return new ChargedCrypto({ ...port, verifyAggregate })
}
