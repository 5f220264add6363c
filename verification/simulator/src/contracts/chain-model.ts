import { loadEvmEngine } from '@shardnet/node/evm'
import type { Hex } from '@shardnet/node/evm-fixtures'
import { EVM_GATEWAY, type EvmParameters, type ExecutedEvmBlock } from '@shardnet/protocol/evm'
import type { ResultName } from '@shardnet/protocol/wire'
import { type Call, type GatewayCall, TOKEN_SUPPLY } from './calls.ts'
import { PROGRAMS, SENDER_WEI } from './contract-plan.ts'

/** A message between two gateways. */
export type Message = Pick<GatewayCall, 'gas' | 'to' | 'value' | 'payload'> & {
  readonly number: number
  readonly from: Hex
} & (({ readonly kind: 'call' } & GatewayCall) | { readonly kind: 'refund' | 'credit' })

/** A gateway's traffic with one other chain. The counters are those of its `Pair`. */
export interface Route {
  /** The messages to that chain that it has not been given yet, oldest first. */
  readonly messages: Message[]
  uncredited: number
  owed: number
  sent: number
  taken: number
}

/** What is known of one Ethereum chain from outside. It lasts through all generations. */
export class ChainModel {
  /** By number. */
  readonly blocks: ExecutedEvmBlock[]
  /** Every transaction that a client has signed, by the tag of its envelope. */
  readonly calls = new Map<string, Call>()
  /** The transactions that clients still send, in the order of each sender's nonces. */
  waiting: Call[] = []
  /** The balances of each deployed token, by holder. */
  readonly tokens = new Map<Hex, Map<Hex, bigint>>()
  /** The wei of the accounts that only calls between chains change. */
  readonly balances = new Map<Hex, bigint>([
    [EVM_GATEWAY, 2n ** 192n],
    [PROGRAMS.caller.address, SENDER_WEI],
  ])
  /** The gateway's traffic with each other chain, by that chain's index. */
  readonly routes: readonly Route[]
  readonly #nonces = new Map<Hex, number>()

  constructor(evm: EvmParameters, chain: number) {
    this.blocks = [loadEvmEngine().genesis(evm, chain)]
    const counters = { uncredited: 0, owed: 0, sent: 0, taken: 0 }
    this.routes = Array.from({ length: evm.chains }, () => ({ messages: [], ...counters }))
  }

  /** Moves ether between two of the accounts in `balances`. */
  pay(from: Hex, to: Hex, value: bigint): void {
    this.balances.set(from, (this.balances.get(from) ?? 0n) - value)
    this.balances.set(to, (this.balances.get(to) ?? 0n) + value)
  }

  /** The number of a sender's transactions that are in blocks. */
  nonceOf(sender: Hex): number {
    return this.#nonces.get(sender) ?? 0
  }

  /** The result that a transaction must have now, if block and chain have room for it. */
  expectedResultOf({ sender, nonce, intent }: Call): ResultName {
    const next = this.nonceOf(sender.address)
    if (nonce !== next) return nonce < next ? 'STALE' : 'AHEAD'
    if (intent.kind === 'too dear') return 'ABORTED'
    if (intent.kind === 'unpayable') return 'UNPAYABLE'
    if (intent.kind !== 'token') return intent.kind === 'gasBurner' ? 'REVERTED' : 'OK'
    // A call of an address without code succeeds.
    const balances = this.tokens.get(intent.token)
    return balances && (balances.get(sender.address) ?? 0n) < intent.amount ? 'REVERTED' : 'OK'
  }

  /** Applies a transaction that is in a block. */
  apply({ sender: { address: from }, nonce, intent }: Call, result: 'OK' | 'REVERTED'): void {
    this.#nonces.set(from, nonce + 1)
    if (result === 'REVERTED') return
    if (intent.kind === 'deployment') this.tokens.set(intent.token, new Map([[from, TOKEN_SUPPLY]]))
    if (intent.kind !== 'token') return
    const balances = this.tokens.get(intent.token)
    balances?.set(from, (balances.get(from) ?? 0n) - intent.amount)
    balances?.set(intent.to, (balances.get(intent.to) ?? 0n) + intent.amount)
  }
}
