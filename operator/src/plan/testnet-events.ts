import { durationMs } from '@shardnet/load-generator/schema'
import type { TestnetStatus } from '../api/testnet-status.ts'
import type { Testnet } from '../api/testnet.ts'
import type { ObservedTestnet } from './observed.ts'

/** An Event of a Testnet that no change of a condition causes. */
interface PlannedEvent {
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly action: string
  readonly note: string
}

interface StatusChange {
  readonly before: TestnetStatus
  readonly after: TestnetStatus
}

/** The Events that are due now. Their texts are stable, so that the recorder deduplicates them. */
export function testnetEvents(
  desired: Testnet,
  observed: ObservedTestnet,
  change: StatusChange,
): readonly PlannedEvent[] {
  return [...imageEvents(change), ...endEvents(desired, observed)]
}

function imageEvents({ before, after }: StatusChange): readonly PlannedEvent[] {
  const { image: from } = before
  const { image: to } = after
  const isSameNetwork = before.generation === after.generation
  if (from === undefined || to === undefined || from === to || !isSameNetwork) return []
  const note = `The validators are replaced, a few at a time: the image changes from ${from} to ${to}.`
  return [{ type: 'Normal', reason: 'ImageChanged', action: 'RollOut', note }]
}

const WARNING_MS = 600_000

/**
 * A ledger that goes by the clock is gone for ever: whoever needs it has some minutes to say so.
 */
function endEvents({ spec }: Testnet, { ageMs, idleMs }: ObservedTestnet): readonly PlannedEvent[] {
  if (spec.paused) return []
  const passedMs = { ttl: ageMs, idleAfter: idleMs }
  return (['ttl', 'idleAfter'] as const).flatMap((field): readonly PlannedEvent[] => {
    const length = spec[field]
    if (length === undefined) return []
    const restMs = durationMs(length) - passedMs[field]
    if (restMs <= 0 || restMs > WARNING_MS) return []
    const note =
      `The testnet and its ledger are removed within ten minutes, at the end of its ${field} of ${length}. ` +
      `To keep them, raise spec.${field} or remove it.`
    return [{ type: 'Warning', reason: 'EndsSoon', action: 'TakeDown', note }]
  })
}
