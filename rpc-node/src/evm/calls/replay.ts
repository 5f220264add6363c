/**
 * Finds out why something failed. Neither a receipt nor the gateway keeps the data of a revert, so
 * the failed part runs again as a call, on the state that the earlier transactions of its block
 * have left. A recipient then sees the gateway as `tx.origin`, and everything else as it was.
 */
import type { EvmCall, EvmCallResult } from '@shardnet/node/evm'
import { EVM_BASE_FEE, EVM_GATEWAY, type ReadCell } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import { dataOf, quantityOf } from '../eth/answers.ts'
import type { BlockView } from '../eth/block-view.ts'
import { callOf, parseCallRequest } from '../eth/call-params.ts'
import { decodeHeader } from '../eth/decoding.ts'
import { parseBytes } from '../eth/params.ts'
import { revertReasonOf } from '../eth/simulation.ts'
import type { ChainContext } from '../ports.ts'
import { decodeCall, errorTextOf, headOf, type Hex, inputOf } from './gateway.ts'
import type { Failure } from './outcome.ts'

const REVERT_BYTES_MAX = 4_096
/** With this much more gas, a call that failed without an error shows whether it lacked gas. */
const MORE_GAS = 1_000_000
/** The gas of a transaction, of a token of its data, that token's floor, and a listed address. */
const GAS = { base: 21_000, token: 4, floorToken: 10, address: 2_400 }
/** By the gateway's `Attempt`, why a shard has declined a call. */
const DECLINED = [
  null,
  'was aborted: it exceeded the meter, needed a cell in a full chain, or called a closed chain',
  'was aborted, because its chain is full',
]

type Request = Readonly<Record<string, unknown>>

/** A failure whose cause is unknown, for this reason. */
export function unexplained(why: string): Failure {
  return { status: 'failed', reason: `failed for an unknown reason (${why})`, revertData: null }
}

/** Explains the failures of one chain. It remembers each as long as its block is cached. */
export class Replays {
  readonly #context: ChainContext
  readonly #known = new WeakMap<BlockView, Map<number, Failure>>()

  constructor(context: ChainContext) {
    this.#context = context
  }

  /**
   * Why a transaction failed, or the call that it delivers.
   * @param callId the id of that call; null for a transaction that has failed itself.
   */
  failureOf(view: BlockView, index: number, callId: Hex | null): Failure {
    const known = this.#known.get(view) ?? new Map<number, Failure>()
    const failure = known.get(index) ?? this.#explain(view.transactionAt(index) as Request, callId)
    this.#known.set(view, known.set(index, failure))
    return failure
  }

  #explain(transaction: Request, callId: Hex | null): Failure {
    const { gasPrice, maxFeePerGas } = transaction
    if (callId === null)
      return this.#replay(transaction, {
        ...transaction,
        gasPrice: maxFeePerGas === undefined ? gasPrice : undefined,
      })
    const { values } = must(decodeCall(String(transaction['input']), 'function'), 'a delivery')
    const reason = DECLINED[Number(values['attempt'])]
    if (reason) return { status: 'failed', reason, revertData: null }
    const input = inputOf('forward', callId, values['source'], values['message'])
    return this.#replay(transaction, forwardingOf(input, headOf(values['message']).gas))
  }

  #replay(place: Request, json: Request): Failure {
    const { parameters, engine } = this.#context
    const before = this.#before(Number(place['blockNumber']), Number(place['transactionIndex']))
    if (before === null) return unexplained('the state before its block is no longer kept')
    const call = { ...callOf(parseCallRequest(json), this.#context), block: before.block }
    const gasLimit = Number(json['gas'])
    const run = (changes: Partial<EvmCall>) =>
      engine.call(parameters, { ...call, gasLimit, ...changes }, before.read)
    // The sender may be unable to pay for more gas.
    return failureIn(run({}), () => run({ gasLimit: gasLimit + MORE_GAS, feeCap: 0n, tipCap: 0n }))
  }

  /** The environment and the state that a transaction found; null if the history lacks them. */
  #before(number: number, index: number) {
    const { chain, parameters, engine, history } = this.#context
    const [stored, parent] = [history.blockAt(number), history.stateAt(number - 1)]
    if (stored === null || parent === null) return null
    const header = decodeHeader(stored.header)
    const [timestamp, random] = [Number(header.timestamp), parseBytes(header.mixHash)]
    const candidates = stored.transactions.slice(0, index).map((each) => ({ ...each, chain }))
    const input = { timestamp, chains: [{ chain, random }], candidates }
    const writes = index === 0 ? [] : engine.execute(parameters, input, parent).blocks[0]?.writes
    const cells = new Map(writes?.map(({ key, value }) => [dataOf(key), value]))
    const read: ReadCell = (key) => cells.get(dataOf(key)) ?? parent(key)
    return { block: { number, timestamp, random }, read }
  }
}

/** The gateway's call of itself as a transaction, which has exactly `gas` left when it begins. */
function forwardingOf(input: Hex, gas: number): Request {
  const tokens = parseBytes(input).reduce((sum, byte) => sum + (byte === 0 ? 1 : 4), 0)
  // The limit has to reach the floor of EIP-7623. Listing the gateway costs gas without effect.
  const length = Math.ceil(((GAS.floorToken - GAS.token) * tokens) / GAS.address)
  return {
    ...{ from: EVM_GATEWAY, to: EVM_GATEWAY, input, gasPrice: quantityOf(EVM_BASE_FEE) },
    accessList: Array.from({ length }, () => ({ address: EVM_GATEWAY, storageKeys: [] })),
    gas: quantityOf(GAS.base + GAS.token * tokens + GAS.address * length + gas),
  }
}

function failureIn(result: EvmCallResult, runWithMoreGas: () => EvmCallResult): Failure {
  const outOfGas = { status: 'outOfGas', reason: 'ran out of gas', revertData: null } as const
  if (result.kind === 'halted')
    return result.reason === 'out of gas'
      ? outOfGas
      : { status: 'failed', reason: `was halted (${result.reason})`, revertData: null }
  if (result.kind !== 'reverted') return unexplained('it does not fail when it is replayed')
  if (result.output.length === 0) {
    // A frame whose callee has run out of gas mostly reverts without data.
    const again = runWithMoreGas()
    const isSame =
      again.kind === 'reverted' && again.output.length === 0 && again.gasSpent <= result.gasSpent
    if (!isSame) return outOfGas
    return { status: 'reverted', reason: 'reverted without a reason', revertData: '0x' }
  }
  const output = Buffer.from(result.output.subarray(0, REVERT_BYTES_MAX))
  const [revertData, text] = [dataOf(output) as Hex, errorTextOf(dataOf(output))]
  const meaning = text.startsWith('Panic') ? `, ${revertReasonOf(output)}` : ''
  return { status: 'reverted', reason: `reverted with ${text}${meaning}`, revertData }
}
