import { hash } from 'node:crypto'
import type { BatchVerdict, Effect, Input } from '@shardnet/protocol/consensus'
import { bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import { arenaOf, type FormRules } from '@shardnet/protocol/wire'
import type { SignatureChecks } from '../../host/signatures/signature-pool.ts'
import { rowsOfBatch } from './batch-rows.ts'

/**
 * The result of a check, and the number of signatures that it cost; `unchecked` when there was no
 * capacity for it.
 */
export interface BatchCheck {
  readonly verdict: BatchVerdict | 'unchecked'
  readonly signatures: number
}

/** The verdict on a batch or a parcel as the replica takes it, and the signatures that it cost. */
export interface CheckAnswer {
  readonly input: Extract<Input, { kind: 'batchChecked' | 'parcelChecked' }>
  readonly signatures: number
}

/** All unordered batches of a committee of 512. A body that was forgotten is checked again. */
const BODIES_MAX = 4_096

type CheckedBytes = Pick<Extract<Effect, { kind: 'checkBatch' }>, 'signed' | 'body'>
type ParcelBytes = Pick<Extract<Effect, { kind: 'checkParcel' }>, 'count' | 'body'>

/**
 * Checks a batch's body hash and the static rules of its transactions.
 * @returns the signature rows that remain to be verified, or why the batch is invalid.
 */
export function checkBatchFormat(
  { signed, body }: CheckedBytes,
  rules: FormRules,
): Uint32Array | 'badBody' | 'badForm' {
  const { header } = signed
  if (hash('sha256', body, 'hex') !== header.bodyHash) return 'badBody'
  return checkParcelFormat({ body, count: header.count }, rules)
}

/** Checks the static rules of so many transactions; returns their signature rows. */
export function checkParcelFormat(
  { body, count }: ParcelBytes,
  rules: FormRules,
): Uint32Array | 'badForm' {
  const rows = rowsOfBatch(arenaOf(body), count, rules)
  return typeof rows === 'string' ? 'badForm' : rows
}

/**
 * Checks batches of other authors: a pure function of their bytes and the genesis, computed off the
 * consensus thread unless they are small. It checks the signatures of a body once: at an epoch end
 * every batch that waits comes again under a new header, and at saturation these are seconds of
 * work.
 */
export class BatchChecker {
  readonly #pool: SignatureChecks
  readonly #prefix: Uint8Array
  readonly #rules: FormRules
  /** By the hash that the header claims, oldest first. Only `valid` proves that claim. */
  readonly #checks = new Map<Hash, Promise<BatchCheck>>()

  constructor(pool: SignatureChecks, networkId: Hash, rules: FormRules) {
    this.#pool = pool
    this.#prefix = bytesOfHash(networkId)
    this.#rules = rules
  }

  /** @throws SignaturePoolError when the pool ends meanwhile. */
  async check(batch: CheckedBytes): Promise<BatchCheck> {
    const { bodyHash } = batch.signed.header
    const earlier = this.#checks.get(bodyHash)
    if (earlier !== undefined && (await earlier).verdict === 'valid') {
      const form = checkBatchFormat(batch, this.#rules)
      return { verdict: typeof form === 'string' ? form : 'valid', signatures: 0 }
    }
    const check = this.#checkRows(batch.body, checkBatchFormat(batch, this.#rules))
    this.#checks.set(bodyHash, check)
    const [oldest = bodyHash] = this.#checks.keys()
    if (this.#checks.size > BODIES_MAX) this.#checks.delete(oldest)
    return check
  }

  /** Checks a batch or a parcel. @throws SignaturePoolError. */
  async answer(
    effect: Extract<Effect, { kind: 'checkBatch' | 'checkParcel' }>,
  ): Promise<CheckAnswer> {
    if (effect.kind === 'checkBatch') {
      const { verdict, signatures } = await this.check(effect)
      return { input: { kind: 'batchChecked', digest: effect.digest, verdict }, signatures }
    }
    const { check, from, count, body } = effect
    const { verdict, signatures } = await this.#checkRows(
      body,
      checkParcelFormat(effect, this.#rules),
    )
    return { input: { kind: 'parcelChecked', check, from, count, verdict }, signatures }
  }

  async #checkRows(
    body: Uint8Array,
    rows: ReturnType<typeof checkBatchFormat>,
  ): Promise<BatchCheck> {
    if (typeof rows === 'string') return { verdict: rows, signatures: 0 }
    const verdicts = await this.#pool.verify({
      prefix: this.#prefix,
      bytes: body,
      rows,
      verdict: 'all',
      isUrgent: true,
    })
    if (verdicts === 'full') return { verdict: 'unchecked', signatures: 0 }
    return {
      verdict: verdicts.every((verdict) => verdict === 1) ? 'valid' : 'badSignature',
      signatures: verdicts.length,
    }
  }
}
