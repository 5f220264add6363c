import { ed25519 } from '@noble/curves/ed25519.js'
import { bytesOfHash, type Hash, joinBytes } from '@shardnet/protocol/primitives'
import {
  deriveCellKey,
  encodeCellTransaction,
  type CellOperation,
  type DealTerms,
  encodeLock,
  encodeRegisterRequest,
  encodeReshardRequest,
  encodeTransfer,
  SIGNATURE_BYTES,
  type Payee,
  type RegisterRequest,
  type ReshardRequest,
} from '@shardnet/protocol/wire'
import { importSecretKey, signWith, type WebKey } from './web-ed25519.ts'

const NO_PAYLOAD = new Uint8Array(0)
/** For each key that was derived from a secret, the function that returns it as WebCrypto's. */
const webKeys = new WeakMap<SigningKey, () => Promise<WebKey | null>>()

/**
 * An Ed25519 public key with a function that signs. The secret may be kept elsewhere, and any
 * library may do the signing.
 */
export interface SigningKey {
  /** The public key, 32 bytes. */
  readonly publicKey: Uint8Array
  /** Signs a message, and returns the signature of 64 bytes. */
  sign(message: Uint8Array): Uint8Array
}

/** Derives the Ed25519 key pair from a secret of 32 bytes (RFC 8032). */
export function deriveSigningKey(seed: Uint8Array): SigningKey {
  const secret = Uint8Array.from(seed)
  const key: SigningKey = {
    publicKey: ed25519.getPublicKey(secret),
    sign: (bytes) => ed25519.sign(bytes, secret),
  }
  let imported: Promise<WebKey | null> | undefined
  webKeys.set(key, () => (imported ??= importSecretKey(secret, key.publicKey)))
  return key
}

/**
 * Has `build` sign one transaction. A derived key signs with WebCrypto where that has Ed25519,
 * which is several times as fast and gives the same bytes, but not at once.
 */
export async function signTransaction(
  networkId: Hash,
  { key, slot }: { readonly key: SigningKey; readonly slot: number },
  build: (signer: AccountSigner) => Uint8Array,
): Promise<Uint8Array> {
  const webKey = (await webKeys.get(key)?.()) ?? null
  if (webKey === null) return build(new AccountSigner(networkId, key, slot))
  const blank = { publicKey: key.publicKey, sign: () => new Uint8Array(SIGNATURE_BYTES) }
  const transaction = build(new AccountSigner(networkId, blank, slot))
  const signature = await signWith(webKey, buildMessage(bytesOfHash(networkId), transaction))
  transaction.set(signature, transaction.length - SIGNATURE_BYTES)
  return transaction
}

function buildMessage(networkId: Uint8Array, transaction: Uint8Array): Uint8Array {
  return joinBytes([networkId, transaction.subarray(0, -SIGNATURE_BYTES)])
}

/** The header fields that the payer chooses for each transaction. */
export interface TransactionTerms {
  readonly nonce: number
  /** The last height of the payer's shard at which the transaction may execute. */
  readonly validUntil: number
  readonly fee: number
  readonly payload?: Uint8Array
}

/** The slot of an address or a cell key: its first two bytes, big-endian. It decides the shard. */
export function slotOf(address: Uint8Array): number {
  return ((address[0] ?? 0) << 8) | (address[1] ?? 0)
}

/**
 * Builds and signs (Ed25519) the transactions of one account. Each method returns the bytes for
 * `RpcClient.sendTransaction`. It does not track nonces; a `Testnet` does.
 * @example
 * const signer = new AccountSigner(networkId, accountSeed(seed, 0, 1), accountSlot(0, shards, 1))
 * const bytes = signer.transfer({ nonce: 0, validUntil: 200, fee: 1 }, [{ address, amount: 10 }])
 */
export class AccountSigner {
  /** The account's Ed25519 public key. */
  readonly key: Uint8Array
  readonly slot: number
  readonly networkId: Hash
  readonly #networkBytes: Uint8Array
  readonly #signingKey: SigningKey

  /**
   * Creates the signer of one account in one network.
   * @param key the account's Ed25519 key pair, or its seed of 32 bytes.
   * @param slot the first two bytes of the account's address.
   */
  constructor(networkId: Hash, key: Uint8Array | SigningKey, slot: number) {
    this.slot = slot
    this.networkId = networkId
    this.#networkBytes = bytesOfHash(networkId)
    this.#signingKey = 'sign' in key ? key : deriveSigningKey(key)
    this.key = this.#signingKey.publicKey
  }

  /** Signs a transfer to payees in any shards. */
  transfer(terms: TransactionTerms, payees: readonly Payee[]): Uint8Array {
    return this.#signInPlace(encodeTransfer({ ...this.#buildHeader(terms), payees }))
  }

  /** Signs a put, compareAndSet or get on a cell of the account's own shard. */
  cellTransaction(terms: TransactionTerms, operation: CellOperation): Uint8Array {
    return this.#signInPlace(encodeCellTransaction({ ...this.#buildHeader(terms), operation }))
  }

  /**
   * Signs a payer's lock transaction for a deal without checking it. `Testnet.lock` also finds the
   * payer's index and checks the terms.
   */
  lock(
    terms: Omit<TransactionTerms, 'payload'>,
    lock: { readonly terms: DealTerms; readonly index: number },
  ): Uint8Array {
    return this.#signInPlace(encodeLock(this.#buildHeader(terms), lock))
  }

  /** Signs a request to shard 0 to start or cancel a resharding. It needs the owner's key. */
  reshardRequest(request: ReshardRequest): Uint8Array {
    return this.#signInPlace(encodeReshardRequest(this, request))
  }

  /** Signs a request to shard 0 to register a validator's new keys. It needs the owner's key. */
  registerRequest(request: RegisterRequest): Uint8Array {
    return this.#signInPlace(encodeRegisterRequest(this, request))
  }

  /** Derives the key of a named cell. It lies in the account's slot, and so in its shard. */
  ownCell(name: string): Uint8Array {
    return deriveCellKey(this.slot, new TextEncoder().encode(name))
  }

  #buildHeader({ nonce, validUntil, fee, payload = NO_PAYLOAD }: TransactionTerms) {
    const payer = { networkId: this.networkId, payerSlot: this.slot, payerKey: this.key }
    return { ...payer, nonce, validUntil, fee, payload }
  }

  #signInPlace(transaction: Uint8Array): Uint8Array {
    const signature = this.#signingKey.sign(buildMessage(this.#networkBytes, transaction))
    transaction.set(signature, transaction.length - SIGNATURE_BYTES)
    return transaction
  }
}
