import type { Genesis } from '@shardnet/client/genesis'
import { createTrust, type GenesisTrust } from '@shardnet/client/proofs'
import { BlsVerifier } from '../config/bls.ts'

/**
 * Creates what verifies the commit certificates of a genesis' network, with the native library
 * blst. It is many times as fast as the client's `trustOf`.
 */
export function nativeTrustOf(genesis: Genesis): GenesisTrust {
  return createTrust(genesis, new BlsVerifier())
}
