import type { Seat } from '@shardnet/protocol/wire'
import type { ClientTransfer } from './client-transfer.ts'
import type { Frame } from './frame.ts'

/** The occupant of a seat: an honest validator, or an adversary with the seat's keys. */
export interface Actor {
  /** The present one. Frames come from validator ids, which are the first seats. */
  readonly seat: Seat
  start(): void
  onFrame(from: Seat, frame: Frame): void
  /** Puts transactions into a batch, unchecked. */
  submit?(transfers: readonly ClientTransfer[]): void
  /** From now on, keeps full every table that honest validators hold for this member (I16). */
  fillTables?(): void
}
