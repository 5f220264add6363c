import assert from 'node:assert/strict'
import { type Abi, AbiError, AbiEvent, AbiFunction, Rlp } from 'ox'
import gateway from '@shardnet/contracts/gateway.json' with { type: 'json' }
import token from '@shardnet/contracts/token.json' with { type: 'json' }
import {
  EVM_GATEWAY,
  type EvmParameters,
  type ExecutedEvmBlock,
  shardOfChain,
} from '@shardnet/protocol/evm'
import type { ExecutedBlock, Ledger } from '@shardnet/protocol/ledger'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { bundleOf, resultsOf } from '@shardnet/protocol/testing'
import type { ImportBundle } from '@shardnet/protocol/wire'
import { loadEvmEngine, readAccount } from '../../src/evm/index.ts'
import { signEnvelope } from './envelopes.ts'
import { ALICE, bytesOf, type Hex, hexOf, MemoryChains } from './fixtures.ts'
import { EVM, execute, genesisOf, reshard } from './ledgers.ts'

const ABI = [...gateway.abi, ...token.abi] as Abi.Abi
const EVENTS = new Map(
  ABI.filter((item) => item.type === 'event').map((event) => [AbiEvent.getSelector(event), event]),
)

/** The call data for a function of the gateway or the token. */
export const encode = (name: string, ...values: unknown[]) =>
  AbiFunction.encodeData(AbiFunction.fromAbi(ABI, name), values)
/** The id of the chain with this index. */
export const idOf = (chain: number) => BigInt(EVM.chainId + chain)

/** A call between chains. */
export interface Call {
  readonly to: string
  readonly destination?: number
  readonly value?: bigint
  readonly payload?: Hex
  readonly recipientGas?: number
}

/** The fields of a transaction that sends a call, by default to chain 1. */
export function sending(call: Call) {
  const { to, destination = 1, value = 0n, payload = '0x01', recipientGas } = call
  const recipient = `0x0001000002${idOf(destination).toString(16)}14${to.slice(2)}`
  const gasLimit = AbiFunction.from('function gasLimit(uint256)')
  const attributes =
    recipientGas === undefined ? [] : [AbiFunction.encodeData(gasLimit, [BigInt(recipientGas)])]
  return { to: EVM_GATEWAY, value, data: encode('sendMessage', recipient, payload, attributes) }
}

/** The ledgers of all shards, with the gateways' events in the order of their execution. */
export class Network {
  ledgers: Ledger[]
  readonly events: { chain: number; name: string; values: Record<string, unknown> }[] = []
  readonly #evm: EvmParameters
  readonly #replica: MemoryChains

  constructor(shards: number, evm: EvmParameters) {
    this.#evm = evm
    this.#replica = new MemoryChains(evm)
    this.ledgers = Array.from({ length: shards }, (_, shard) => genesisOf(shard, shards, evm))
  }

  holderOf(chain: number): Ledger {
    return must(this.ledgers[shardOfChain(chain, this.ledgers.length)], 'a shard')
  }

  accountOf(chain: number, address: string) {
    return readAccount(chain, bytesOf(address), this.holderOf(chain).readCell)
  }

  /** Executes a transaction of Alice in a block of its own, and returns its result. */
  send(chain: number, fields: object): string {
    const nonce = BigInt(this.accountOf(chain, ALICE.address).nonce)
    const all = { chain, nonce, gas: 2_400_000n, value: 0n, ...fields }
    const body = signEnvelope(ZERO_HASH, all, this.#evm)
    return resultsOf(this.#note(execute(this.holderOf(chain), [body]))).join()
  }

  /** The output of a call, or the name of its error. */
  call(chain: number, { to, data, value = 0n }: { to: string; data: Hex; value?: bigint }) {
    const block = { number: 1, timestamp: 1, random: new Uint8Array(32) }
    const fields = { chain, block, from: bytesOf(ALICE.address), to: bytesOf(to), value }
    const rest = { gasLimit: 2e6, feeCap: 0n, tipCap: 0n, accessList: [], authorizations: null }
    const call = { ...fields, ...rest, data: bytesOf(data) }
    const result = loadEvmEngine().call(this.#evm, call, this.holderOf(chain).readCell)
    assert('output' in result, result.kind)
    const output = hexOf(result.output)
    return result.kind === 'returned' ? output : AbiError.fromAbi(ABI, output).name
  }

  /** Lets a shard execute a block with all that the others have for it. */
  step(ledger: Ledger): ExecutedBlock {
    const imports = this.ledgers.flatMap((source, other) => {
      const next = ledger.pairAt(ledger.height, other)?.inNext
      return next === undefined ? [] : [bundleOf(source, ledger.parameters.shard, next)]
    })
    return this.take(ledger, imports)
  }

  /** Lets a shard execute a block with these imports, whose proofs are not checked. */
  take(ledger: Ledger, imports: readonly ImportBundle[]): ExecutedBlock {
    return this.#note(execute(ledger, [], { imports }))
  }

  /** Runs until no shard has delivered anything for a round. */
  settle(): void {
    while (this.ledgers.map((each) => this.step(each).hasDeliveries).includes(true));
  }

  reshard(shards: number): void {
    this.ledgers = reshard(this.ledgers, shards, (...block) => this.#note(execute(...block)))
  }

  named(name: string) {
    return this.events.filter((event) => event.name === name).map(({ values }) => values)
  }

  /** The ether that the gateways hold beyond their reserves. */
  get held(): bigint {
    const balances = Array.from(
      { length: this.#evm.chains },
      (_, chain) => this.accountOf(chain, EVM_GATEWAY).balance,
    )
    return balances.reduce((sum, balance) => sum + balance - 2n ** 192n, 0n)
  }

  /** Checks that a block's transactions give the same block as candidates, as in an RPC node. */
  #replay({ chain, header, timestamp, transactions, hash }: ExecutedEvmBlock): void {
    const chains = [
      { chain, random: must((Rlp.toBytes(header) as Uint8Array[])[13], 'PREVRANDAO') },
    ]
    const candidates = transactions.map((each) => ({ ...each, chain }))
    const { cells, read } = this.#replica
    const [again] = loadEvmEngine().execute(
      this.#evm,
      { timestamp, chains, candidates },
      read,
    ).blocks
    assert.equal(again?.hash, hash)
    for (const { key, value } of again.writes) cells.set(hexOf(key), value)
  }

  #note(executed: ExecutedBlock): ExecutedBlock {
    for (const block of executed.evm?.blocks ?? []) this.#replay(block)
    for (const { chain, receipts } of executed.evm?.blocks ?? [])
      for (const receipt of receipts) {
        const logs = Rlp.toHex(receipt.subarray(1))[3] as [Hex, Hex[], Hex][]
        for (const [, topics, data] of logs.filter(([address]) => address === EVM_GATEWAY)) {
          const event = must(EVENTS.get(topics[0] ?? '0x'), 'an event of the gateway')
          const values = AbiEvent.decode(event, { topics, data }) as Record<string, unknown>
          this.events.push({ chain, name: event.name, values })
        }
      }
    return executed
  }
}
