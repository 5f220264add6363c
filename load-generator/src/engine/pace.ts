import { type DueArrivals, NOTHING_DUE } from './driver.ts'
import { ArrivalClock } from '../workload/arrivals/arrival-clock.ts'
import { scheduleMs, type Arrivals } from '../workload/arrivals/arrivals.ts'
import { PartClock, type SchedulePart } from '../workload/schedule-part.ts'
import type { Share } from '../workload/share.ts'

/** When the transactions of a run are due, and when its sending ends. */
export interface Pace extends DueArrivals {
  /** When the next transaction is due; infinite where no schedule says so. */
  nextMs(): number
  /** Whether nothing more will be sent. */
  isOver(nowMs: number): boolean
  /** Takes all that is overdue; nothing where no schedule says when a transaction is due. */
  takeOverdue(nowMs: number): readonly number[]
}

/** How long after the schedule's end overdue transactions may still be sent. */
const OVERDUE_MS = 500

/** Open loop: the schedule goes on whatever the testnet does. */
export function openPace(arrivals: Arrivals, seed: number): Pace {
  const clock = new ArrivalClock(arrivals, seed)
  return paceOf(clock, arrivals, () => clock.nextMs === Number.POSITIVE_INFINITY)
}

/** The open-loop pace of the part that one of several generators sends. */
export function partPace(arrivals: Arrivals, part: SchedulePart): Pace {
  const clock = new PartClock(part)
  return paceOf(clock, arrivals, (nowMs) => clock.isOver(nowMs))
}

/** The open-loop pace of one of several generators that take the arrivals in turn. */
export function turnPace(arrivals: Arrivals, seed: number, { index, of }: Share): Pace {
  const all = new ArrivalClock(arrivals, seed)
  const skip = (count: number): number => {
    for (let i = 0; i < count; i++) all.take()
    return all.nextMs
  }
  const clock = {
    nextMs: skip(index),
    take() {
      const dueMs = clock.nextMs
      clock.nextMs = skip(of)
      return dueMs
    },
  }
  return paceOf(clock, arrivals, () => clock.nextMs === Number.POSITIVE_INFINITY)
}

function paceOf(clock: Clock, arrivals: Arrivals, isOver: (nowMs: number) => boolean): Pace {
  const endMs = scheduleMs(arrivals)
  return {
    take: (nowMs) => (clock.nextMs <= nowMs ? takeFinite(clock) : NOTHING_DUE),
    nextMs: () => clock.nextMs,
    isOver: (nowMs) => isOver(nowMs) || nowMs > endMs + OVERDUE_MS,
    takeOverdue(nowMs) {
      const missed: number[] = []
      while (clock.nextMs <= nowMs && clock.nextMs < Number.POSITIVE_INFINITY)
        missed.push(clock.take())
      return missed
    },
  }
}

type Clock = Pick<ArrivalClock, 'nextMs' | 'take'>

/** Takes the clock's next arrival, or `NOTHING_DUE` at the end of the schedule. */
function takeFinite(clock: Clock): number {
  return clock.nextMs === Number.POSITIVE_INFINITY ? NOTHING_DUE : clock.take()
}

/**
 * As fast as the validators accept: a transaction is due when there is capacity, until `count` have
 * left or the time is over.
 */
export function saturationPace(count: number, forMsMax: number): Pace {
  let left = count
  return {
    take(nowMs) {
      if (left === 0) return NOTHING_DUE
      left -= 1
      return nowMs
    },
    nextMs: () => Number.POSITIVE_INFINITY,
    isOver: (nowMs) => left === 0 || nowMs >= forMsMax,
    takeOverdue: () => [],
  }
}
