import { availableParallelism } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Genesis } from '@shardnet/client/genesis'
import { chainsOfShard, type EvmParameters, shardOfChain } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import { type CommitEvent, faultyMaxOf } from '@shardnet/protocol/wire'
import type { Archive } from '../archive.ts'
import { FOLLOWED_VALIDATORS_MAX, type Network } from '../follow/network.ts'
import { HISTORIES_BYTES_MAX } from '../size.ts'
import type { ChainRow } from '../views.ts'
import { ChainThread, type EvmConnection, type ThreadAnswer } from './chain-thread.ts'
import type { ChainShard } from './ports.ts'
import { Waker } from './waker.ts'

/** Why a chain's URL has no chain behind it, with the HTTP status. */
export interface Absence {
  readonly status: 404 | 503
  readonly reason: string
}

interface Chain {
  readonly index: number
  readonly thread: ChainThread
  shards: readonly ChainShard[]
  requestedAtMs: number
}

/** How long a request waits for the genesis, which the RPC node has to fetch from a validator. */
const GENESIS_WAIT = { totalMs: 10_000, everyMs: 100 }
/** How long a shard is kept awake after a request to one of its chains. */
const AWAKE_MS = 60_000

/** The testnet's Ethereum chains, spread over worker threads. Without chains it starts none. */
export class Chains {
  readonly #folder: string
  readonly #archive: Archive
  readonly #log: (line: string) => void
  readonly #waker = new Waker()
  #serving: Network | undefined
  /** The genesis of the generation that served last; undefined before the first is known. */
  #genesis: Genesis | undefined
  /** Earlier generations may still run, but they have a discarded ledger. */
  #firstGeneration = 0
  #threads: readonly ChainThread[] = []
  #chains: readonly Chain[] = []

  constructor(folder: string, archive: Archive, log: (line: string) => void) {
    this.#folder = folder
    this.#archive = archive
    this.#log = log
  }

  /** Starts the threads once the genesis is known, and tells them where their shards are. */
  tick(networks: readonly Network[], serving: Network | undefined): void {
    this.#serving = serving
    const genesis = serving && this.#archive.genesisOf(serving.id)
    if (serving !== undefined && genesis !== undefined && genesis !== this.#genesis) {
      // A network without a predecessor begins a new ledger, whose chains may have the same ids.
      const first = genesis.predecessor === undefined ? serving : undefined
      if (first !== undefined || !isDeepStrictEqual(genesis.evm, this.#genesis?.evm))
        this.#replaceThreads(genesis.evm, first)
      this.#genesis = genesis
    }
    const sorted = networks
      .filter(({ description }) => description.generation >= this.#firstGeneration)
      .sort((a, b) => a.description.generation - b.description.generation)
    for (const chain of this.#chains) {
      const shards = sorted.flatMap((network) => this.#shardIn(network, chain.index) ?? [])
      if (!isDeepStrictEqual(shards, chain.shards))
        chain.thread.tell({ kind: 'shards', chain: chain.index, shards })
      chain.shards = shards
    }
    this.#wakeShardsInUse()
  }

  /** Passes a confirmed event on to the chains of its shard. */
  onBlock(network: Network, event: CommitEvent): void {
    const own = chainsOfShard(event.shard, network.description.shards, this.#chains.length)
    const chains = own.flatMap((index) => this.#chains[index] ?? [])
    for (const thread of new Set(chains.map((chain) => chain.thread)))
      thread.tell({ kind: 'event', networkId: network.id, event })
  }

  /** Why this chain is not served; null if it is. It waits up to 10 s for the genesis. */
  async absenceOf(index: number): Promise<Absence | null> {
    const { totalMs, everyMs } = GENESIS_WAIT
    for (let ms = 0; this.#genesis === undefined && ms < totalMs; ms += everyMs)
      await delay(everyMs)
    const last = this.#chains.length - 1
    if (this.#genesis === undefined)
      return { status: 503, reason: 'no validator has given the RPC node the genesis yet' }
    if (last < 0) return { status: 404, reason: 'this testnet was created without contracts (evm)' }
    if (index > last || index < 0)
      return { status: 404, reason: `no such chain; this testnet has /evm/0 to /evm/${last}` }
    const reason = this.#unfollowedReason()
    return reason === null ? null : { status: 503, reason }
  }

  /** Passes the JSON of a call or a batch to the chain's thread, and returns the answer. */
  request(index: number, connection: EvmConnection, body: Uint8Array): Promise<ThreadAnswer> {
    const chain = this.#chains[index]
    if (chain === undefined)
      return Promise.resolve({ kind: 'unavailable', reason: 'no such chain' })
    chain.requestedAtMs = performance.now()
    return chain.thread.request(index, connection, body)
  }

  /** Ends the subscriptions and the waiting calls of a connection. */
  onClosed(connection: EvmConnection): void {
    for (const thread of this.#threads) thread.onClosed(connection)
  }

  /** The state of each chain, at most a quarter of a second old unless its thread is busy. */
  rows(): ChainRow[] {
    const genesis = this.#genesis
    return this.#chains.map((chain) => {
      const { head = null, confirmed = 0, pool = 0, failure = null } = reportOf(chain) ?? {}
      const { isFull = false, gasPerSecond = 0, newest = [] } = reportOf(chain) ?? {}
      return {
        index: chain.index,
        chainId: chain.thread.setup.parameters.chainId + chain.index,
        shard: shardOfChain(chain.index, must(genesis, 'chains have a genesis').shards),
        ...{ head, confirmed, pool, isFull, gasPerSecond, newest },
        failure: chain.thread.failure ?? failure ?? this.#unfollowedReason(),
      }
    })
  }

  /** The generation before which no chain lacks a block; 0 while that is unknown. */
  get generation(): number {
    const generations = this.#chains.map((chain) => reportOf(chain)?.generation ?? 0)
    return generations.length === 0 ? 0 : Math.min(...generations)
  }

  async stop(): Promise<void> {
    this.#waker.subscribeTo(new Set())
    await Promise.all(this.#threads.map((thread) => thread.stop()))
  }

  /** @param first the network with which the ledger began, if that is the serving one. */
  #replaceThreads(parameters: EvmParameters | undefined, first: Network | undefined): void {
    this.#firstGeneration = first?.description.generation ?? 0
    // A new thread that finds a history still locked fails, and is restarted.
    void this.stop()
    ;[this.#threads, this.#chains] = [[], []]
    if (parameters === undefined) return
    const indexes = Array.from({ length: parameters.chains }, (_, index) => index)
    const count = Math.min(parameters.chains, availableParallelism())
    const common = {
      parameters,
      ledger: first?.id,
      folder: this.#folder,
      bytesMax: HISTORIES_BYTES_MAX / indexes.length,
    }
    this.#threads = indexes.slice(0, count).map((at) => {
      const chains = indexes.filter((index) => index % count === at)
      return new ChainThread({ ...common, chains }, this.#log)
    })
    this.#chains = indexes.map((index) => {
      const thread = must(this.#threads[index % count], 'each chain has a thread')
      return { index, thread, shards: [], requestedAtMs: -Infinity }
    })
  }

  #shardIn(network: Network, chain: number): ChainShard | undefined {
    const { generation, shards, validatorsPerShard } = network.description
    // A successor's events can come before its genesis, and the follower must not miss them.
    const genesis = this.#archive.genesisOf(network.id) ?? this.#genesis
    if (genesis === undefined) return undefined
    const { viewTimeoutMs, payloadBytesMax } = genesis.protocol
    const shard = shardOfChain(chain, shards)
    return {
      ...{ generation, networkId: network.id, shard, shards, validatorsPerShard },
      ...{ viewTimeoutMs, payloadBytesMax, isServing: network === this.#serving },
      addresses: network.membersOf(shard).flatMap((id) => network.addressOf(id) ?? []),
    }
  }

  #unfollowedReason(): string | null {
    if (this.#serving?.isFollowed !== false) return null
    return `the RPC node follows at most ${FOLLOWED_VALIDATORS_MAX} validators`
  }

  /** Keeps the shards of the chains in use awake through f + 1 members, of which one is correct. */
  #wakeShardsInUse(): void {
    const addresses = this.#chains.filter(isInUse).flatMap(({ shards }) => {
      const shard = shards.find(({ isServing }) => isServing)
      return shard?.addresses.slice(0, faultyMaxOf(shard.validatorsPerShard) + 1) ?? []
    })
    this.#waker.subscribeTo(new Set(addresses))
  }
}

function isInUse(chain: Chain): boolean {
  return performance.now() - chain.requestedAtMs < AWAKE_MS || reportOf(chain)?.isWatched === true
}

function reportOf({ thread, index }: Chain) {
  return thread.reports.find(({ chain }) => chain === index)
}
