/**
 * CPU time of a validator's work, in milliseconds of one 2.0 GHz core. The figures come from the
 * micro-benchmarks of `node/bench` with the WebAssembly signature kernel, and from the profile of a
 * saturated shard; `stepMs` and `persistMs` are estimates. `ChargedCrypto` has those of validators'
 * signatures, for the same core.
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
 * Steps, frames, log writes and validators' signatures are charged this many times their measured
 * CPU time, because a real process meets each with cold caches. It is the only fitted parameter.
 */
export const EVENT_FACTOR = 3

/** The accuracy of the model, as every result states it. */
export const CALIBRATION =
  'fitted to real runs of 1 x 4; may be off by a factor of two (docs/explanation/large-scale-simulation.md)'

/** What one validator has. */
export interface MachineType {
  readonly cores: number
  readonly uplinkMbit: number
}

/**
 * The machine of the testnet of 2018, as AWS specifies it. It has two virtual cores and up to 5
 * Gbit/s while it bursts, as it does by default, and a tenth of each core and 64 Mbit/s without any
 * credit.
 */
export const MACHINE_TYPES = {
  't3.micro': { cores: 2, uplinkMbit: 5_000 },
  't3.micro-baseline': { cores: 0.2, uplinkMbit: 64 },
} as const satisfies Record<string, MachineType>
