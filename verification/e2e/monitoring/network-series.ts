import { STEP_SECONDS } from './promtool-tests.ts'

/** Of every scenario. */
export const LENGTH_SECONDS = 1_500
/** Of the testnet, in every generation. */
export const SUPPLY = 1_200
export const TRANSACTIONS_PER_SECOND = 120
const BLOCKS_PER_SECOND = 10
/** The validators of a committee are scraped at different moments. */
const SCRAPE_AGES_SECONDS = [0, 5, 10, 14]

/** From this second up to that one. */
export type Period = readonly [from: number, until: number]

/** One generation as its validators' metrics show it. Times are seconds of the scenario. */
export interface Network {
  readonly generation: number
  readonly shards: number
  /** While the validators of a shard are targets of Prometheus. */
  readonly known: (shard: number) => Period
  /** While they answer. */
  readonly answers: (shard: number) => Period
  /** Before it, a shard is in standby. */
  readonly firstBlock: (shard: number) => number
  /** When its shards begin to report their supply. */
  readonly supplyFrom: (shard: number) => number
  /** A shard that answers and commits nothing. */
  readonly standstill?: { readonly shard: number; readonly period: Period }
  /** The attempt and the round of a shard's drain. */
  readonly drain?: (shard: number, second: number) => readonly [attempt: number, round: number]
}

const isIn = ([from, until]: Period, second: number): boolean => from <= second && second < until

/** The series of all validators of the networks and of their hub, in promtool's notation. */
export function seriesOf(...networks: readonly Network[]): Readonly<Record<string, string>> {
  return Object.fromEntries([
    ...networks.flatMap((network) =>
      Array.from({ length: network.shards }, (_, shard) => shardSeries(network, shard)).flat(),
    ),
    ...hubSeries(networks),
  ])
}

/** The hub names a generation as serving some time after each of its shards has a block. */
function hubSeries(networks: readonly Network[]): readonly (readonly [string, string])[] {
  const hub = 'job="shardnet-operator", instance="hub"'
  const shardsOf = ({ shards }: Network) => Array.from({ length: shards }, (_, shard) => shard)
  const serving = (second: number): Network | undefined =>
    networks.findLast(
      (each, index) =>
        index === 0 || second >= 20 + Math.max(...shardsOf(each).map(each.firstBlock)),
    )
  const always = (value: number): string => `${value}x${LENGTH_SECONDS / STEP_SECONDS}`
  return [
    [`shardnet_testnets{${hub}}`, always(1)],
    [`shardnet_testnet_phase{${hub}, testnet="demo"}`, always(1)],
    ['up{job="shardnet-rpc-node", instance="rpc", testnet="demo"}', always(1)],
    ...networks.flatMap((network) =>
      shardsOf(network).map((shard) => {
        const labels = `${hub}, testnet="demo", generation="${network.generation}", shard="${shard}"`
        const values = scraped(
          0,
          (second) => serving(second) === network,
          () => SCRAPE_AGES_SECONDS.length,
        )
        return [`shardnet_shard_desired_validators{${labels}}`, values] as const
      }),
    ),
  ]
}

function shardSeries(network: Network, shard: number): readonly (readonly [string, string])[] {
  const known = (second: number): boolean => isIn(network.known(shard), second)
  const answers = (second: number): boolean => known(second) && isIn(network.answers(shard), second)
  const metrics = Object.entries(metricsOf(network, shard))
  return SCRAPE_AGES_SECONDS.flatMap((age, seat) => {
    // As on a laptop, the generations' validators have the same names.
    const labels = `testnet="demo", job="shardnet-validator", generation="${network.generation}", shard="${shard}", instance="${shard}/${seat}"`
    const named = (name: string): string =>
      name.includes('{') ? name.replace('{', `{${labels}, `) : `${name}{${labels}}`
    return [
      [named('up'), scraped(age, known, (second) => Number(answers(second)))] as const,
      ...metrics.map(([name, valueAt]) => [named(name), scraped(age, answers, valueAt)] as const),
    ]
  })
}

type Metric = (second: number) => number

function scraped(age: number, isThere: (second: number) => boolean, valueAt: Metric): string {
  return Array.from({ length: LENGTH_SECONDS / STEP_SECONDS + 1 }, (_, step) => {
    const second = Math.max(0, step * STEP_SECONDS - age)
    if (isThere(second)) return valueAt(second)
    return isThere(second - STEP_SECONDS) ? 'stale' : '_'
  }).join(' ')
}

/** A counter that grows by `perSecond` in every second for which `holds`. */
function counter(perSecond: number, holds: (second: number) => boolean): Metric {
  let total = 0
  const totals = Array.from({ length: LENGTH_SECONDS + 1 }, (_, second) => {
    return (total += holds(second) ? perSecond : 0)
  })
  return (second) => totals[second] ?? total
}

function metricsOf(network: Network, shard: number): Readonly<Record<string, Metric>> {
  const { generation, shards, standstill, drain = () => [0, 0] } = network
  const first = network.firstBlock(shard)
  // Until then, messages to some shard wait.
  const last = Math.max(...Array.from({ length: shards }, (_, each) => network.firstBlock(each)))
  const [start, end] = network.answers(shard)
  const hasState = (second: number): boolean => second >= first
  const commits = (second: number): boolean =>
    hasState(second) && !(standstill?.shard === shard && isIn(standstill.period, second))
  const isStopped = (second: number): boolean => drain(shard, second)[1] > 0
  const stops = (second: number): boolean => isStopped(second) && !isStopped(second - 3)
  const isNew = (second: number): boolean => first > 0 && isIn([first, first + 5], second)
  const withState = (value: number) => (second: number) => (hasState(second) ? value : 0)
  const reported = (value: number) => (second: number) =>
    second >= network.supplyFrom(shard) ? value : 0
  const rate = TRANSACTIONS_PER_SECOND / shards
  const height = counter(BLOCKS_PER_SECOND, commits)
  return {
    shardnet_process_start_time_seconds: () => start + 1,
    shardnet_standby: (second) => Number(!hasState(second)),
    shardnet_drain_attempt: (second) => drain(shard, second)[0],
    shardnet_drain_round: (second) => drain(shard, second)[1],
    shardnet_consensus_committed_height: height,
    shardnet_consensus_view: height,
    shardnet_consensus_voting: withState(1),
    'shardnet_consensus_skips_total{proposer="other"}': counter(1, isNew),
    'shardnet_ledger_results_total{result="OK"}': counter(rate, (second) => {
      return commits(second) && !isStopped(second)
    }),
    'shardnet_ledger_results_total{result="STOPPED"}': counter(rate, stops),
    'shardnet_ledger_decisions_total{decision="TIMED_OUT"}': counter(50, stops),
    'shardnet_rpc_refused_transactions_total{code="RESHARDING"}': counter(rate, isStopped),
    // What waited during the pause arrives at once; and peers vanish one after the other.
    shardnet_rpc_busy_transactions_total: counter(500, isNew),
    'shardnet_network_dropped_frames_total{purpose="data", reason="queueFull"}': counter(
      5,
      (second) => second >= end - 20,
    ),
    shardnet_ledger_supply_amount: reported(SUPPLY / shards),
    shardnet_ledger_compared_height: reported(256),
    shardnet_ledger_compared_fingerprint: reported(100 * generation + shard),
    shardnet_crossshard_outbox_lag_seconds: (second) =>
      second < last ? Math.max(0, second - first) : 1,
    shardnet_log_used_bytes: withState(100),
    shardnet_log_budget_bytes: withState(1_000),
  }
}
