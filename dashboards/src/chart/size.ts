// The package infra imports this file by its path, so it has no imports of its own.

/**
 * The memory of Prometheus in MiB, which the chart reads from `generated/size.yaml`. The limit is a
 * multiple of the need, since a resharding runs two generations, of which the new one may have
 * twice the shards.
 */
export const PROMETHEUS_SIZE = {
  baseMib: 256,
  shardMib: 2,
  validatorMib: 0.25,
  limitFactor: 3,
  requestMibMin: 512,
  limitMibMin: 2_048,
} as const

/** Computes the memory that the chart requests for a Prometheus that monitors one testnet. */
export function computePrometheusMib(testnet: {
  readonly shards: number
  readonly validatorsPerShard: number
}): number {
  const { baseMib, shardMib, validatorMib, requestMibMin } = PROMETHEUS_SIZE
  const each = shardMib + validatorMib * testnet.validatorsPerShard
  return Math.max(requestMibMin, Math.ceil(baseMib + each * testnet.shards))
}
