import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { RpcError, rpcErrorOf } from '../chain/endpoint.ts'
import { ask, type Network, submitAll } from '../chain/network.ts'
import { Count, Quantity, quantityOf } from './evm-chain.ts'
import type { Draft, Fee, Hex, Key } from './signing.ts'

/** Transactions of `deliver` that are in a pool at once. */
const WINDOW = 512
/**
 * How long a wait for the chain lasts without progress: the longer of this time and these blocks.
 */
const STUCK = { ms: 20_000, blocks: 10 }
const RESEND_BLOCKS = 3
const LOOK_MS_MIN = 100

export function noncesOf(
  network: Network,
  keys: readonly Key[],
  tag = 'latest',
): Promise<number[]> {
  const params = keys.map(({ address }) => [address, tag])
  return ask(network, (endpoint) => endpoint.readAll(Count, 'eth_getTransactionCount', params))
}

export function balancesOf(network: Network, keys: readonly Key[]): Promise<bigint[]> {
  const params = keys.map(({ address }) => [address, 'latest'])
  return ask(network, (endpoint) => endpoint.readAll(Quantity, 'eth_getBalance', params))
}

/** Whether a contract is deployed at an address. */
export async function hasCode(network: Network, address: Hex): Promise<boolean> {
  const params = [address, 'latest']
  return (await ask(network, (each) => each.read(z.string(), 'eth_getCode', params))) !== '0x'
}

export function sumOf(amounts: readonly bigint[]): bigint {
  return amounts.reduce((sum, amount) => sum + amount, 0n)
}

/** The gas limit and base fee of the newest block, and the tip that the node suggests. */
export interface Market {
  readonly gasLimit: number
  readonly baseFee: bigint | null
  /** The whole price on a chain without a base fee. */
  readonly tip: bigint
}

export function marketOf(network: Network): Promise<Market> {
  const { chain } = network
  return ask(network, async (endpoint) => {
    const { gas } = await chain.header(endpoint, await chain.head(endpoint, 'latest'))
    const { limit: gasLimit, baseFee } = must(gas, 'an EVM block has gas')
    const method = baseFee === null ? 'eth_gasPrice' : 'eth_maxPriorityFeePerGas'
    return { gasLimit, baseFee, tip: await endpoint.read(Quantity, method, []) }
  })
}

/** A fee that is enough until the base fee has grown by a factor. */
export function feeOf({ baseFee, tip }: Market, factor: bigint): Fee {
  return baseFee === null ? { cap: tip, tip: null } : { cap: factor * baseFee + 2n * tip, tip }
}

/** The gas that the node expects a call to need, or its objection. */
export function estimate(
  network: Network,
  from: Hex,
  { to, data, value = 0n }: Omit<Draft, 'gas' | 'fee'>,
): Promise<bigint | string> {
  const params = [{ from, to, data, value: quantityOf(value) }]
  return ask(network, async (endpoint) => {
    const gas = await endpoint.read(Quantity, 'eth_estimateGas', params).catch(rpcErrorOf)
    if (gas instanceof RpcError && gas.code !== 'refused') throw gas
    return gas instanceof RpcError ? gas.message : gas
  })
}

/** Polls twice a block until a condition holds; returns false after a timeout. */
export async function waitFor(network: Network, holds: () => Promise<boolean>): Promise<boolean> {
  for (const untilMs = performance.now() + stuckMsOf(network); !(await holds());) {
    if (performance.now() > untilMs) return false
    await pause(network)
  }
  return true
}

/** The transactions of one account with the nonces from `from` to below `until`. */
export interface Delivery {
  readonly key: Key
  readonly from: number
  readonly until: number
  readonly draftOf: (nonce: number) => Draft
}

/**
 * Gets transactions into blocks outside of a measurement: sends them, and sends them again, until
 * their nonces are used. Once `signal` is aborted, it only completes what it has sent.
 * @returns why some are in no block; null if all are.
 * @throws {LoadError} when no endpoint answers.
 */
export async function deliver(
  network: Network,
  deliveries: readonly Delivery[],
  signal?: AbortSignal,
): Promise<string | null> {
  let open = deliveries.map((each) => ({
    ...each,
    used: each.from,
    next: each.from,
    sent: each.from,
  }))
  let [movedMs, sentMs, objection] = [performance.now(), performance.now(), '']
  for (; ; await pause(network)) {
    const nonces = await noncesOf(
      network,
      open.map(({ key }) => key),
    )
    const nowMs = performance.now()
    if (open.some(({ used }, index) => (nonces[index] ?? 0) > used)) movedMs = nowMs
    const isDue = nowMs - Math.max(movedMs, sentMs) > RESEND_BLOCKS * network.blockMs
    for (const [index, each] of open.entries()) {
      each.used = Math.max(each.from, nonces[index] ?? 0)
      each.next = isDue ? each.used : Math.max(each.next, each.used)
      if (signal?.aborted === true) each.until = each.sent
    }
    open = open.filter(({ used, until }) => used < until)
    if (open.length === 0) return null
    if (nowMs - movedMs > stuckMsOf(network)) {
      const count = open.reduce((sum, { used, until }) => sum + until - used, 0)
      return `${count} transactions were not included in any block${objection}`
    }
    const window = Math.ceil(WINDOW / open.length)
    const batch = open.flatMap((each) => {
      const length = Math.min(each.until, each.used + window) - each.next
      const signed = Array.from({ length }, () =>
        each.key.sign(each.draftOf(each.next), each.next++),
      )
      each.sent = Math.max(each.sent, each.next)
      return signed
    })
    if (batch.length === 0) continue
    for (const answer of await submitAll(network, batch))
      if ('text' in answer && answer.kind !== 'known') objection = ` (${answer.text})`
    sentMs = performance.now()
  }
}

function stuckMsOf({ blockMs }: Network): number {
  return Math.max(STUCK.ms, STUCK.blocks * blockMs)
}

function pause({ blockMs }: Network): Promise<void> {
  return delay(Math.max(LOOK_MS_MIN, blockMs / 2))
}
