import type { TestnetStatus } from '@shardnet/operator/local'

/** The line that says that a testnet is dense; none in the other mode. */
export function modeLines({ mode }: Pick<TestnetStatus, 'mode'>): readonly string[] {
  if (mode !== 'dense') return []
  return ['Dense mode: the validators share one process (--mode processes runs one per validator)']
}
