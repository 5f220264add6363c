import { Random } from '@shardnet/protocol/primitives'
import type { MemberFrame } from './shard-context.ts'
import { DELAY_SPREAD, lookUpSiteDelayMs, type LargeScalePlan } from './plan.ts'

/** The links of a shard: their delays, and the frames that are on them. */
export class Links {
  readonly #plan: LargeScalePlan
  readonly #shard: number
  /** A random number in [0, 1) for each seat. The numbers of a link's two ends decide its delay. */
  readonly #places: Float64Array
  /**
   * The arrival times of the frames in flight in a shard, in the order of sending. Their receivers
   * and contents are in parallel arrays, since they are too many for an object each.
   */
  #times: number[] = []
  #receivers: number[] = []
  #frames: MemberFrame[] = []

  constructor(plan: LargeScalePlan, shard: number) {
    const { seed, size } = plan
    const random = new Random(seed, `links ${shard}`)
    this.#plan = plan
    this.#shard = shard
    this.#places = Float64Array.from({ length: size }, () => random.float())
  }

  /** Returns a link's one-way delay. It is fixed, so that frames keep their order, as in TCP. */
  delayMsOf(from: number, toShard: number, to: number): number {
    const { sites, delayMs } = this.#plan
    if (sites !== null)
      return lookUpSiteDelayMs(
        sites,
        sites.ofValidators[this.#shard]?.[from],
        sites.ofValidators[toShard]?.[to],
      )
    const sum = (this.#places[from] ?? 0) + (this.#places[to] ?? 0)
    return delayMs * (1 + DELAY_SPREAD * (2 * (sum < 1 ? sum : sum - 1) - 1))
  }

  add(to: number, frame: MemberFrame, arrivesAtMs: number): void {
    this.#times.push(arrivesAtMs)
    this.#receivers.push(to)
    this.#frames.push(frame)
  }

  /** Removes and returns the frames on a shard's links that arrive before a given time. */
  takeUntil(endMs: number): Arrivals {
    const times = this.#times
    const receivers = this.#receivers
    const frames = this.#frames
    this.#times = []
    this.#receivers = []
    this.#frames = []
    const rows = Array.from(this.#places, (): number[] => [])
    for (let row = 0; row < times.length; row++) {
      const atMs = times[row] ?? 0
      const to = receivers[row] ?? 0
      const frame = frames[row]
      if (frame !== undefined && atMs >= endMs) this.add(to, frame, atMs)
      else rows[to]?.push(row)
    }
    const byTime = (a: number, b: number) => (times[a] ?? 0) - (times[b] ?? 0)
    for (const own of rows) if (own.length > 1) own.sort(byTime)
    return { times, frames, rows }
  }
}

interface Arrivals {
  readonly times: readonly number[]
  readonly frames: readonly MemberFrame[]
  /**
   * For each receiving validator, the indices of the frames that reach it, in the order of arrival.
   */
  readonly rows: readonly (readonly number[])[]
}
