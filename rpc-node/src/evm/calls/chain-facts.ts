/**
 * Looks up one chain's data about a transaction and about calls between chains, for `follow.ts`.
 * Calls need no index: the gateway's counts of sent and delivered calls only rise, so a call's
 * block is found by bisection of the states. Refunds have no counter, so they are searched in the
 * logs.
 */
import { EVM_GATEWAY, EVM_SYSTEM_SENDER, type ReadCell } from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'
import type { EthereumDetails } from '../../views.ts'
import type { ChainReader } from '../eth/chain-reader.ts'
import type { LogJson } from '../eth/decoding.ts'
import { parseLogFilter, searchLogs } from '../eth/logs.ts'
import {
  listParser,
  parseHexOrJsonCount,
  parseHash,
  parseParams,
  refuseParams,
} from '../eth/params.ts'
import type { Steps } from '../eth/session.ts'
import type { TransactionPool } from '../pool.ts'
import type { ChainContext } from '../ports.ts'
import {
  readGatewayCallCounts,
  decodeGatewayCallOrError,
  decodeGatewayLog,
  decodeGatewayMessageHead,
  type Hex,
  computeGatewayCallId,
  encodeGatewayCall,
  isGatewayCallRetriable,
  findGatewaySelector,
} from './gateway.ts'
import type { CallOutcome, CallStep, Failure } from './outcome.ts'
import { Replays, createUnexplainedFailure } from './replay.ts'

const LOGS_MAX = 100
const CALLS_MAX = 1_000
/** The maximum number of calls that one request replays. A replay can take as long as its block. */
const REPLAYS_MAX = 16
/** The limits of a search for refunds: the blocks in one range, and the number of ranges. */
const REFUND_SEARCH = { blocks: 256, rangesMax: 256 }

/** The identifying fields of a call between chains, as one of its transactions gives them. */
export type NamedCall = Pick<
  CallOutcome,
  'id' | 'number' | 'source' | 'destination' | 'from' | 'to' | 'value'
>

/** The answer of `shardnet_getTransactionFacts`, unless the chain does not know the hash. */
export interface TransactionFacts {
  /** The transaction's fields and logs; null if it was dropped. */
  readonly details: EthereumDetails | null
  /** The reason why the pool dropped the transaction; null if it did not. */
  readonly dropped: string | null
  readonly block: number | null
  readonly failure: Failure | null
  readonly calls: readonly NamedCall[]
}

/**
 * The answer of `shardnet_getDeliveries`: the delivery, failure and retry of each requested call
 * from another chain.
 */
export interface Deliveries {
  /** The number of calls from one source chain whose first delivery this chain has attempted. */
  readonly taken: number
  readonly calls: readonly (Pick<
    CallOutcome,
    'delivery' | 'failure' | 'retry' | 'retryRequest'
  > | null)[]
}

/** The answer of `shardnet_getSentCalls`, with an entry for each call that was asked for. */
export type SentCalls = readonly Pick<CallOutcome, 'sent' | 'to' | 'refund'>[]

interface PlacedLog extends LogJson {
  readonly transactionHash: Hex
  readonly transactionIndex: string
  readonly blockNumber: string
  readonly logIndex: string
}

/**
 * The fields of an Ethereum transaction and its receipt that are needed to determine its outcome.
 */
type Fields = Omit<EthereumDetails, 'logs' | 'logCount' | 'isDelivery'> & {
  readonly status?: string
  readonly logs?: readonly PlacedLog[]
}

/** Finds the gateway's log with one of these names and a call's id in a block. */
type FindLog = (block: number, names: readonly string[], id: Hex) => PlacedLog | undefined

/**
 * Implements the three methods by which the RPC node asks a chain about transactions and calls
 * between chains. Their parameters are untrusted.
 */
export class ChainFacts {
  readonly #context: ChainContext
  readonly #reader: ChainReader
  readonly #pool: TransactionPool
  readonly #replays: Replays

  constructor(context: ChainContext, reader: ChainReader, pool: TransactionPool) {
    this.#context = context
    this.#reader = reader
    this.#pool = pool
    this.#replays = new Replays(context, reader)
  }

  /**
   * Answers `shardnet_getTransactionFacts` for a hash; null if neither the history nor the pool
   * knows it.
   */
  *transaction(params: unknown): Steps<TransactionFacts | null> {
    const [hash] = parseParams(params, parseHash)
    const nothing = { details: null, dropped: null, block: null, failure: null, calls: [] }
    const place = this.#context.history.placeOfTransaction(hash)
    const transaction = this.#reader.knownTransaction(hash) as Fields | null
    if (transaction === null) return this.#dropped(hash, nothing)
    if (place === null) return { ...nothing, details: buildDetails(transaction) }
    const view = this.#reader.blockAt(place.number)
    const fields = { ...transaction, ...view.receiptAt(place.index) }
    return {
      ...nothing,
      details: buildDetails(fields),
      block: place.number,
      failure:
        fields.status === '0x1'
          ? null
          : yield* this.#replays.explainFailure(place.number, place.index),
      calls: this.#listCalls(fields),
    }
  }

  /**
   * Answers `shardnet_getDeliveries`. The parameters are a source chain's index, and the numbers of
   * calls from there.
   */
  *deliveries(params: unknown): Steps<Deliveries> {
    const [source, numbers] = parseParams(params, parseHexOrJsonCount, parseNumbers)
    const { chain, history } = this.#context
    const sourceId = this.#resolveChainId(source)
    const findLog = this.#logFinder()
    const readTakenCount = (read: ReadCell) => readGatewayCallCounts(chain, sourceId, read).taken
    const taken = readTakenCount(this.#reader.state('latest'))
    const calls: Deliveries['calls'][number][] = []
    let replays = 0
    for (const number of numbers) {
      yield
      const id = computeGatewayCallId(sourceId, this.#resolveChainId(chain), number)
      const block = this.#findFirstBlock(history.oldest, (read) => readTakenCount(read) > number)
      const log = block === null ? undefined : findLog(block, ['Delivered', 'Failed'], id)
      const event = log && decodeGatewayLog(log)
      const first = { delivery: toCallStep(log), failure: null, retry: null, retryRequest: null }
      if (block === null || log === undefined || event?.name !== 'Failed') {
        calls.push(log === undefined ? null : first)
        continue
      }
      const failure =
        replays++ < REPLAYS_MAX
          ? yield* this.#replays.explainFailure(block, Number(log.transactionIndex))
          : createUnexplainedFailure('ask for the hash of its delivery')
      const end = this.#findFirstBlock(block, (read) => !isGatewayCallRetriable(chain, id, read))
      const data = encodeGatewayCall('retry', BigInt(sourceId), event.values['message'])
      const retry = end === null ? null : toCallStep(findLog(end, ['Delivered'], id))
      const retryRequest = end === null ? ({ to: EVM_GATEWAY, data } as const) : null
      calls.push({ ...first, failure, retry, retryRequest })
    }
    return { taken, calls }
  }

  /**
   * Answers `shardnet_getSentCalls`. The parameters are a destination chain's index, the numbers of
   * calls to it, and the numbers of those with a refund due.
   */
  *sentCalls(params: unknown): Steps<SentCalls> {
    const [other, numbers, due] = parseParams(
      params,
      parseHexOrJsonCount,
      parseNumbers,
      parseNumbers,
    )
    const { chain, history } = this.#context
    const otherId = this.#resolveChainId(other)
    const findLog = this.#logFinder()
    const callIdByNumber = (number: number) =>
      computeGatewayCallId(this.#resolveChainId(chain), otherId, number)
    const calls = []
    for (const number of numbers) {
      yield
      const isSent = (read: ReadCell) => readGatewayCallCounts(chain, otherId, read).sent > number
      const block = this.#findFirstBlock(history.oldest, isSent)
      const log = block === null ? undefined : findLog(block, ['Posted'], callIdByNumber(number))
      const to = log ? decodeGatewayMessageHead(decodeGatewayLog(log)?.values['message']).to : null
      calls.push({ number, sent: toCallStep(log), to })
    }
    const first = Math.min(...calls.map(({ sent }) => sent?.block ?? 0))
    const { refunds, isWhole } = yield* this.#searchRefunds(due.map(callIdByNumber), first)
    return calls.map(({ number, sent, to }) => {
      const absence = isWhole && sent !== null ? 'waiting' : 'unknown'
      const refund = due.includes(number)
        ? (toCallStep(refunds.get(callIdByNumber(number))) ?? absence)
        : null
      return { sent, to, refund }
    })
  }

  #dropped(hash: Hash, nothing: TransactionFacts): TransactionFacts | null {
    const drop = this.#pool.findDropReason(hash)
    return drop === null || drop.isUnknown ? null : { ...nothing, dropped: drop.refusal }
  }

  /**
   * Searches the logs from `block` on for the refunds of these calls, since refunds have no
   * counter.
   */
  *#searchRefunds(ids: readonly Hex[], block: number) {
    const { history } = this.#context
    const refunds = new Map<string, PlacedLog>()
    const filter = parseLogFilter({
      address: EVM_GATEWAY,
      topics: [findGatewaySelector('Refunded'), ids],
    })
    let next = Math.max(block, history.oldest)
    for (let ranges = 0; refunds.size < ids.length && next <= history.head.number; ranges++) {
      if (ranges === REFUND_SEARCH.rangesMax) return { refunds, isWhole: false }
      const last = Math.min(history.head.number, next + REFUND_SEARCH.blocks - 1)
      const found = yield* searchLogs(this.#reader, filter, next, last)
      for (const log of found.logs) refunds.set(log.topics[1] ?? '', log as PlacedLog)
      next = found.next
    }
    return { refunds, isWhole: true }
  }

  #listCalls({ to, input, logs = [] }: Fields): NamedCall[] {
    const { chain, parameters } = this.#context
    const named = (message: unknown, source: number, destination: number): NamedCall => {
      const { number, from, to, value } = decodeGatewayMessageHead(message)
      const id = computeGatewayCallId(
        this.#resolveChainId(source),
        this.#resolveChainId(destination),
        number,
      )
      return { id, number, source, destination, from, to, value }
    }
    const events = logs.flatMap((log) => decodeGatewayLog(log) ?? [])
    const sent = events
      .filter(
        ({ name, values }) =>
          name === 'Posted' && decodeGatewayMessageHead(values['message']).kind === 'call',
      )
      .map(({ values }) =>
        named(values['message'], chain, Number(values['destination']) - parameters.chainId),
      )
    const hasEnded = events.some(({ name }) => ['Delivered', 'Failed', 'Refunded'].includes(name))
    const called =
      hasEnded && to === EVM_GATEWAY ? decodeGatewayCallOrError(input, 'function') : null
    if (called === null) return sent
    const { message, source } = called.values
    const other = Number(source) - parameters.chainId
    const head = decodeGatewayMessageHead(message)
    if (head.kind === 'call') return [named(message, other, chain), ...sent]
    return [{ ...named(message, chain, other), from: head.to, to: null }]
  }

  /**
   * Finds by bisection the first block from `low` on after which a lasting condition holds; null if
   * there is none.
   */
  #findFirstBlock(low: number, holds: (read: ReadCell) => boolean): number | null {
    let high = this.#context.history.head.number
    if (!holds(this.#reader.state(high))) return null
    while (low < high) {
      const middle = Math.floor((low + high) / 2)
      if (holds(this.#reader.state(middle))) high = middle
      else low = middle + 1
    }
    return high
  }

  /**
   * Creates a function that finds a gateway log in a block. It caches the logs of the last block,
   * since consecutive calls mostly share one.
   */
  #logFinder(): FindLog {
    let last = { block: -1, logs: [] as readonly PlacedLog[] }
    return (block, names, id) => {
      if (last.block !== block)
        last = { block, logs: this.#reader.blockAt(block).logs() as PlacedLog[] }
      const selectors = new Set(names.map(findGatewaySelector))
      return last.logs.find(
        ({ address, topics }) =>
          address === EVM_GATEWAY && selectors.has(topics[0] ?? '') && topics.includes(id),
      )
    }
  }

  #resolveChainId(chain: number): number {
    const { chainId, chains } = this.#context.parameters
    return chain < chains ? chainId + chain : refuseParams(`expected a chain below ${chains}`)
  }
}

function parseNumbers(value: unknown): number[] {
  const numbers = listParser(parseHexOrJsonCount)(value)
  return numbers.length <= CALLS_MAX ? numbers : refuseParams(`more than ${CALLS_MAX} calls`)
}

function toCallStep(log: PlacedLog | undefined): CallStep | null {
  return log === undefined ? null : { hash: log.transactionHash, block: Number(log.blockNumber) }
}

function buildDetails(fields: Fields): EthereumDetails {
  const { from, to, value, nonce, gas, input, gasUsed, contractAddress, logs = [] } = fields
  const shown = logs.slice(0, LOGS_MAX).map((log) => {
    const { logIndex, address, topics, data } = log
    const decoded = decodeGatewayLog(log)
    const texts = Object.entries(decoded?.values ?? {}).map(([name, each]) => [name, String(each)])
    const event = decoded && { name: decoded.name, values: Object.fromEntries(texts) }
    return { logIndex, address, topics, data, event }
  })
  return {
    from,
    to,
    value,
    nonce,
    gas,
    input,
    isDelivery: from === EVM_SYSTEM_SENDER,
    gasUsed: gasUsed ?? null,
    logs: shown,
    logCount: logs.length,
    contractAddress: fields.status === '0x1' ? contractAddress : null,
  }
}
