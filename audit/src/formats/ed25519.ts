/**
 * Verifies Ed25519 signatures with libraries that share no code with the validator's kernel.
 * libsodium is asked first, because it takes less than half of OpenSSL's time. It has the strictest
 * rule, so what it accepts needs no second opinion.
 */
import { ed25519 } from '@noble/curves/ed25519.js'
import { createPublicKey, verify } from 'node:crypto'
import { createRequire } from 'node:module'

type Verify = (signature: Uint8Array, message: Uint8Array, key: Uint8Array) => boolean

const SIGNATURE_BYTES = 64
const verifyWithSodium = loadSodium()

/** The library that verifies most signatures on this machine. */
export const ED25519_LIBRARY = verifyWithSodium === null ? 'OpenSSL' : 'libsodium'

/** Null on a system for which libsodium has no build. */
function loadSodium(): Verify | null {
  try {
    return createRequire(import.meta.url)('sodium-native').crypto_sign_verify_detached
  } catch {
    return null
  }
}

function verifyWithOpenSsl(...[signature, message, key]: Parameters<Verify>): boolean {
  // OpenSSL's decoders for DER take longer than a verification does.
  const x = Buffer.from(key).toString('base64url')
  const imported = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' })
  return verify(null, message, imported, signature)
}

/** Verifies the signature of a block, a batch or a claim of keys, by OpenSSL's rule. */
export function isSignedByPeer(peerKey: string, message: Uint8Array, signature: Uint8Array) {
  const parts = [signature, message, Buffer.from(peerKey, 'hex')] as const
  if (signature.length !== SIGNATURE_BYTES) return false
  return verifyWithSodium?.(...parts) === true || verifyWithOpenSsl(...parts)
}

/** Verifies the 64-byte signature of a transaction or a vote, by the rule of ZIP-215. */
export function isSignedByZip215(key: Uint8Array, message: Uint8Array, signature: Uint8Array) {
  if ((verifyWithSodium ?? verifyWithOpenSsl)(signature, message, key)) return true
  return ed25519.verify(signature, message, key, { zip215: true })
}
