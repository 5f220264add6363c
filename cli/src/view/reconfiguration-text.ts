import { captureText, durationText } from '@shardnet/load-generator/schema'
import type { ObservedStatus } from '@shardnet/operator/local'

/** The newest configuration, what the next waits for, and what random seats are worth here. */
export function reconfigurationLines({ reconfiguration, network }: ObservedStatus): string[] {
  if (reconfiguration === null || network === null) return []
  const every = durationText(network.protocol.reconfigureEveryMs)
  return [
    `Configuration ${reconfiguration.configuration}, a new one every ${every}. ${reconfiguration.message}`,
    `${captureText(network.shards, network.validatorsPerShard)}.`,
  ]
}
