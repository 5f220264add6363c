import type { WrittenResult } from '@shardnet/client/rpc'
import type { Hash } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'

/** What never changes while a validator has one seat. */
export interface ValidatorIdentity {
  readonly networkId: Hash
  /** Its place in the genesis, by which it is addressed. */
  readonly id: Seat
  /** With `validator`, the seat that it has. */
  readonly shard: number
  readonly validator: number
  readonly shards: number
  readonly validatorsPerShard: number
  readonly softwareVersion: string
}

/** The state of the validator. `notReady` is for people, and `/readyz` is 503 with it. */
export type ValidatorStatus = Readonly<
  Omit<WrittenResult<'shardnet_status'>, keyof ValidatorIdentity>
>

/** One other validator as this one sees it. */
export type PeerAnswer = Readonly<WrittenResult<'shardnet_getPeers'>[number]>
