import { randomFillSync } from 'node:crypto'
import { must, mustHold, equalBytes } from '@shardnet/protocol/primitives'
import { createAddonInstance } from './addon-instance.ts'
import { chooseKernel, KERNEL_VARIABLE, problemOf, type KernelChoice } from './kernel-choice.ts'
import { KERNEL_NAMES, type KernelInstance, type KernelName } from './kernel-instance.ts'
import { ROW_WORDS, rowCount } from './signature-job.ts'
import type { SignatureJob } from './signature-job.ts'
import { createWebAssemblyInstance } from './webassembly-instance.ts'

/**
 * Largest job or key derivation in bytes, rows and verdicts included; `INPUT_BYTES_MAX` in
 * native/src/webassembly.rs.
 */
export const KERNEL_INPUT_BYTES_MAX = 16 * 1024 * 1024

const SEED_BYTES = 32
const KEY_BYTES = 32
const ROW_BYTES = 16
/** Key and signature have fixed lengths; the message's is the last word of its row. */
const PART_BYTES: readonly (number | undefined)[] = [KEY_BYTES, 64]
const REFUSALS: readonly string[] = [
  '',
  'the input is too short',
  'a row points outside of the arena',
]

/** The addon without arithmetic of our own. */
const DALEK = 'native-portable'

let live: KernelChoice | undefined

/**
 * The build that this thread uses: the one that `SHARDNET_SIGNATURE_KERNEL` names, or the fastest
 * that works here.
 * @throws ConfigError when the variable names none that works.
 */
export function liveKernel(): KernelChoice {
  live ??= chooseKernel(process.env[KERNEL_VARIABLE], (name) => SignatureKernel.load(name))
  return live
}

/** The builds that work here, the fastest first. */
export function usableKernels(): readonly KernelName[] {
  return KERNEL_NAMES.filter((name) => problemOf(name, () => SignatureKernel.load(name)) === null)
}

/**
 * Ed25519 batch verification by the rules of ZIP-215, and key derivation (native/README.md). An
 * instance is synchronous and single-threaded. Its memory grows with the largest input, at most
 * `KERNEL_INPUT_BYTES_MAX`, stays below 64 MiB and never shrinks.
 */
export class SignatureKernel {
  readonly #instance: KernelInstance
  readonly #loadReference: (() => SignatureKernel) | null
  #reference: SignatureKernel | null = null

  /** @param loadReference gives the kernel that repeats a refusal; null when this one decides. */
  constructor(instance: KernelInstance, loadReference: (() => SignatureKernel) | null = null) {
    this.#instance = instance
    this.#loadReference = loadReference
  }

  /** Starts an instance of a build. @throws when that build cannot be loaded here. */
  static load(name: KernelName = liveKernel().name): SignatureKernel {
    if (name === 'webassembly') return new SignatureKernel(createWebAssemblyInstance())
    const loadReference = name === DALEK ? null : () => SignatureKernel.load(DALEK)
    return new SignatureKernel(createAddonInstance(name), loadReference)
  }

  /**
   * One byte per row: 1 when the signature holds by ZIP-215, 0 when not. The bytes are copied once
   * before anything is read, so shared memory that changes meanwhile cannot split a verdict.
   * Defect: rows that point outside of the bytes.
   */
  verifyRows(job: SignatureJob): Uint8Array<ArrayBuffer> {
    return this.#verify(job.prefix, [job], job.verdict === 'all')
  }

  /**
   * The same verdicts as `verifyRows` for each job, from one call of the kernel when every row of
   * every job holds: large batches are cheaper per signature. A wrong row costs the jobs beside it
   * a second check, so only jobs whose author is known, and is penalised for a wrong one, go
   * together. A refusal stops an author's sequence, so dalek repeats one of our own arithmetic.
   */
  verifyTogether(jobs: readonly SignatureJob[]): readonly Uint8Array<ArrayBuffer>[] {
    const [first] = jobs
    if (first === undefined) return []
    const isOnePrefix = jobs.every(({ prefix }) => equalBytes(prefix, first.prefix))
    if (jobs.length > 1 && isOnePrefix && this.#verify(first.prefix, jobs, true)[0] === 1)
      return jobs.map((job) => new Uint8Array(rowCount(job)).fill(1))
    return jobs.map((job) => this.#confirmed(job))
  }

  #confirmed(job: SignatureJob): Uint8Array<ArrayBuffer> {
    const verdicts = this.verifyRows(job)
    if (this.#loadReference === null || !verdicts.includes(0)) return verdicts
    this.#reference ??= this.#loadReference()
    const repeated = this.#reference.verifyRows(job)
    if (!equalBytes(repeated, verdicts))
      process.emitWarning(
        `the signature kernel refused what dalek accepts: set ${KERNEL_VARIABLE}=${DALEK}, and report it`,
      )
    return repeated
  }

  /** Verdicts of all rows, job after job; with `allOrNone` they are all the same. */
  #verify(
    prefix: Uint8Array,
    jobs: readonly SignatureJob[],
    allOrNone: boolean,
  ): Uint8Array<ArrayBuffer> {
    const count = jobs.reduce((sum, job) => sum + rowCount(job), 0)
    const arenaBytes = jobs.reduce((sum, { bytes }) => sum + bytes.length, 0)
    const verdictsAt = SEED_BYTES + count * ROW_BYTES
    const prefixAt = verdictsAt + count
    const arenaAt = prefixAt + prefix.length
    const input = this.#reserve(arenaAt + arenaBytes)
    // Fresh for each call and from this process alone: a peer who knew it could forge a batch.
    randomFillSync(input, 0, SEED_BYTES)
    input.set(prefix, prefixAt)
    let rowAt = SEED_BYTES
    let base = 0
    for (const { bytes, rows } of jobs) {
      const moved = jobs.length === 1 ? rows : movedRows(rows, base, bytes.length)
      input.set(new Uint8Array(moved.buffer, moved.byteOffset, moved.byteLength), rowAt)
      input.set(bytes, arenaAt + base)
      rowAt += rows.byteLength
      base += bytes.length
    }
    this.#mustSucceed(
      this.#instance.verifyRows([allOrNone ? 1 : 0, count, prefix.length, arenaBytes]),
    )
    return this.#answer(verdictsAt, count)
  }

  /**
   * Rows that had to be checked alone since the start, modulo 2^32: what forgeries cost this
   * instance.
   */
  get singleChecks(): number {
    return this.#instance.singleChecks()
  }

  /** Public keys of 32-byte seeds laid end to end (RFC 8032, section 5.1.5), in the same order. */
  derivePublicKeys(seeds: Uint8Array): Uint8Array<ArrayBuffer> {
    mustHold(seeds.length % KEY_BYTES === 0, 'seeds have 32 bytes each')
    this.#reserve(seeds.length).set(seeds)
    this.#mustSucceed(this.#instance.derivePublicKeys(seeds.length / KEY_BYTES))
    return this.#answer(0, seeds.length)
  }

  #reserve(byteLength: number): Uint8Array<ArrayBuffer> {
    mustHold(
      byteLength <= KERNEL_INPUT_BYTES_MAX,
      `signature input of ${byteLength} bytes is too large`,
    )
    return this.#instance.buffer(byteLength)
  }

  #answer(at: number, byteLength: number): Uint8Array<ArrayBuffer> {
    return this.#instance.buffer(at + byteLength).slice(at)
  }

  #mustSucceed(status: number): void {
    if (status === 0) return
    mustHold(false, `signature kernel: ${must(REFUSALS[status], 'a known status')}`)
  }
}

/**
 * Rows for bytes that lie `base` further on. Defect: a row that points outside of its own job's
 * bytes, which the kernel could not see any more.
 */
function movedRows(rows: Uint32Array, base: number, byteLength: number): Uint32Array {
  const moved = new Uint32Array(rows)
  for (let at = 0; at < moved.length; at += ROW_WORDS) {
    for (let word = 0; word < ROW_WORDS - 1; word++) {
      const offset = moved[at + word] ?? 0
      const length = PART_BYTES[word] ?? moved[at + ROW_WORDS - 1] ?? 0
      mustHold(offset + length <= byteLength, 'a row points outside of the arena')
      moved[at + word] = offset + base
    }
  }
  return moved
}
