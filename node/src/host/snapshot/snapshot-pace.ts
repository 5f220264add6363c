import type { Replica } from '@shardnet/protocol/consensus'
import type { DiskStep } from './retention.ts'

/** The fraction of the consensus thread's time that writing a snapshot may take. */
const SHARE = 1 / 16
/** The fraction for a successor's first snapshot, without which its predecessor has to stay. */
const FIRST_SHARE = 1 / 4
/**
 * Milliseconds of work on a snapshot before its writing is slowed by pauses, so that a small state
 * is written at once.
 */
const FREE_MS = 200
/**
 * Maximum pause between two steps of writing a snapshot. A frozen process overstates its work, and
 * a shutdown waits for the pause.
 */
const PAUSE_MAX_MS = 500

/** Spreads the writing of a large snapshot, so that throughput has no dip after an epoch end. */
export class SnapshotPace {
  readonly #isUrgent: () => boolean
  readonly #isFirst: () => boolean
  #workMs = 0

  constructor(isUrgent: () => boolean, isFirst = () => false) {
    this.#isFirst = isFirst
    this.#isUrgent = isUrgent
  }

  /** Milliseconds to wait after a step of writing a snapshot that took `workMs` to prepare. */
  computePauseMs({ kind }: Pick<DiskStep, 'kind'>, workMs: number): number {
    this.#workMs = kind === 'write' ? this.#workMs + workMs : 0
    if (this.#workMs <= FREE_MS || this.#isUrgent()) return 0
    return Math.min(PAUSE_MAX_MS, workMs / (this.#isFirst() ? FIRST_SHARE : SHARE) - workMs)
  }
}

/**
 * Whether the replica has passed the middle of `epoch`. The disk budget counts on the epoch's
 * snapshot being written before its end.
 */
export function hasPassedMidEpoch(epoch: number, { parameters, blocks, tip }: Replica): boolean {
  if (parameters.epoch !== epoch) return parameters.epoch > epoch
  const { epochBlocks, epochBytes } = parameters.epochLimits
  const progress = blocks.get(tip.hash)?.ordering?.epoch
  if (progress?.kind !== 'open') return true
  return (
    2 * progress.bytes >= epochBytes || 2 * (tip.height - parameters.base.height) >= epochBlocks
  )
}
