import { createHash, createHmac } from 'node:crypto'
import { z } from 'zod'
import { hexTextSchema } from '@shardnet/client/genesis'

/**
 * Schema of the hashes of a validator's two bearer tokens. A hash grants no access, so other
 * validators may read it.
 */
export const TokenHashes = z.strictObject({
  admin: hexTextSchema(32).describe('SHA-256 of the token that may inject faults.'),
  data: hexTextSchema(32).describe('SHA-256 of the token that may copy log and snapshots.'),
})
/** The SHA-256 of a validator's admin token and of its data token, as hexadecimal text. */
export type TokenHashes = z.infer<typeof TokenHashes>

/**
 * The admin secret and the data secret, as text, from which validators' bearer tokens are derived.
 * No validator is given either.
 */
export type TokenSecrets = Readonly<Record<keyof TokenHashes, string>>

/** The validator that a token is for: its id, in one generation of a testnet. */
export interface TokenHolder {
  readonly generation: number
  readonly shard: number
  readonly validator: number
}

/**
 * Derives one validator's bearer token from an admin secret or a data secret. A validator sees its
 * tokens when they are used, so they are valid for no other validator, not even one of the same id
 * in another generation.
 */
export function deriveBearerToken(
  secret: string,
  { generation, shard, validator }: TokenHolder,
): string {
  return createHmac('sha256', secret).update(`${generation}/${shard}/${validator}`).digest('hex')
}

/**
 * Derives the secret of all data tokens, which allow copying a validator's files. It does not
 * reveal `parent`, so its holder cannot inject faults.
 */
export function deriveDataSecret(parent: string | Uint8Array): string {
  return createHmac('sha256', parent).update('shardnet/data').digest('hex')
}

/** Computes the hashes of a validator's admin token and data token, by which it recognizes them. */
export function computeTokenHashes(
  { admin, data }: TokenSecrets,
  holder: TokenHolder,
): TokenHashes {
  return {
    admin: hashToken(deriveBearerToken(admin, holder)),
    data: hashToken(deriveBearerToken(data, holder)),
  }
}

/** Whether the value of an `Authorization` header is `Bearer` and the token with this hash. */
export function hasToken(authorization: string | undefined, tokenHash: string): boolean {
  const token = /^Bearer (\S{1,512})$/.exec(authorization ?? '')?.[1]
  // The time of the comparison can reveal only the hash, which is no secret.
  return token !== undefined && hashToken(token) === tokenHash
}

/** Computes the SHA-256 of a token, as hexadecimal text. */
export function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('hex')
}
