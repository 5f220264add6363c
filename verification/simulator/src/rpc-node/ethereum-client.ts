import { Rlp } from 'ox'
import { readAccount } from '@shardnet/node/evm'
import { bytesOf, hexOf } from '@shardnet/node/evm-fixtures'
import type { ExecutedEvmBlock } from '@shardnet/protocol/evm'
import { equalBytes, must, type Random } from '@shardnet/protocol/primitives'
import type { Call } from '../contracts/calls.ts'
import type { ChainModel } from '../contracts/chain-model.ts'
import { SENDERS } from '../contracts/contract-plan.ts'
import { type Answer, callChain, type ChainTask, type RpcProcess } from './rpc-process.ts'
import type { Timeline } from './timeline.ts'

/** The invariants of the RPC node, as verification/docs/testing.md names them. */
export const RPC_INVARIANT = { answers: 'I37 RPC answers', outcomes: 'I38 RPC outcomes' } as const

/** The errors that say what is missing. */
const LACK =
  /^(pruned history unavailable|historical state is not available|this chain is not served)/
const DROPPED = 'transaction dropped: '
const WAIT_MS = 60_000
const NO_BYTES = new Uint8Array(0)

/** What the client remembers of one chain's thread. */
interface Memory {
  /** The transactions that it accepted, and for which a call still waits. */
  readonly awaited: Set<Call>
  /** A filter of blocks, with the number of the next one that it owes; null after an error. */
  filter: { readonly id: unknown; next: number | null } | null
}

/**
 * A client of the RPC node's Ethereum chains. It compares every answer with the ledger (I37), and
 * follows each transaction that the RPC node accepts to its end (I38).
 */
export class EthereumClient {
  readonly #timeline: Timeline
  readonly #random: Random
  readonly #memories = new WeakMap<ChainTask, Memory>()

  constructor(timeline: Timeline, random: Random) {
    this.#timeline = timeline
    this.#random = random
  }

  /** Sends a transaction and judges its end. Returns false if its chain is not served. */
  send(process: RpcProcess, call: Call): boolean {
    const chain = process.chainAt(call.chain)
    const isPresent = process.serving?.world.checkers.chains.models === this.#models
    if (chain === null || !isPresent || chain.service.failure !== null) return false
    const { awaited } = this.#memoryOf(chain)
    const model = must(this.#models[call.chain], 'the chain exists')
    if (awaited.has(call)) return true
    awaited.add(call)
    void callChain(chain, 'eth_sendRawTransactionSync', hexOf(call.signed.raw), WAIT_MS).then(
      (answer) => awaited.delete(call) && this.#judgeEnd(model, call, answer),
    )
    return true
  }

  /** Asks each chain that is served some questions. */
  probe(process: RpcProcess): void {
    for (const [index, model] of process.serving?.world.checkers.chains.models.entries() ?? []) {
      const chain = process.chainAt(index)
      this.#count(chain === null ? 'chain not served' : 'chain served')
      if (chain !== null) void this.#probe(chain, model)
    }
  }

  /** What keeps the chains from being at rest, once they have all blocks up to these numbers. */
  unmet(process: RpcProcess, heads: readonly number[]): string | null {
    const rows = process.core?.chains.rows() ?? []
    for (const [index, number] of heads.entries()) {
      const { failure = 'it has not started', head = null, pool = 0 } = rows[index] ?? {}
      if (failure !== null) return `chain ${index} is not served: ${failure}`
      if ((head?.number ?? 0) < number) return `chain ${index} lacks block ${number}`
      if (pool > 0) return `${pool} transactions stay in the pool of chain ${index}`
    }
    return null
  }

  get #models(): readonly ChainModel[] {
    return this.#timeline.world.checkers.chains.models
  }

  /** The calls begin in one moment, so all of them see the head that the first one reports. */
  async #probe(chain: ChainTask, model: ChainModel): Promise<void> {
    const random = this.#random
    const ask = (method: string, ...params: unknown[]) =>
      callChain(chain, method, ...params).then((answer) => this.#resultOf(method, answer))
    const some = random.pick(model.blocks)
    const past = Math.min(some.number, chain.reports[0]?.head?.number ?? 0)
    const { address } = random.pick(SENDERS)
    const memory = this.#memoryOf(chain)
    const calls = [
      ...memory.awaited,
      ...(model.calls.size > 0 ? [random.pick([...model.calls.values()])] : []),
    ]
    const isAwaited = calls.map((call) => memory.awaited.has(call))
    const [latest, nonce, balance, byNumber, byHash, logs, ...found] = await Promise.all([
      ask('eth_getBlockByNumber', 'latest', false),
      ask('eth_getTransactionCount', address, 'latest'),
      ask('eth_getBalance', address, quantityOf(past)),
      ask('eth_getBlockByNumber', quantityOf(past), false),
      ask('eth_getBlockByHash', `0x${some.hash}`, false),
      ask('eth_getLogs', { fromBlock: 'earliest' }),
      ...calls.map((call, at) => this.#lookUp(chain, call, isAwaited[at] === true)),
    ])
    if (latest === undefined) return
    const head = Number(fieldOf(latest, 'number'))
    const blocks = model.blocks.slice(0, head + 1)
    this.#expect(`block ${head}`, fieldOf(latest, 'hash'), `0x${model.blocks[head]?.hash}`)
    const named = [...chain.lowestHeads.values()]
    this.#check(
      named.filter((number) => number <= head).length > this.#timeline.world.faultyMax,
      'answers',
      `block ${head} is served as the latest, though honest validators have named ${named.join() || 'none'}`,
    )
    this.#expect('a nonce', nonce, quantityOf(accountOf(blocks, address).nonce))
    const earlier = model.blocks.slice(0, past + 1)
    this.#expect(
      `block ${past}`,
      byNumber && fieldOf(byNumber, 'hash'),
      `0x${earlier.at(-1)?.hash}`,
    )
    this.#expect('a balance', balance, quantityOf(accountOf(earlier, address).balance))
    this.#expect(
      'a block by its hash',
      byHash && fieldOf(byHash, 'number'),
      some.number > head ? null : quantityOf(some.number),
    )
    this.#expect('the number of logs', logs && fieldOf(logs, 'length'), logCountOf(blocks))
    for (const [at, call] of calls.entries()) {
      const answer = found[at]
      const block = blockWith(blocks, call)
      this.#expect(
        'the block of a transaction',
        answer && fieldOf(answer, 'blockHash'),
        block ? `0x${block.hash}` : null,
      )
      this.#check(
        !memory.awaited.has(call) || !isAwaited[at] || answer !== null,
        'outcomes',
        'an accepted transaction has vanished',
      )
    }
    await this.#pollFilter(chain, model)
  }

  /** A transaction that is awaited, or else its receipt; null also if it was dropped. */
  async #lookUp(chain: ChainTask, call: Call, isAwaited: boolean): Promise<unknown> {
    const method = isAwaited ? 'eth_getTransactionByHash' : 'eth_getTransactionReceipt'
    const answer = await callChain(chain, method, `0x${call.signed.hash}`)
    const isDropped = 'error' in answer && answer.error.message.startsWith(DROPPED)
    return isDropped ? null : this.#resultOf(method, answer)
  }

  /** A filter reports every block in order, or says that it has missed some. */
  async #pollFilter(chain: ChainTask, { blocks }: ChainModel): Promise<void> {
    const memory = this.#memoryOf(chain)
    if (memory.filter === null) {
      const id = this.#resultOf('a filter', await callChain(chain, 'eth_newBlockFilter'))
      memory.filter = id === undefined ? null : { id, next: null }
      return
    }
    const { filter } = memory
    const answer = await callChain(chain, 'eth_getFilterChanges', filter.id)
    if ('error' in answer) return void (filter.next = null)
    for (const hash of answer.result as string[]) {
      const number = blocks.findIndex((block) => `0x${block.hash}` === hash)
      this.#expect('the next block of a filter', number, filter.next ?? Math.max(0, number))
      filter.next = number + 1
    }
  }

  #judgeEnd(model: ChainModel, call: Call, answer: Answer): void {
    const block = blockWith(model.blocks, call)
    if ('result' in answer) {
      this.#count('transaction with a receipt')
      return this.#expect('a receipt', fieldOf(answer.result, 'blockHash'), `0x${block?.hash}`)
    }
    const { message } = answer.error
    const isUsed = call.nonce < model.nonceOf(call.sender.address)
    const name = `${call.intent.kind} ${call.nonce} of chain ${call.chain}`
    const judge = (isTrue: boolean) =>
      this.#check(isTrue, 'outcomes', `${name} ends with "${message}"`)
    this.#count(`transaction ends: ${/^[a-zA-Z ]{1,26}/.exec(message)?.[0].trim()}`)
    if (message.startsWith('nonce too low')) judge(isUsed && block === undefined)
    else if (message.startsWith('pruned history')) judge(isUsed)
    else if (message.startsWith('execution aborted')) {
      judge(call.intent.kind === 'too dear')
      // Its client then replaces it, as after that result in a block.
      call.results.add('ABORTED')
    } else if (message.startsWith('insufficient funds')) {
      judge(call.intent.kind === 'unpayable')
      call.results.add('UNPAYABLE')
    } else judge(message !== 'internal error')
  }

  /** The result of a call; undefined for an error, which has to say what is missing. */
  #resultOf(method: string, answer: Answer): unknown {
    if ('result' in answer) return answer.result
    const { message } = answer.error
    this.#count('error that names what is missing')
    this.#check(LACK.test(message), 'answers', `${method} fails with "${message}"`)
    return undefined
  }

  /** @param answer undefined after an error. */
  #expect(what: string, answer: unknown, truth: unknown): void {
    const fault = `${what} is given as ${JSON.stringify(answer)}, and is ${JSON.stringify(truth)}`
    this.#check(answer === undefined || answer === truth, 'answers', fault)
  }

  #check(holds: boolean, invariant: keyof typeof RPC_INVARIANT, fault: string): void {
    this.#timeline.world.checkers.verdict.check(holds, RPC_INVARIANT[invariant], () => fault)
  }

  #count(name: string): void {
    this.#timeline.world.counts.add(`RPC node: ${name}`)
  }

  #memoryOf(chain: ChainTask): Memory {
    return this.#memories.getOrInsertComputed(chain, () => ({
      awaited: new Set<Call>(),
      filter: null,
    }))
  }
}

function fieldOf(result: unknown, name: string): unknown {
  return Reflect.get(Object(result), name) ?? null
}

function quantityOf(value: number | bigint): string {
  return `0x${value.toString(16)}`
}

function blockWith(blocks: readonly ExecutedEvmBlock[], { signed }: Call) {
  return blocks.find(({ transactions }) =>
    transactions.some(({ raw }) => equalBytes(raw, signed.raw)),
  )
}

/** An account after the last of these blocks, by the cells that the validators wrote. */
function accountOf(blocks: readonly ExecutedEvmBlock[], address: `0x${string}`) {
  const writes = blocks.flatMap((block) => block.writes)
  const read = (key: Uint8Array) =>
    writes.findLast((it) => equalBytes(it.key, key))?.value ?? NO_BYTES
  return readAccount(blocks[0]?.chain ?? 0, bytesOf(address), read)
}

function logCountOf(blocks: readonly ExecutedEvmBlock[]): number {
  const receipts = blocks.flatMap((block) => block.receipts)
  // A typed receipt begins with its type, and the logs are the last field.
  const logsOf = (bytes: Uint8Array) =>
    Rlp.toBytes(bytes.subarray((bytes[0] ?? 0) < 0x80 ? 1 : 0)).at(-1)
  return receipts.reduce((sum, bytes) => sum + Object(logsOf(bytes)).length, 0)
}
