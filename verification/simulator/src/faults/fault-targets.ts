import type { Checkers } from '../checkers/checkers.ts'
import type { Machine } from '../world/machine.ts'
import type { Network } from '../world/network.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import type { FaultCounts } from './fault-counts.ts'

/** What faults act on. */
export interface FaultTargets {
  readonly plan: WorldPlan
  readonly network: Network
  readonly counts: FaultCounts
  readonly checkers: Checkers
  /** By shard; seats of adversaries are not among them. */
  readonly machines: readonly (readonly Machine[])[]
  readonly faultyMax: number
  /** Seats of a shard that adversaries hold: they count in f. */
  readonly adversariesOf: (shard: number) => number
}

/** What faults act on during the fault phase. */
export interface InjectionTargets extends FaultTargets {
  /** Runs if the fault phase is not over by then. */
  readonly later: (delayMs: number, run: () => void) => void
}

/**
 * How many more machines of a shard may fail for long, beside its Byzantine validators and damaged
 * disks.
 */
export function spareOf(targets: FaultTargets, shard: number): number {
  const { machines, checkers, faultyMax, adversariesOf } = targets
  const shards = shardsWith(targets, shard)
  const adversaries = shards.reduce((sum, one) => sum + adversariesOf(one), 0)
  const impaired = shards
    .flatMap((one) => machines[one] ?? [])
    .filter((one) => checkers.isImpaired(one))
  return Math.max(0, faultyMax - adversaries - impaired.length)
}

/** Whether a shard stays within f if this machine's disk is damaged. */
export function mayImpair(targets: FaultTargets, machine: Machine): boolean {
  return targets.checkers.isImpaired(machine) || spareOf(targets, machine.seat.shard) > 0
}

/** The shards whose validators may meet in this one. */
export function shardsWith({ plan, machines }: FaultTargets, shard: number): number[] {
  return plan.reconfigureEveryMs ? [...machines.keys()] : [shard]
}
