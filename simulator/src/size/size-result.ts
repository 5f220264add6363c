import { hash } from 'node:crypto'
import { type Resource, RESOURCES } from './meter.ts'
import type { ShardOutcome } from './shard-run.ts'
import { ACCOUNTS_PER_SHARD, BALANCE } from './size-genesis.ts'
import type { SizePlan } from './size-plan.ts'
import { BUCKET_GROWTH, type Counts, SLICE_MS } from './tally.ts'
import { sumOf, trendOf } from './trend.ts'

/** As in docs/measuring.md: the backlog may change by this share of what is offered. */
const BACKLOG_SHARE_MAX = 0.02
/** A backlog that rises late has no certain trend: it may end so much higher, and by a block. */
const BACKLOG_RISE_MAX = 0.05
const WINDOW_MS_MIN = 5_000
const WINDOW_BLOCKS_MIN = 10
/** A resource is full from this share of the time on; blocks, when this share of them is. */
const FULL = 0.85
const FULL_BLOCKS = 0.5

/** `waiting`: nothing is full, and transfers wait for views, quotas or pauses of relays. */
export type Limit = Resource | 'offeredRate' | 'blockCapacity' | 'outboxWindow' | 'waiting'

/** What the run took of this machine: the one part of a result that the plan does not decide. */
interface Effort {
  readonly workers: number
  readonly simulatedSeconds: number
  readonly wallSeconds: number
  readonly processorSeconds: number
  readonly megabytes: number
  readonly estimatedMegabytes: number
}

/** What `--json` writes; docs/size-runs.md explains it. The window is the load without warm-up. */
export interface SizeResult {
  readonly kind: 'SimulatedSizeRun'
  readonly version: 1
  readonly plan: SizePlan
  readonly committedPerSecond: number
  /** Null when that share of the window's transfers had no fate at the end. */
  readonly p50Ms: number | null
  readonly p99Ms: number | null
  readonly steadiness: 'steady' | 'notSteady' | 'tooShort'
  readonly backlogGrowthPerSecond: number
  readonly limit: Limit
  /** Not a throughput. */
  readonly style2018PerSecond: number
  /** Of the whole run. */
  readonly counts: Record<'sent' | 'committed' | 'failed' | 'unfinished', number>
  /** Shares of the window, in the shard where each is highest. */
  readonly busy: Record<Resource | 'blockCapacity', number>
  readonly validator: Record<'coresMean' | 'coresMax' | 'uplinkMbitMean' | 'uplinkMbitMax', number>
  readonly blocksPerSecondAndShard: number
  /** These four are of the whole run. */
  readonly steps: number
  readonly skippedViews: number
  readonly frames: Record<string, number>
  readonly refusals: Record<string, number>
  /** Promises that did not hold. */
  readonly broken: readonly string[]
  readonly trace: string
  readonly effort: Effort
}

/** Adds up the shards, which are given in order. */
export function resultOf(
  plan: SizePlan,
  shards: readonly ShardOutcome[],
  run: Pick<SizeResult, 'effort' | 'broken'>,
): SizeResult {
  const sum = (of: (shard: ShardOutcome) => number) => sumOf(shards.map(of))
  const max = (of: (shard: ShardOutcome) => number) => Math.max(...shards.map(of))
  const windowSeconds = (plan.loadMs - plan.warmUpMs) / 1_000
  const all = shards.map((shard) => shard.counts)
  const counts = countsOf(all)
  const flow = flowOf(plan, all)
  const busy = {
    ...Object.fromEntries(RESOURCES.map((name) => [name, max(({ usage }) => usage.busy[name])])),
    blockCapacity: max(({ usage }) => usage.fullBlocks / Math.max(1, usage.blocks)),
  } as SizeResult['busy']
  return {
    kind: 'SimulatedSizeRun',
    version: 1,
    plan,
    ...flow,
    limit: limitOf(busy, flow.steadiness === 'steady', counts.failed > 0),
    style2018PerSecond: sumOf(all.map((c) => c.blockRates / Math.max(1, c.blocksWithEntries))),
    counts,
    busy,
    validator: {
      coresMean: sum(({ usage }) => usage.coresMean) / plan.shards,
      coresMax: max(({ usage }) => usage.coresMax),
      uplinkMbitMean: sum(({ usage }) => usage.uplinkMbitMean) / plan.shards,
      uplinkMbitMax: max(({ usage }) => usage.uplinkMbitMax),
    },
    blocksPerSecondAndShard: sum(({ usage }) => usage.blocks) / plan.shards / windowSeconds,
    steps: sum(({ activity }) => activity.steps),
    skippedViews: sum(({ activity }) => activity.skippedViews),
    frames: merged(shards.map(({ activity }) => activity.frames)),
    refusals: merged(shards.map(({ activity }) => activity.refusals)),
    broken: [...run.broken, ...moneyProblemsOf(shards, counts)],
    trace: hash('sha256', shards.map(({ trace }) => trace).join(), 'hex').slice(0, 16),
    effort: run.effort,
  }
}

function countsOf(all: readonly Counts[]): SizeResult['counts'] {
  const sent = sumOf(all.map((counts) => counts.sent))
  const committed = sumOf(all.map((counts) => counts.committed))
  const failed = sumOf(all.map((counts) => counts.failed))
  return { sent, committed, failed, unfinished: sent - committed - failed }
}

/** Rate, latency and steadiness of the window. */
function flowOf(plan: SizePlan, all: readonly Counts[]) {
  const windowMs = plan.loadMs - plan.warmUpMs
  const inWindow = (of: (counts: Counts) => Float64Array) =>
    added(all.map(of)).slice(plan.warmUpMs / SLICE_MS)
  const sent = inWindow((counts) => counts.sentSeries)
  const committed = inWindow((counts) => counts.committedSeries)
  const failed = inWindow((counts) => counts.failedSeries)
  let open = 0
  const backlog = sent.map((count, i) => (open += count - (committed[i] ?? 0) - (failed[i] ?? 0)))
  const { slope, isCertain } = trendOf(backlog)
  const backlogGrowthPerSecond = (slope * 1_000) / SLICE_MS
  const isShort =
    windowMs < Math.max(WINDOW_MS_MIN, WINDOW_BLOCKS_MIN * plan.timing.blockIntervalMs)
  const riseMaxMs = BACKLOG_RISE_MAX * windowMs + plan.timing.blockIntervalMs
  const isFlat =
    open <= (plan.rate * riseMaxMs) / 1_000 &&
    (!isCertain || Math.abs(backlogGrowthPerSecond) <= BACKLOG_SHARE_MAX * plan.rate)
  const latencies = added(all.map((counts) => counts.latencies))
  // A transfer without a fate is slower than all others: leaving it out would flatter overload.
  const measured = sumOf(sent) - sumOf(all.map((counts) => counts.failedOfWindow))
  return {
    committedPerSecond: (sumOf(committed) * 1_000) / windowMs,
    p50Ms: latencyAtRank(latencies, 0.5 * measured),
    p99Ms: latencyAtRank(latencies, 0.99 * measured),
    steadiness: isShort ? 'tooShort' : isFlat ? 'steady' : 'notSteady',
    backlogGrowthPerSecond,
  } as const
}

/** A full processor comes before the threads that suffer from it. */
function limitOf(busy: SizeResult['busy'], isSteady: boolean, hasFailed: boolean): Limit {
  if (isSteady && !hasFailed) return 'offeredRate'
  if (busy.processor >= FULL) return 'processor'
  const [fullest = 'thread'] = RESOURCES.toSorted((a, b) => busy[b] - busy[a])
  if (busy[fullest] >= FULL) return fullest
  if (busy.blockCapacity >= FULL_BLOCKS) return 'blockCapacity'
  // These clients' transfers can fail in no other way.
  return hasFailed ? 'outboxWindow' : 'waiting'
}

/** Balances and money in flight are the supply, and nothing arrives that was not sent. */
function moneyProblemsOf(shards: readonly ShardOutcome[], counts: SizeResult['counts']): string[] {
  const problems = counts.unfinished < 0 ? ['more transfers ended than were sent'] : []
  let money = 0n
  for (const { shard, balances, totalOut } of shards) {
    money += balances
    for (const [to, out] of totalOut.entries()) {
      const inFlight = out - (shards[to]?.totalIn[shard] ?? 0n)
      money += inFlight
      if (inFlight < 0n || (inFlight > 0n && counts.unfinished === 0))
        problems.push(`${inFlight} are in flight from shard ${shard} to shard ${to}`)
    }
  }
  const supply = BigInt(shards.length * ACCOUNTS_PER_SHARD * BALANCE)
  return money === supply ? problems : [...problems, `the supply is ${money}, not ${supply}`]
}

function latencyAtRank(buckets: readonly number[], rank: number): number | null {
  let seen = 0
  const bucket = buckets.findIndex((count) => (seen += count) >= rank && seen > 0)
  return bucket < 0 ? null : Math.round(BUCKET_GROWTH ** bucket)
}

function added(all: readonly Float64Array[]): number[] {
  return Array.from(all[0] ?? [], (_, i) => sumOf(all.map((series) => series[i] ?? 0)))
}

function merged(all: readonly Partial<Record<string, number>>[]): Record<string, number> {
  const names = [...new Set(all.flatMap((counts) => Object.keys(counts)))].sort()
  return Object.fromEntries(names.map((name) => [name, sumOf(all.map((of) => of[name] ?? 0))]))
}
