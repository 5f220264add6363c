import type { ObservedStatus, ReshardingStatus, TestnetStatus } from '@shardnet/operator/local'
import { countText, shardsText } from './format.ts'

/** Such as `2 shards x 4 validators`. */
export function layoutText(layout: {
  readonly shards: number
  readonly validatorsPerShard: number
}): string {
  return `${shardsText(layout.shards)} x ${layout.validatorsPerShard} validators`
}

/** Such as `standby 12/16`. */
export function phaseText({ phase, progress }: ReshardingStatus): string {
  return `${phase} ${progress}`.trim()
}

/** How a successor took over, as a sentence. */
export function handoverText(handover: NonNullable<TestnetStatus['handover']>): string {
  const { pauseMs, accounts, supply } = handover
  const pause = pauseMs === null ? 'an unknown time' : `${(pauseMs / 1_000).toFixed(1)} s`
  const ledger =
    accounts === null || supply === null
      ? 'the ledger (some shard did not report its accounts and supply)'
      : `${countText(accounts)} accounts with a supply of ${countText(Number(supply))}`
  return `It inherited ${ledger}, after a pause of ${pause}.`
}

/** What `status` says of a resharding that its state does not tell, or of the last one. */
export function generationLines(status: ObservedStatus): string[] {
  const { network, handover, resharding, state } = status
  if (resharding !== null) {
    const more = state === 'Stopped' ? `. ${resharding.message}` : ''
    return state === 'Resharding' ? [] : [`Resharding: ${phaseText(resharding)}${more}`]
  }
  if (network?.predecessor === undefined || handover === null) return []
  const lineage = `Generation ${network.generation} succeeded generation ${network.predecessor.generation}.`
  return [`${lineage} ${handoverText(handover)}`]
}
