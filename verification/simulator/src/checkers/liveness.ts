import { must } from '@shardnet/protocol/primitives'
import type { Machine } from '../world/machine.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import type { Checkers } from './checkers.ts'

/** Heights that a validator may be behind the newest one while blocks go on. */
const HEIGHTS_BEHIND_MAX = 3

/** The progress that a world must make once its faults end, by shard and machine. */
export interface Obligations {
  /** By shard. */
  readonly heights: readonly number[]
  /** The one that every shard has to reach. */
  readonly configuration: number
  /** By source and target: messages that have to arrive. */
  sentOf(shard: number, other: number): number
  /** Tags of acknowledged transfers that have to be in a block. */
  transfers(): readonly string[]
  /** Escrows of a shard that have to go. */
  escrowsOf(shard: number): number
  /** Machines of which no progress is required. */
  isExcused(machine: Machine): boolean
}

/**
 * I5, I8, I11: describes the first unmet obligation, or returns null. Shards must reach their
 * heights, validators must be in step and voting, and acknowledged transfers and cross-shard
 * messages must have arrived.
 */
export function firstUnmet(
  obligations: Obligations,
  { agreement, reExecution, moves }: Checkers,
  machines: readonly (readonly Machine[])[],
  { lasting }: WorldPlan,
): string | null {
  for (const [shard, ofShard] of machines.entries()) {
    const height = agreement.heightOf(shard)
    const target = must(obligations.heights[shard], 'a shard has a target')
    if (height < target) return `shard ${shard} is at height ${height} of ${target}`
    if (moves.configurationOf(shard) < obligations.configuration)
      return `shard ${shard} stays in configuration ${moves.configurationOf(shard)}`
    if (obligations.escrowsOf(shard) > 0)
      return `shard ${shard} has ${obligations.escrowsOf(shard)} escrows left`
    for (const machine of ofShard) {
      if (machine.state === 'lost' || obligations.isExcused(machine)) continue
      const own = machine.process?.ledger.height ?? 0
      // Behind a slow link a validator stays as many blocks behind as the others make meanwhile.
      if (own < (lasting?.network.isUneven ? target : height - HEIGHTS_BEHIND_MAX))
        return `${machine.name} is at height ${own} of ${height}`
      if (machine.process?.replica.canVote !== true) return `${machine.name} does not vote`
    }
    for (const other of machines.keys()) {
      if (other === shard) continue
      const { taken, acknowledged } = reExecution.transit(shard, other)
      const sent = obligations.sentOf(shard, other)
      if (taken < sent) return `shard ${other} took ${taken} of ${sent} messages of shard ${shard}`
      if (acknowledged < sent)
        return `shard ${shard} knows of ${acknowledged} of ${sent} messages that shard ${other} took`
    }
  }
  const [open] = obligations.transfers()
  return open === undefined ? null : `the transfer ${open} is in no block`
}

/**
 * The obligations of this moment, without those of excused machines. The load goes on, and what it
 * adds later is not included.
 */
export function currentObligations(
  { agreement, reExecution, clients, moves }: Checkers,
  machines: readonly (readonly Machine[])[],
  more: { readonly heights: number; readonly isExcused: (machine: Machine) => boolean },
): Obligations {
  const sent = machines.map((_, shard) =>
    machines.map((__, other) => (other === shard ? 0 : reExecution.transit(shard, other).sent)),
  )
  // A member that is frozen may acknowledge once more what a block has already: that obliges it
  // alone.
  const isObliged = (machine: Machine) => machine.state !== 'lost' && !more.isExcused(machine)
  const open = clients.openOf(isObliged)
  return {
    heights: machines.map((_, shard) => agreement.heightOf(shard) + more.heights),
    configuration: moves.targetAfter(2),
    sentOf: (shard, other) => must(sent[shard]?.[other], 'both shards exist'),
    transfers: () => {
      const still = new Set(clients.openOf(isObliged))
      return open.filter((tag) => still.has(tag))
    },
    escrowsOf: () => 0,
    isExcused: more.isExcused,
  }
}
