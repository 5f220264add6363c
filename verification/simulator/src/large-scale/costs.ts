/**
 * What a validator's work takes, in milliseconds of one core of a Xeon at 2.0 GHz; 2026-12-26.
 * docs/explanation/large-scale-simulation.md derives each figure. Signatures of validators have the
 * CPU times that every simulated world charges (`ChargedCrypto`), which are of the same core.
 */
export const COSTS = {
  /** One input of the replica with its effects and metrics, without signatures. */
  stepMs: 0.03,
  /** A frame that has a write or a read of its socket to itself, on each side. */
  frameMs: 0.115,
  /** One that is written or read together with the frame before it. */
  followingFrameMs: 0.006,
  /** Encryption and copies, on each side. */
  frameKibMs: 0.015,
  /** A client's signature, on the thread that checks them. */
  checkTransactionMs: 0.08,
  /** Client stream, nonce and packing, at the validator where a transaction enters. */
  admitTransactionMs: 0.01,
  /** Execution, state root, log, checkpoint and commit event; also of a credit, with its proof. */
  executeMs: 0.014,
  /** The processor's part of one write to the log. */
  persistMs: 0.1,
  /** The disk's part: a sync, and 125 MiB a second. */
  syncMs: 1.9,
  diskKibMs: 0.008,
} as const

/**
 * What is paid for each event (a step, a frame, a write, a signature of a validator) takes so many
 * times its CPU time in a real process, whose caches are cold at each. The one fitted figure.
 */
export const EVENT_FACTOR = 3

/** How well that fits, for the result. */
export const CALIBRATION =
  'fitted to real runs of 1 x 4; NOT within 20 % of 2 x 4 and 1 x 16 on two cores (docs/explanation/large-scale-simulation.md)'

/** What one validator has. */
export interface MachineType {
  readonly cores: number
  readonly uplinkMbit: number
}

/**
 * The machine of 2018, by the figures of AWS. It has two virtual cores and up to 5 Gbit/s while
 * it bursts, as it does by default, and a tenth of each core and 64 Mbit/s without any credit.
 */
export const MACHINE_TYPES = {
  't3.micro': { cores: 2, uplinkMbit: 5_000 },
  't3.micro-baseline': { cores: 0.2, uplinkMbit: 64 },
} as const satisfies Record<string, MachineType>
