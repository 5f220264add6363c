import type { Effect, Input, Purpose, Replica, step, Uplink } from '@shardnet/protocol/consensus'
import type { AppendMode } from '@shardnet/protocol/log'
import type { HashRows, KeyedHash } from '@shardnet/protocol/primitives'
import type { Lookup } from './chain/log-lookup.ts'
import type { SignatureJob } from './signature-job.ts'

/**
 * Everything that the runtime takes from the machine that it runs on. A process and the simulator
 * each implement these ports. They answer by callbacks, because the simulator's event queue cannot
 * order the continuations of promises.
 */
export interface RuntimePorts {
  readonly clock: ClockPort
  readonly log: LogPort
  readonly transport: TransportPort
  readonly signatures: SignaturePort
  readonly processor: ProcessorPort
}

/**
 * Receives the result of an operation, always after the call that began it has returned. If the
 * operation fails or `done` throws, the port calls `failed` or ends the validator itself.
 */
export interface Completion<Result> {
  done(result: Result): void
  failed(error: unknown): void
}

/** A timer that was set. Cancelling it after it has fired does nothing. */
export interface Timer {
  cancel(): void
}

/** The machine's clocks and timers. */
export interface ClockPort {
  /** Monotonic milliseconds, which also advance while the thread computes. */
  nowMs(): number
  /** Whole milliseconds since 1970. This clock may jump. */
  wallMs(): number
  /** Calls `run` once after the delay, and at the earliest after a millisecond. */
  setTimer(delayMs: number, run: () => void): Timer
}

/** The write-ahead log. */
export interface LogPort {
  /**
   * Appends records to the write-ahead log. Completes with their positions when they are durable.
   * Appends complete in order.
   */
  append(
    records: readonly Uint8Array[],
    mode: AppendMode,
    completion: Completion<readonly number[]>,
  ): void
  /**
   * Reads from the write-ahead log the records that a lookup asks for, and completes with the
   * lookup's result.
   */
  lookUp<Result>(lookup: Lookup<Result>, completion: Completion<Result>): void
  /** Whether the disk has enough free space to take transactions. */
  hasAmpleSpace(): boolean
}

/** The connections to the other members of the committee. */
export interface TransportPort {
  /**
   * Sends a frame to the given members of the committee, and may lose it. They never include this
   * validator.
   */
  send(members: readonly number[], purpose: Purpose, frame: Uint8Array): void
  /**
   * Returns the measured rate and backlog of the outbound link, or null if they are not known. It
   * is called for each own batch.
   */
  measureUplink(): Uplink | null
}

/** Checks the signatures of transactions. */
export interface SignaturePort {
  /**
   * Verifies a set of transaction signatures. Completes with one byte for each, which is 1 if it is
   * valid, or with `full` if there was no capacity and nothing was checked.
   */
  verify(job: SignatureJob, completion: Completion<Uint8Array | 'full'>): void
  /** Checks one signature on the calling thread. The key is hexadecimal text. */
  verifyNow(key: string, message: Uint8Array, signature: Uint8Array): boolean
}

/**
 * The computations that the runtime takes from its machine: the replica's step, hash functions and
 * the processor budget.
 */
export interface ProcessorPort {
  /**
   * Feeds one input to the replica, and returns its effects. The simulator wraps it to charge its
   * cost, and to crash the validator between two effects.
   */
  step(replica: Replica, input: Input, clock: Parameters<typeof step>[2]): Iterable<Effect>
  readonly budget: ProcessorBudget
  /**
   * The machine's fastest function that computes the SHA-256 of many inputs in one call;
   * WebAssembly is used if absent.
   */
  readonly hashRows?: HashRows
  /** A hash with a secret, for tables whose keys an attacker may choose. */
  readonly tableHash: KeyedHash
}

/** The processor time that a validator may spend on frequent blocks at light load. */
export interface ProcessorBudget {
  /**
   * Whether the machine runs too many validators for its cores, even at the usual block interval.
   */
  readonly isCrowded: boolean
  /**
   * Returns the processor time that the validator has used since the last call, divided by its CPU
   * budget at this light load: the milliseconds of elapsed time that make up for it.
   */
  takeSpentMs(orderedBytesPerSecond: number): number
}
