/**
 * In a resharding, a validator of the new network stands by to fetch the state of the old one. It
 * is not part of the old peer network, so it asks the old validators by RPC, at the addresses of
 * `predecessor-address-book.ts`. It fetches their genesis, checks it against the network id that
 * its own genesis names, and follows their configurations if they have any.
 *
 * Then an `EarlyCopy` follows the old state, and `copy-file.ts` stores its pages. Beside it, an
 * `Inheritance` only probes the old validators, until the copy fails or they do not serve one. From
 * then on it asks them for whole snapshots. The old validators may hold the requests of both for
 * some seconds, until they have something to give (`successor-offers.ts`).
 *
 * The status says whether enough old validators answer and how far the copy is, so that the old
 * network stops only when its successor can take over at once. `inheritance-files.ts` saves the
 * state, so that a restart does not need the old network. `../validator/snapshot-host.ts` runs the
 * standby.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { hexOf, must, type Hash } from '@shardnet/protocol/primitives'
import {
  EarlyCopy,
  Inheritance,
  type CopyCall,
  type FinishedCopy,
  type InheritanceContext,
  type InheritedFiles,
} from '@shardnet/protocol/snapshot'
import { seatName } from '@shardnet/protocol/wire'
import { fetchGenesis, followConfigurations, type GenesisTrust } from '@shardnet/client/proofs'
import { RpcCallError, type RpcClient } from '@shardnet/client/rpc'
import { type Genesis, hasConfigurations } from '@shardnet/client/genesis'
import type { NodeSetup } from '../../config/node-setup.ts'
import type { ValidatorStatus } from '../common/validator-status.ts'
import { tableHash } from '../crypto/table-hash.ts'
import { CopyFile } from './copy-file.ts'
import {
  checkPredecessor,
  buildInheritanceContext,
  InheritanceFiles,
  type InheritedLedger,
} from './inheritance-files.ts'
import { PredecessorAddressBook } from './predecessor-address-book.ts'

/** How long a predecessor's validator holds a request while it has no snapshot to offer. */
const WAIT_MS = 4_000
/**
 * A standby's timeout for a predecessor's answer beyond `WAIT_MS`, in network delays; at least
 * `PATIENCE_MIN_MS`.
 */
const PATIENCE_DELAYS = 20
const PATIENCE_MIN_MS = 4_000
/**
 * A standby's pause after a predecessor's answer without the resharding decision, which bounds the
 * cost of a Byzantine validator.
 */
const POLL_MS = 100
/** The pause between two probes of the predecessor's validators while the copy is promising. */
const PROBE_MS = 2_000
/**
 * The time after which an unfinished copy no longer holds the resharding back, so that no old
 * validator can prevent it by serving pages slowly.
 */
const COPY_WAIT_MS = 180_000
const GENESIS_ASKED_AT_ONCE = 3
const GENESIS_PAUSE_MS = 500
const GENESIS_TIMEOUT_MS = 10_000
/** Pause between two polls for the configurations of a predecessor that reconfigures. */
const CONFIGURATIONS_PAUSE_MS = 500
const CONFIGURATIONS_TIMEOUT_MS = 4_000
const SHARDS_NAMED_MAX = 8

/**
 * The phase of a standby and the event that it waits for: the field `standby` of `shardnet_status`.
 */
export type StandbyStatus = NonNullable<ValidatorStatus['standby']>

/** The end of a standby whose state is durable. Only a copy leaves its ledger in memory too. */
type Outcome = { readonly copied: InheritedLedger | null }

/**
 * Runs an {@link EarlyCopy} and an {@link Inheritance} over the RPC of the predecessor's
 * validators.
 */
export class Standby {
  readonly #setup: NodeSetup
  readonly #logger: Logger
  readonly #predecessor: Hash
  readonly #book: PredecessorAddressBook
  readonly #patienceMs: number
  readonly #over = new AbortController()
  readonly #file: CopyFile
  #inheritance: Inheritance | null = null
  #copy: EarlyCopy | null = null
  #copyingSinceMs = 0
  /** The sentences about the copy that were logged, so that each is logged once. */
  readonly #logged = new Set<string>()
  #trust: GenesisTrust | null = null
  #genesisProblem = 'no validator has answered yet'

  constructor(setup: NodeSetup, logger: Logger) {
    const { config, genesis } = setup
    this.#setup = setup
    this.#logger = logger
    this.#predecessor = must(genesis.predecessor, 'a successor has a predecessor') as Hash
    this.#file = new CopyFile(config.dataDirectory)
    this.#book = new PredecessorAddressBook(must(config.predecessorFile, 'and its address book'))
    this.#patienceMs = Math.max(PATIENCE_MIN_MS, PATIENCE_DELAYS * genesis.protocol.networkDelayMs)
  }

  /**
   * The standby's phase and the event that it waits for, as far as it depends on the predecessor.
   */
  get status(): StandbyStatus {
    const inheritance = this.#inheritance
    if (inheritance === null) {
      const problem = this.#book.problem ?? this.#genesisProblem
      return {
        phase: 'connecting',
        waitsFor: `the predecessor's genesis has not arrived: ${problem}`,
      }
    }
    const { isDecided, missing, unheard } = inheritance
    if (this.#copy?.finished) return { phase: 'inheriting', waitsFor: 'the copy is being saved' }
    const copy = this.#copy?.isPromising(performance.now()) === true ? this.#copy : null
    if (copy?.isDecided === true)
      return {
        phase: 'inheriting',
        waitsFor: "the last changes of the predecessor's state are missing",
      }
    if (isDecided || this.#copy?.isDecided === true) {
      const fetching = `the state of the predecessor's ${formatShards(missing)} is missing`
      return {
        phase: 'inheriting',
        waitsFor: missing.length > 0 ? fetching : 'the ledger is built',
      }
    }
    if (unheard.length > 0) {
      const waitsFor = `too few validators of the predecessor's ${formatShards(unheard)} answer`
      return { phase: 'connecting', waitsFor }
    }
    if (copy?.isCaughtUp === false && performance.now() < this.#copyingSinceMs + COPY_WAIT_MS) {
      const waitsFor = `${Math.floor(100 * copy.progress)} % of the predecessor's state is copied`
      return { phase: 'connecting', waitsFor }
    }
    return { phase: 'standingBy', waitsFor: "the predecessor's shard 0 has yet to decide" }
  }

  /**
   * Fetches and saves the predecessor's state. Resolves once it is durable; null if stopped.
   * @throws ConfigError when the predecessor's genesis does not fit; LogError for the disk.
   */
  async run(): Promise<Outcome | null> {
    try {
      await this.#book.open()
      const genesis = await this.#fetchGenesis()
      if (genesis === null) return null
      checkPredecessor(genesis, this.#setup)
      const context = buildInheritanceContext(this.#setup, genesis)
      const trust = (this.#trust = context.predecessor)
      const following = hasConfigurations(genesis) ? [this.#followConfigurations(trust)] : []
      const fetching = this.#fetchState(context)
      await Promise.race([fetching, ...following])
      const fetched = await fetching
      return fetched && (await this.#save(genesis, fetched))
    } finally {
      this.stop()
      this.#book.close()
      await this.#file.close()
    }
  }

  stop(): void {
    this.#over.abort()
  }

  async #fetchGenesis(): Promise<Genesis | null> {
    const { signal } = this.#over
    const stopped = new Promise<null>((resolve) => {
      signal.addEventListener('abort', () => resolve(null))
    })
    while (!signal.aborted) {
      const asked = this.#book
        .sampleClients(GENESIS_ASKED_AT_ONCE)
        .map((one) => this.#askForGenesis(one))
      const found = Promise.any(asked).catch(() => delay(GENESIS_PAUSE_MS, null))
      const genesis = await Promise.race([found, stopped])
      if (genesis !== null) return genesis
    }
    return null
  }

  async #askForGenesis(client: RpcClient): Promise<Genesis> {
    try {
      const found = await fetchGenesis(this.#predecessor, { client, timeoutMs: GENESIS_TIMEOUT_MS })
      if (found.kind === 'invalid') throw new Error(found.reason)
      return found.genesis
    } catch (error) {
      this.#genesisProblem = error instanceof Error ? error.message : String(error)
      throw error
    }
  }

  /**
   * Follows the predecessor's configurations until the standby ends. They say who has a shard's
   * state, and who may decide.
   */
  async #followConfigurations(trust: GenesisTrust): Promise<void> {
    const { signal } = this.#over
    while (!signal.aborted) {
      for (const client of this.#book.sampleClients(1)) {
        const source = { client, signal, timeoutMs: CONFIGURATIONS_TIMEOUT_MS }
        await followConfigurations(trust, source).catch((error: unknown) => {
          if (!(error instanceof RpcCallError) && !signal.aborted) throw error
        })
      }
      await delay(CONFIGURATIONS_PAUSE_MS, undefined, { ref: false })
    }
  }

  async #save(genesis: Genesis, fetched: FinishedCopy | InheritedFiles): Promise<Outcome> {
    const { configurations } = must(this.#trust, 'the genesis is known')
    const proofs = Array.from({ length: fetched.decision.header.configuration }, (_, at) =>
      must(configurations.proofOf(at + 1), 'the decision is proved'),
    )
    const files = new InheritanceFiles(this.#setup)
    const isCopied = 'ledger' in fetched
    const copied = isCopied ? await files.saveCopy(genesis, fetched, proofs, this.#file) : null
    if (!isCopied) await files.saveFetched(genesis, fetched, proofs)
    this.#logger.info(
      { from: isCopied ? 'copy' : 'snapshots' },
      "the predecessor's state is fetched",
    )
    return { copied }
  }

  /** Resolves with whichever is complete first, the copy or the snapshots; null if stopped. */
  #fetchState(context: InheritanceContext): Promise<FinishedCopy | InheritedFiles | null> {
    const { validator } = this.#setup.config
    const timing = { timeoutMs: this.#patienceMs, pollMs: POLL_MS }
    const copy = new EarlyCopy({ ...context, ...timing, validator, hash: tableHash })
    // Longer than a call's timeout, so that no validator is asked for two offers at once.
    const timeoutMs = WAIT_MS + this.#patienceMs + POLL_MS
    const inheritance = new Inheritance({ ...context, timeoutMs, pollMs: POLL_MS })
    this.#copy = copy
    this.#inheritance = inheritance
    this.#copyingSinceMs = performance.now()
    const { promise, resolve, reject } = Promise.withResolvers<
      FinishedCopy | InheritedFiles | null
    >()
    let probeAtMs = 0
    const advance = (): void => {
      if (this.#over.signal.aborted) return resolve(null)
      const nowMs = performance.now()
      const isPromising = copy.isPromising(nowMs)
      this.#file.write(copy.takeWrite()).catch(reject)
      this.#logProgress(copy, inheritance, isPromising)
      const fetched = copy.finished ?? inheritance.files()
      if (fetched !== null) {
        resolve(fetched)
        return this.stop()
      }
      for (const call of copy.requests(nowMs)) this.#askCopy(copy, call).then(advance).catch(reject)
      if (isPromising && !inheritance.isDecided && nowMs < probeAtMs) return
      probeAtMs = nowMs + PROBE_MS
      for (const { to, bytes } of inheritance.requests(nowMs)) {
        // The status depends on the first answer. And a request that waits has a snapshot written.
        const waitMs = inheritance.isAnswering(to) && !isPromising ? WAIT_MS : 0
        this.#askSnapshot(inheritance, { to, bytes, waitMs }).then(advance).catch(reject)
      }
    }
    const timer = setInterval(advance, POLL_MS)
    advance()
    return promise.finally(() => clearInterval(timer))
  }

  async #askCopy(copy: EarlyCopy, call: CopyCall): Promise<void> {
    const answer = await this.#call('shardnet_fetchCopy', call)
    if (!this.#over.signal.aborted) copy.onAnswer(call, answer, performance.now())
  }

  async #askSnapshot(inheritance: Inheritance, call: CopyCall): Promise<void> {
    const answer = await this.#call('shardnet_fetchState', call)
    if (this.#over.signal.aborted) return
    if (answer === null) inheritance.onFailure(call.to, performance.now())
    else inheritance.onAnswer(call.to, answer, performance.now())
  }

  #logProgress(copy: EarlyCopy, inheritance: Inheritance, isPromising: boolean): void {
    const log = (level: 'info' | 'warn', sentence: string): void => {
      if (!this.#logged.has(sentence)) this.#logger[level](sentence)
      this.#logged.add(sentence)
    }
    for (const seat of copy.barred)
      log('warn', `the pages of the predecessor's validator ${seatName(seat)} gave a wrong copy`)
    if (copy.isDecided || inheritance.isDecided) log('info', 'the predecessor has decided')
    if (copy.finished !== null) return
    const percent = 25 * Math.floor(4 * copy.progress)
    if (!isPromising) log('info', 'no early copy can be had, so whole snapshots are asked for')
    else if (copy.isCaughtUp) log('info', "the predecessor's state is copied, and followed")
    else log('info', `copying the predecessor's state: ${percent} %`)
  }

  /** Calls the holder of a seat; null if no answer comes from that seat. */
  async #call(
    method: 'shardnet_fetchCopy' | 'shardnet_fetchState',
    { to, bytes, waitMs }: CopyCall,
  ): Promise<Uint8Array | null> {
    const { signal } = this.#over
    const params = { successor: this.#setup.networkId, request: hexOf(bytes), waitMs }
    const options = { signal, timeoutMs: waitMs + this.#patienceMs }
    const { configurations } = must(this.#trust, 'the genesis is known')
    // Shard 0 decides only when every shard runs under the newest configuration.
    const id = configurations.idAt(to, configurations.newest)
    try {
      const reply = await this.#book.createClient(id)?.call(method, params, options)
      // The port of a removed validator may be another network's by now.
      const isOfSeat = reply?.shard === to.shard && reply.validator === to.validator
      const state = isOfSeat && reply.networkId === this.#predecessor ? reply.state : null
      return state === null ? null : Buffer.from(state, 'base64')
    } catch (error) {
      if (error instanceof RpcCallError || signal.aborted) return null
      throw error
    }
  }
}

function formatShards(shards: readonly number[]): string {
  const more = shards.length - SHARDS_NAMED_MAX
  const named = `${shards.slice(0, SHARDS_NAMED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
  return `${shards.length === 1 ? 'shard' : 'shards'} ${named}`
}
