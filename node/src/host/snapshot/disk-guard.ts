import type { DiskLevel, Replica } from '@shardnet/protocol/consensus'
import { epochOf, type PeerMessage } from '@shardnet/protocol/wire'
import type { DiskReserve } from '../../config/disk-budget.ts'
import type { Retention } from './retention.ts'

/**
 * The replica's levels, and `exhausted`: it gets no message that it could log, as if its network
 * were down, and only answers requests.
 */
export type DiskState = DiskLevel | 'exhausted'

/** From the best to the worst. The index is the value of the metric. */
export const DISK_STATES: readonly DiskState[] = ['ample', 'low', 'full', 'exhausted']

/** Interval in milliseconds at which a host calls {@link DiskGuard.tick}. */
export const DISK_TICK_MS = 1_000

/** What a {@link DiskGuard} reads, and what it has the host do. */
export interface DiskGuardParts {
  readonly reserve: DiskReserve
  readonly retention: Retention
  readonly replica: Replica
  /** Bytes that were appended to the log and are not on disk yet. */
  waitingBytes(): number
  /** Is called when the state changes, with the `level` for the replica and the `state` to log. */
  changed(level: DiskLevel, state: DiskState): void
  /** Runs the steps of the retention. */
  prune(): void
  /** Leaves consensus, and fetches a snapshot of a later epoch. */
  join(): void
}

/**
 * Keeps a validator within its disk budget and its file system by slowing it down, in steps that
 * leave enough for the epoch to end (docs/how-to/disks.md). It does no I/O and stores nothing, so a
 * restart finds the same state from the files alone.
 */
export class DiskGuard {
  readonly #parts: DiskGuardParts
  /** The highest epoch that each member has spoken of. */
  readonly #epochs = new Map<number, number>()
  #state: DiskState = 'ample'
  #isShort = false
  #uncheckedBytes = 0
  /** The delivered height at the last tick, if no body could be logged then. */
  #stuckAt: number | null = null

  constructor(parts: DiskGuardParts) {
    this.#parts = parts
  }

  get state(): DiskState {
    return this.#state
  }

  /** Bytes by which the log may grow before the disk is `low` and transactions are refused. */
  get ampleBytes(): number {
    return Math.max(0, this.#spaceBytes() - this.#parts.reserve.low)
  }

  /**
   * Whether a member's message may be passed to the replica. On an exhausted disk only fetch
   * requests may.
   */
  admits(from: number, message: PeerMessage): boolean {
    if (this.#state === 'ample') return true
    this.#epochs.set(from, Math.max(epochOf(message) ?? 0, this.#epochs.get(from) ?? 0))
    return this.#state !== 'exhausted' || message.kind.startsWith('fetch')
  }

  /**
   * Counts appended records, and checks the free space once enough bytes have accumulated. Call it
   * after each append.
   */
  onAppended(records: readonly Uint8Array[]): void {
    for (const { length } of records) this.#uncheckedBytes += length
    if (this.#uncheckedBytes >= this.#parts.reserve.margin / 4) this.check()
  }

  /**
   * Measures the space that is left, updates `state`, and prunes if space has become short. Call it
   * once at the start.
   */
  check(): void {
    const { reserve } = this.#parts
    const space = this.#spaceBytes()
    const before = DISK_STATES.indexOf(this.#state)
    // A state is left a margin above where it began, so that it does not flap.
    const isIn = (state: DiskState, at: number) =>
      state !== 'ample' && space < reserve[state] + (at <= before ? reserve.margin : 0)
    const state = DISK_STATES.findLast(isIn) ?? 'ample'
    this.#uncheckedBytes = 0
    const wasShort = this.#isShort
    this.#isShort = space < reserve.prune
    if (this.#isShort && !wasShort) this.#parts.prune()
    if (state === this.#state) return
    this.#state = state
    this.#parts.changed(state === 'exhausted' ? 'full' : state, state)
  }

  /**
   * The periodic check. It notices space that other programs take or free, and starts a state sync
   * if a full disk has left the validator an epoch behind.
   */
  tick(): void {
    const { retention, replica } = this.#parts
    this.check()
    if (retention.canFreeSpace) this.#parts.prune()
    const isFull = this.#state === 'full' || this.#state === 'exhausted'
    const stuckAt = isFull && !retention.isHoldingCheckpoint ? replica.final.deliveredHeight : null
    const isStuck = stuckAt !== null && stuckAt === this.#stuckAt
    this.#stuckAt = stuckAt
    if (isStuck && this.#isLeftBehind() && this.#isJoinOfUse()) this.#parts.join()
  }

  #spaceBytes(): number {
    return this.#parts.retention.spaceBytes - this.#parts.waitingBytes()
  }

  /**
   * One of f + 1 members in a later epoch is honest, and writes its snapshot. The link alone would
   * not do: the others may still need our vote to learn of the end.
   */
  #isLeftBehind(): boolean {
    const { epoch, faultyMax } = this.#parts.replica.parameters
    return [...this.#epochs.values()].filter((other) => other > epoch).length > faultyMax
  }

  #isJoinOfUse(): boolean {
    const { retention, reserve } = this.#parts
    return retention.spaceAfterJoinBytes >= reserve.full + reserve.margin
  }
}
