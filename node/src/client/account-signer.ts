import { createPrivateKey, createPublicKey, sign, type KeyObject } from 'node:crypto'
import { bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import {
  cellKeyOf,
  encodeCellTransaction,
  type CellOperation,
  type DealTerms,
  encodeLock,
  encodeReshardRequest,
  encodeTransfer,
  NONCE_WINDOW,
  SIGNATURE_BYTES,
  type Payee,
  type ReshardRequest,
} from '@shardnet/protocol/wire'

/** DER in front of a raw ed25519 seed (RFC 8410). */
const SEED_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')
const KEY_BYTES = 32
const NO_PAYLOAD = new Uint8Array(0)

/** The header fields that the payer chooses for each transaction. */
export interface TransactionTerms {
  readonly nonce: number
  /** Last height of the payer's shard at which it may execute. */
  readonly validUntil: number
  readonly fee: number
  readonly payload?: Uint8Array
}

/** The slot of an address or a cell key: its first two bytes, big-endian. It decides the shard. */
export function slotOf(address: Uint8Array): number {
  return ((address[0] ?? 0) << 8) | (address[1] ?? 0)
}

/** The lowest nonce in an account's window that no executed transaction has used. */
export function freeNonceOf(account: {
  readonly nonceBase: number
  readonly nonceBitmap: bigint
}): number {
  for (let offset = 0; offset < NONCE_WINDOW; offset++) {
    if (((account.nonceBitmap >> BigInt(offset)) & 1n) === 0n) return account.nonceBase + offset
  }
  return account.nonceBase
}

/**
 * Builds and signs (Ed25519) the transactions of one account. Each method returns the bytes for
 * `RpcClient.sendTransaction` or `StreamClient.submit`. It does not track nonces.
 * @example
 * const signer = new AccountSigner(networkId, accountSeed(seed, 0, 1), accountSlot(0, shards, 1))
 * const bytes = signer.transfer({ nonce: 0, validUntil: 200, fee: 1 }, [{ address, amount: 10 }])
 */
export class AccountSigner {
  /** The account's ed25519 key. */
  readonly key: Uint8Array
  readonly slot: number
  readonly networkId: Hash
  readonly #networkBytes: Uint8Array
  readonly #privateKey: KeyObject

  /**
   * `seed`: the 32 bytes that the account's ed25519 key comes from; `slot`: the first two bytes of
   * its address.
   */
  constructor(networkId: Hash, seed: Uint8Array, slot: number) {
    this.slot = slot
    this.networkId = networkId
    this.#networkBytes = bytesOfHash(networkId)
    const der = Buffer.concat([SEED_PREFIX, seed])
    this.#privateKey = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
    const publicKey = createPublicKey(this.#privateKey).export({ format: 'der', type: 'spki' })
    this.key = new Uint8Array(publicKey.subarray(-KEY_BYTES))
  }

  /** A transfer to payees in any shards. */
  transfer(terms: TransactionTerms, payees: readonly Payee[]): Uint8Array {
    return this.#signed(encodeTransfer({ ...this.#headerOf(terms), payees }))
  }

  /** A put, compareAndSet or get on a cell of the account's own shard. */
  cellTransaction(terms: TransactionTerms, operation: CellOperation): Uint8Array {
    return this.#signed(encodeCellTransaction({ ...this.#headerOf(terms), operation }))
  }

  /**
   * A lock transaction, unchecked. Prefer `signLock`, which finds the index and checks the terms.
   */
  lock(
    terms: Omit<TransactionTerms, 'payload'>,
    lock: { readonly terms: DealTerms; readonly index: number },
  ): Uint8Array {
    return this.#signed(encodeLock(this.#headerOf(terms), lock))
  }

  /** A resharding request or its cancel, for shard 0. The seed has to be `ownerSeedOf(root)`. */
  reshardRequest(request: ReshardRequest): Uint8Array {
    return this.#signed(encodeReshardRequest(this, request))
  }

  /** The key of a named cell in the account's own slot, which is always of its shard. */
  ownCell(name: string): Uint8Array {
    return cellKeyOf(this.slot, Buffer.from(name))
  }

  #headerOf({ nonce, validUntil, fee, payload = NO_PAYLOAD }: TransactionTerms) {
    const payer = { networkId: this.networkId, payerSlot: this.slot, payerKey: this.key }
    return { ...payer, nonce, validUntil, fee, payload }
  }

  #signed(transaction: Uint8Array): Uint8Array {
    const end = transaction.length - SIGNATURE_BYTES
    const message = Buffer.concat([this.#networkBytes, transaction.subarray(0, end)])
    transaction.set(sign(null, message, this.#privateKey), end)
    return transaction
  }
}
