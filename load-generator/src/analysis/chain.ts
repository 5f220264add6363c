import { describeBaseFee, findChainBottleneck, summariseGas } from './chain-limit.ts'
import { addUnsteadiness } from './steady-state.ts'
import type {
  ChainObservation,
  ChainResult,
  EndpointLimit,
  Surplus,
} from '../result/chain-shape.ts'
import type { LoadFigures } from '../result/result.ts'

/** The fraction of a run after which the base fee's trend is tested, even during the warm-up. */
const FEE_FROM_SHARE = 0.2

/** Returns a run's figures with a driver's observations of an EVM or CometBFT chain added. Pure. */
export function addChainObservation(
  result: LoadFigures,
  seen: ChainObservation | undefined,
): LoadFigures {
  if (seen === undefined) return result
  const { setting, blocks, events, findings, compared, openFork, ...counted } = seen
  const { window, steadyState, configuration } = result
  const fromMs = Math.min(window.fromMs, FEE_FROM_SHARE * window.toMs)
  const gas = summariseGas(
    blocks.filter(({ atMs }) => atMs > fromMs && atMs <= window.toMs),
    steadyState.blockIntervalMs,
    Number(setting.senders?.feeCapWei ?? Infinity),
  )
  const agreement = { findings, compared, openFork }
  const chain: ChainResult = { ...setting, ...counted, agreement, gas, money: null }
  const { profile, call, endpoints, finality, testnet } = chain
  const clients = [...new Set(endpoints.map(({ client }) => client))].join(', ')
  const facts = [
    { name: 'Clients', value: clients },
    { name: 'Finality', value: finality },
  ]
  return {
    ...result,
    chain,
    events: [...result.events, ...events],
    steadyState: withFeeTrend(steadyState, chain),
    bottleneck: findChainBottleneck(result, chain),
    configuration: {
      ...configuration,
      shards: testnet?.shards ?? configuration.shards,
      workload: {
        ...configuration.workload,
        profile: testnet ? configuration.workload.profile : profile,
        fee: 0,
        validityHeights: 0,
        settings: { ...call },
      },
      facts: [...(testnet ? [] : facts), ...configuration.facts],
    },
  }
}

/** Marks a run as not steady if its base fee rose, which rate and backlog do not show. */
function withFeeTrend(state: LoadFigures['steadyState'], { gas }: ChainResult): typeof state {
  if (gas === null || (gas.baseFee?.trend ?? 'level') === 'level') return state
  return addUnsteadiness(state, { cause: 'baseFeeRises', reason: describeBaseFee(gas) })
}

/** Merges the observations of two generators or chains. It keeps the blocks of the first. */
export function mergeObservations(
  one: ChainObservation,
  other: ChainObservation,
): ChainObservation {
  const lostByCause = { ...one.lostByCause }
  for (const [cause, lost] of Object.entries(other.lostByCause))
    lostByCause[cause] = (lostByCause[cause] ?? 0) + lost
  const answersMs = [one, other].flatMap(({ answerP90Ms }) => answerP90Ms ?? [])
  return {
    ...other,
    ...one,
    lostByCause,
    limits: mergeLimits(one.limits, other.limits),
    dropped: one.dropped + other.dropped,
    repeated: one.repeated + other.repeated,
    ...(one.surplus && other.surplus && { surplus: mergeSurplus(one.surplus, other.surplus) }),
    reorganisations: Math.max(one.reorganisations, other.reorganisations),
    answerP90Ms: answersMs.length === 0 ? null : Math.max(...answersMs),
    findings: [...new Set([...one.findings, ...other.findings])],
    openFork: one.openFork ?? other.openFork,
  }
}

function mergeSurplus(one: Surplus, other: Surplus): Surplus {
  return { count: one.count + other.count, first: one.first ?? other.first }
}

/**
 * Merges the limits that two generators met. Rejected calls add up, but the pauses overlap, so the
 * longer one counts.
 */
function mergeLimits(one: EndpointLimit[], other: EndpointLimit[]): EndpointLimit[] {
  const byEndpoint = new Map<string, EndpointLimit>()
  for (const limit of [...one, ...other]) {
    const { sends = 0, reads = 0, waitedMs = 0 } = byEndpoint.get(limit.endpoint) ?? {}
    const sums = { sends: sends + limit.sends, reads: reads + limit.reads }
    byEndpoint.set(limit.endpoint, {
      ...limit,
      ...sums,
      waitedMs: Math.max(waitedMs, limit.waitedMs),
    })
  }
  return [...byEndpoint.values()]
}
