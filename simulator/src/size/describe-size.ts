import { MACHINE_TYPES } from './costs.ts'
import type { SizePlan } from './size-plan.ts'
import type { SizePrice } from './size-price.ts'
import type { Limit, SizeResult } from './size-result.ts'

const LIMITS: Record<Limit, string> = {
  offeredRate: 'the offered rate',
  processor: 'processors',
  thread: 'the main thread of a validator',
  signatures: 'the thread that checks the signatures of clients',
  uplink: 'the uplink of a validator',
  disk: 'the disk of a validator',
  blockCapacity: 'the capacity of a block',
  outboxWindow: 'the window of an outbox',
  waiting: 'nothing was full: transfers waited for views, quotas or relays',
}

const whole = (value: number) => Math.round(value).toLocaleString('en')
const short = (value: number) => Number(value.toPrecision(3)).toLocaleString('en')
const percent = (share: number) => `${Math.round(100 * share)} %`
const seconds = (ms: number) => `${short(ms / 1_000)} s`
const latency = (ms: number | null) =>
  ms === null ? 'beyond the end of the run' : `${whole(ms)} ms`
const line = (name: string, text: string) => `  ${name.padEnd(12)}${text}`

/** The settings of a run, for people. */
export function describePlan(plan: SizePlan): string[] {
  const { shards, size, timing, sharedCores } = plan
  const cores =
    sharedCores === null ? `${short(plan.cores)} cores each` : `${sharedCores} cores for all`
  return [
    `SIMULATED: ${shards} x ${size} = ${whole(shards * size)} validators, seed ${plan.seed}`,
    line(
      'load',
      `${whole(plan.rate)} transfers/s, ${percent(plan.crossShare)} cross-shard, for ${seconds(plan.loadMs)} (warm-up ${seconds(plan.warmUpMs)}), at ${plan.entries} validators a shard`,
    ),
    line('machines', `${cores}, uplink ${whole(plan.uplinkMbit)} Mbit/s, delay ${plan.delayMs} ms`),
    line(
      'protocol',
      `block interval ${timing.blockIntervalMs} ms, batch age ${plan.batchAgeMs} ms, assumed delay ${timing.networkDelayMs} ms, view timeout ${timing.viewTimeoutMs} ms, no epochs`,
    ),
  ]
}

/** The figures of a run, for people. */
export function describeResult(result: SizeResult, price: SizePrice | null): string[] {
  const { counts, busy, effort, broken } = result
  const steadiness = { steady: 'yes', notSteady: 'NO', tooShort: 'the window is too short to tell' }
  return [
    line('committed', `${whole(result.committedPerSecond)}/s, as clients count (simulated)`),
    line('latency', `p50 ${latency(result.p50Ms)}, p99 ${latency(result.p99Ms)}`),
    line(
      'steady',
      `${steadiness[result.steadiness]}; the backlog changes by ${whole(result.backlogGrowthPerSecond).replace(/^-0$/, '0')}/s`,
    ),
    line('limit', LIMITS[result.limit]),
    line('2018-style', `${whole(result.style2018PerSecond)}/s: not a throughput`),
    line('price', price === null ? 'unknown: --layout names the machines' : priceText(price)),
    line(
      'transfers',
      `${whole(counts.sent)} sent, ${whole(counts.committed)} committed, ${whole(counts.failed)} failed, ${whole(counts.unfinished)} unfinished`,
    ),
    line(
      'busiest',
      `processor ${percent(busy.processor)}, main thread ${percent(busy.thread)}, signatures ${percent(busy.signatures)}, uplink ${percent(busy.uplink)}, disk ${percent(busy.disk)}`,
    ),
    line(
      'blocks',
      `${short(result.blocksPerSecondAndShard)}/s a shard, up to ${percent(busy.blockCapacity)} of them full; ${whole(result.skippedViews)} views skipped`,
    ),
    ...describeValidator(result),
    line(
      'checks',
      broken.length > 0
        ? `BROKEN: ${broken.join('; ')}`
        : 'one chain a shard, nobody halted, the supply is whole',
    ),
    line(
      'calibration',
      'NOT within 20 %: real runs of 4 and 8 validators took 2 to 3 times the processor time (docs/size-runs.md)',
    ),
    line(
      'this run',
      `${whole(result.steps)} steps, ${short(effort.processorSeconds)} s of processor time in ${short(effort.wallSeconds)} s, ${whole(effort.megabytes)} MB, trace ${result.trace}`,
    ),
  ]
}

function priceText({ perHour, perMillionCommitted, layout, pricesAsOf }: SizePrice): string {
  const each =
    perMillionCommitted === null ? '' : `, $${short(perMillionCommitted)} a million committed`
  return `$${perHour.toFixed(2)} an hour${each}: ${layout}, prices of ${pricesAsOf}, bursts not charged`
}

function describeValidator({ validator, plan }: SizeResult): string[] {
  const { coresMean, coresMax, uplinkMbitMean, uplinkMbitMax } = validator
  const { cores, uplinkMbit } = MACHINE_TYPES['t3.micro-baseline']
  const isAbove = plan.sharedCores === null && (coresMax > cores || uplinkMbitMax > uplinkMbit)
  const use = `${short(coresMean)} cores and ${short(uplinkMbitMean)} Mbit/s, at most ${short(coresMax)} and ${short(uplinkMbitMax)}`
  const note = `a t3.micro needs burst credit above ${cores} cores or ${uplinkMbit} Mbit/s`
  return [line('a validator', use), ...(isAbove ? [line('', note)] : [])]
}
