import { hash } from 'node:crypto'
import type { TestnetEvent } from '@shardnet/load-generator'
import {
  assembleFigures,
  judgeRun,
  type LoadFigures,
  type LoadResult,
  type RunRequest,
  type TallyRecord,
} from '@shardnet/load-generator/counting'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { buildFaultTimeline, type InjectedFault } from './faults.ts'
import type { GroupOutcome } from './shard-group.ts'
import type { ShardOutcome } from './shard-run.ts'
import { ACCOUNTS_PER_SHARD, BALANCE } from './genesis.ts'
import { findModelBottleneck, type Busy, computePeakUtilisation } from './bottleneck.ts'
import {
  type LargeScalePlan,
  findSimulatedReceiverShard,
  computeExtrapolationFactor,
} from './plan.ts'
import {
  countOpenTransfersAndMoves,
  createTally,
  countOpenTransfers,
  addPayerShardLatencies,
} from './tally.ts'

/**
 * The real time and memory that the run used: the only part of a result that the plan does not
 * decide.
 */
interface Effort {
  readonly workers: number
  readonly wallSeconds: number
  readonly processorSeconds: number
  readonly megabytes: number
}

/**
 * The facts about a finished run that the main thread records: its duration, violations, faults and
 * effort.
 */
export interface RunEnd {
  readonly startedAt: Date
  /** The simulated duration, including the wait for the last transfers. */
  readonly elapsedMs: number
  /** Invariants that were violated. */
  readonly violations: readonly string[]
  readonly hits: readonly InjectedFault[]
  readonly effort: Effort
}

/** A simulation's load result, with the resource use that it saw in the fully simulated shards. */
export interface LargeScaleResult {
  readonly plan: LargeScalePlan
  /**
   * The measured figures from which a simulation's load result was judged. A search and `simulate`
   * build their results from them.
   */
  readonly figures: LoadFigures
  readonly events: readonly TestnetEvent[]
  readonly load: LoadResult
  readonly busy: Busy
  /** The cores and uplink bandwidth that a validator used during the load, without its warm-up. */
  readonly validator: Record<'coresMean' | 'coresMax' | 'uplinkMbitMean' | 'uplinkMbitMax', number>
  readonly blocksPerSecondAndShard: number
  /**
   * The number of inputs that all replicas processed. Like the counts of skipped views, frames and
   * refusals, it covers the whole run.
   */
  readonly steps: number
  readonly skippedViews: number
  readonly frames: Record<string, number>
  readonly refusals: Record<string, number>
  readonly trace: string
  readonly effort: Effort
}

const NOT_MODELLED =
  'The validators of a shard share one ledger here, so only a real run can show that they agree.'

/** Adds up the counts of all threads, and judges them like those of a real load. */
export function buildLargeScaleResult(
  plan: LargeScalePlan,
  groups: readonly GroupOutcome[],
  end: RunEnd,
): LargeScaleResult {
  const shards = groups.flatMap((group) => group.shards).sort((a, b) => a.shard - b.shard)
  const sum = (of: (shard: ShardOutcome) => number) => shards.reduce((all, at) => all + of(at), 0)
  const max = (of: (shard: ShardOutcome) => number) => Math.max(...shards.map(of))
  const tally = mergeTallies(
    plan,
    groups.map((group) => group.tally),
    shards,
    end.elapsedMs,
  )
  const findings = [
    ...end.violations,
    ...findMoneyProblems(plan, shards, countOpenTransfersAndMoves(tally)),
  ]
  tally.lost = Math.max(0, tally.lost)
  const counted = assembleFigures(
    buildRunRequest(plan, must(groups[0], 'a run has a thread').networkId),
    tally,
    {
      ...end,
      stoppedMs: plan.loadMs,
      interrupted: false,
      heightsFirst: shards.map(() => 0),
      heightsLast: shards.map(({ blocks }) => blocks.length),
      connectionsLost: 0,
      contradictions: 0,
      clockJumps: [],
    },
    { readings: [], cores: null, substitutions: 0 },
  )
  const busy = computePeakUtilisation(shards.map(({ usage }) => usage))
  const checked = { name: 'checked', value: 'one chain a shard, nobody halted, the supply' }
  const windowSeconds = (plan.loadMs - plan.warmUpMs) / 1_000
  const validator = {
    coresMean: sum(({ usage }) => usage.coresMean) / shards.length,
    coresMax: max(({ usage }) => usage.coresMax),
    uplinkMbitMean: sum(({ usage }) => usage.uplinkMbitMean) / shards.length,
    uplinkMbitMax: max(({ usage }) => usage.uplinkMbitMax),
  }
  const figures = {
    ...scaleToNetwork(plan, counted),
    latency: addPayerShardLatencies(
      counted.latency,
      shards.map(({ debits }) => debits),
    ),
    simulated: assembleSimulated(plan, busy, validator),
    bottleneck: findModelBottleneck(busy, counted),
  }
  const kind = findings.length > 0 ? 'failed' : 'notChecked'
  const events = buildFaultTimeline(plan, end.hits, figures)
  return {
    plan,
    figures,
    events,
    load: judgeRun(figures, events, { kind, findings, facts: [checked], advice: NOT_MODELLED }),
    busy,
    validator,
    blocksPerSecondAndShard: sum(({ usage }) => usage.blocks) / shards.length / windowSeconds,
    steps: sum(({ activity }) => activity.steps),
    skippedViews: sum(({ activity }) => activity.skippedViews),
    frames: sumCounts(shards.map(({ activity }) => activity.frames)),
    refusals: sumCounts(shards.map(({ activity }) => activity.refusals)),
    trace: hash('sha256', shards.map(({ trace }) => trace).join(), 'hex').slice(0, 16),
    effort: end.effort,
  }
}

/**
 * Assembles the field `simulated` of a result: the numbers of all shards and of the fully simulated
 * ones, and their machines' resource use.
 */
function assembleSimulated(
  plan: LargeScalePlan,
  busy: Busy,
  validator: LargeScaleResult['validator'],
): NonNullable<LoadFigures['simulated']> {
  const usage = {
    threadShareMax: busy.thread,
    cores: validator.coresMean,
    coresMax: validator.coresMax,
    uplinkMbit: validator.uplinkMbitMean,
    uplinkMbitMax: validator.uplinkMbitMax,
    uplinkMbitSustained: plan.uplinkMbitSustained,
  }
  return { shards: plan.shards, sampledShards: plan.wholeShards, usage }
}

/** Scales the offered and committed rates of a sample of shards up to the whole network. */
function scaleToNetwork(plan: LargeScalePlan, sample: LoadFigures): LoadFigures {
  const scale = computeExtrapolationFactor(plan)
  const rate = sample.steadyState.committedPerSecond
  return {
    ...sample,
    offeredPerSecond: scale * sample.offeredPerSecond,
    committedPerSecond: scale * sample.committedPerSecond,
    steadyState: {
      ...sample.steadyState,
      committedPerSecond: rate && {
        ...rate,
        value: scale * rate.value,
        low: scale * rate.low,
        high: scale * rate.high,
      },
    },
    configuration: { ...sample.configuration, shards: plan.shards },
  }
}

/**
 * Merges the tallies of all threads. Transfers without a final status count as `lost`, which is
 * negative if some ended twice.
 */
function mergeTallies(
  plan: LargeScalePlan,
  records: readonly TallyRecord[],
  shards: readonly ShardOutcome[],
  elapsedMs: number,
) {
  const tally = createTally(plan)
  for (const record of records) tally.add(record)
  const { intervalMs, timeMs, backlog } = tally.series.columns()
  const heights = shards.map(() => 0)
  const sample = (atMs: number) =>
    tally.onSample(atMs, Math.ceil(backlog[Math.floor(atMs / intervalMs)] ?? 0), heights)
  const rowEnds = timeMs.map((ms) => ({
    atMs: Math.min(elapsedMs, ms + intervalMs - 1),
    block: null,
  }))
  const blocks = shards.flatMap(({ shard, blocks: own }) =>
    own.map((block) => ({ atMs: block.atMs, block: { ...block, shard } })),
  )
  sample(0)
  for (const { atMs, block } of [...blocks, ...rowEnds].sort((a, b) => a.atMs - b.atMs)) {
    if (block !== null) {
      tally.onBlock(atMs, block.shard, block.entries, block.busyMs)
      heights[block.shard] = (heights[block.shard] ?? 0) + 1
    }
    if (atMs <= elapsedMs) sample(atMs)
  }
  tally.lost = countOpenTransfers(tally)
  return tally
}

function buildRunRequest(plan: LargeScalePlan, networkId: Hash): RunRequest {
  const { wholeShards: shards, size, workload, arrivals } = plan
  const sample = shards < plan.shards ? `sample of ${shards} shards of ` : ''
  return {
    network: {
      name: `simulated ${sample}${plan.shards} x ${size}`,
      networkId,
      shards,
      validatorsPerShard: size,
      protocol: { certificates: plan.certificates },
      accounts: { shards, perShard: plan.accountsPerShard },
    },
    workload,
    arrivals,
    criteria: plan.criteria,
    mode: 'open',
    entries: plan.entries,
    facts: [],
    command: null,
  }
}

/**
 * Checks that balances and money in flight add up to the supply, and that nothing arrived that was
 * not sent. Returns the problems.
 */
function findMoneyProblems(
  plan: LargeScalePlan,
  shards: readonly ShardOutcome[],
  open: number,
): string[] {
  const problems = open < 0 ? ['more transfers ended than were sent'] : []
  let money = 0n
  for (const { shard, balances, totalOut } of shards) {
    money += balances
    for (const [to, out] of totalOut.entries()) {
      const inFlight =
        out -
        (shards[findSimulatedReceiverShard(plan, shard, to)]?.totalIn[
          to < shards.length ? shard : to
        ] ?? 0n)
      money += inFlight
      if (inFlight < 0n || (inFlight > 0n && open === 0))
        problems.push(`${inFlight} are in flight from shard ${shard} to shard ${to}`)
    }
  }
  const supply = BigInt(shards.length * ACCOUNTS_PER_SHARD * BALANCE)
  return money === supply ? problems : [...problems, `the supply is ${money}, not ${supply}`]
}

function sumCounts(all: readonly Partial<Record<string, number>>[]): Record<string, number> {
  const sums: Record<string, number> = {}
  for (const name of new Set(all.flatMap((counts) => Object.keys(counts)).sort()))
    sums[name] = all.reduce((sum, counts) => sum + (counts[name] ?? 0), 0)
  return sums
}
