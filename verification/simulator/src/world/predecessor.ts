import type { Replay } from '@shardnet/audit'
import type { Configurations } from '@shardnet/protocol/membership'
import type { Seat, Trust } from '@shardnet/protocol/wire'
import type { Pool } from '../composer/pool.ts'
import type { ChainModel } from '../contracts/chain-model.ts'
import type { ClientMemory, SimulatedAccount } from './client-transfer.ts'

/** What a world that has decided leaves to the world of its successor. */
export interface Predecessor extends Trust {
  /** A real successor fetches these by RPC, which is not simulated. */
  readonly configurations: Configurations
  readonly accounts: readonly SimulatedAccount[]
  /** By shard: the audit's execution of its blocks. Only checkers read them. */
  readonly replays: readonly Replay[]
  readonly clients: ClientMemory
  /** By Ethereum chain. The successor's world continues them. */
  readonly chains: readonly ChainModel[]
  /** What its composers had met. */
  readonly pool: Pool
  /** Payer and nonce of each transaction that took effect in any earlier generation. */
  readonly usedNonces: ReadonlySet<string>
  /** What one of its validators answers to a `fetchState` of `asker`; null if nothing. */
  answer(to: Seat, asker: string, request: Uint8Array): ServedState | null
  /** What one of its validators answers to a request for an early copy; null if nothing. */
  answerCopy(question: CopyQuestion): ServedState | null
}

/** A standby's request for its early copy, at a time of the successor's world. */
export interface CopyQuestion {
  readonly to: Seat
  readonly asker: string
  readonly request: Uint8Array
  readonly nowMs: number
}

/** The answer of a predecessor's validator, and whether a Byzantine validator sent it. */
export interface ServedState {
  readonly bytes: Uint8Array
  readonly isByzantine: boolean
}
