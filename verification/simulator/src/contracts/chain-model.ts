import { loadEvmEngine } from '@shardnet/node/evm'
import type { Hex } from '@shardnet/node/evm-fixtures'
import type { EvmParameters, ExecutedEvmBlock } from '@shardnet/protocol/evm'
import type { ResultName } from '@shardnet/protocol/wire'
import { type Call, TOKEN_SUPPLY } from './calls.ts'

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
  readonly #nonces = new Map<Hex, number>()

  constructor(evm: EvmParameters, chain: number) {
    this.blocks = [loadEvmEngine().genesis(evm, chain)]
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
    if (intent.kind !== 'token') return intent.kind === 'hog' ? 'REVERTED' : 'OK'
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
