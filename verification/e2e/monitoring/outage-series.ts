import { buildAlerts, exporters, buildRecordingGroups } from '@shardnet/dashboards'
import type { MetricDefinition } from '@shardnet/node/metrics'
import { stateCatalogue } from '@shardnet/operator/metrics'
import { renderStateMetrics, type TestnetFacts } from '@shardnet/operator/state-metrics'
import { STEP_SECONDS } from './promtool-tests.ts'
import { tiles } from './tiles.ts'

/** When the outage begins. Until then a testnet of 2 × 4 is healthy, and under load. */
export const OUTAGE_SECONDS = 300
/** When it is looked at: the ranges of rates have run out, and alerts have waited. */
export const LOOK_SECONDS = OUTAGE_SECONDS + 165
/** Of the one Cluster. */
const PRICE_PER_HOUR = 36

/**
 * `gone`: no target any more. `silent`: a target that does not answer. `frozen`: it stands still.
 */
export type Loss = 'gone' | 'silent' | 'frozen' | null

/** What happens to each source of series. */
export interface Outage {
  readonly validator?: (shard: number, seat: number) => Loss
  readonly operator?: Loss
  readonly load?: Loss
  /** What the hub says from then on, if it differs; null: the Testnet is deleted. */
  readonly testnet?: Partial<TestnetFacts> | null
  /** Whether Prometheus has never seen it otherwise. */
  readonly isFromStart?: boolean
  /** Whether every duration is beyond the last bucket of its histogram. */
  readonly isSlow?: boolean
  /** Whether the hub goes on finding all validators ready. */
  readonly isUnnoticed?: boolean
}

/** The series of one scrape, without the target's labels. */
type Scrape = (second: number) => readonly (readonly [series: string, value: number])[]

export const SHARDS = [0, 1]
export const SEATS = [0, 1, 2, 3]
const seconds = Array.from({ length: LOOK_SECONDS / STEP_SECONDS + 1 }, (_, i) => i * STEP_SECONDS)

/** Series that neither a rule, an alert nor a tile reads would only slow promtool down. */
const read = JSON.stringify([buildRecordingGroups(), buildAlerts(), tiles])

/** These come from `hubScrape`. */
const stateNames = new Set<string>(Object.values(stateCatalogue).map(({ name }) => name))

/** Metrics for which 0 is no healthy value. */
const HEALTHY: Readonly<Record<string, (second: number) => number>> = {
  shardnet_consensus_committed_height: (second) => 100 + second,
  shardnet_consensus_view: (second) => 100 + second,
  shardnet_consensus_voting: () => 1,
  shardnet_process_start_time_seconds: () => 1,
  shardnet_log_budget_bytes: () => 1_000,
  shardnet_ledger_supply_amount: () => 600,
  shardnet_ledger_compared_height: () => 256,
  shardnet_ledger_results_total: (second) => 10 * second,
  shardnet_rpcnode_chain_served: () => 1,
  shardnet_rpcnode_resharding_pause_seconds: () => 2,
  shardnet_load_running: () => 1,
  shardnet_batches_waiting: () => 1,
  shardnet_operator_is_leader: () => 1,
}

/** Every metric of a program's catalogue, under the first value of each label. */
function catalogueOf(job: string, { isSlow = false }: Outage): Scrape {
  const metrics = exporters.find((each) => each.job === job)?.metrics ?? []
  const own = metrics.filter(({ name }) => read.includes(name) && !stateNames.has(name))
  return (second) => own.flatMap((metric) => samplesOf(metric, second, isSlow))
}

function samplesOf(metric: MetricDefinition, second: number, isSlow: boolean): ReturnType<Scrape> {
  const labels = Object.entries(metric.labels ?? {}).map(
    ([label, [value]]) => `${label}="${value}"`,
  )
  const named = (suffix: string, ...more: string[]): string =>
    `${metric.name}${suffix}{${[...labels, ...more].join(',')}}`
  if (metric.kind !== 'histogram') return [[named(''), HEALTHY[metric.name]?.(second) ?? 0]]
  const bounds = [metric.buckets[0], metric.buckets.at(-1), '+Inf']
  return bounds.map((bound) => [
    named('_bucket', `le="${bound}"`),
    isSlow && bound !== '+Inf' ? 0 : second,
  ])
}

/** What the operator's own code exports of the testnet. */
async function hubScrape(outage: Outage, isOut: boolean): Promise<ReturnType<Scrape>> {
  const isReady = (shard: number, seat: number): boolean =>
    !isOut || outage.isUnnoticed === true || (outage.validator?.(shard, seat) ?? null) === null
  const shards = SHARDS.map((shard) => {
    const ready = SEATS.filter((seat) => isReady(shard, seat)).length
    return { generation: 1, shard, desired: SEATS.length, ready, conditions: [] }
  })
  const both = { namespace: 'lab', createdMs: 0, pricePerHour: PRICE_PER_HOUR }
  const testnet: TestnetFacts = {
    ...both,
    name: 'demo',
    phase: 'started',
    conditions: [],
    shards,
    verdict: 'Passed',
  }
  const later = outage.testnet === null ? [] : [{ ...testnet, ...outage.testnet }]
  const clusters = [{ ...both, name: 'west' }]
  const text = await renderStateMetrics({ testnets: isOut ? later : [testnet], clusters })
  return [...text.matchAll(/^(\w+)(\{.*\})? (\S+)$/gm)].map(([, name, labels = '{}', value]) => [
    `${name}${labels}`,
    Number(value),
  ])
}

/** All series that Prometheus stores before and during an outage, in promtool's notation. */
export async function outageSeries(outage: Outage): Promise<Readonly<Record<string, string>>> {
  const from = outage.isFromStart === true ? 0 : OUTAGE_SECONDS
  const before = await hubScrape(outage, false)
  const after = await hubScrape(outage, true)
  const stored = new Map<string, Map<number, number>>()
  const target = (job: string, labels: string, loss: Loss = null, more: Scrape = () => []) => {
    const own = catalogueOf(job, outage)
    for (const second of seconds) {
      const now = second >= from ? loss : null
      if (now === 'gone') continue
      const at = now === 'frozen' ? from : second
      const samples = now === 'silent' ? [] : [...own(at), ...more(at)]
      for (const [series, value] of [['up{}', Number(now !== 'silent')] as const, ...samples]) {
        const name = series.replace('{', `{job="${job}",cluster="hub",${labels},`)
        stored.set(name, (stored.get(name) ?? new Map()).set(second, value))
      }
    }
  }
  const demo = 'namespace="lab",testnet="demo",generation="1"'
  for (const shard of SHARDS)
    for (const seat of SEATS) {
      const labels = `${demo},shard="${shard}",instance="${shard}-${seat}"`
      target('shardnet-validator', labels, outage.validator?.(shard, seat))
    }
  target('shardnet-rpc-node', 'namespace="lab",testnet="demo",instance="rpc"')
  target('shardnet-load', `${demo},instance="load"`, outage.load)
  const hub: Scrape = (second) => (second >= from ? after : before)
  target('shardnet-operator', 'instance="operator"', outage.operator, hub)
  return Object.fromEntries([...stored].map(([name, values]) => [name, notationOf(values)]))
}

function notationOf(values: ReadonlyMap<number, number>): string {
  const ended = (second: number): string => (values.has(second - STEP_SECONDS) ? 'stale' : '_')
  return seconds.map((second) => values.get(second) ?? ended(second)).join(' ')
}
