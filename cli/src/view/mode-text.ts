import type { TestnetStatus } from '@shardnet/operator/local'

/** Says that a testnet is dense, where it is. */
export function modeLines({ mode }: Pick<TestnetStatus, 'mode'>): readonly string[] {
  if (mode !== 'dense') return []
  return ['Dense mode: the validators share one process (--mode processes gives each its own)']
}
