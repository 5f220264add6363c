/**
 * Watches the validators of `spec.program` from their start until after the load. A load asks only
 * whether the chain takes transactions, and a chain does that with a validator gone. So this polls
 * the height of each one, and on CometBFT reads the validator set and the signatures of every block
 * (`../drivers/cometbft/vote-log.ts`).
 *
 * After the load the chain has to order one more write. A validator has recovered when it has the
 * same new block as the others, is no longer behind them, has signed a new block where the chain
 * tells that, and has finalized one where the chain has that tag. Validators with a twin are
 * watched, and not judged.
 */
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { findChainKind } from '../common/chain-kinds.ts'
import { HeightLog } from '../counting/height-log.ts'
import {
  awaitAnswerBriefly,
  type CatchUp,
  awaitEndpointAgreement,
} from '../drivers/chain/catch-up.ts'
import { type Endpoint, RpcError, catchRpcError } from '../drivers/chain/endpoint.ts'
import { awaitKeptBlocks, readKeptBlocks } from '../drivers/chain/kept-blocks.ts'
import { type ChainEndpoints, readHeight } from '../drivers/chain/network.ts'
import { WriteProbe } from '../drivers/chain/write-probe.ts'
import {
  readValidatorAddress,
  readConsensusRound,
  type VoteLog,
} from '../drivers/cometbft/vote-log.ts'
import { LAG_MS_MAX, type Recovery, type VotingPowers } from '../result/program-shape.ts'
import type { ChainSpec, Spares } from '../workload/profiles/chain-spec.ts'
import { openChainEndpoints } from './connect.ts'
import { openChain } from './open-chain.ts'

const POLL_MS = 100
/** The least time between two polls of any validators, which counts in a large network. */
const POLL_GAP_MS = 4
/** The time without an answer after which a validator has no height in the plot of heights. */
const SILENT_MS = 1_000
const RECOVERY_POLL_MS = 250

/**
 * The validators of another chain (`spec.program`) to watch: their endpoints, which are honest, and
 * a callback for their heights.
 */
export interface WatchedValidators {
  readonly kind: ChainSpec['kind']
  readonly driverFile?: string | undefined
  /** The URL of each validator's RPC. */
  readonly endpoints: readonly string[]
  /**
   * The indexes of the honest validators: those without a twin, a second process with the same key.
   */
  readonly honest: readonly number[]
  /**
   * Receives every head that a validator reports, with the time of the request in Unix
   * milliseconds.
   */
  readonly onHead: (validator: number, head: number, askedMs: number) => void
}

/**
 * The state of the watched chain at the end of a load, from which its validators have to recover.
 */
interface LoadEnd {
  readonly height: number
  /** The last finalized block that the load saw; -1 if it saw none. */
  readonly finalized: number
  /** Whether the chain makes blocks only when it has transactions. */
  readonly isIdle: boolean
  readonly spares: Spares
}

type Lagging = Recovery['lagging'][number]

/**
 * A function that decides whether to keep waiting for the given lagging validators or, if there are
 * none, for a fork to end.
 */
type MayWait = (lacking: readonly number[]) => boolean

/**
 * Polls the heights and votes of one network's validators, and checks their recovery after a load.
 * `close` has to follow `start`.
 */
export class ValidatorWatch {
  readonly heights = new HeightLog()
  readonly #options: WatchedValidators
  readonly #access: ChainEndpoints
  /** The log of the validators' votes; null on a chain that does not expose them. */
  readonly #votes: VoteLog | null
  readonly #heads: { head: number; answeredMs: number }[]
  /** The address of each watched validator's key, as read before the load. */
  readonly #addresses = new Map<number, string>()
  /** The highest head of the honest validators over time, from `LAG_MS_MAX` ago until now. */
  readonly #highest: { readonly head: number; readonly atMs: number }[] = []
  /** The height of the block with the write after the load; null if that is unknown. */
  #writtenHeight: number | null = null
  #isClosed = false

  static async start(options: WatchedValidators): Promise<ValidatorWatch> {
    const { kind, endpoints } = options
    const names = endpoints.map((_, validator) => `validator ${validator}`)
    const nodes = { spec: { kind }, inputs: { endpoints, names } }
    const { chain, votes = null } = await openChain({ kind }, options)
    const access = openChainEndpoints(nodes, chain, () => undefined)
    return new ValidatorWatch(options, access, votes)
  }

  private constructor(options: WatchedValidators, access: ChainEndpoints, votes: VoteLog | null) {
    this.#options = options
    this.#access = access
    this.#votes = votes
    this.#heads = access.endpoints.map(() => ({ head: 0, answeredMs: 0 }))
    for (const [validator, endpoint] of access.endpoints.entries())
      void this.#poll(validator, endpoint)
    void this.#record()
    if (this.#votes !== null) void this.#readVotes(this.#votes)
  }

  close(): void {
    this.#isClosed = true
    for (const endpoint of this.#access.endpoints) endpoint.close()
    this.#access.chain.close?.()
  }

  /**
   * Waits until the honest validators have the same block. In the result, each `endpoint` is a
   * validator's index.
   * @param heightFor the height to reach, given the highest of their first answers.
   * @throws {ChainInputError} if a user's driver has broken down.
   */
  async catchUp(heightFor: (highest: number) => number, mayWait: MayWait): Promise<CatchUp> {
    const { honest, kind } = this.#options
    const { broken } = this.#access.chain
    const toValidator = (place: number) => must(honest[place], 'an endpoint is a validator')
    const endpoints = honest.map((validator) => this.#endpoint(validator))
    const found = await awaitEndpointAgreement(
      { ...this.#access, endpoints },
      {
        heightFor,
        isFinal: findChainKind(kind).isFinal,
        mayWait: async (lacking) => !broken?.aborted && mayWait(lacking.map(toValidator)),
      },
    )
    broken?.throwIfAborted()
    const lacking = found.lacking.map((each) => ({ ...each, endpoint: toValidator(each.endpoint) }))
    return { ...found, lacking }
  }

  /**
   * Reads the keys of a watched chain's validators, and lists the honest ones that are not in its
   * validator set.
   */
  async findOutsiders(): Promise<readonly number[]> {
    if (this.#votes === null) return []
    const reader = this.#findReader()
    await awaitAnswerBriefly(this.#votes.readSet(reader.endpoint, reader.head))
    const addresses = await this.#readAddresses([...this.#heads.keys()])
    for (const [validator, address] of addresses) this.#addresses.set(validator, address)
    const set = this.#votes.sets.at(-1)
    return this.#options.honest.filter((validator) => {
      const address = addresses.get(validator)
      return address !== undefined && set?.powers.has(address) === false
    })
  }

  /**
   * Waits for the honest validators to recover, given the state of the chain at the end of the
   * load.
   */
  async recover(load: LoadEnd, mayWait: MayWait) {
    const { honest } = this.#options
    const finalized = Math.max(load.finalized, ...(await this.#readFinalized(honest)).values())
    // A block's signatures are complete only in the next one.
    const readBlocks = this.#votes === null || load.isIdle ? 0 : 1
    const { height, lacking, fork, write } = await this.#awaitNewBlock(load, readBlocks, mayWait)
    const reached = honest.filter((each) => lacking.every(({ endpoint }) => endpoint !== each))
    let slow = reached
    for (; ; await delay(RECOVERY_POLL_MS)) {
      const behind = this.#listBehind(slow)
      slow = behind.map(({ validator }) => validator)
      const silent = await this.#findNonSigners(reached, height - readBlocks)
      const heights = await this.#readFinalized(finalized < 0 ? [] : reached)
      const stuck = reached.filter((each) => (heights.get(each) ?? 0) <= finalized)
      const unread = this.#votes === null ? [] : reached
      const unsigned = silent?.map(({ validator }) => validator) ?? unread
      const waitsFor = [...slow, ...stuck, ...unsigned]
      if (fork === null && waitsFor.length > 0 && mayWait(waitsFor)) continue
      const recovery = {
        height,
        ...write,
        reached: reached.length,
        lagging: await Promise.all(lacking.map((each) => this.#examine(each))),
        behind,
        silent,
        finality: finalized < 0 || reached.length === 0 ? null : { height: finalized, stuck },
        clients: await this.#readClients(),
        duplicateVotes: this.#countDuplicateVotes(),
      } satisfies Partial<Recovery>
      return { recovery, fork }
    }
  }

  /**
   * Restarts validators that have recovered, and lists those that then lack the block on which they
   * had agreed. A driver's blocks need not be chained, so that of the last write is compared too.
   * @param restart resolves once all have stopped, with the condition for waiting on.
   */
  async checkRestart(
    { height, finality }: Pick<Recovery, 'height' | 'finality'>,
    restart: () => Promise<() => boolean>,
  ) {
    const { honest, kind } = this.#options
    const { chain } = this.#access
    const heights = findChainKind(kind).isFinal
      ? [this.#writtenHeight ?? height, height]
      : [finality?.height ?? height - 1]
    const endpoints = honest.map((validator) => this.#endpoint(validator))
    const blocks = await readKeptBlocks(chain, endpoints, heights)
    const mayWait = await restart()
    const goesOn = () => !chain.broken?.aborted && mayWait()
    const losses = honest.map(async (validator) => {
      const loss = await awaitKeptBlocks(chain, this.#endpoint(validator), blocks, goesOn)
      return loss === null ? [] : [{ validator, loss }]
    })
    const found = (await Promise.all(losses)).flat()
    chain.broken?.throwIfAborted()
    return found
  }

  /**
   * Lists the voting powers at `startMs` and after each change, with times that count from then.
   */
  listPowers(startMs: number): VotingPowers[] {
    const sets = this.#votes?.sets ?? []
    const first = Math.max(
      0,
      sets.findLastIndex(({ atMs }) => atMs <= startMs),
    )
    return sets.slice(first).map(({ atMs, powers }, index) => ({
      atMs: index === 0 ? 0 : atMs - startMs,
      total: powers.values().reduce((sum, power) => sum + power, 0),
      powers: this.#heads.map(
        (_, validator) => powers.get(this.#addresses.get(validator) ?? '') ?? 0,
      ),
    }))
  }

  /** Waits until the honest validators have the same new block and, if possible, a new write. */
  async #awaitNewBlock(load: LoadEnd, readBlocks: number, mayWait: MayWait) {
    const { honest } = this.#options
    const { chain } = this.#access
    const endpoints = honest.map((validator) => this.#endpoint(validator))
    const probe = WriteProbe.open(chain, endpoints, load.spares)
    let hasFailed = false
    const writing = probe?.commit(() => !hasFailed && !chain.broken?.aborted && mayWait(honest))
    // On a chain that makes blocks on demand, the write's block is the new one.
    if (load.isIdle) await writing
    const newBlocks = load.isIdle ? 0 : 1 + readBlocks
    const found = await this.catchUp(
      // Validators that have restarted may show less than they had.
      (highest) => Math.max(highest, load.height) + newBlocks,
      mayWait,
    )
    hasFailed = found.fork !== null || found.lacking.length > 0
    const hasWritten = (await writing) ?? null
    this.#writtenHeight = probe?.writtenHeight ?? null
    chain.broken?.throwIfAborted()
    const unreadBlock = hasWritten === false ? probe?.unreadBlock : null
    return { ...found, write: { hasWritten, ...(unreadBlock && { unreadBlock }) } }
  }

  #endpoint(validator: number): Endpoint {
    return must(this.#access.endpoints[validator], 'a validator has an endpoint')
  }

  async #poll(validator: number, endpoint: Endpoint): Promise<void> {
    while (!this.#isClosed) {
      const askedMs = Date.now()
      const head = await this.#access.chain.head(endpoint).catch(catchRpcError)
      if (!(head instanceof RpcError)) {
        this.#heads[validator] = { head, answeredMs: Date.now() }
        this.#options.onHead(validator, head, askedMs)
      }
      await delay(Math.max(POLL_MS, POLL_GAP_MS * this.#heads.length))
    }
  }

  #listHeads(): readonly (number | null)[] {
    const sinceMs = Date.now() - SILENT_MS
    return this.#heads.map(({ head, answeredMs }) => (answeredMs > sinceMs ? head : null))
  }

  async #record(): Promise<void> {
    const read = () => new Map(this.#listHeads().map((head, index) => [String(index), head]))
    for (; !this.#isClosed; await delay(POLL_MS)) {
      const atMs = performance.now()
      this.heights.sample(Date.now(), read)
      this.#highest.push({ head: this.#findReader().head, atMs })
      while ((this.#highest[1]?.atMs ?? atMs) <= atMs - LAG_MS_MAX) this.#highest.shift()
    }
  }

  /**
   * Lists the validators that lack blocks which another had `LAG_MS_MAX` ago. A limit in time holds
   * at any rate of blocks.
   */
  #listBehind(validators: readonly number[]) {
    const [earlier] = this.#highest
    return validators.flatMap((validator) => {
      const head = this.#heads[validator]?.head ?? 0
      const blocks = this.#findReader().head - head
      return head < (earlier?.head ?? 0) && blocks > 0 ? [{ validator, blocks }] : []
    })
  }

  /** Finds the honest validator with the highest head among those that answer. */
  #findReader() {
    const heads = this.#listHeads()
    const all = this.#options.honest.map((validator) => {
      return { endpoint: this.#endpoint(validator), head: heads[validator] ?? 0 }
    })
    return all.reduce((best, each) => (each.head > best.head ? each : best))
  }

  async #readVotes(votes: VoteLog): Promise<void> {
    while (!this.#isClosed) {
      const { endpoint, head } = this.#findReader()
      const before = votes.height
      await votes.read(endpoint, head).catch(catchRpcError)
      if (votes.height === before) await delay(POLL_MS)
    }
  }

  /**
   * Sends a request to each of the given validators, and returns the answers of those that give
   * one.
   */
  async #askEach<Answer>(
    validators: readonly number[],
    question: (endpoint: Endpoint) => Promise<Answer>,
  ): Promise<ReadonlyMap<number, Answer>> {
    const answers = validators.map(async (validator) => {
      const answer = await awaitAnswerBriefly(question(this.#endpoint(validator)))
      return answer instanceof RpcError ? [] : [[validator, answer] as const]
    })
    return new Map((await Promise.all(answers)).flat())
  }

  /** Reads the consensus round of a validator that is behind. */
  async #examine({ endpoint: validator, head }: CatchUp['lacking'][number]): Promise<Lagging> {
    if (this.#votes === null || typeof head !== 'number') return { validator, head }
    const round = await awaitAnswerBriefly(readConsensusRound(this.#endpoint(validator)))
    if (!(round instanceof RpcError)) return { validator, head, round }
    return round.code === 'silent' ? { validator, head, round: 'blocked' } : { validator, head }
  }

  #readAddresses(validators: readonly number[]) {
    return this.#askEach(validators, readValidatorAddress)
  }

  #readFinalized(validators: readonly number[]) {
    const asked = this.#access.chain.tagged === undefined ? [] : validators
    return this.#askEach(asked, (each) => readHeight(this.#access, each, 'finalized'))
  }

  async #readClients(): Promise<string[]> {
    const { honest } = this.#options
    const identities = await this.#askEach(honest, (each) => this.#access.chain.identify(each))
    return honest.map((validator) => identities.get(validator)?.client ?? 'unknown')
  }

  /** Finds the validators that have signed no block from `height` on; null if none was read. */
  async #findNonSigners(
    validators: readonly number[],
    height: number,
  ): Promise<Recovery['silent']> {
    const votes = this.#votes
    if (votes === null) return null
    if (validators.length === 0) return []
    if (votes.height < height) return null
    // An upgrade may have changed a key.
    const addresses = await this.#readAddresses(validators)
    return validators.flatMap((validator) => {
      const first = this.#addresses.get(validator) ?? ''
      const address = addresses.get(validator) ?? first
      const isInSet = votes.sets.at(-1)?.powers.has(address) === true
      if (isInSet && (votes.signed.get(address) ?? 0) >= height) return []
      const lastSigned = votes.signed.get(address) ?? votes.signed.get(first) ?? null
      return { validator, isInSet, lastSigned }
    })
  }

  #countDuplicateVotes(): Recovery['duplicateVotes'] {
    const hasTwins = this.#options.honest.length < this.#heads.length
    const counts = this.#votes?.duplicateVotes
    if (counts === undefined || (counts.size === 0 && !hasTwins)) return undefined
    const names = new Map([...this.#addresses].map(([index, key]) => [key, `validator ${index}`]))
    return Object.fromEntries([...counts].map(([key, count]) => [names.get(key) ?? key, count]))
  }
}
