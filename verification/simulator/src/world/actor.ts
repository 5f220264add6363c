import type { Seat } from '@shardnet/protocol/wire'
import type { Frame } from './frame.ts'

/**
 * Whatever sits on a seat: a validator as it should be, or an adversary with the seat's key. It
 * acts when something arrives.
 */
export interface Actor {
  readonly seat: Seat
  start(): void
  onFrame(from: Seat, frame: Frame): void
  /** From now on, keeps full every table that honest validators hold for this member (I16). */
  fillTables?(): void
}
