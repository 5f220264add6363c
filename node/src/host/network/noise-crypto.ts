import { Buffer } from 'node:buffer'
import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  diffieHellman,
  type KeyObject,
  randomBytes,
} from 'node:crypto'
import { asCrypto, defaultCrypto } from '@libp2p/noise/crypto'
import type { ICryptoInterface } from '@libp2p/noise'
import { must } from '@shardnet/protocol/primitives'
import { releaseBytes } from '../../runtime/release-bytes.ts'

const CIPHER = 'chacha20-poly1305'
const TAG_BYTES = 16
const OPTIONS = { authTagLength: TAG_BYTES }

/**
 * The message size from which node:crypto is faster. On a slow core WebAssembly costs about 7 us +
 * 21 us per KiB, and node:crypto 20 us + 3 us per KiB.
 */
const NATIVE_FROM_BYTES = 768

type Bytes = Parameters<ICryptoInterface['chaCha20Poly1305Encrypt']>[0]

/**
 * Caches a key object for each cipher key: `createCipheriv` takes 7 us with one, and 68 us with
 * bytes (verification/findings/node-key-objects-throw.sh). Noise never changes the bytes of a key.
 */
const keyObjects = new WeakMap<Uint8Array, KeyObject>()

function importCipherKey(key: Uint8Array): KeyObject {
  let known = keyObjects.get(key)
  if (known === undefined) keyObjects.set(key, (known = createSecretKey(key)))
  return known
}

/** Fields of an X25519 key as a JWK, which is faster to import than the library's DER. */
const X25519 = { kty: 'OKP', crv: 'X25519' } as const
const exchangeKeys = new WeakMap<object, KeyObject>()
/** The prefix of an X25519 secret in PKCS #8 (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b656e04220420', 'hex')

/**
 * Faster primitives for Noise: ChaCha20-Poly1305 in WebAssembly or node:crypto, whichever is faster
 * at the message's size, and X25519 with each own key imported once.
 */
export const fastNoiseCrypto: ICryptoInterface = {
  ...defaultCrypto,
  generateX25519KeyPair() {
    // Any 32 bytes are a secret (RFC 7748). A JWK would need the public key too (RFC 8037).
    const privateKey = randomBytes(32)
    const key = Buffer.concat([PKCS8_PREFIX, privateKey])
    const own = createPrivateKey({ key, format: 'der', type: 'pkcs8' })
    exchangeKeys.set(privateKey, own)
    const x = must(own.export({ format: 'jwk' }).x, 'a private key has a public one')
    return { privateKey, publicKey: Buffer.from(x, 'base64url') }
  },
  generateX25519SharedKey(own, other) {
    const privateKey = exchangeKeys.get(own)
    if (privateKey === undefined) return defaultCrypto.generateX25519SharedKey(own, other)
    const x = Buffer.from(other.subarray()).toString('base64url')
    const publicKey = createPublicKey({ format: 'jwk', key: { ...X25519, x } })
    return diffieHellman({ privateKey, publicKey })
  },
  chaCha20Poly1305Encrypt(plaintext: Bytes, nonce, additional, key) {
    if (plaintext.byteLength < NATIVE_FROM_BYTES) {
      return asCrypto.chaCha20Poly1305Encrypt(plaintext, nonce, additional, key)
    }
    const cipher = createCipheriv(CIPHER, importCipherKey(key), nonce, OPTIONS)
    cipher.setAAD(additional, { plaintextLength: plaintext.byteLength })
    const parts: Uint8Array[] = []
    for (const part of plaintext instanceof Uint8Array ? [plaintext] : plaintext)
      parts.push(cipher.update(part))
    parts.push(cipher.final(), cipher.getAuthTag())
    const sealed = Buffer.concat(parts, plaintext.byteLength + TAG_BYTES)
    for (const part of parts) releaseBytes(part)
    return sealed
  },
  chaCha20Poly1305Decrypt(sealed: Bytes, nonce, additional, key) {
    if (sealed.byteLength < NATIVE_FROM_BYTES) {
      return asCrypto.chaCha20Poly1305Decrypt(sealed, nonce, additional, key)
    }
    const bytes = sealed.subarray()
    const end = bytes.length - TAG_BYTES
    const decipher = createDecipheriv(CIPHER, importCipherKey(key), nonce, OPTIONS)
    decipher.setAAD(additional, { plaintextLength: end })
    decipher.setAuthTag(bytes.subarray(end))
    const opened = decipher.update(bytes.subarray(0, end))
    decipher.final()
    return opened
  },
}
