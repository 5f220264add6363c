/**
 * Checks that a transaction in a batch is signed by its payer, by the rule of ZIP-215. This file
 * has the verifier, which by default shares no code with the validator's kernel.
 * `signature-queue.ts` gives it batches while the logs are read, and has the envelopes of Ethereum
 * transactions checked by `../replay/envelope-check.ts` instead.
 */
import { availableParallelism } from 'node:os'
import { Tinypool } from 'tinypool'
import { ED25519_LIBRARY } from '../formats/ed25519.ts'
import {
  SIGNATURE_ROW_WORDS,
  type TransactionSignatures,
  verifySignatures,
} from './signature-worker.ts'

/** A verifier of transaction signatures, such as {@link createAuditVerifier} or a faster kernel. */
export interface TransactionVerifier {
  /** The name of a signature verifier in the audit's report. */
  readonly name: string
  /** Whether the audit verifies every transaction signature, and not only some in each batch. */
  readonly checksAll: boolean
  /** Maximum number of transactions to verify in each batch; Infinity for all. */
  readonly perBatchMax: number
  /** Maximum number of batches that are verified at the same time. */
  readonly concurrency: number
  /** Verifies a batch's transaction signatures, and returns one byte for each: 1 if it is valid. */
  verify(signatures: TransactionSignatures): Promise<Uint8Array>
}

const WORKER_FILE = new URL('./signature-worker.ts', import.meta.url)
const WORKERS_MAX = 4
/** The time after which a worker without work ends. */
const WORKER_IDLE_MS = 1_000
/** The signatures that take as long as the start of the workers, and as a message to one. */
const BEFORE_WORKERS = 4_096
const FOR_WORKER_MIN = 16
/**
 * The number of signatures after which one piece of a split audit starts workers. It is high
 * because the pieces already run side by side, and each worker costs memory.
 */
const BEFORE_WORKERS_OF_PIECE = 200_000

/**
 * Creates the audit's default verifier, which is independent of the validator's kernel
 * (`../formats/ed25519.ts`). It checks the first `perBatchMax` transactions of each batch, by
 * default all. A large audit has them verified on all cores.
 * @param pieces the number of pieces that the audit is split into.
 */
export function createAuditVerifier(
  perBatchMax: number = Number.POSITIVE_INFINITY,
  pieces = 1,
): TransactionVerifier {
  const checksAll = perBatchMax === Number.POSITIVE_INFINITY
  const maxThreads = Math.min(WORKERS_MAX, availableParallelism())
  const options = { filename: WORKER_FILE.href, name: 'verifySignatures', maxThreads }
  const beforeWorkers = pieces > 1 ? BEFORE_WORKERS_OF_PIECE : BEFORE_WORKERS
  let pool: Tinypool | undefined
  let seen = 0
  return {
    name: `${ED25519_LIBRARY}, then noble ZIP-215${checksAll ? '' : `, first ${perBatchMax} of each batch`}`,
    checksAll,
    perBatchMax,
    concurrency: 32,
    verify: async (signatures) => {
      const count = signatures.rows.length / SIGNATURE_ROW_WORDS
      seen += count
      if (seen < beforeWorkers || count < FOR_WORKER_MIN || maxThreads === 1)
        return verifySignatures(signatures)
      pool ??= new Tinypool({ ...options, minThreads: 0, idleTimeout: WORKER_IDLE_MS })
      // A view would take its whole segment along.
      const { prefix, bytes, rows } = signatures
      return pool.run({ prefix: new Uint8Array(prefix), bytes: new Uint8Array(bytes), rows })
    },
  }
}
