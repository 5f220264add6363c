import type { Account, DealState, SendOptions, Testnet, TransactionState } from '@shardnet/client'
import type { AccountBook } from '../arguments/typed-account.ts'

/** A transaction or deal that is ready to be sent. */
export interface Sendable {
  readonly payers: readonly Account[]
  /** The payers of a deal, as the user wrote them. */
  readonly payerNames?: readonly string[]
  /** What `--json` adds to the client's state. */
  readonly facts: object
  /** The flag that a field of the client's order came from. */
  readonly flagOf?: (path: string) => string
  run(options: SendOptions<TransactionState | DealState>): Promise<TransactionState | DealState>
}

/** Completes what was typed with the accounts of the testnet, and adds to `problems`. */
export type Prepare = (
  testnet: Testnet,
  order: { readonly book: AccountBook; readonly fee: number | undefined },
  problems: string[],
) => Sendable
