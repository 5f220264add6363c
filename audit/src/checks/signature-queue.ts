import { bytesOfHash, must } from '@shardnet/protocol/primitives'
import type { FindingLog } from '../findings/finding-log.ts'
import type { TransactionVerifier } from './signature-check.ts'
import { SIGNATURE_ROW_WORDS } from './signature-worker.ts'
import type { SignatureWork } from '../read/epoch-records.ts'
import type { NetworkFacts } from '../formats/network.ts'
import { kinds, transactionLayout, splitTransactions } from '../formats/transaction-form.ts'

/**
 * Passes batches to the signature verifier while the logs are read, with a limit on concurrent
 * checks.
 */
export class SignatureQueue {
  readonly #verifier: TransactionVerifier
  readonly #facts: NetworkFacts
  readonly #findings: FindingLog
  readonly #running = new Set<Promise<void>>()

  constructor(verifier: TransactionVerifier, facts: NetworkFacts, findings: FindingLog) {
    this.#verifier = verifier
    this.#facts = facts
    this.#findings = findings
  }

  /**
   * Starts to verify the signatures of a batch's transactions. Returns a promise if the queue is
   * full and the caller should wait before adding more.
   */
  add(work: SignatureWork): Promise<void> | undefined {
    const running = this.#check(work).finally(() => this.#running.delete(running))
    this.#running.add(running)
    return this.#running.size < this.#verifier.concurrency ? undefined : Promise.race(this.#running)
  }

  /** Waits for all running signature checks. */
  async drain(): Promise<void> {
    await Promise.all(this.#running)
  }

  async #check({ name, shard, validator, id, body, rows }: SignatureWork): Promise<void> {
    const report = (index: number, problem: string) => {
      const message = `transaction ${index} of ${name}: ${problem}`
      this.#findings.add({ code: 'transactionForged', shard, validator, id, message })
    }
    const chosen = splitTransactions(body, rows.subarray(0, 2 * this.#verifier.perBatchMax))
    const { envelopes = [], signed = [] } = Object.groupBy(chosen.entries(), ([, one]) =>
      one[transactionLayout.kind] === kinds.envelope ? 'envelopes' : 'signed',
    )
    const verdicts = await this.#verifier.verify({
      prefix: bytesOfHash(this.#facts.networkId),
      bytes: body,
      rows: buildSignatureRows(signed, body),
    })
    this.#findings.checked.transactionSignatures += chosen.length
    for (const [at, [index, transaction]] of signed.entries()) {
      if (verdicts[at] === 1) continue
      const { payerKey, keyBytes } = transactionLayout
      const payer = transaction.toString('hex', payerKey, payerKey + keyBytes)
      report(index, `the signature of payer ${payer} is invalid`)
    }
    if (envelopes.length === 0) return
    const { findEnvelopeForgery } = await import('../replay/envelope-check.ts')
    const { parameters } = must(this.#facts.evm, 'only a network with chains has envelopes')
    for (const [index, envelope] of envelopes) {
      const problem = findEnvelopeForgery(envelope, parameters)
      if (problem !== null) report(index, `the envelope is forged: ${problem}`)
    }
  }
}

function buildSignatureRows(signed: readonly [number, Buffer][], body: Uint8Array): Uint32Array {
  const words = new Uint32Array(signed.length * SIGNATURE_ROW_WORDS)
  for (const [at, [, transaction]] of signed.entries()) {
    const offset = transaction.byteOffset - body.byteOffset
    const signedLength = transaction.length - transactionLayout.signatureBytes
    words.set(
      [offset + transactionLayout.payerKey, offset + signedLength, offset, signedLength],
      at * SIGNATURE_ROW_WORDS,
    )
  }
  return words
}
