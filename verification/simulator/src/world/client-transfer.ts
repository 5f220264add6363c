import type { RefusalName } from '@shardnet/client/rpc'

/** A transaction of any kind, as its client remembers it. */
export interface ClientTransfer {
  /** First 8 bytes of its signature as text; unique in a world. */
  readonly tag: string
  readonly shard: number
  readonly bytes: Uint8Array
  /** No honest validator may put it into a batch, for whatever reason it refuses it. */
  readonly isForged?: boolean
  /** Tells the RPC node that sent it of a validator's refusal. */
  readonly onRefused?: (name: RefusalName | null) => void
}

/** A client's account. */
export interface SimulatedAccount {
  readonly shard: number
  readonly slot: number
  readonly key: Uint8Array
  readonly keyText: string
  readonly address: Uint8Array
}

/** What clients take along to a successor network. */
export interface ClientMemory {
  /** The next nonce of each account, by its key. */
  readonly nonces: ReadonlyMap<string, number>
  /** Their latest payments and cell transactions, with or without effect. */
  readonly sent: readonly ClientTransfer[]
}
