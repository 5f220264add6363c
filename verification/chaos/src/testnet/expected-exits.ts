import type { FaultClass, Step } from '../faults/schedule.ts'

/** How a validator ends by the faults that make it end itself: one exitMessage each. */
export const EXIT_MESSAGES = {
  corruptMiddle: /damage and not a cut-off write|is not what was written/,
  fillDisk: /no space left|ENOSPC/i,
  failSync: /the disk did not confirm a write/,
} as const satisfies Partial<Record<FaultClass, RegExp>>

/**
 * SIGKILLs of each validator that a step hits; corruptMiddle takes its victim down twice, and the
 * second time it may run.
 */
const KILLS_OF: Readonly<Partial<Record<FaultClass, number>>> = {
  kill: 1,
  killProposer: 1,
  killAll: 1,
  tearTail: 1,
  truncateTail: 1,
  corruptMiddle: 2,
  fillDisk: 1,
}

/** The ends that a step asks for, and no more of them. */
export interface ExpectedExit {
  /** Null: all. */
  readonly shard: number | null
  readonly validator: number | null
  readonly killsOfEach: number
  readonly killsOfAll: number
  /** With this a victim may end itself, as often as it is started while its fault lasts. */
  readonly exitMessage: RegExp | null
}

/** What a step orders; null when nobody ends by it. Pure. */
export function expectedExitOf({ fault, shard, victim }: Step): ExpectedExit | null {
  const killsOfEach = KILLS_OF[fault] ?? 0
  const exitMessage =
    fault in EXIT_MESSAGES ? EXIT_MESSAGES[fault as keyof typeof EXIT_MESSAGES] : null
  if (killsOfEach === 0 && exitMessage === null) return null
  const killsOfAll = fault === 'killAll' ? Infinity : killsOfEach
  const isDrawn = fault !== 'killAll' && fault !== 'killProposer'
  return {
    shard: fault === 'killAll' ? null : shard,
    validator: isDrawn ? victim : null,
    killsOfEach,
    killsOfAll,
    exitMessage,
  }
}

/** The ends of a validator as its supervisor reports them. */
export interface ReportedExits {
  readonly name: string
  readonly shard: number
  readonly validator: number
  /** How often it ended until now. */
  readonly restarts: number
  readonly lastEnd: string | null
}

interface OpenExpectation extends ExpectedExit {
  isOver: boolean
  readonly kills: Map<string, number>
}

const KILLED = /^signal SIGKILL$/

/**
 * Holds the ends of validators against what the steps under way ordered. An order stays open until
 * the first look that began after its step was over: what was ordered is seen late at times, and
 * what is seen late was ordered.
 */
export class ExpectedExits {
  #open: readonly OpenExpectation[] = []
  readonly #restarts = new Map<string, number>()

  /** Opens an order; the returned function says that its step is over. */
  open(order: ExpectedExit): () => void {
    const open: OpenExpectation = { ...order, isOver: false, kills: new Map() }
    this.#open = [...this.#open, open]
    return () => void (open.isOver = true)
  }

  /**
   * Begins a poll; the returned function takes its result, closes orders, and returns the ends
   * that nobody ordered.
   */
  poll(): (reported: readonly ReportedExits[]) => readonly string[] {
    const over = new Set(this.#open.filter(({ isOver }) => isOver))
    return (reported) => {
      const unexpected = reported.flatMap((each) => this.#unexpectedOf(each))
      this.#open = this.#open.filter((order) => !over.has(order))
      return unexpected
    }
  }

  #unexpectedOf(reported: ReportedExits): readonly string[] {
    const { name, restarts, lastEnd } = reported
    const count = restarts - (this.#restarts.get(name) ?? 0)
    this.#restarts.set(name, restarts)
    // Only the last end is told in words: of those before it between two looks just their number is
    // known.
    return Array.from({ length: Math.max(0, count) }, (_, back) =>
      this.#unexpected(reported, back === 0 ? lastEnd : null),
    ).flat()
  }

  #unexpected(reported: ReportedExits, reason: string | null): readonly string[] {
    const { name } = reported
    if (reason === null)
      return this.#hasExitMessage(reported, null) || this.#takesKill(reported)
        ? []
        : [`${name} ended, how is not known, and no step ordered it`]
    if (KILLED.test(reason))
      return this.#takesKill(reported) ? [] : [`${name} was killed, and no step ordered it`]
    return this.#hasExitMessage(reported, reason) ? [] : [`${name} ended by itself: ${reason}`]
  }

  #hasExitMessage(reported: ReportedExits, reason: string | null): boolean {
    return this.#open.some(
      (order) =>
        order.exitMessage !== null &&
        isMeant(order, reported) &&
        (reason === null || order.exitMessage.test(reason)),
    )
  }

  /**
   * Each order kills only so often: what is beyond that was somebody else, such as a system without
   * memory.
   */
  #takesKill(reported: ReportedExits): boolean {
    const { name } = reported
    const order = this.#open.find((each) => isMeant(each, reported) && killsLeft(each, name) > 0)
    order?.kills.set(name, (order.kills.get(name) ?? 0) + 1)
    return order !== undefined
  }
}

function isMeant({ shard, validator }: ExpectedExit, reported: ReportedExits): boolean {
  return (
    (shard === null || shard === reported.shard) &&
    (validator === null || validator === reported.validator)
  )
}

function killsLeft({ killsOfEach, killsOfAll, kills }: OpenExpectation, name: string): number {
  const ofAll = kills.values().reduce((sum, count) => sum + count, 0)
  return Math.min(killsOfEach - (kills.get(name) ?? 0), killsOfAll - ofAll)
}
