import { durationMs } from '@shardnet/load-generator/schema'
import type { TestnetStatus } from '../../api/testnet-status.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { ObservedTestnet } from '../network/observed.ts'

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
export function listTestnetEvents(
  desired: Testnet,
  observed: ObservedTestnet,
  change: StatusChange,
): readonly PlannedEvent[] {
  return [
    ...imageEvents(change),
    ...reshardingEvents(change),
    ...reshardedEvents(change),
    ...cutEvents(change),
    ...historyEvents(change),
    ...endEvents(desired, observed),
  ]
}

function imageEvents({ before, after }: StatusChange): readonly PlannedEvent[] {
  const { image: from } = before
  const { image: to } = after
  const isSameNetwork = before.generation === after.generation
  if (from === undefined || to === undefined || from === to || !isSameNetwork) return []
  const note = `The validators are replaced, a few at a time: the image changes from ${from} to ${to}.`
  return [{ type: 'Normal', reason: 'ImageChanged', action: 'RollOut', note }]
}

function reshardingEvents({ before, after }: StatusChange): readonly PlannedEvent[] {
  const was = before.resharding
  const is = after.resharding
  const event = (reason: string, note: string): readonly PlannedEvent[] => [
    { type: 'Normal', reason, action: 'Reshard', note },
  ]
  if (is === undefined) {
    if (was === undefined || after.generation !== was.from.generation || after.ended) return []
    const note = `Generation ${was.to.generation} is abandoned: generation ${was.from.generation} keeps the ledger.`
    return event('ReshardingCancelled', note)
  }
  if (was?.phase === is.phase && was.to.generation === is.to.generation) return []
  const from = `generation ${is.from.generation}`
  const to = `generation ${is.to.generation}`
  const notes = {
    Standby: `Until ${to} (shards: ${is.to.shards}) stands by, ${from} (shards: ${is.from.shards}) serves.`,
    Draining: `Transactions pause: ${from} drains for ${to}.`,
    Cancelling: `The Testnet changed, so the drain for ${to} is cancelled.`,
    Starting: `The drain is decided: ${to} inherits the ledger of ${from}.`,
  }
  return event(`Resharding${is.phase}`, notes[is.phase])
}

function reshardedEvents({ before, after }: StatusChange): readonly PlannedEvent[] {
  const last = after.lastResharding
  if (last === undefined || last.to.generation === before.lastResharding?.to.generation) return []
  const { from, to, pause, accounts, cells, supply } = last
  const paused =
    pause === undefined
      ? 'a pause whose start or end the validators did not report in time'
      : `a pause of ${pause}`
  const note =
    `Generation ${to.generation} (shards: ${to.shards}) took over from generation ${from.generation} (shards: ${from.shards}) after ${paused}. ` +
    `Its validators report ${accounts} accounts, ${cells} cells and a supply of ${supply}.`
  return [{ type: 'Normal', reason: 'Resharded', action: 'Reshard', note }]
}

/**
 * The Event for a new result of the check of a successor's inherited state, unless the condition
 * `Degraded` reports it.
 */
function cutEvents({ before, after }: StatusChange): readonly PlannedEvent[] {
  const { result = 'Pending', message: note = '' } = after.cutCheck ?? {}
  if (result === 'Pending' || note === before.cutCheck?.message) return []
  const reason = { Passed: 'CutChecked', Failed: 'CutCheckFailed', NotChecked: 'CutNotChecked' }[
    result
  ]
  const isTold = after.conditions?.some(
    (each) => each.type === 'Degraded' && each.reason === reason,
  )
  const type = result === 'Passed' ? 'Normal' : 'Warning'
  return isTold === true ? [] : [{ type, reason, action: 'Reshard', note }]
}

/** Plans the event `HistoryLost` if the RPC node's disk was emptied, replaced or set back. */
function historyEvents(change: StatusChange): readonly PlannedEvent[] {
  const cause = explainLostHistory(change)
  if (cause === null) return []
  const note =
    `${cause} the transactions, Ethereum blocks and receipts that it lacks and the validators ` +
    'have pruned are lost. Balances and contracts are not affected.'
  return [{ type: 'Warning', reason: 'HistoryLost', action: 'ReplaceVolume', note }]
}

function explainLostHistory({ before, after }: StatusChange): string | null {
  const { rpcData: had, rpcVolume: from } = before
  const { rpcData: has, rpcVolume: to } = after
  if (had !== undefined && has !== undefined) {
    if (has.id !== had.id) return `The RPC node's disk was emptied or replaced (data ${has.id}):`
    return has.count < had.count ? `The RPC node's data is an older copy:` : null
  }
  // Only the claim tells of an RPC node of 0.5.0, or of one that the hub cannot ask.
  if (from === undefined || to === undefined || from === to) return null
  return `The RPC node's volume claim was replaced by a new one (UID ${to}). Unless that is a copy,`
}

const WARNING_MS = 600_000

/** The warnings that `ttl` or `idleAfter` removes the ledger within ten minutes. */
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
