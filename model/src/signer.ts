import { createStandInCrypto } from '@shardnet/protocol/memory'
import { type CryptoPort, must, type PublicKeys } from '@shardnet/protocol/primitives'
import type { CertificateScheme, Committee, Seat } from '@shardnet/protocol/wire'

/** Signs on behalf of the validators and clients of a simulated network. */
export interface Signer {
  cryptoOf(seat: Seat): CryptoPort
  /**
   * Returns the aggregate signature of these members of a shard, who must be in the order of seats.
   */
  signTogether(shard: number, validators: readonly number[], preimage: Uint8Array): Uint8Array
  /**
   * Signs an encoded transfer of an account in place. Without this method, the transfer's tag
   * serves as its signature.
   */
  signTransfer?(shard: number, account: number, transfer: Uint8Array): void
}

/**
 * The cached result of the last check of each aggregate signature, with the key list and preimage
 * objects that it used.
 */
const checked = new WeakMap<
  Uint8Array,
  { readonly keys: readonly PublicKeys[]; readonly preimage: Uint8Array; readonly isValid: boolean }
>()

/**
 * Creates a signer of cheap stand-in signatures. Members that check the same aggregate share the
 * result.
 */
export function createStandInSigner(
  committees: readonly Committee[],
  scheme: CertificateScheme,
): Signer {
  const createPort = (shard: number, validator: number) =>
    createStandInCrypto(must(committees[shard]?.members[validator], 'a seat has keys'), scheme)
  return {
    cryptoOf: ({ shard, validator }) => cacheAggregateChecks(createPort(shard, validator)),
    signTogether: (shard, validators, preimage) => {
      const votes = validators.map((validator) => createPort(shard, validator).signVote(preimage))
      return must(createPort(shard, 0).aggregate(votes), 'votes add up')
    },
  }
}

function cacheAggregateChecks(port: CryptoPort): CryptoPort {
  const verifyAggregate: CryptoPort['verifyAggregate'] = (keys, preimage, signature) => {
    const known = checked.get(signature)
    if (known?.keys === keys && known.preimage === preimage) return known.isValid
    const isValid = port.verifyAggregate(keys, preimage, signature)
    checked.set(signature, { keys, preimage, isValid })
    return isValid
  }
  return { ...port, verifyAggregate }
}
