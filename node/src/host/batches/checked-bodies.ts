import type { Effect } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'
import type { FormRules } from '@shardnet/protocol/wire'
import { type BatchCheck, type BatchChecker, judgeForm } from './batch-checker.ts'

/** All unordered batches of a committee of 512. A body that was forgotten is checked again. */
const BODIES_MAX = 4_096

/**
 * Checks the signatures of a body once. At an epoch end every batch that waits comes again under a
 * new header, and at saturation these are seconds of work.
 */
export class CheckedBodies {
  readonly #checker: BatchChecker
  readonly #rules: FormRules
  /** By the hash that the header claims, oldest first. Only `valid` proves that claim. */
  readonly #checks = new Map<Hash, Promise<BatchCheck>>()

  constructor(checker: BatchChecker, rules: FormRules) {
    this.#checker = checker
    this.#rules = rules
  }

  /** As `BatchChecker.check`. */
  async check(batch: Extract<Effect, { kind: 'checkBatch' }>): Promise<BatchCheck> {
    const { bodyHash } = batch.signed.header
    const earlier = this.#checks.get(bodyHash)
    if (earlier !== undefined && (await earlier).verdict === 'valid') {
      const form = judgeForm(batch, this.#rules)
      return { verdict: typeof form === 'string' ? form : 'valid', signatures: 0 }
    }
    const check = this.#checker.check(batch)
    this.#checks.set(bodyHash, check)
    const [oldest = bodyHash] = this.#checks.keys()
    if (this.#checks.size > BODIES_MAX) this.#checks.delete(oldest)
    return check
  }
}
