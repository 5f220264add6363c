/**
 * Some benchmarks compare shardnet with other chains, and reuse the driver of `load --chain` for
 * that. They need a closed loop, which keeps a fixed number of transactions in flight, and that
 * command has none. This file connects the engine's closed loop to CometBFT's kvstore, and
 * `erc20-load.ts` sends token transfers to one EVM chain, in a closed loop or at a fixed rate.
 * `verification/bench` calls both through `index.ts`.
 */
import { type ChainTarget, withConnectedChain } from '../src/runs/connect.ts'
import { createSessionDriver, buildEngineOptions } from '../src/runs/session.ts'
import type { Chain } from '../src/drivers/chain/chain.ts'
import {
  cometbftChain,
  readBlockTransactions,
  createKvstoreSource,
} from '../src/drivers/cometbft/cometbft-chain.ts'
import { type ClosedLoopOptions, runClosedLoop } from '../src/engine/run.ts'
import type { LoadFigures } from '../src/result/result.ts'

/** Calls per JSON-RPC batch: enough to make HTTP cheap. The nodes must allow that many. */
const CALLS_MAX = 250
const POLL_MS = 50

/** Returns the EVM address of a private key that is given in hexadecimal. */
export async function evmAddressOf(key: string): Promise<string> {
  const { Key, parsePrivateKey } = await import('../src/drivers/evm/signing.ts')
  return new Key(parsePrivateKey(key), 1).address
}

/** Prepares token transfers on the EVM chain at this URL; see `Erc20Load.prepare`. */
export async function loadErc20(url: string, signal: AbortSignal) {
  return (await import('./erc20-load.ts')).Erc20Load.prepare(url, signal)
}

/**
 * Runs a closed loop on CometBFT's kvstore with transactions of `bytes` bytes, through the driver
 * of `--chain cometbft`. It reads no results: kvstore has no failures, and encoding its events
 * would take CPU time from the nodes.
 * @throws LoadError when a node does not answer.
 */
export function saturateCometbft(
  endpoints: readonly string[],
  bytes: number,
  loop: Omit<ClosedLoopOptions, 'network' | 'targets' | 'workload' | 'transactions'>,
): Promise<LoadFigures> {
  const load = { spec: { kind: 'cometbft' }, seed: 1 } as const
  const target: ChainTarget = { ...load, inputs: { endpoints }, signal: loop.signal, say() {} }
  const outcomes: Chain['outcomes'] = (endpoint, headers) =>
    Promise.all(headers.map((each) => readBlockTransactions(endpoint, each)))
  const chain = { ...cometbftChain, callsMax: CALLS_MAX, outcomes, async checkNodes() {} }
  return withConnectedChain(target, chain, (found) => {
    const network = { ...found, pollMs: POLL_MS }
    const session = { network, source: createKvstoreSource(bytes), senders: null }
    const endless = { transactions: 0, signsMore: true }
    return runClosedLoop(createSessionDriver(load, session), {
      ...loop,
      ...endless,
      ...buildEngineOptions(load, session),
    })
  })
}
