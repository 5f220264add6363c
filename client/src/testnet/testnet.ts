/**
 * The client of a whole testnet: `connect` takes one URL or several, and the `Testnet` that it
 * returns sends, reads and proves in all shards. Asking the validator at that URL would not do,
 * because it may lie, lag or be cut off, and it holds only one shard.
 *
 * `connection.ts` fetches the genesis, checks it against the network id, and switches to a
 * successor once the present network has certified the handover. `network.ts` knows the committees
 * of one generation, and `directory.ts` collects the addresses that validators name. An address
 * needs no trust, because `validator.ts` accepts an answer only with the signature of the member
 * that was asked, over a request with a random id. Validators forward such requests, so the client
 * need not reach each one itself. `poll.ts` asks a whole committee, because among f + 1 members
 * that agree at least one is honest. `shared-requests.ts` merges what concurrent calls ask of one
 * validator, and has it answer when a block has news. `proxy.ts` adds the caller's headers and
 * waits out rate limits, for the caller's own URLs only.
 *
 * The methods here check their input (`inputs.ts`, `orders.ts`) and hand the work to other files:
 * `reading.ts` for balances and cells, `sending.ts` for transactions, `following.ts` and
 * `finding.ts` for those that were sent earlier, `dealing.ts` for deals, and `proving.ts` and
 * `randomness.ts` for proofs. `operation.ts` runs a call within its timeout, and turns a failure
 * into a `ClientError` with the last known state (`states.ts`).
 *
 * The commands `send`, `balance`, `transaction` and `verify` are built on this class, as are users'
 * programs.
 */
import { hashOfBytes, hexOf } from '@shardnet/protocol/primitives'
import { accountSeed, accountSlot } from '../genesis/accounts.ts'
import type { ProofProblem } from '../proofs/commit-proof.ts'
import {
  type Proved,
  type TransactionFact,
  verifyAccount,
  verifyCell,
} from '../proofs/light-client.ts'
import type { HeaderValues } from '../rpc/http.ts'
import { type Problem, throwIfProblems } from './client-error.ts'
import { Connection, type ConnectionOptions } from './connection.ts'
import type { DealOrder, DealProposal } from './deal-terms.ts'
import {
  awaitDecision,
  buildDealLockOrder,
  proposeDeal,
  settleDeal,
  type WholeDeal,
} from './dealing.ts'
import type { AddressMap } from './directory.ts'
import { findTransactionById } from './finding.ts'
import { followTransaction, type Report, createUnknownOutcomeError } from './following.ts'
import { ProxyClients, parseUrls } from './proxy.ts'
import {
  type Account,
  accountOf,
  type AddressLike,
  type Key,
  parseKeyOrThrow,
  parseKey,
  parseWholeNumber,
} from './inputs.ts'
import { Nonces } from './nonces.ts'
import { type CallOptions, runCallWithTimeout } from './operation.ts'
import { type CellOrder, parseCellOrder, parseTransfer, type TransferOrder } from './orders.ts'
import type { Context } from './poll.ts'
import { proveState, proveTransaction } from './proving.ts'
import { proveRandomness, type RandomnessFact } from './randomness.ts'
import { type AccountState, readAccount, readCell } from './reading.ts'
import { type Order, sendOrder, createInitialTransactionState } from './sending.ts'
import type { DealDecision, DealState, EthereumTransaction, TransactionState } from './states.ts'

const SEND_OPTIONS = ['onProgress']
const PROOF_OPTIONS = ['ageMsMax']

/** Options of {@link connect}. */
export interface ConnectOptions extends CallOptions {
  /**
   * The hash of the genesis, from a source that you trust. With it no URL has to be honest. Without
   * it, the first URL that answers decides which network this is.
   */
  readonly networkId?: string | undefined
  /**
   * Maps a `host:port` that a validator reports to a URL that can be reached from here. Return null
   * to skip the address; another validator then forwards the calls.
   */
  readonly mapAddress?: AddressMap | undefined
  /** Headers for the given URLs, such as a proxy's token. Hosts that validators name get none. */
  readonly headers?: HeaderValues | undefined
  /** The `fetch` to use instead of the global one. */
  readonly fetch?: typeof fetch | undefined
  /**
   * A BLS verifier to use instead of the one in JavaScript, which is slow for a long chain of
   * configurations.
   */
  readonly bls?: ConnectionOptions['bls']
}

/** Options of a call that sends a transaction or a deal. */
export interface SendOptions<State = TransactionState> extends CallOptions {
  /**
   * A callback for every new state of a transaction or deal being sent. Its first call comes before
   * anything is sent.
   */
  readonly onProgress?: ((state: State) => void) | undefined
}

/** Options of the proof of an account or a cell. */
export interface ProofOptions extends CallOptions {
  /** Maximum age of the block that proves the value, by the local clock; a minute by default. */
  readonly ageMsMax?: number | undefined
}

/** The id, the size and the funded accounts of a network, from its genesis. */
export interface Layout {
  /** The hash of the genesis. A resharding changes it. */
  readonly networkId: string
  readonly shards: number
  readonly validatorsPerShard: number
  /** f, the number of faulty validators that a shard tolerates. */
  readonly faultyMax: number
  /**
   * The number of accounts that the first generation funded: `perShard` in each of its `shards`.
   */
  readonly accounts: { readonly shards: number; readonly perShard: number }
}

/**
 * Connects to a testnet, and discovers all its validators from the URL of one or several.
 * @param url http or https, with a user and a path or without; or `host:port`.
 * @throws ClientError
 * @example
 * const testnet = await connect('http://127.0.0.1:8545')
 * const from = testnet.fundedAccount(0, 1)
 * const to = testnet.fundedAccount(1, 1)
 * const { result } = await testnet.transfer({ from, to, amount: 10 })
 */
export function connect(
  url: string | readonly string[],
  options: ConnectOptions = {},
): Promise<Testnet> {
  return runCallWithTimeout(
    options,
    ['networkId', 'mapAddress', 'headers', 'fetch', 'bls'],
    async (progress, signal) => {
      const problems: Problem[] = []
      const { networkId: pinned, mapAddress, headers, fetch, bls } = options
      const urls = parseUrls([url].flat(), headers, problems)
      const networkId =
        pinned === undefined ? null : hashOfBytes(parseKey('networkId', pinned, problems))
      throwIfProblems(problems)
      const proxyClients = (progress.proxyClients = new ProxyClients({ fetch, headers }))
      const checked = { urls, networkId, mapAddress, fetch, proxyClients, bls }
      return new Testnet(await Connection.open(checked, signal))
    },
  )
}

/**
 * The client of a whole testnet, which follows it across reshardings. Every result is signed by f +
 * 1 validators of a shard, or proved. Nothing runs between calls, so there is nothing to close.
 * Every method throws only `ClientError`.
 */
export class Testnet {
  readonly #connection: Connection
  readonly #nonces = new Map<string, Nonces>()

  /** Wraps an open connection. Use {@link connect} instead. */
  constructor(connection: Connection) {
    this.#connection = connection
  }

  /** The layout of the network that currently serves the testnet, as last seen by this client. */
  get layout(): Layout {
    const { id, genesis, needed } = this.#connection.network
    const { shards, validatorsPerShard } = genesis
    const accounts = { shards: genesis.accounts.shards, perShard: genesis.accounts.perShard }
    return { networkId: id, shards, validatorsPerShard, faultyMax: needed - 1, accounts }
  }

  /** Returns the shard that owns an address or a cell key. */
  shardOf(key: AddressLike): number {
    return this.#connection.network.shardOf(parseKeyOrThrow('key', key))
  }

  /**
   * Returns the funded account that commands call `shard/index`, even after a resharding has moved
   * it. Its key derives from the public seed, so anybody can spend its money.
   */
  fundedAccount(shard: number, index: number): Account {
    const { seed, accounts } = this.#connection.network.genesis
    const problems: Problem[] = []
    parseWholeNumber('shard at genesis', shard, [0, accounts.shards - 1], problems)
    parseWholeNumber('index', index, [0, accounts.perShard - 1], problems)
    throwIfProblems(problems)
    return accountOf(accountSeed(seed, shard, index), accountSlot(shard, accounts.shards, index))
  }

  /**
   * Sends a transfer, and waits for its result and for the payee's credit. A result other than `OK`
   * is returned, not thrown.
   */
  transfer(order: TransferOrder, options: SendOptions = {}): Promise<TransactionState> {
    return this.#send(() => parseTransfer(order), options)
  }

  /** Sends a `put`, `compareAndSet` or `get`, and waits for its result. */
  sendToCell(order: CellOrder, options: SendOptions = {}): Promise<TransactionState> {
    return this.#send(() => parseCellOrder(order), options)
  }

  /**
   * Resumes waiting for a transaction without sending anything. Given the `transaction` of an
   * error, it also waits for the credits; given only an id and a shard, just for the result.
   */
  follow(
    known: Pick<TransactionState, 'id' | 'shard'> & Partial<TransactionState>,
    options: SendOptions = {},
  ): Promise<TransactionState> {
    return this.#run(options, SEND_OPTIONS, (context) => {
      const { id: networkId, genesis } = this.#connection.network
      const problems: Problem[] = []
      const id = hexOf(parseKey('id', known.id, problems))
      const state = { ...createInitialTransactionState(id, networkId, known.shard), ...known, id }
      if (state.networkId === networkId)
        parseWholeNumber('shard', known.shard, [0, genesis.shards - 1], problems)
      throwIfProblems(problems)
      context.progress.transaction = state
      return followTransaction(context, state, createReporter(context, options))
    })
  }

  /**
   * Finds an executed transaction by its id alone, and waits for its credits. An RPC node also has
   * transactions from before a resharding, and reports Ethereum transactions without a proof. If
   * nobody has it, the answer says why.
   */
  find(
    id: Key,
    options: SendOptions = {},
  ): Promise<TransactionState | EthereumTransaction | ProofProblem> {
    return this.#run(options, SEND_OPTIONS, (context) =>
      findTransactionById(
        context,
        hashOfBytes(parseKeyOrThrow('id', id)),
        createReporter(context, options),
      ),
    )
  }

  /** Reads the balance of an account; 0 if it does not exist. */
  async balance(address: AddressLike, options: CallOptions = {}): Promise<bigint> {
    return (await this.account(address, options))?.balance ?? 0n
  }

  /**
   * Reads an account; null if it does not exist. The state is never older than one that this client
   * has seen before.
   */
  account(address: AddressLike, options: CallOptions = {}): Promise<AccountState | null> {
    return this.#run(
      options,
      [],
      async (context) => (await readAccount(context, parseKeyOrThrow('address', address))).value,
    )
  }

  /** Reads the value of a cell; empty if it does not exist. */
  cell(key: Key, options: CallOptions = {}): Promise<Uint8Array> {
    return this.#run(
      options,
      [],
      async (context) => (await readCell(context, parseKeyOrThrow('key', key))).value,
    )
  }

  /** Proves an account, or that it does not exist, by a commit certificate and a Merkle proof. */
  proveAccount(
    address: AddressLike,
    options: ProofOptions = {},
  ): Promise<Proved<{ readonly account: AccountState | null }> | ProofProblem> {
    return this.#run(options, PROOF_OPTIONS, (context) => {
      const how = { key: parseKeyOrThrow('address', address), ageMsMax: options.ageMsMax }
      return proveState(context, {
        ...how,
        read: readAccount,
        verify: verifyAccount,
        valueOf: ({ account }) => account,
      })
    })
  }

  /**
   * Proves a cell's value, or that it does not exist, by a commit certificate and a Merkle proof.
   */
  proveCell(
    key: Key,
    options: ProofOptions = {},
  ): Promise<Proved<{ readonly value: Uint8Array }> | ProofProblem> {
    return this.#run(options, PROOF_OPTIONS, (context) => {
      const how = { key: parseKeyOrThrow('key', key), ageMsMax: options.ageMsMax }
      return proveState(context, {
        ...how,
        read: readCell,
        verify: verifyCell,
        valueOf: ({ value }) => value,
      })
    })
  }

  /** Proves a transaction's result. With an id alone, all shards are asked. */
  proveTransaction(
    transaction: Key | Pick<TransactionState, 'id' | 'shard'>,
    options: CallOptions = {},
  ): Promise<Proved<TransactionFact> | ProofProblem> {
    return this.#run(options, [], (context) => {
      const isKey = typeof transaction === 'string' || transaction instanceof Uint8Array
      const id = hashOfBytes(parseKeyOrThrow('id', isKey ? transaction : transaction.id))
      return proveTransaction(context, id, isKey ? undefined : transaction.shard)
    })
  }

  /** Proves the distributed randomness of a configuration, from 1 on; by default of the newest. */
  proveRandomness(
    configuration?: number,
    options: CallOptions = {},
  ): Promise<Proved<RandomnessFact> | ProofProblem> {
    return this.#run(options, [], (context) => {
      const problems: Problem[] = []
      parseWholeNumber('configuration', configuration ?? 1, [1, 2 ** 32 - 1], problems)
      throwIfProblems(problems)
      return proveRandomness(context, configuration)
    })
  }

  /**
   * Sends the locks of all payers of a deal, whose keys it needs, and waits for the decision and
   * the credits.
   */
  deal(order: WholeDeal, options: SendOptions<DealState> = {}): Promise<DealState> {
    return this.#run(options, SEND_OPTIONS, (context) =>
      settleDeal(context, order, this.#noncesOf, (state) => {
        context.progress.deal = state
        options.onProgress?.(state)
      }),
    )
  }

  /**
   * Prepares the terms of a deal whose payers each call {@link lock} themselves. It sends nothing.
   */
  proposeDeal(order: DealOrder, options: CallOptions = {}): Promise<DealProposal> {
    return this.#run(options, [], (context) => proposeDeal(context, order, this.#noncesOf))
  }

  /**
   * Moves one payer's amount into a deal's escrow. The deal's first payer should lock before the
   * others.
   */
  lock(
    proposal: DealProposal,
    payer: Account,
    options: SendOptions & { readonly fee?: number | undefined } = {},
  ): Promise<TransactionState> {
    return this.#send(() => buildDealLockOrder(proposal, payer, options.fee), options, ['fee'])
  }

  /** Waits for the decision of a deal. There is none unless its first lock was executed. */
  decision(
    deal: { readonly id: string; readonly networkId?: string },
    options: CallOptions = {},
  ): Promise<DealDecision> {
    return this.#run(options, [], (context) => {
      const { network } = this.#connection
      if ((deal.networkId ?? network.id) !== network.id)
        throw createUnknownOutcomeError('the deal belongs to another network')
      return awaitDecision(context, network, hexOf(parseKeyOrThrow('id', deal.id)))
    })
  }

  readonly #noncesOf = (address: string): Nonces => {
    const nonces = this.#nonces.get(address) ?? new Nonces()
    this.#nonces.set(address, nonces)
    return nonces
  }

  #send(
    parse: () => Omit<Order, 'nonces'>,
    options: SendOptions,
    ownOptions: readonly string[] = [],
  ): Promise<TransactionState> {
    return this.#run(options, [...SEND_OPTIONS, ...ownOptions], (context) => {
      const order = parse()
      return sendOrder(
        context,
        { ...order, nonces: this.#noncesOf(order.payer.address) },
        createReporter(context, options),
      )
    })
  }

  #run<T>(
    options: CallOptions,
    ownOptions: readonly string[],
    work: (context: Context) => Promise<T>,
  ): Promise<T> {
    return runCallWithTimeout(options, ownOptions, (progress, signal) => {
      progress.proxyClients = this.#connection.proxyClients
      return work({ connection: this.#connection, progress, signal })
    })
  }
}

function createReporter({ progress }: Context, { onProgress }: SendOptions): Report {
  return (state) => {
    progress.transaction = state
    onProgress?.(state)
  }
}
