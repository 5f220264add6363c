import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { type Endpoint, RpcError, catchRpcError } from '../chain/endpoint.ts'
import {
  askAnyEndpoint,
  isMethodUnavailable,
  type Network,
  SLOW_BLOCK_MS,
} from '../chain/network.ts'
import { Block, Count, Quantity, encodeQuantity } from './evm-chain.ts'
import { maxBigInt, type FeeMarket } from './fees.ts'
import type { Draft, Hex, Key } from './signing.ts'

/** The timeout of a wait for the chain: the longer of this time and this many block intervals. */
const STUCK = { ms: 20_000, blocks: 10 }
const POLL_MS = { ofUntimed: 10, min: 100, max: 1_000 }
/**
 * Matches the errors with which geth, Erigon, Besu, Nethermind, anvil and Hardhat report a missing
 * block.
 */
const BEHIND =
  /(?:header|block|resource).{0,80}not (?:be )?found|unknown block|out ?of ?range|invalid block tag|future block/i

/** For each list of endpoints, the greatest height at which state has been read. */
const heightsRead = new WeakMap<readonly Endpoint[], number>()
/** The last nonce of each account that two reads have confirmed. */
const noncesRead = new WeakMap<Key, number>()

/**
 * Reads state that is at least as new as all state that was read before, since one URL may lead to
 * nodes at different heights. A node that serves no state by block number is asked for `latest`.
 */
async function readState<Result>(
  network: Network,
  read: (endpoint: Endpoint, block: string) => Promise<Result>,
  readLatest = (endpoint: Endpoint) => read(endpoint, 'latest'),
): Promise<Result> {
  const { endpoints, chain } = network
  const head = await askAnyEndpoint(network, (each) => chain.head(each))
  const height = Math.max(head, heightsRead.get(endpoints) ?? 0)
  heightsRead.set(endpoints, height)
  for (const startMs = performance.now(); ; await sleepBetweenPolls(network, startMs)) {
    const result = await askAnyEndpoint(network, (each) =>
      read(each, encodeQuantity(height)).catch(catchRefusal),
    )
    if (!(result instanceof RpcError)) return result
    if (!BEHIND.test(result.message)) break
    if (performance.now() - startMs < computeStuckTimeoutMs(network)) continue
    // No node has reached that height in time, so the chain was probably rolled back.
    heightsRead.delete(endpoints)
    break
  }
  return askAnyEndpoint(network, readLatest)
}

/** A `catch` handler that returns the refusal of a node or proxy, and rethrows any other error. */
function catchRefusal(error: unknown): RpcError {
  if (['refused', 'denied'].includes(catchRpcError(error).code)) return catchRpcError(error)
  throw error
}

function readEach<Result>(shape: z.ZodType<Result>, method: string, keys: readonly Key[]) {
  return (endpoint: Endpoint, block: string) => {
    const params = keys.map(({ address }) => [address, block])
    return endpoint.readAll(shape, method, params)
  }
}

/**
 * Reads the accounts' nonces, such that all state that is read later includes their transactions.
 * While anvil mines a block, it may answer for the block before with the new state, so a nonce that
 * has risen is confirmed by a second read (verification/findings/anvil-nonce-of-next-block.sh).
 */
export async function readNonces(network: Network, keys: readonly Key[]): Promise<number[]> {
  const read = (some: readonly Key[]) =>
    readState(network, readEach(Count, 'eth_getTransactionCount', some))
  const first = await read(keys)
  const nonces = new Map(keys.map((key, index) => [key, first[index] ?? 0]))
  const risen = keys.filter((key, index) => (first[index] ?? 0) > (noncesRead.get(key) ?? 0))
  const second = risen.length === 0 ? [] : await read(risen)
  for (const [index, key] of risen.entries()) {
    const nonce = Math.min(nonces.get(key) ?? 0, second[index] ?? 0)
    nonces.set(key, nonce)
    noncesRead.set(key, nonce)
  }
  return keys.map((key) => nonces.get(key) ?? 0)
}

/** Reads the nonces that include pooled transactions. The list is empty if the node refuses. */
export async function readPendingNonces(network: Network, keys: readonly Key[]): Promise<number[]> {
  const read = readEach(Count, 'eth_getTransactionCount', keys)
  const nonces = await askAnyEndpoint(network, (each) => read(each, 'pending').catch(catchRefusal))
  return nonces instanceof RpcError ? [] : nonces
}

export function readBalances(network: Network, keys: readonly Key[]): Promise<bigint[]> {
  return readState(network, readEach(Quantity, 'eth_getBalance', keys))
}

/** Whether a contract is deployed at an address. */
export async function hasCode(network: Network, address: Hex): Promise<boolean> {
  const read = (each: Endpoint, block: string) =>
    each.read(z.string(), 'eth_getCode', [address, block])
  return (await readState(network, read)) !== '0x'
}

export function sumAmounts(amounts: readonly bigint[]): bigint {
  return amounts.reduce((sum, amount) => sum + amount, 0n)
}

/** Reads the current gas prices. The tip is zero if the node has no method that suggests one. */
export function readFeeMarket(network: Network): Promise<FeeMarket> {
  return askAnyEndpoint(network, async (endpoint) => {
    const block = await endpoint.read(Block, 'eth_getBlockByNumber', ['latest', false])
    const { gasLimit, baseFeePerGas: baseFee = null } = block
    const tip =
      baseFee === null
        ? null
        : await endpoint
            .read(Quantity.nullish(), 'eth_maxPriorityFeePerGas', [])
            .catch(catchRefusal)
    if (typeof tip === 'bigint') return { gasLimit, baseFee, tip }
    const price = await endpoint.read(Quantity, 'eth_gasPrice', []).catch(catchRefusal)
    const above = price instanceof RpcError ? 0n : price - (baseFee ?? 0n)
    return { gasLimit, baseFee, tip: maxBigInt(0n, above) }
  })
}

/**
 * Asks the node for a gas estimate. Returns the node's error message if the call would fail, and
 * null if the node lacks `eth_estimateGas`.
 */
export function estimateGas(
  network: Network,
  from: Hex,
  { to, data, value = 0n }: Omit<Draft, 'gas' | 'fee'>,
): Promise<bigint | string | null> {
  const call = { from, to, data, value: encodeQuantity(value) }
  return readState<bigint | string | null>(
    network,
    (each, block) => each.read(Quantity, 'eth_estimateGas', [call, block]),
    async (each) => {
      const gas = await each.read(Quantity, 'eth_estimateGas', [call]).catch(catchRefusal)
      if (!(gas instanceof RpcError)) return gas
      return isMethodUnavailable(gas) ? null : gas.message
    },
  )
}

/** Polls until a condition holds; returns false after a timeout. */
export async function waitForCondition(
  network: Network,
  holds: () => Promise<boolean>,
): Promise<boolean> {
  for (const startMs = performance.now(); ; await sleepBetweenPolls(network, startMs)) {
    const isLast = performance.now() - startMs > computeStuckTimeoutMs(network)
    if (await holds()) return true
    if (isLast) return false
  }
}

/** Returns the milliseconds without progress after which a wait for the chain times out. */
export function computeStuckTimeoutMs({ blockMs, isTimed }: Network): number {
  return isTimed ? Math.max(STUCK.ms, STUCK.blocks * blockMs) : STUCK.ms + SLOW_BLOCK_MS
}

/**
 * Sleeps between two polls, for at most a second: for half a block interval or, if that is unknown,
 * for a tenth of the time since `startMs`.
 */
export function sleepBetweenPolls({ blockMs, isTimed }: Network, startMs: number): Promise<void> {
  const ms = isTimed
    ? Math.max(POLL_MS.min, blockMs / 2)
    : Math.max(POLL_MS.ofUntimed, (performance.now() - startMs) / 10)
  return delay(Math.min(POLL_MS.max, ms))
}
