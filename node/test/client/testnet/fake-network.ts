import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { AccountSigner, connect, type ConnectOptions } from '@shardnet/client'
import { buildGenesisCommittees, type Genesis, computeNetworkId } from '@shardnet/client/genesis'
import {
  type ReadParams,
  type RpcMethod,
  rpcMethods,
  signedAnswerDigest,
} from '@shardnet/client/rpc'
import { ACCOUNTS_MAX, Ledger } from '@shardnet/protocol/ledger'
import { Configurations } from '@shardnet/protocol/membership'
import {
  ByteWriter,
  bytesOfHex,
  domainHash,
  type Hash,
  hexOf,
  must,
} from '@shardnet/protocol/primitives'
import { ledgerAfter } from '@shardnet/protocol/testing'
import {
  bodyRootOf,
  type Drain,
  EMPTY_BODY,
  type Seat,
  writeCertifiedHeader,
  writeEpochLink,
} from '@shardnet/protocol/wire'
import { sliceShardAccounts } from '../../../src/config/accounts.ts'
import { createGenesis, type GenesisOptions } from '../../../src/config/genesis.ts'
import { deriveOwnerSeed } from '../../../src/config/validator-keys.ts'
import { createPeerSigner } from '../../../src/host/crypto/peer-signatures.ts'
import { encodeCanonicalHex } from '../../../src/host/common/canonical-hex.ts'
import { tableHash } from '../../../src/host/crypto/table-hash.ts'
import { startOf } from '../../snapshot/epoch-ends.ts'
import {
  ACCOUNTS_PER_SHARD,
  accountTable,
  fixedAccount,
  genesis as fixed,
  newKeysOf,
  rootSecret,
} from '../../wire/support/fixed-testnet.ts'
import { certify, secretsOf } from '../certified-state.ts'
import { FakeShard } from './fake-shard.ts'

export const BALANCE = 1_000_000
/** Only ends a test that fails. */
export const PATIENT = { timeoutMs: 600_000 }

/** The error of a call, as a validator throws it here. */
export class Refusal extends Error {
  readonly data: object

  constructor(data: object) {
    super('refused')
    this.data = data
  }
}

export type Answer = (method: RpcMethod, params: object) => unknown

/** How one validator departs from the rules. */
export interface Conduct {
  /** In place of its HTTP response. */
  readonly http?: (honest: () => Promise<Response>, signal: AbortSignal) => Promise<Response>
  /** In place of a result, which it then signs. */
  readonly answer?: (method: RpcMethod, params: object, honest: Answer) => unknown
  /** It answers and signs for every seat, in place of forwarding. */
  readonly isEverybody?: boolean
}

export const DEAD: Conduct = { http: () => Promise.reject(new TypeError('fetch failed')) }

/** Validators without consensus, behind a `fetch` without sockets. Those of a shard share it. */
export class FakeNetwork {
  readonly genesis: Genesis
  readonly id: Hash
  readonly configurations: Configurations
  readonly shards: readonly FakeShard[]
  /** Every transaction that an honest validator was given, once each. */
  readonly received = new Set<string>()
  conductOf: (seat: Seat) => Conduct = () => ({})
  /** False keeps a transaction that was accepted out of all blocks. */
  commits: (bytes: Uint8Array) => boolean = () => true
  isRelaying = true
  /** False makes them validators of 0.5.0, which have no watch and take three calls at most. */
  hasWatch = true
  succession: string | null = null
  successor: FakeNetwork | null = null
  #predecessor: FakeNetwork | null = null
  readonly #host: string
  readonly #calls = new EventEmitter()

  constructor(genesis = genesisOf(), inherited?: readonly Ledger[], accountsMax = ACCOUNTS_MAX) {
    const { shards, protocol } = genesis
    this.genesis = genesis
    this.id = computeNetworkId(genesis)
    this.configurations = new Configurations({
      networkId: this.id,
      committees: buildGenesisCommittees(genesis),
    })
    this.#host = this.id.slice(0, 8)
    this.shards = genesis.committees.map(({ shard }) => {
      const parameters = {
        networkId: this.id,
        shard,
        shards,
        outboxWindow: protocol.outboxWindow,
        accountsMax,
      }
      const rows = sliceShardAccounts(accountTable, ACCOUNTS_PER_SHARD, shard)
      const ledger = inherited
        ? ledgerAfter(inherited, parameters)
        : Ledger.genesis(parameters, rows, BALANCE, tableHash)
      return new FakeShard(genesis, ledger, this.configurations)
    })
  }

  shard(shard: number): FakeShard {
    return must(this.shards[shard], 'a shard')
  }

  addressOf({ shard, validator }: Seat): string {
    return `n${this.#host}.s${shard}.v${validator}:80`
  }

  connect(validators = [1], options: ConnectOptions = {}) {
    const urls = validators.map((validator) => this.addressOf({ shard: 0, validator }))
    return connect(urls, { ...PATIENT, fetch: this.fetch, ...options })
  }

  balanceOf({ address }: { readonly address: string }): number {
    const accounts = this.shards.map(({ ledger }) => ledger.accountOf(bytesOfHex(address)))
    return Number(accounts.find((account) => account !== null)?.balance ?? 0)
  }

  /** Has a funded account pay, behind the client's back. */
  pay(
    from: readonly [number, number],
    to: readonly [number, number],
    nonce: number,
    amount = 1,
  ): void {
    const { seed, slot } = fixedAccount(...from)
    const payees = [{ address: fixedAccount(...to).address, amount }]
    const bytes = new AccountSigner(this.id, seed, slot).transfer(
      { nonce, validUntil: 9_000, fee: 0 },
      payees,
    )
    this.shard(Math.min(from[0], this.shards.length - 1)).execute(bytes)
    if (this.isRelaying) this.relay()
  }

  relay(): void {
    const pairs = this.shards.flatMap((to) =>
      this.shards.filter((from) => from !== to).map((from) => ({ from, to })),
    )
    while (pairs.some(({ from, to }) => to.importFrom(from)));
  }

  /** Resolves when validators have answered that method so often from now on. */
  async answered(method: RpcMethod, count: number): Promise<void> {
    for (let left = count; left > 0; left--) await once(this.#calls, method)
  }

  /** Where the validator with this id sits now. */
  shardOf(id: Seat): number {
    return this.configurations.seatOf(id, this.configurations.newest).shard
  }

  /** A certified header of a shard that shows the next configuration. */
  nextProofOf(shard: number, id?: Seat) {
    const { ledger } = this.shard(shard)
    const number = this.configurations.newest + 1
    const next = {
      number,
      randomness: domainHash('test/randomness', Uint8Array.of(number)),
      ...(id && { replacements: [{ id, keys: newKeysOf(id) }] }),
    }
    return certify(
      ledger,
      { executed: { height: ledger.height, roots: { ...ledger.roots, next } } },
      this.configurations,
    )
  }

  reconfigure(replaced?: Seat): void {
    this.configurations.add(this.nextProofOf(0, replaced))
  }

  /** Drains into a network of one shard. Its validators have the proof, and ours name them. */
  reshard(): FakeNetwork {
    const genesis = genesisOf({ shards: 1, predecessor: this.id })
    const owner = new AccountSigner(this.id, deriveOwnerSeed(rootSecret).reveal(), 0)
    const successor = { networkId: computeNetworkId(genesis), shards: 1 }
    this.shard(0).execute(owner.reshardRequest({ attempt: 1, successor }))
    this.relay()
    this.successor = new FakeNetwork(
      genesis,
      this.shards.map(({ ledger }) => ledger),
    )
    this.successor.succession = this.linkOf(0, must(this.shard(0).ledger.roots.drain, 'a drain'))
    this.successor.#predecessor = this
    return this.successor
  }

  /** An epoch link of a shard that shows this drain, with a true certificate. */
  linkOf(shard: number, drain: Drain): string {
    const { ledger } = this.shard(shard)
    const { mark } = startOf(1).link
    const executed = { height: ledger.height, roots: { ...ledger.roots, drain } }
    const end = certify(
      ledger,
      { bodyRoot: bodyRootOf({ ...EMPTY_BODY, mark }), executed },
      this.configurations,
    )
    const writer = new ByteWriter(1_024)
    writeEpochLink(writer, { ...end, mark, filler: null })
    return hexOf(writer.finish())
  }

  readonly fetch: typeof fetch = async (url, init) => {
    const [, host, shard, validator] = /n(\w+)\.s(\d)\.v(\d)/.exec(new Request(url).url) ?? []
    if (host !== this.#host)
      return this.successor?.fetch(url, init) ?? Promise.reject(new TypeError('no such host'))
    const seat = { shard: Number(shard), validator: Number(validator) }
    const signal = must(init?.signal, 'every request can be ended')
    await nextTurn()
    signal.throwIfAborted()
    const honest = async () => {
      const call = JSON.parse(init?.body as string)
      const target = { shard: call.params.shard, validator: call.params.validator }
      if (call.method !== 'shardnet_callSigned') return Response.json(this.#respond(seat, call))
      const isOwn = this.addressOf(target) === this.addressOf(seat)
      if (!isOwn && this.conductOf(seat).isEverybody !== true)
        return this.fetch(`http://${this.addressOf(target)}/`, init)
      const calls: Call[] = JSON.parse(call.params.request)
      assert.ok(this.hasWatch || calls.length <= 3)
      const response = JSON.stringify(calls.map((each) => this.#respond(seat, each)))
      const signature = signerOf(secretsOf(seat, this.configurations))(
        signedAnswerDigest(
          { networkId: this.id, shard: this.shardOf(seat) },
          call.params.request,
          response,
        ),
      )
      return Response.json({
        jsonrpc: '2.0',
        id: 1,
        result: { response, signature: hexOf(signature) },
      })
    }
    return this.conductOf(seat).http?.(honest, signal) ?? honest()
  }

  /** What an honest validator answers. */
  answerOf(seat: Seat): Answer {
    return (method, params) => {
      const shard = this.shard(this.shardOf(seat))
      if (method === 'shardnet_getConfigurations') {
        const network = 'ofPredecessor' in params ? (this.#predecessor ?? this) : this
        return network.#page(Reflect.get(params, 'from'))
      }
      if (method === 'shardnet_getEndpoints')
        return this.#endpoints(seat, Reflect.get(params, 'shard'))
      if (method !== 'shardnet_sendTransaction') return Reflect.get(shard.lookups, method)?.(params)
      const bytes: Uint8Array = Reflect.get(params, 'transaction')
      this.received.add(hexOf(bytes))
      if (this.commits(bytes)) shard.execute(bytes)
      if (this.isRelaying) this.relay()
      return { id: this.id, tag: '' }
    }
  }

  /** Short pages, whose fields beside the proof are wrong: nobody may believe them. */
  #page(from: number) {
    const configurations = [from, from + 1, from + 2].flatMap((number) => {
      const proof = encodeCanonicalHex(this.configurations.proofOf(number), writeCertifiedHeader)
      return proof === null ? [] : { number, hash: this.id, randomness: this.id, proof }
    })
    return { newest: this.configurations.newest, configurations }
  }

  #endpoints(seat: Seat, shard: number) {
    return {
      ...seat,
      networkId: this.id,
      addresses: [0, 1, 2, 3].map((validator) => this.addressOf({ shard, validator })),
      entryPoints:
        this.successor === null ? [] : [this.successor.addressOf({ shard: 0, validator: 2 })],
      newestConfiguration: this.configurations.newest,
      succession: this.succession,
    }
  }

  #answer(seat: Seat, method: RpcMethod, params: object): unknown {
    const honest = this.answerOf(seat)
    try {
      const { answer = () => honest(method, params) } = this.conductOf(seat)
      return answer(method, params, honest)
    } finally {
      this.#calls.emit(method)
    }
  }

  /** Made of the single methods, so that a validator that lies in one of them lies here too. */
  #watch(seat: Seat, { questions }: ReadParams<'shardnet_watch'>) {
    const ask = (method: RpcMethod, params: object) => this.#answer(seat, method, params)
    return {
      status: ask('shardnet_status', {}),
      answers: questions.map(({ address, tag, fromHeight, id }) => ({
        account: address ? ask('shardnet_getAccount', { address, proof: false }) : null,
        found: tag ? ask('shardnet_findTag', { tag, fromHeight }) : null,
        outcome: id ? ask('shardnet_getTransaction', { id, receipt: false }) : null,
      })),
    }
  }

  #respond(seat: Seat, { id, method, params: raw }: Call): object {
    if (method === 'shardnet_watch' && !this.hasWatch)
      return { jsonrpc: '2.0', id, error: { code: -32_601, message: 'no such method' } }
    try {
      const result =
        method === 'shardnet_watch'
          ? this.#watch(seat, rpcMethods[method].params.parse(raw))
          : this.#answer(seat, method, rpcMethods[method].params.parse(raw))
      return { jsonrpc: '2.0', id, result }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      return {
        jsonrpc: '2.0',
        id,
        error: { code: -32_001, message: '\u001b[2J', data: error.data },
      }
    }
  }
}

interface Call {
  readonly id: string
  readonly method: RpcMethod
  readonly params: object
}

const signerOf = ({ peerSeed }: ReturnType<typeof secretsOf>) => createPeerSigner(peerSeed.reveal())
const made = new Map<string, Genesis>()

/** With the keys and accounts of the vectors, and a client's patience of a tenth of a second. */
export function genesisOf(changes: Partial<GenesisOptions> = {}): Genesis {
  const { instance, seed } = fixed
  const times = { viewTimeoutMs: 100, idleBlockIntervalMs: 10, networkDelayMs: 1 }
  const protocol = { ...times, certificates: fixed.protocol.certificates }
  const accounts = fixed.accounts as GenesisOptions['accounts']
  const options = {
    instance,
    seed,
    shards: 2,
    validatorsPerShard: 4,
    protocol,
    accounts,
    rootSecret,
  }
  const key = JSON.stringify(changes)
  if (!made.has(key)) made.set(key, createGenesis({ ...options, ...changes }).genesis)
  return must(made.get(key), 'a genesis')
}
