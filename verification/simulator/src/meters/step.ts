import type { Effect, Input } from '@shardnet/protocol/consensus'

/** One step of a replica, as its host sees it. */
export interface Step {
  readonly input: Input
  readonly effects: readonly Effect[]
  /** Signatures that it verified, in Ed25519 checks; an aggregate counts as ten. */
  readonly checks: number
  /** What signatures and erasure coding took of the thread. */
  readonly costMs: number
}
