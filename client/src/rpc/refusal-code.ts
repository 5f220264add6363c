/**
 * The reasons for which a validator refuses a transaction, each with its byte on the binary stream.
 * A refusal consumes nothing, so the client may correct the transaction and send it again.
 */
export const refusalCode = {
  MALFORMED: 1,
  UNSUPPORTED_VERSION: 2,
  UNSUPPORTED_KIND: 3,
  WRONG_NETWORK: 4,
  WRONG_SHARD: 5,
  TOO_LARGE: 6,
  BAD_AMOUNT: 7,
  BAD_SIGNATURE: 8,
  NONCE_USED: 9,
  NONCE_AHEAD: 10,
  NONCE_TAKEN: 11,
  EXPIRED: 12,
  VALIDITY_TOO_FAR: 13,
  UNKNOWN_PAYER: 14,
  OUTBOX_FULL: 15,
  NOT_VOTING: 16,
  NOT_OWNER: 17,
  RESERVED_KEY: 18,
  RESHARDING: 19,
  DISK_LOW: 20,
  UNPAYABLE: 21,
} as const

/** The name of a reason for refusing a transaction, as JSON-RPC, metrics and reports show it. */
export type RefusalName = keyof typeof refusalCode
/** The byte that encodes a reason for refusing a transaction on the binary stream. */
export type RefusalCode = (typeof refusalCode)[RefusalName]

/** The names of all reasons for refusing a transaction, in the order of their codes. */
export const REFUSAL_NAMES = Object.keys(refusalCode) as readonly RefusalName[]

/** Returns the name of a transaction's refusal code, or null if the code is unknown. */
export function refusalNameOf(code: number): RefusalName | null {
  return REFUSAL_NAMES[code - 1] ?? null
}

/**
 * The refusal codes that depend on a transaction's bytes alone: if one honest validator gives one,
 * no block contains the transaction.
 */
export const FINAL_REFUSALS: ReadonlySet<string> = new Set([
  'MALFORMED',
  'UNSUPPORTED_VERSION',
  'UNSUPPORTED_KIND',
  'WRONG_SHARD',
  'TOO_LARGE',
  'BAD_AMOUNT',
  'BAD_SIGNATURE',
  'RESERVED_KEY',
])
