import { baseFeeText, chainLimitOf, gasOf } from '../analysis/chain-limit.ts'
import type { ChainObservation, ChainResult } from './chain-shape.ts'
import type { LoadResult } from './result.ts'

/** The fraction of a run after which the base fee's trend is tested, even during the warm-up. */
const FEE_FROM_SHARE = 0.2

/** Adds what a driver saw of a chain that is not shardnet's. The verdict has to follow. Pure. */
export function withChain(result: LoadResult, seen: ChainObservation | undefined): LoadResult {
  if (seen === undefined) return result
  const { setting, blocks, marks, findings, compared, openFork, ...counted } = seen
  const { window, steadyState, configuration } = result
  const fromMs = Math.min(window.fromMs, FEE_FROM_SHARE * window.toMs)
  const gas = gasOf(
    blocks.filter(({ atMs }) => atMs > fromMs && atMs <= window.toMs),
    steadyState.blockIntervalMs,
    Number(setting.senders?.feeCapWei ?? Infinity),
  )
  const agreement = { findings, compared, openFork }
  const chain: ChainResult = { ...setting, ...counted, agreement, gas, money: null }
  const { profile, call, endpoints, finality } = setting
  const clients = [...new Set(endpoints.map(({ client }) => client))].join(', ')
  const facts = [
    { name: 'Clients', value: clients },
    { name: 'Finality', value: finality },
  ]
  return {
    ...result,
    chain,
    marks: [...result.marks, ...marks],
    steadyState: withFeeTrend(steadyState, chain),
    bottleneck: chainLimitOf(result, chain),
    configuration: {
      ...configuration,
      workload: {
        ...configuration.workload,
        profile,
        fee: 0,
        validityHeights: 0,
        settings: { ...call },
      },
      facts: [...facts, ...configuration.facts],
    },
  }
}

/** Marks a run as not steady if its base fee rose, which rate and backlog do not show. */
function withFeeTrend(state: LoadResult['steadyState'], { gas }: ChainResult): typeof state {
  if (gas === null || (gas.baseFee?.trend ?? 'level') === 'level') return state
  const { causes, reasons } = state.kind === 'notSteady' ? state : { causes: [], reasons: [] }
  return {
    ...state,
    kind: 'notSteady',
    causes: ['baseFeeRises', ...causes],
    reasons: [baseFeeText(gas), ...reasons],
  }
}
