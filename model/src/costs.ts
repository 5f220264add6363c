/**
 * CPU time of a validator's work in milliseconds. Those of a transfer and of a KiB follow the
 * micro-benchmarks of `node/bench` on the machine of the calibration. The others count times their
 * factor in `FACTORS`, as do those of validators' signatures in `ChargedCrypto`.
 */
export const COSTS = {
  /** The extra CPU time of an input that finds a validator's process asleep and its caches cold. */
  wakeUpMs: 1,
  /**
   * The CPU time per second of a validator's timers and metrics. `connectionMs` is that of one
   * connection's pings.
   */
  timersMs: 3,
  connectionMs: 0.2,
  /** The CPU time of one input of the replica with its effects and metrics, without signatures. */
  stepMs: 0.03,
  /**
   * The CPU time that a block costs however little is in it, when its proposal arrives and after
   * its execution. That code runs too seldom to stay in the caches, or to be compiled early. Both
   * are fitted to real processes at light load, and have no factor.
   */
  proposalMs: 1.5,
  blockMs: 2,
  /** The CPU time of sending or receiving a frame that needs a socket write or read of its own. */
  frameMs: 0.115,
  /**
   * The CPU time of sending or receiving a frame that shares a write or read with the frame before
   * it.
   */
  followingFrameMs: 0.006,
  /** The CPU time of encrypting and copying one KiB of a frame, on each side. */
  frameKibMs: 0.008,
  /** The CPU time of checking one client signature, on the signature thread. */
  checkTransactionMs: 0.08,
  /**
   * The CPU time of a transaction's client stream, nonce and packing, at the validator where it
   * enters.
   */
  admitTransactionMs: 0.005,
  /** The CPU time of a transfer's execution, state root, log, checkpoint and commit event. */
  executeMs: 0.007,
  /**
   * The CPU time of executing a cross-shard credit, including its share of the bundle's proof and
   * digest.
   */
  creditMs: 0.0045,
  /** The CPU time of one write to the log. */
  persistMs: 0.1,
  /** The disk time of one sync. `diskKibMs` is the time to write one KiB, at 125 MiB a second. */
  syncMs: 1.4,
  diskKibMs: 0.008,
} as const

/**
 * Calibration factors by which groups of `COSTS` are multiplied to match a real process on an AMD
 * EPYC. The calibration benchmark prints the values that fit the machine it runs on.
 */
export const FACTORS = {
  /**
   * The calibration factor of the CPU time for steps, frames and log writes that follow each other
   * closely.
   */
  events: 0.6,
  /**
   * The calibration factor of the CPU time for wake-ups, and for all that no other group explains,
   * such as compilation.
   */
  wakeUps: 2.2,
  /** The calibration factor of the CPU time for timers and pings. */
  upkeep: 0.35,
  /** The calibration factor of the CPU time for validators' signatures and erasure coding. */
  validators: 0.55,
  /** The calibration factor of the CPU time for checking clients' signatures. */
  clients: 0.08,
} as const

/** The sentence in every simulated result that says how the model's CPU times were calibrated. */
export const CALIBRATION =
  'CPU times are fitted to real validators, and are those of their machine (docs/reference/benchmarks.md#how-wrong-is-the-model)'

/** The cores and uplink bandwidth of one validator's machine. */
export interface MachineType {
  readonly cores: number
  readonly uplinkMbit: number
}

/**
 * The machine types that a simulation can model: AWS' t3.micro, which the testnet of 2018 used. It
 * has two virtual cores and up to 5 Gbit/s while it bursts, as it does by default, and a tenth of
 * each core and 64 Mbit/s without any credit.
 */
export const MACHINE_TYPES = {
  't3.micro': { cores: 2, uplinkMbit: 5_000 },
  't3.micro-baseline': { cores: 0.2, uplinkMbit: 64 },
} as const satisfies Record<string, MachineType>
