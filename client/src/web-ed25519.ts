/**
 * Ed25519 through WebCrypto. A page that is served by plain HTTP has none, so a key may be null.
 */
import { ed25519 } from '@noble/curves/ed25519.js'
import { bytesOfHex } from '@shardnet/protocol/primitives'

const NAME = 'Ed25519'
const PUBLIC_KEYS_MAX = 4_096

export type WebKey = Awaited<ReturnType<typeof crypto.subtle.importKey>>

const publicKeys = new Map<string, Promise<WebKey | null>>()

/** Verifies a signature, in JavaScript if WebCrypto cannot. The key is hexadecimal text. */
export async function verifySignature(
  publicKey: string,
  signature: Uint8Array,
  message: Uint8Array,
): Promise<boolean> {
  if (publicKeys.size >= PUBLIC_KEYS_MAX) publicKeys.clear()
  const importing = publicKeys.get(publicKey) ?? importKey({ x: encode(bytesOfHex(publicKey)) })
  publicKeys.set(publicKey, importing)
  const key = await importing
  if (key === null) return ed25519.verify(signature, message, bytesOfHex(publicKey))
  return crypto.subtle.verify(NAME, key, signature.slice(), message.slice())
}

export function importSecretKey(secret: Uint8Array, publicKey: Uint8Array): Promise<WebKey | null> {
  return importKey({ d: encode(secret), x: encode(publicKey) })
}

export async function signWith(key: WebKey, message: Uint8Array): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign(NAME, key, message.slice()))
}

async function importKey(parts: { readonly x: string; readonly d?: string }) {
  const jwk = { kty: 'OKP', crv: NAME, ...parts }
  try {
    return await crypto.subtle.importKey('jwk', jwk, NAME, false, [parts.d ? 'sign' : 'verify'])
  } catch {
    // WebCrypto is missing, or has no Ed25519.
    return null
  }
}

function encode(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true })
}
