import type { FaultClass, Step } from '../faults/schedule.ts'

/** The message with which a validator must exit on each fault that is fatal to it. */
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

/** The exits that a step may cause. */
export interface ExpectedExit {
  /** Null: all. */
  readonly shard: number | null
  readonly validator: number | null
  readonly killsOfEach: number
  readonly killsOfAll: number
  /** A victim may exit with this message, as often as it restarts during the fault. */
  readonly exitMessage: RegExp | null
}

/** The exits that a step causes; null if it causes none. */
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

/** The exits of a validator, as its supervisor reports them. */
export interface ReportedExits {
  readonly name: string
  readonly shard: number
  readonly validator: number
  /** How often it has exited. */
  readonly restarts: number
  readonly lastEnd: string | null
}

interface OpenExpectation extends ExpectedExit {
  isOver: boolean
  readonly kills: Map<string, number>
}

const KILLED = /^signal SIGKILL$/

/**
 * Matches the exits of validators with those that the running steps expect. Exits can be observed
 * late, so an expectation stays open until the first poll that starts after its step has finished.
 */
export class ExpectedExits {
  #open: readonly OpenExpectation[] = []
  readonly #restarts = new Map<string, number>()

  /** Adds an expectation. Call the returned function when its step has finished. */
  open(expected: ExpectedExit): () => void {
    const open: OpenExpectation = { ...expected, isOver: false, kills: new Map() }
    this.#open = [...this.#open, open]
    return () => void (open.isOver = true)
  }

  /**
   * Starts a poll. The returned function takes its result, closes finished expectations, and
   * returns the unexpected exits.
   */
  poll(): (reported: readonly ReportedExits[]) => readonly string[] {
    const over = new Set(this.#open.filter(({ isOver }) => isOver))
    return (reported) => {
      const unexpected = reported.flatMap((each) => this.#unexpectedOf(each))
      this.#open = this.#open.filter((expected) => !over.has(expected))
      return unexpected
    }
  }

  #unexpectedOf(reported: ReportedExits): readonly string[] {
    const { name, restarts, lastEnd } = reported
    const count = restarts - (this.#restarts.get(name) ?? 0)
    this.#restarts.set(name, restarts)
    // The supervisor reports only the reason of the last exit; earlier ones between two polls are
    // just counted.
    return Array.from({ length: Math.max(0, count) }, (_, back) =>
      this.#unexpected(reported, back === 0 ? lastEnd : null),
    ).flat()
  }

  #unexpected(reported: ReportedExits, reason: string | null): readonly string[] {
    const { name } = reported
    if (reason === null)
      return this.#hasExitMessage(reported, null) || this.#takesKill(reported)
        ? []
        : [`${name} exited for an unknown reason, and no step caused it`]
    if (KILLED.test(reason))
      return this.#takesKill(reported) ? [] : [`${name} was killed, and no step caused it`]
    return this.#hasExitMessage(reported, reason) ? [] : [`${name} exited by itself: ${reason}`]
  }

  #hasExitMessage(reported: ReportedExits, reason: string | null): boolean {
    return this.#open.some(
      (expected) =>
        expected.exitMessage !== null &&
        isMeant(expected, reported) &&
        (reason === null || expected.exitMessage.test(reason)),
    )
  }

  /**
   * Each expectation covers a limited number of kills. Further ones have another cause, such as the
   * OOM killer.
   */
  #takesKill(reported: ReportedExits): boolean {
    const { name } = reported
    const expected = this.#open.find((each) => isMeant(each, reported) && killsLeft(each, name) > 0)
    expected?.kills.set(name, (expected.kills.get(name) ?? 0) + 1)
    return expected !== undefined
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
