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
  /** A liar that can fills what honest validators keep for it, from now on and to the brim. */
  crowd?(): void
}
