import { join } from 'node:path'
import { loadEvmEngine } from '@shardnet/node/evm'
import { readEvmHead } from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { ChainActivity } from './activity.ts'
import { errorCode } from './eth/answers.ts'
import { createEthApi, type EthAnswer, type EthApi, type EthSession } from './eth/index.ts'
import { ChainFollower } from './follower.ts'
import { openHistory, type OpenHistory } from './history.ts'
import type { ChainReport, WorkerSetup } from './messages.ts'
import { TransactionPool } from './pool.ts'
import type { ChainListener, ChainShard } from './ports.ts'

/** What a {@link ChainService} needs of its thread. */
export interface ServiceHost {
  readonly log: (line: string) => void
  /** Is called after each new block. */
  readonly onBlock: () => void
}

/** One Ethereum chain in a worker thread. It connects the history, follower, pool and methods. */
export class ChainService {
  /** The chain's shard in each generation that runs, oldest first. */
  shards: readonly ChainShard[] = []
  readonly #history: OpenHistory
  readonly #follower: ChainFollower
  readonly #pool: TransactionPool
  readonly #api: EthApi
  readonly #activity = new ChainActivity()
  readonly #cellsMax: number
  readonly #log: (line: string) => void
  /** The confirmed block numbers at the last two ticks, the earlier one first. */
  #confirmedAtTicks: readonly [number, number] = [0, 0]

  private constructor({ parameters }: WorkerSetup, history: OpenHistory, host: ServiceHost) {
    const { chain } = history.head
    const log = (line: string) => host.log(`Chain ${chain}: ${line}`)
    const engine = loadEvmEngine()
    const context = { chain, parameters, engine, history, shards: () => this.shards, log }
    const listener: ChainListener = {
      onBlock: (block) => {
        // Whoever hears of the block from the API must find the pool settled.
        this.#pool.onBlock(block)
        this.#api.onBlock(block)
        this.#activity.add(block)
        host.onBlock()
      },
      onAccepted: (transaction) => this.#api.onAccepted(transaction),
      onDropped: (hash, reason) => this.#api.onDropped(hash, reason),
    }
    this.#history = history
    this.#cellsMax = parameters.cellsMax
    this.#log = log
    this.#pool = new TransactionPool(context, listener)
    this.#follower = new ChainFollower(context, listener)
    this.#api = createEthApi({ context, pool: this.#pool, follower: this.#follower })
  }

  static async open(setup: WorkerSetup, chain: number, host: ServiceHost): Promise<ChainService> {
    const { parameters, ledger, folder, bytesMax } = setup
    const genesis = loadEvmEngine().genesis(parameters, chain)
    const options = { chain, genesis, ledger, bytesMax }
    const history = await openHistory(join(folder, String(chain)), options)
    return new ChainService(setup, history, host)
  }

  /** Whether a block that was confirmed more than a tick ago is not in the history yet. */
  get isBehind(): boolean {
    return this.#follower.failure === null && this.#history.head.number < this.#confirmedAtTicks[0]
  }

  /** Takes a confirmed event of any shard. */
  onEvent(networkId: Hash, event: CommitEvent): void {
    const isOwn = (each: ChainShard) => each.networkId === networkId && each.shard === event.shard
    if (!this.shards.some(isOwn)) return
    this.#follower.onEvent(networkId, event)
    this.#pool.onEvent(event)
  }

  /** @throws Error if the history has to be opened again. */
  tick(): ChainReport {
    const history = this.#history
    if (history.problem !== null) throw history.problem
    for (const part of [this.#follower, this.#pool, this.#api]) part.tick()
    const { confirmed, failure, generation } = this.#follower
    this.#confirmedAtTicks = [this.#confirmedAtTicks[1], confirmed]
    const { chain, number } = history.head
    const state = history.stateAt(number)
    const { timestamp = 0, cellCount = 0 } = (state && readEvmHead(chain, state)) ?? {}
    const { isWatched } = this.#api
    const [head, pool] = [{ number, timeMs: 1_000 * timestamp }, this.#pool.size]
    const shown = { ...this.#activity.report(Date.now()), isFull: cellCount >= this.#cellsMax }
    return { chain, head, confirmed, generation, pool, failure, isWatched, ...shown }
  }

  /** Carries out a JSON-RPC call. It never rejects. */
  async call(method: string, params: unknown, session: EthSession): Promise<EthAnswer> {
    const { failure } = this.#follower
    if (failure !== null)
      return {
        error: { code: errorCode.refused, message: `this chain is no longer served: ${failure}` },
      }
    try {
      return await this.#api.call(method, params, session)
    } catch (error) {
      this.#log(`A call failed: ${error instanceof Error ? error.stack : String(error)}`)
      return { error: { code: errorCode.internal, message: 'internal error' } }
    }
  }

  endSession(session: EthSession): void {
    this.#api.endSession(session)
  }
}
