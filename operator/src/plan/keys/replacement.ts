import { faultyMaxOf } from '@shardnet/protocol/wire'
import type { Testnet } from '../../api/testnet.ts'

/** The abort signal and the progress callback of a validator's replacement. */
export interface ReplacementFollower {
  readonly signal: AbortSignal
  /**
   * Called with a sentence that says why the replacement of a validator is waiting, possibly the
   * same one repeatedly.
   */
  readonly onState: (text: string) => void
}

/**
 * Returns the reason why no validator of a testnet may give up its keys now, as a clause about the
 * testnet; null if one may.
 */
export function findKeyReplacementObstacle(
  { genesis, validatorsPerShard, paused, suspend }: Testnet['spec'],
  isSettled: boolean,
): string | null {
  if (genesis.keys !== 'Distributed')
    return 'has its keys from a dealer; expected spec.genesis.keys: Distributed'
  if (faultyMaxOf(validatorsPerShard) === 0)
    return `has committees of ${validatorsPerShard}, which can spare no member; expected at least 4`
  if (paused) return 'is paused'
  if (suspend === true) return 'is suspended'
  return isSettled ? null : 'is being created or resharded'
}
