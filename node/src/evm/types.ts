import type { EvmEngine, EvmParameters, ReadCell, SentTransaction } from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'

/** An Ethereum transaction that passed every check that needs no state. */
export interface EvmTransaction extends SentTransaction {
  readonly hash: Hash
  readonly nonce: number
  readonly gasLimit: number
  /** The highest price of one gas in wei: `maxFeePerGas`, or `gasPrice`. */
  readonly feeCap: bigint
  /** The highest tip for one gas in wei: `maxPriorityFeePerGas`, or `gasPrice`. */
  readonly tipCap: bigint
  /** The balance in wei that the sender needs: gas limit × fee cap + value. */
  readonly cost: bigint
}

/** Why a transaction or call is invalid, in geth's words, which Ethereum's tools match. */
export interface EvmRefusal {
  readonly refusal: string
}

/** An account's cell. An account without a cell has zeros and the hash of empty code. */
export interface EvmAccount {
  readonly balance: bigint
  readonly nonce: number
  readonly codeHash: Uint8Array
}

/** An entry of an access list (EIP-2930): an address and slots of 32 bytes. */
export interface AccessListItem {
  readonly address: Uint8Array
  readonly storageKeys: readonly Uint8Array[]
}

/** An unsigned transaction to simulate, as for `eth_call`. Its nonce is the sender's next. */
export interface EvmCall {
  readonly chain: number
  /** The environment of the block in which it runs. */
  readonly block: {
    readonly number: number
    readonly timestamp: number
    readonly random: Uint8Array
  }
  readonly from: Uint8Array
  /** Null creates a contract. */
  readonly to: Uint8Array | null
  readonly gasLimit: number
  /** With 0, the base fee is 0 and the sender pays nothing for gas, as in geth. */
  readonly feeCap: bigint
  readonly tipCap: bigint
  readonly value: bigint
  readonly data: Uint8Array
  readonly accessList: readonly AccessListItem[]
  /** The authorization list of EIP-7702 in RLP; null if the call has none. */
  readonly authorizations: Uint8Array | null
}

/** The result of an {@link EvmCall}. `gasSpent` is before refunds, and `gasUsed` after them. */
export type EvmCallResult =
  | {
      readonly kind: 'returned' | 'reverted'
      readonly output: Uint8Array
      readonly gasUsed: number
      readonly gasSpent: number
    }
  /** `halted` is an exceptional halt, and `invalid` never ran. The reason is in geth's words. */
  | { readonly kind: 'halted' | 'invalid'; readonly reason: string }
  /** The meter or a panic stopped it, or it needs a new cell in a full chain. */
  | { readonly kind: 'aborted' | 'chainFull' }

/** The engine with what hosts need beyond the ledger's port. */
export interface HostEvmEngine extends EvmEngine {
  /** Simulates a call under the meter, and changes nothing. */
  call(parameters: EvmParameters, call: EvmCall, read: ReadCell): EvmCallResult
  /** Decodes a transaction, checks what needs no state, and recovers its sender. */
  parseTransaction(
    parameters: EvmParameters,
    chain: number,
    raw: Uint8Array,
  ): EvmTransaction | EvmRefusal
  /** Ethereum's `transactionsRoot` of these encoded transactions. */
  transactionsRootOf(transactions: readonly Uint8Array[]): Hash
}
