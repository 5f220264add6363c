import { hash } from 'node:crypto'
import type { BatchVerdict, Effect } from '@shardnet/protocol/consensus'
import { bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import { arenaOf, type FormRules } from '@shardnet/protocol/wire'
import type { SignatureChecks } from '../signatures/signature-pool.ts'
import { rowsOfBatch } from './batch-rows.ts'

/**
 * The result of a check, and the number of signatures that it cost; `unchecked` when there was no
 * capacity for it.
 */
export interface BatchCheck {
  readonly verdict: BatchVerdict | 'unchecked'
  readonly signatures: number
}

/** All unordered batches of a committee of 512. A body that was forgotten is checked again. */
const BODIES_MAX = 4_096

type CheckedBytes = Pick<Extract<Effect, { kind: 'checkBatch' }>, 'signed' | 'body'>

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
  const rows = rowsOfBatch(arenaOf(body), header.count, rules)
  return typeof rows === 'string' ? 'badForm' : rows
}

/**
 * Checks batches of other authors: a pure function of their bytes and the genesis, computed off the
 * consensus thread. It checks the signatures of a body once: at an epoch end every batch that waits
 * comes again under a new header, and at saturation these are seconds of work.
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
    const check = this.#checkAnew(batch)
    this.#checks.set(bodyHash, check)
    const [oldest = bodyHash] = this.#checks.keys()
    if (this.#checks.size > BODIES_MAX) this.#checks.delete(oldest)
    return check
  }

  async #checkAnew({ signed, body }: CheckedBytes): Promise<BatchCheck> {
    const rows = checkBatchFormat({ signed, body }, this.#rules)
    if (typeof rows === 'string') return { verdict: rows, signatures: 0 }
    const verdicts = await this.#pool.verify({
      prefix: this.#prefix,
      bytes: body,
      rows,
      verdict: 'all',
    })
    if (verdicts === 'full') return { verdict: 'unchecked', signatures: 0 }
    return {
      verdict: verdicts.every((verdict) => verdict === 1) ? 'valid' : 'badSignature',
      signatures: signed.header.count,
    }
  }
}
