import { Random } from '@shardnet/protocol/primitives'
import type { FaultPlan } from '../../api/fault.ts'
import { faultyMax } from '../network/placement.ts'

/** The time without faults at the start of a load, and at its end, in which all can recover. */
export const QUIET_MS = { first: 5_000, last: 30_000 }
const ACTIONS = ['kill', 'pause', 'partition', 'delay'] as const

/** The parameters of a random fault schedule. Times are in milliseconds. */
export interface FaultDraw {
  readonly seed: number
  readonly everyMs: number
  readonly loadMs: number
  readonly shards: number
  readonly validatorsPerShard: number
  /** Whether f is any minority, and not less than a third. */
  readonly toleratesMinority?: boolean
}

/**
 * Draws one fault for each period that fits between the quiet times. Each hits at most f validators
 * of one shard, and ends a quarter of the period before the next can begin, so a protocol that
 * tolerates f faults has to go on. Pure.
 */
export function drawRandomFaults(draw: FaultDraw): readonly FaultPlan[] {
  const { seed, everyMs, loadMs, shards, validatorsPerShard: size } = draw
  const tolerated = draw.toleratesMinority ? Math.floor((size - 1) / 2) : faultyMax(size)
  const random = new Random(seed, 'faults')
  const timeText = (ms: number): string =>
    ms % 1_000 === 0 ? `${ms / 1_000}s` : `${Math.floor(ms)}ms`
  // Whole seconds are easier to read and to edit, where the period has room for them.
  const unitMs = everyMs >= 4_000 ? 1_000 : 10
  const quarter = (): number => Math.floor((random.float() * everyMs) / 4 / unitMs) * unitMs
  const length = Math.floor((loadMs - QUIET_MS.first - QUIET_MS.last) / everyMs)
  return Array.from({ length }, (_, period) => {
    const action = ACTIONS[random.below(ACTIONS.length)] ?? 'kill'
    const left = Array.from({ length: size }, (_each, validator) => validator)
    const count = 1 + random.below(Math.min(64, tolerated))
    const hit = Array.from({ length: count }, () => left.splice(random.below(left.length), 1))
    return {
      action,
      selector: { shards: [random.below(shards)], validators: hit.flat().sort((a, b) => a - b) },
      at: timeText(QUIET_MS.first + period * everyMs + quarter()),
      for: timeText(Math.floor(everyMs / 4 / unitMs) * unitMs + quarter()),
      ...(action === 'delay' && { latency: `${50 * (1 + random.below(20))}ms` }),
    }
  })
}
