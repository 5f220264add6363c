import { must } from '@shardnet/protocol/primitives'
import type { Chain } from '../drivers/chain/chain.ts'
import { Endpoint } from '../drivers/chain/endpoint.ts'
import {
  type ChainEndpoints,
  type BlockTiming,
  findFinalityTag,
  identifyEndpoints,
  runInterruptibly,
  type Network,
  buildChainNetwork,
  chooseQuorum,
  deriveBlockTiming,
  measureBlockTiming,
  waitUntilSynced,
} from '../drivers/chain/network.ts'
import { formatMs } from '../result/number-text.ts'
import {
  ChainInputError,
  type ChainInputs,
  type ChainSpec,
  findMoneyProblems,
  formatEndpointUrl,
  parseEndpointUrl,
  parseHttpHeader,
} from '../workload/profiles/chain-spec.ts'
import { type Share, WHOLE } from '../workload/share.ts'

/** A running chain to load, with a callback for progress messages. */
export interface ChainTarget {
  readonly spec: ChainSpec
  readonly inputs: ChainInputs
  readonly signal: AbortSignal
  /** Set for `--refund`, which returns the money of earlier loads and needs no spending limit. */
  readonly isRefund?: true
  /** Receives a message for each step, for the plan's cost and for warnings. None has a secret. */
  readonly say: (text: string) => void
}

/**
 * Checks the endpoints, times their blocks, and closes the connections after `work`.
 * @throws {ChainInputError} for another chain than is described, or for one with real money that
 * the settings do not guard; {LoadError} without an answer.
 */
export async function withConnectedChain<Result>(
  { spec, inputs, signal, say, isRefund }: ChainTarget,
  chain: Chain,
  work: (network: Network) => Promise<Result>,
  share: Share = WHOLE,
): Promise<Result> {
  const access = openChainEndpoints({ spec, inputs }, chain, say)
  const { endpoints, tag } = access
  try {
    const hasFunder = inputs.funder !== undefined
    const network = await runInterruptibly(access, signal, async () => {
      const identities = await identifyEndpoints(access, spec, say, inputs.isOneNetwork)
      const problems = inputs.isOneNetwork ? [] : findMoneyProblems(spec, identities, !isRefund)
      if (problems.length > 0) throw new ChainInputError(problems)
      await waitUntilSynced(access, say)
      await chain.checkNodes?.(endpoints)
      say(
        tag === 'latest'
          ? 'Timing the blocks of the chain.'
          : `Waiting for the ${tag} block to advance.`,
      )
      const rehearsedMs =
        spec.profile === 'none' ? undefined : await chain.rehearse?.(endpoints, share, signal)
      const seen = await measureBlockTiming(access, hasFunder || rehearsedMs !== undefined, signal)
      const timing =
        seen.isTimed || rehearsedMs === undefined ? seen : deriveBlockTiming(rehearsedMs)
      const finalityTag = await findFinalityTag(access)
      return buildChainNetwork({ ...access, identities, finalityTag, ...timing }, spec)
    })
    if (network.isTimed || !hasFunder) say(describeBlockTiming(network))
    return await work(network)
  } finally {
    for (const endpoint of endpoints) endpoint.close()
  }
}

/** Opens the endpoints of a chain. The caller closes them. */
export function openChainEndpoints(
  { spec, inputs }: Pick<ChainTarget, 'spec' | 'inputs'>,
  chain: Chain,
  say: ChainTarget['say'],
): ChainEndpoints {
  const headers = Object.fromEntries(
    (inputs.headers ?? []).map((text) => must(parseHttpHeader(text), 'headers were checked')),
  )
  const endpoints = inputs.endpoints.map((text, index) => {
    const url = must(parseEndpointUrl(text), 'URLs were checked')
    const shown = formatEndpointUrl(url)
    // Hosts of one domain are told apart by their positions.
    const name = inputs.names?.[index] ?? (shown === url.origin ? shown : `${shown} (${index + 1})`)
    return new Endpoint(url, chain.callsMax, { name, headers, say })
  })
  const { finality: tag = 'latest', confirmations = 0 } = spec
  return { chain, endpoints, quorum: chooseQuorum(endpoints, spec), tag, confirmations }
}

/** Describes a chain's block interval, or that it makes blocks on demand, in one sentence. */
export function describeBlockTiming(chain: BlockTiming & Pick<Network, 'chainId'>): string {
  const { chainId, blockMs, isTimed, isIdle } = chain
  if (!isTimed) return `Chain ${chainId} makes its blocks on demand, or more than 15 s apart.`
  return `Chain ${chainId} makes a block ${isIdle ? 'on demand, in' : 'every'} ${formatMs(blockMs)}.`
}
