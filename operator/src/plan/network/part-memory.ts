// The package infra imports this file by its path, so it has no imports of its own.
// The constants are fitted to the runs in docs/reference/scale.md. The figure for a single
// generator and the room for a resharding are extrapolated from them.

/** The memory limit of the operator in its chart, in MiB. */
const OPERATOR_LIMIT_MIB = 512

/**
 * Computes the memory limit in MiB that an operator needs for a testnet of so many validators. It
 * has room for a resharding to twice the shards, in which three times as many pods exist.
 */
export function computeOperatorLimitMib(validators: number): number {
  return Math.max(OPERATOR_LIMIT_MIB, Math.ceil(320 + 0.15 * validators))
}

/**
 * Estimates the memory in MiB of one load generator. It grows with the streams to validators, which
 * the generators of a load divide among themselves.
 */
export function estimateGeneratorMib(validators: number, generators: number): number {
  return Math.max(512, Math.ceil(256 + (generators > 1 ? 0.075 : 0.15) * validators))
}
