/**
 * The validators' JSON-RPC at the testnet's URL, which `server.ts` passes here call by call. A
 * client should not have to know which validators exist at present, so most calls are forwarded: to
 * the shard that owns the call's address, cell key, deal id, chain or payer, and otherwise to the
 * shard that the URL names, or shard 0. Up to three members are tried. A signed call goes to the
 * validator that it names, or to another member of that shard if that one's address is unknown.
 *
 * The RPC node answers some calls itself, as validators come and go. Endpoints, genesis and the
 * configurations of ended networks come from `description.ts` and `archive.ts`, as far as they have
 * them, so that a client can cross a resharding. `shardnet_getTransaction` comes from the index
 * unless the URL names a shard. The RPC node signs nothing, so a client has to verify its answers.
 */
import { z } from 'zod'
import { accountOf } from '@shardnet/client'
import { accountSeed, accountSlot } from '@shardnet/client/genesis'
import {
  FINAL_REFUSALS,
  REFUSAL_NAMES,
  type RpcMethod,
  rpcMethods,
  SIGNED_SUBMISSIONS_MAX,
} from '@shardnet/client/rpc'
import {
  answerRpc,
  buildConfigurationPage,
  errorResult,
  Forwarder,
  buildGenesisPage,
  type HttpClient,
  decodeInheritedConfigurations,
  isRpcMethod,
  okResult,
  rpcErrorCode,
  type RpcResult,
  withValidParams,
} from '@shardnet/node/rpc'
import { slotOfChain } from '@shardnet/protocol/evm'
import { offsetOf, seatName, shardOfKey } from '@shardnet/protocol/wire'
import type { Archive } from './archive.ts'
import type { TransactionOutcome } from './evm/calls/outcome.ts'
import type { Network } from './follow/network.ts'
import type { Networks } from './follow/networks.ts'
import type { Charged, Search } from './index/search.ts'
import type { Submission, Submissions } from './index/submissions.ts'

/** The client that makes a call, with the query parameters of its request's URL. */
export interface Caller {
  /** The caller's connection. Slots for forwarded calls are shared fairly among IP addresses. */
  readonly client: Pick<HttpClient, 'owner' | 'isOpen'>
  /** The network that the URL names; null for the serving one. */
  readonly networkId: string | null
  /**
   * The shard that a request's URL names, for calls whose parameters name none; null if the URL has
   * none.
   */
  readonly shard: number | null
  /** Runs work immediately, and charges its time to this client's share of the thread. */
  readonly charged: Charged
  /** Searches the index when it is this client's turn. Only a few searches run at once. */
  search<T>(work: (charged: Charged) => Promise<T>): Promise<T | null>
  /** Finds the outcome of the Ethereum transaction with this hash; null if no chain has it. */
  findEthereum(hash: string): Promise<TransactionOutcome | null>
}

interface CallsParts {
  readonly networks: Networks
  readonly archive: Archive
  readonly submissions: Submissions
  readonly search: Search
}

/**
 * The maximum number of a shard's members that are tried for a call that any of them can answer.
 */
const TRIES_MAX = 3
/** Maximum time that a search waits for one validator to report a balance. */
const BALANCE_WITHIN_MS = 1_000
const Account = z.object({ balance: z.string().regex(/^\d{1,20}$/) })
const Answer = z.union([
  z.object({ error: z.object({ code: z.int(), message: z.string(), data: z.json().optional() }) }),
  z.object({ result: z.unknown() }),
])
const REFUSAL = new RegExp(`"code\\\\?":\\\\?"(${REFUSAL_NAMES.join('|')})`)
/** The start of each answer within the text of a signed response. */
const SIGNED_ANSWER_START = String.raw`{\"jsonrpc\":`

export class Calls {
  readonly #parts: CallsParts
  readonly #forwarder = new Forwarder()

  constructor(parts: CallsParts) {
    this.#parts = parts
  }

  /** Carries out one call of a client. */
  async call(method: string, raw: unknown, caller: Caller): Promise<RpcResult> {
    if (
      !isRpcMethod(method) ||
      method === 'shardnet_fetchState' ||
      method === 'shardnet_fetchCopy'
    ) {
      const advice = /^(eth|net|web3)_/.test(method) ? '; Ethereum chain N is at /evm/N' : ''
      const message = `the RPC node has no method ${JSON.stringify(method)} at this URL${advice}`
      return errorResult(rpcErrorCode.methodNotFound, message)
    }
    const { networks, archive, submissions } = this.#parts
    const id = caller.networkId ?? networks.serving?.id ?? ''
    const network = networks.all.find((each) => each.id === id)
    const archived = archive.get(id)
    const forward = (key?: Uint8Array) => this.#forward(network, { method, raw, key }, caller)
    switch (method as string) {
      case 'shardnet_getEndpoints':
        return withValidParams(rpcMethods.shardnet_getEndpoints.params, raw, ({ shard }) =>
          this.#endpoints(archived?.end?.successor ?? id, shard),
        )
      case 'shardnet_getGenesis':
        return withValidParams(rpcMethods.shardnet_getGenesis.params, raw, ({ fromShard }) =>
          archived ? okResult(buildGenesisPage(archived.genesis, fromShard)) : forward(),
        )
      case 'shardnet_getConfigurations':
        return withValidParams(rpcMethods.shardnet_getConfigurations.params, raw, (params) => {
          const { end } =
            (params.ofPredecessor ? archive.get(archived?.genesis.predecessor) : archived) ?? {}
          return end
            ? okResult(
                buildConfigurationPage(
                  decodeInheritedConfigurations(end.configurations),
                  params.from,
                ),
              )
            : forward()
        })
      case 'shardnet_getTransaction':
        if (caller.shard !== null) return forward()
        return withValidParams(rpcMethods.shardnet_getTransaction.params, raw, (params) =>
          this.#findTransaction(params, caller),
        )
      case 'shardnet_callSigned':
        return withValidParams(rpcMethods.shardnet_callSigned.params, raw, async (params) => {
          if (network === undefined) return NO_NETWORK
          const sent = await this.#recordSubmissions(params.request, network, caller)
          // An exposed validator of the shard can reach a validator in another cluster.
          const isMember = params.shard < network.description.shards
          const others = isMember ? network.rotateAddresses(params.shard).slice(0, 1) : []
          const own = network.addressOf(params)
          const result = await this.#post(own ? [own] : others, { method, params }, caller)
          if (sent.length > 0) noteSignedRefusals(sent, result, own ? seatName(params) : null)
          return result
        })
      case 'shardnet_sendTransaction':
        return withValidParams(rpcMethods.shardnet_sendTransaction.params, raw, async (params) => {
          const sent = network && submissions.add(id, params.transaction, caller.client.owner)
          const slot = params.transaction.subarray(offsetOf.payerSlot)
          const result = await forward(slot)
          const answer = result.kind === 'ok' ? '' : JSON.stringify(result.data ?? null)
          if (sent) noteRefusal(sent, answer, null)
          return result
        })
      default:
        return withValidParams(rpcMethods[method].params, raw, (params) =>
          forward(extractRoutingKey(method, params)),
        )
    }
  }

  async #findTransaction(
    params: z.output<typeof rpcMethods.shardnet_getTransaction.params>,
    caller: Caller,
  ): Promise<RpcResult> {
    const { search } = this.#parts
    const found = await caller.search((charged) => search.lookUp(params.id, charged))
    if (found?.kind === 'waiting') return okResult(null)
    if (found?.kind === 'executed')
      return okResult({
        ...found.result,
        receipt: params.receipt ? found.result.receipt : null,
      })
    const { kind: _, ...lack } = found ?? { kind: null }
    const outcome = await caller.findEthereum(params.id)
    if (outcome === null)
      return errorResult(rpcErrorCode.notIndexed, 'the index has no such transaction', lack)
    const { chain, block, status } = outcome
    const message = `this is an Ethereum transaction, so ask its chain at /evm/${chain}`
    const data = { ...lack, ethereum: { chain, block, status } }
    return errorResult(rpcErrorCode.notIndexed, message, data)
  }

  /**
   * Fetches the balance of an address from one validator of its shard. It is null if that has no
   * such account, or if none answers.
   */
  async fetchBalance({ address, shard }: { address: string; shard: number }, caller: Caller) {
    const addresses = this.#parts.networks.serving?.rotateAddresses(shard).slice(0, TRIES_MAX) ?? []
    const call = { method: 'shardnet_getAccount', params: { address } } as const
    const result = await this.#post(addresses, call, caller, BALANCE_WITHIN_MS)
    if (result.kind !== 'ok') return { balance: null, isSilent: true }
    const account = caller.charged(() => Account.safeParse(JSON.parse(result.json)).data)
    return { balance: account?.balance ?? null, isSilent: false }
  }

  /** Derives the address of a funded account from a name such as `1/0`; null for any other text. */
  findFundedAddress(name: string): string | null {
    const { networks, archive } = this.#parts
    const genesis = archive.get(networks.serving?.id)?.genesis
    const [shard = NaN, index = NaN] = /^(\d+)\/(\d+)$/.exec(name)?.slice(1).map(Number) ?? []
    if (genesis === undefined) return null
    const { seed, accounts } = genesis
    if (!(shard < accounts.shards && index < accounts.perShard)) return null
    const slot = accountSlot(shard, accounts.shards, index)
    return accountOf(accountSeed(seed, shard, index), slot).address
  }

  stop(): void {
    this.#forwarder.stop()
  }

  /**
   * Answers `shardnet_getEndpoints`. A client of a network that has a successor gets the
   * successor's endpoints, with the proof.
   */
  #endpoints(networkId: string, shard: number): RpcResult {
    const { networks, archive } = this.#parts
    const network = networks.all.find(({ id }) => id === networkId)
    const archived = archive.get(networkId)
    if (network === undefined && archived?.end === undefined)
      return networks.serving ? this.#endpoints(networks.serving.id, shard) : NO_NETWORK
    const { shards = 0, validatorsPerShard = 0 } = network?.description ?? {}
    const { end } = archive.get(archived?.genesis.predecessor) ?? {}
    return okResult({
      networkId,
      shard: null,
      validator: null,
      entryPoints: [],
      addresses: Array.from(
        { length: shard < shards ? validatorsPerShard : 0 },
        (_, validator) => network?.addressOf({ shard, validator }) ?? null,
      ),
      newestConfiguration: network?.configuration ?? archived?.end?.configurations.length ?? 0,
      succession: end?.successor === networkId ? end.succession : null,
    })
  }

  /**
   * Remembers the transactions that a signed request submits.
   * @returns one for each call, or none if the answers could not be matched with them by position.
   */
  async #recordSubmissions(
    request: string,
    { id }: Network,
    { client }: Caller,
  ): Promise<Submission[]> {
    const found: Submission[] = []
    if (!request.includes('shardnet_sendTransaction')) return found
    const { body } = await answerRpc(Buffer.from(request), SIGNED_SUBMISSIONS_MAX, (_, raw) =>
      withValidParams(rpcMethods.shardnet_sendTransaction.params, raw, ({ transaction }) => {
        const submission = this.#parts.submissions.add(id, transaction, client.owner)
        if (submission === null) return errorResult(rpcErrorCode.refused, 'malformed')
        found.push(submission)
        return okResult(null)
      }),
    )
    return body === null || body.includes('"error":') ? [] : found
  }

  /** Forwards a call to the shard that owns `key`, or else to the one that the URL names. */
  #forward(
    network: Network | undefined,
    { method, raw, key }: { method: RpcMethod; raw: unknown; key: Uint8Array | undefined },
    caller: Caller,
  ): RpcResult | Promise<RpcResult> {
    if (network === undefined) return NO_NETWORK
    const { shards } = network.description
    const shard =
      key !== undefined && key.length >= 2 ? shardOfKey(key, shards) : (caller.shard ?? 0)
    if (!(shard >= 0 && shard < shards))
      return errorResult(
        rpcErrorCode.invalidParams,
        `shard in the URL: expected 0 to ${shards - 1}`,
      )
    return this.#post(
      network.rotateAddresses(shard).slice(0, TRIES_MAX),
      { method, params: raw },
      caller,
    )
  }

  async #post(
    addresses: readonly string[],
    call: { method: RpcMethod; params: unknown },
    { client, charged }: Caller,
    timeoutMs?: number,
  ): Promise<RpcResult> {
    const request = JSON.stringify({ jsonrpc: '2.0', id: 1, ...call })
    let result = errorResult(
      rpcErrorCode.notForwarded,
      'the RPC node reaches no validator for this call',
    )
    for (const address of addresses) {
      const body = await this.#forwarder.post(address, request, client.owner, timeoutMs)
      if (!client.isOpen) break
      // The answer is parsed at once, because no memory limit would cover it in a queue.
      const answer = body && charged(() => parseForwardedAnswer(body))
      result = answer ?? result
      if (answer && (answer.kind === 'ok' || answer.code !== rpcErrorCode.joining)) break
    }
    return result
  }
}

const NO_NETWORK = errorResult(
  rpcErrorCode.notForwarded,
  'the validators of this network do not run',
)

/**
 * Extracts from a method's parameters the key that determines its shard: an address, a cell key, a
 * deal id, or a chain's slot.
 */
function extractRoutingKey(method: RpcMethod, params: object): Uint8Array | undefined {
  if ('chain' in params) {
    const slot = slotOfChain(Number(params.chain))
    return Uint8Array.of(slot >> 8, slot & 0xff)
  }
  const name = method === 'shardnet_getDeal' ? 'id' : 'address' in params ? 'address' : 'key'
  const key: unknown = Reflect.get(params, name)
  return key instanceof Uint8Array ? key : undefined
}

/** Parses a validator's answer into the result of the client's call; null if it is not JSON-RPC. */
function parseForwardedAnswer(body: Buffer): RpcResult | null {
  try {
    const answer = Answer.parse(JSON.parse(body.toString()))
    if ('result' in answer) return { kind: 'ok', json: JSON.stringify(answer.result ?? null) }
    const { code, message, data } = answer.error
    return errorResult(code as typeof rpcErrorCode.internal, message, data)
  } catch {
    // It is malformed, or nested too deeply to be written again.
    return null
  }
}

/** Records on the transactions of a signed request what the validator's response says of each. */
function noteSignedRefusals(sent: readonly Submission[], result: RpcResult, by: string | null) {
  const answers = result.kind === 'ok' ? result.json.split(SIGNED_ANSWER_START).slice(1) : []
  const isMatched = answers.length === sent.length
  for (const [at, submission] of sent.entries())
    noteRefusal(submission, (isMatched && answers[at]) || '', by)
}

/**
 * Records on a forwarded transaction the refusal code, if any, in the text of a validator's answer.
 * @param by the id of that validator; null if any may have answered.
 */
function noteRefusal(submission: Submission, answer: string, by: string | null): void {
  const code = REFUSAL.exec(answer)?.[1] ?? null
  // After these refusals the client keeps waiting, or tries another validator.
  const isPassing = code === 'NONCE_TAKEN' || code === 'NOT_VOTING' || code === 'RESHARDING'
  submission.refusal = isPassing ? null : code
  // The caller chose the shard, so a wrong one says nothing about the transaction.
  const isFinal = code !== null && code !== 'WRONG_SHARD' && FINAL_REFUSALS.has(code)
  if (isFinal && by !== null) submission.refusers.set(by, code)
}
