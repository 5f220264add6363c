import { createStandInCrypto } from '@shardnet/protocol/memory'
import { type CryptoPort, must, type PublicKeys } from '@shardnet/protocol/primitives'
import type { CertificateScheme, Committee, Seat } from '@shardnet/protocol/wire'

/** Who holds the secret keys of a simulated network. */
export interface Signer {
  cryptoOf(seat: Seat): CryptoPort
  /** The aggregate of the votes of these members of a shard, who are in the order of seats. */
  signTogether(shard: number, validators: readonly number[], preimage: Uint8Array): Uint8Array
  /** Signs an encoded transfer of that account in place. Without it, a tag is the signature. */
  signTransfer?(shard: number, account: number, transfer: Uint8Array): void
}

/** The last check of each sum, with the very objects that it was held against. */
const checked = new WeakMap<
  Uint8Array,
  { readonly keys: readonly PublicKeys[]; readonly preimage: Uint8Array; readonly isValid: boolean }
>()

/** Stand-in signatures. Members that check the same share the work. */
export function createStandInSigner(
  committees: readonly Committee[],
  scheme: CertificateScheme,
): Signer {
  const portOf = (shard: number, validator: number) =>
    createStandInCrypto(must(committees[shard]?.members[validator], 'a seat has keys'), scheme)
  return {
    cryptoOf: ({ shard, validator }) => withSharedChecks(portOf(shard, validator)),
    signTogether: (shard, validators, preimage) => {
      const votes = validators.map((validator) => portOf(shard, validator).signVote(preimage))
      return must(portOf(shard, 0).aggregate(votes), 'votes add up')
    },
  }
}

function withSharedChecks(port: CryptoPort): CryptoPort {
  const verifyAggregate: CryptoPort['verifyAggregate'] = (keys, preimage, signature) => {
    const known = checked.get(signature)
    if (known?.keys === keys && known.preimage === preimage) return known.isValid
    const isValid = port.verifyAggregate(keys, preimage, signature)
    checked.set(signature, { keys, preimage, isValid })
    return isValid
  }
  return { ...port, verifyAggregate }
}
