/**
 * Verifies many Ed25519 signatures at once with the Rust kernel of `native/`. The kernel has
 * several builds, from vector arithmetic for AVX-512 down to WebAssembly, and all follow ZIP-215,
 * under which a batch and a single check accept the same signatures. `kernel-choice.ts` takes the
 * fastest native build that loads and gives the known answers of `self-test.ts`, or else
 * WebAssembly, unless `SHARDNET_SIGNATURE_KERNEL` names one.
 *
 * The vector arithmetic is our own, and an error in it would make validators disagree. So
 * curve25519-dalek repeats one call in a hundred, chosen at random, and each refusal of a member's
 * batch. At the first difference `lanes-switch.ts` turns the vector arithmetic off for the whole
 * process, and dalek's verdict stands. Votes never use that arithmetic.
 *
 * `signature-pool.ts` and its worker call this through `verify-jobs.ts`, which leaves Ethereum
 * transactions to the EVM. The kernel also derives the public keys of the funded accounts.
 */
import { randomFillSync, randomInt } from 'node:crypto'
import { must, mustHold, equalBytes } from '@shardnet/protocol/primitives'
import { createNativeSignatureKernel } from './addon-instance.ts'
import {
  chooseSignatureKernel,
  KERNEL_VARIABLE,
  findSignatureKernelProblem,
  type KernelChoice,
} from './kernel-choice.ts'
import { KERNEL_NAMES, type KernelInstance, type KernelName } from './kernel-instance.ts'
import { type LanesSwitch, processLanes } from './lanes-switch.ts'
import { ROW_WORDS, countJobSignatures } from '../../runtime/signature-job.ts'
import type { SignatureJob } from '../../runtime/signature-job.ts'
import { createWasmSignatureKernel } from './webassembly-instance.ts'

/**
 * Largest job or key derivation in bytes, rows and verdicts included; `INPUT_BYTES_MAX` in
 * native/src/webassembly.rs.
 */
export const KERNEL_INPUT_BYTES_MAX = 16 * 1024 * 1024

const SEED_BYTES = 32
const KEY_BYTES = 32
const ROW_BYTES = 16
/**
 * The lengths in bytes of the key and the signature that a row of a signature job points to. The
 * message's length is the row's last word.
 */
const PART_BYTES: readonly (number | undefined)[] = [KEY_BYTES, 64]
const REFUSALS: readonly string[] = [
  '',
  'the input is too short',
  'a row points outside of the arena',
]
const BROKEN_ARITHMETIC = 3

/**
 * The native build of the signature kernel that uses only dalek, and none of our vector arithmetic.
 */
export const DALEK_KERNEL = 'native-portable'

/**
 * The signature kernel's builds with vector arithmetic, each with the number of signatures below
 * which it saves little time or none.
 */
const LANES_ROWS_MIN: Readonly<Partial<Record<KernelName, number>>> = {
  'native-avx512ifma': 8,
  'native-avx512': 8,
  'native-avx2': 64,
}

/**
 * One in this many signature checks by our vector arithmetic is repeated with curve25519-dalek, to
 * check it.
 */
const REPEAT_ONE_IN = 100

/**
 * A build of the signature kernel with our own vector (SIMD) arithmetic, which replaces dalek until
 * it is found wrong.
 */
export interface Lanes {
  readonly instance: KernelInstance
  /**
   * The fewest signatures in a call for which the vector arithmetic is used. Smaller calls go to
   * curve25519-dalek.
   */
  readonly rowsMin: number
  readonly switch: LanesSwitch
}

/**
 * The input of one verify call of the signature kernel. With `allOrNone` all verdicts are the same.
 */
interface Call {
  readonly prefix: Uint8Array
  readonly jobs: readonly SignatureJob[]
  readonly allOrNone: boolean
}

type Verdicts = Uint8Array<ArrayBuffer>

let live: KernelChoice | undefined
/** Seeds for many calls, drawn at once: a draw costs a fifth as much as checking a signature. */
const drawnSeeds = new Uint8Array(128 * SEED_BYTES)
let unusedSeedBytes = 0

/**
 * The build of the signature kernel that this thread uses: the one that `SHARDNET_SIGNATURE_KERNEL`
 * names, or the fastest that works here.
 * @throws ConfigError when the variable names none that works.
 */
export function activeSignatureKernel(): KernelChoice {
  live ??= chooseSignatureKernel(process.env[KERNEL_VARIABLE], (name) =>
    SignatureKernel.loadUnguarded(name),
  )
  return live
}

/** Whether a build of the signature kernel uses our own vector (SIMD) arithmetic. */
export function usesVectorArithmetic(name: KernelName): boolean {
  return name in LANES_ROWS_MIN
}

/** Lists the builds of the signature kernel that work on this machine, the fastest first. */
export function listUsableSignatureKernels(): readonly KernelName[] {
  return KERNEL_NAMES.filter(
    (name) => findSignatureKernelProblem(name, () => SignatureKernel.loadUnguarded(name)) === null,
  )
}

/**
 * Ed25519 batch verification by the rules of ZIP-215, and key derivation (native/README.md). An
 * instance is synchronous and single-threaded. Its memory grows with the largest input, at most
 * `KERNEL_INPUT_BYTES_MAX`, stays below 64 MiB and never shrinks.
 */
export class SignatureKernel {
  readonly #instance: KernelInstance
  readonly #lanes: Lanes | null

  /**
   * Wraps a build of the signature kernel whose verdicts are final, and optionally faster vector
   * arithmetic that it checks.
   */
  constructor(instance: KernelInstance, lanes: Lanes | null = null) {
    this.#instance = instance
    this.#lanes = lanes
  }

  /**
   * Loads a build of the kernel. If it has vector arithmetic, dalek rechecks a sample of its
   * verdicts.
   * @throws Error if that build cannot be loaded here.
   */
  static load(name: KernelName = activeSignatureKernel().name): SignatureKernel {
    const rowsMin = LANES_ROWS_MIN[name]
    if (rowsMin === undefined) return SignatureKernel.loadUnguarded(name)
    const lanes = { instance: createInstance(name), rowsMin, switch: processLanes }
    return new SignatureKernel(createInstance(DALEK_KERNEL), lanes)
  }

  /** Loads the fastest build of the kernel whose curve arithmetic is all curve25519-dalek's. */
  static loadDalek(): SignatureKernel {
    const { name } = activeSignatureKernel()
    return SignatureKernel.loadUnguarded(usesVectorArithmetic(name) ? DALEK_KERNEL : name)
  }

  /**
   * Loads a build of the signature kernel without dalek's rechecks, which would hide from tests the
   * errors they look for.
   */
  static loadUnguarded(name: KernelName): SignatureKernel {
    return new SignatureKernel(createInstance(name))
  }

  /**
   * Verifies a job's signatures by ZIP-215, and returns one byte per row: 1 if valid, else 0. The
   * bytes must not change during the call.
   * @throws Defect if a row points outside of the bytes.
   */
  verifyRows(job: SignatureJob): Verdicts {
    return this.#verify(toCall(job), { repeatsRefusal: false })
  }

  /**
   * Verifies several signature jobs with the same verdicts as `verifyRows`, in one call of the
   * kernel if all signatures are valid, which is cheaper. An invalid one costs all jobs a second
   * check, so pass only jobs whose author is known and is penalised for it. A refusal stops an
   * author's sequence, so dalek repeats each refusal of our own arithmetic.
   */
  verifyTogether(jobs: readonly SignatureJob[]): readonly Verdicts[] {
    const alone = () => jobs.map((job) => this.#verify(toCall(job), { repeatsRefusal: true }))
    const [first, second] = jobs
    if (first === undefined || second === undefined) return alone()
    if (!jobs.every(({ prefix }) => equalBytes(prefix, first.prefix))) return alone()
    const call = { prefix: first.prefix, jobs, allOrNone: true }
    if (!refusesAny(this.#verify(call, { repeatsRefusal: false })))
      return jobs.map((job) => new Uint8Array(countJobSignatures(job)).fill(1))
    const verdicts = alone()
    if (verdicts.some(refusesAny)) return verdicts
    // Refused together and accepted apart: one of the two answers is wrong.
    const decided = jobs.map((job) => this.#verifyAuthoritatively(toCall(job)))
    this.#lanes?.switch.switchOff(decided.some(refusesAny) ? 'acceptedInvalid' : 'refusedValid')
    return decided
  }

  #verify(call: Call, { repeatsRefusal }: { readonly repeatsRefusal: boolean }): Verdicts {
    const lanes = this.#lanes
    if (lanes === null || lanes.switch.defect !== null || countRows(call) < lanes.rowsMin)
      return this.#verifyAuthoritatively(call)
    const found = runKernel(lanes.instance, call)
    if (found === null) {
      lanes.switch.switchOff('noPoint')
      return this.#verifyAuthoritatively(call)
    }
    // From the system's randomness: a peer who could predict it would forge in the other calls.
    const isRepeated = randomInt(REPEAT_ONE_IN) === 0 || (repeatsRefusal && refusesAny(found))
    if (!isRepeated) return found
    const decided = this.#verifyAuthoritatively(call)
    const row = decided.findIndex((verdict, at) => verdict !== found[at])
    if (row >= 0) lanes.switch.switchOff(decided[row] === 1 ? 'refusedValid' : 'acceptedInvalid')
    return decided
  }

  #verifyAuthoritatively(call: Call): Verdicts {
    return must(runKernel(this.#instance, call), 'the arithmetic of the signature kernel works')
  }

  /**
   * The number of signatures that dalek or an unguarded build has checked one by one, modulo 2^32.
   * It measures what forgeries cost.
   */
  get singleChecks(): number {
    return this.#instance.singleChecks()
  }

  /**
   * Derives the Ed25519 public keys of concatenated 32-byte seeds (RFC 8032, section 5.1.5), in the
   * same order.
   */
  derivePublicKeys(seeds: Uint8Array): Uint8Array<ArrayBuffer> {
    mustHold(seeds.length % KEY_BYTES === 0, 'seeds have 32 bytes each')
    reserve(this.#instance, seeds.length).set(seeds)
    mustSucceed(this.#instance.derivePublicKeys(seeds.length / KEY_BYTES))
    return this.#instance.buffer(seeds.length).slice()
  }
}

function createInstance(name: KernelName): KernelInstance {
  return name === 'webassembly' ? createWasmSignatureKernel() : createNativeSignatureKernel(name)
}

function toCall(job: SignatureJob): Call {
  return { prefix: job.prefix, jobs: [job], allOrNone: job.verdict === 'all' }
}

function refusesAny(verdicts: Verdicts): boolean {
  return verdicts.includes(0)
}

function countRows({ jobs }: Call): number {
  return jobs.reduce((sum, job) => sum + countJobSignatures(job), 0)
}

/**
 * Runs one verify call of the signature kernel, and returns the verdicts of all rows, job after
 * job; null if the instance finds its arithmetic broken.
 */
function runKernel(instance: KernelInstance, call: Call): Verdicts | null {
  const { prefix, jobs, allOrNone } = call
  const count = countRows(call)
  const arenaBytes = jobs.reduce((sum, { bytes }) => sum + bytes.length, 0)
  const verdictsAt = SEED_BYTES + count * ROW_BYTES
  const prefixAt = verdictsAt + count
  const arenaAt = prefixAt + prefix.length
  const input = reserve(instance, arenaAt + arenaBytes)
  // Fresh for each call and from this process alone: a peer who knew it could forge a batch.
  input.set(takeSeed())
  input.set(prefix, prefixAt)
  let rowAt = SEED_BYTES
  let base = 0
  for (const { bytes, rows } of jobs) {
    const moved = jobs.length === 1 ? rows : shiftRows(rows, base, bytes.length)
    input.set(new Uint8Array(moved.buffer, moved.byteOffset, moved.byteLength), rowAt)
    input.set(bytes, arenaAt + base)
    rowAt += rows.byteLength
    base += bytes.length
  }
  const status = instance.verifyRows([allOrNone ? 1 : 0, count, prefix.length, arenaBytes])
  if (status === BROKEN_ARITHMETIC) return null
  mustSucceed(status)
  return instance.buffer(prefixAt).slice(verdictsAt)
}

/** Returns random bytes that no other call gets. They are valid until the next call. */
function takeSeed(): Uint8Array {
  if (unusedSeedBytes === 0) unusedSeedBytes = randomFillSync(drawnSeeds).length
  unusedSeedBytes -= SEED_BYTES
  return drawnSeeds.subarray(unusedSeedBytes, unusedSeedBytes + SEED_BYTES)
}

function reserve(instance: KernelInstance, byteLength: number): Uint8Array<ArrayBuffer> {
  mustHold(
    byteLength <= KERNEL_INPUT_BYTES_MAX,
    `signature input of ${byteLength} bytes is too large`,
  )
  return instance.buffer(byteLength)
}

function mustSucceed(status: number): void {
  if (status === 0) return
  mustHold(false, `signature kernel: ${must(REFUSALS[status], 'a known status')}`)
}

/**
 * Copies a signature job's rows with `base` added to their offsets.
 * @throws Defect if a row points outside of its own job's bytes, which the kernel could no longer
 * notice.
 */
function shiftRows(rows: Uint32Array, base: number, byteLength: number): Uint32Array {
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
