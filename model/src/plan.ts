import {
  chooseEntryCount,
  expectedArrivalCount,
  peakRate,
  type RunRequest,
} from '@shardnet/load-generator/counting'
import {
  type PlannedLoad,
  scheduleMs,
  planWarmUpEndMs,
  resolveWorkload,
  WorkloadSpec,
} from '@shardnet/load-generator/schema'
import {
  resolveCertificateScheme,
  DEFAULT_PROTOCOL,
  resolveOutboxWindow,
} from '@shardnet/node/config'
import { defaultTestnet, type FaultPlan } from '@shardnet/operator/api'
import { BUSY_PAUSE_MS_MIN, type Timing } from '@shardnet/protocol/consensus'
import { must } from '@shardnet/protocol/primitives'
import type { CertificateScheme, Seat } from '@shardnet/protocol/wire'
import { MACHINE_TYPES } from './costs.ts'

/**
 * The sites, such as cloud regions, of validators and clients, and the delays between the sites. It
 * is a table rather than a function, because worker threads get a copy.
 */
export interface Sites {
  /** One-way delays in milliseconds, by the indices of the sender's and the receiver's site. */
  readonly delaysMs: readonly (readonly number[])[]
  /** The site of each validator, by shard and seat. */
  readonly ofValidators: readonly (readonly number[])[]
  readonly ofClients: number
}

/** The user's settings of a large-scale simulation. Times are simulated milliseconds. */
export interface LargeScaleChoices {
  readonly shards: number
  /** The number of validators in each shard. */
  readonly size: number
  /**
   * The number of shards that are simulated with all their validators; stand-ins model the others.
   */
  readonly wholeShards?: number | undefined
  /**
   * The workload and its schedule. By default payments, as `rate`, `crossShare`, `loadMs` and
   * `accountsPerShard` describe them.
   */
  readonly load?: PlannedLoad | undefined
  readonly seed?: number | undefined
  /** Transfers a second, of all shards together and on average. */
  readonly rate?: number | undefined
  /** The fraction of transfers whose payee is in another shard, from 0 to 1. */
  readonly crossShare?: number | undefined
  readonly loadMs?: number | undefined
  /** The number of accounts in each shard that the workload draws from. */
  readonly accountsPerShard?: number | undefined
  readonly faults?: readonly FaultPlan[] | undefined
  readonly warmUpMs?: number | undefined
  /** Longest wait after the load for the transfers that are under way. */
  readonly drainMs?: number | undefined
  /** The number of validators in each shard that receive transactions from clients. */
  readonly entries?: number | undefined
  readonly blockIntervalMs?: number | undefined
  readonly batchAgeMs?: number | undefined
  /** The mean one-way network delay. */
  readonly delayMs?: number | undefined
  /** The sites that give each link its own delay, also to clients. They replace `delayMs`. */
  readonly sites?: Sites | undefined
  /** The routing of cross-shard bundles, as in `protocol.routing` of a genesis. */
  readonly routing?: 'direct' | 'xor' | undefined
  /** The signature scheme of votes, as in `protocol.certificates` of a genesis. */
  readonly certificates?: CertificateScheme | undefined
  readonly machine?: keyof typeof MACHINE_TYPES | undefined
  readonly cores?: number | undefined
  readonly uplinkMbit?: number | undefined
  /** If set, all validators share one machine with this number of cores. */
  readonly sharedCores?: number | undefined
}

type Chosen = {
  readonly [
    Key in Exclude<
      keyof LargeScaleChoices,
      'machine' | 'sharedCores' | 'blockIntervalMs' | 'sites' | 'load' | 'crossShare'
    >
  ]: NonNullable<LargeScaleChoices[Key]>
}

/** The complete input of a large-scale simulation. The same plan always gives the same trace. */
export interface LargeScalePlan extends Chosen, PlannedLoad {
  /** The part of `uplinkMbit` that a machine can send for any length of time. */
  readonly uplinkMbitSustained: number
  /** The user's number of entries; without one, it follows the rate. */
  readonly entriesWanted?: number | undefined
  readonly sharedCores: number | null
  readonly sites: Sites | null
  readonly timing: Timing
  readonly batchBytesMax: number
  readonly outboxWindow: number
  /** The pass criteria of the run. A minimum rate applies to all shards together. */
  readonly criteria: RunRequest['criteria']
}

/** The number of validators above which, by default, only a sample of the shards is simulated. */
const WHOLE_VALIDATORS_MAX = 2_000
/** The number of shards that a sampled simulation runs with all their validators. */
export const SAMPLE_SHARDS = 2
/** The largest committee that gets the block interval of a real testnet. */
const SMALL_SIZE_MAX = 16
const BLOCK_INTERVAL_PER_MEMBER_MS = 2.5
const DELAY_MS = 50
const CRITERIA = {
  committedPerSecondMin: null,
  p99MaxMs: null,
  blockGapMaxMs: null,
  lostMax: 0,
  failedShareMax: 0,
  steady: true,
}
/** The largest fraction by which a link's delay differs from the mean delay. */
export const DELAY_SPREAD = 0.2
/** The minimum delay between shards. With less, their threads would synchronise too often. */
export const APART_MS_MIN = 5

/** Turns a user's choices into a complete simulation plan by filling in defaults. */
export function planLargeScale(choices: LargeScaleChoices): LargeScalePlan {
  const { shards, size, sharedCores = null, sites = null, faults = [], certificates } = choices
  const { workload, arrivals } = choices.load ?? buildDefaultLoad(choices)
  // A replay whose transfers all have the same time still lasts 1 ms.
  const loadMs = Math.max(1, scheduleMs(arrivals))
  const rate = (1_000 * expectedArrivalCount(arrivals)) / loadMs
  const isSmall = size <= SMALL_SIZE_MAX
  const machine = MACHINE_TYPES[choices.machine ?? 't3.micro']
  // Frames between the validators of one machine use up no burst credit.
  const sustained = sharedCores === null ? MACHINE_TYPES['t3.micro-baseline'] : machine
  const evenMs = choices.delayMs ?? (sharedCores === null ? DELAY_MS : 0)
  const delayMs = sites === null ? evenMs : Math.max(...listValidatorDelays(sites))
  const ofLarge = Math.max(BUSY_PAUSE_MS_MIN, Math.round(size * BLOCK_INTERVAL_PER_MEMBER_MS))
  const intervalMs =
    choices.blockIntervalMs ?? (isSmall ? DEFAULT_PROTOCOL.blockIntervalMs : ofLarge)
  const routing = choices.routing ?? 'direct'
  const isSampled =
    shards * size > WHOLE_VALIDATORS_MAX &&
    findShardSamplingObstacle({ workload, faults, routing }) === null
  return {
    shards,
    size,
    wholeShards: choices.wholeShards ?? (isSampled ? SAMPLE_SHARDS : shards),
    workload,
    arrivals,
    seed: workload.seed,
    rate,
    loadMs,
    accountsPerShard: choices.accountsPerShard ?? defaultTestnet().spec.genesis.accountsPerShard,
    faults,
    warmUpMs: choices.warmUpMs ?? chooseWarmUpMs(arrivals),
    drainMs: choices.drainMs ?? 60_000,
    entries: chooseEntryCount(size, peakRate(arrivals) / shards, choices.entries),
    entriesWanted: choices.entries,
    batchAgeMs:
      choices.batchAgeMs ?? Math.max(DEFAULT_PROTOCOL.batchAgeMs, Math.round(intervalMs / 2)),
    delayMs,
    sites,
    routing,
    certificates: resolveCertificateScheme({
      validatorsPerShard: size,
      protocol: { certificates },
    }),
    cores: sharedCores === null ? (choices.cores ?? machine.cores) : sharedCores / (shards * size),
    uplinkMbit: choices.uplinkMbit ?? machine.uplinkMbit,
    uplinkMbitSustained: choices.uplinkMbit ?? sustained.uplinkMbit,
    sharedCores,
    timing: deriveTiming(intervalMs, delayMs),
    batchBytesMax: DEFAULT_PROTOCOL.batchBytesMax,
    outboxWindow: resolveOutboxWindow({ shards, protocol: {} }),
    criteria: CRITERIA,
  }
}

function buildDefaultLoad({
  shards,
  seed,
  crossShare = 0.5,
  rate = 250 * shards,
  loadMs = 60_000,
}: LargeScaleChoices): PlannedLoad {
  const workload = { ...resolveWorkload(WorkloadSpec.parse({ seed })), crossShard: crossShare }
  return { workload, arrivals: { process: 'poisson', schedule: [{ rate, forMs: loadMs }] } }
}

/**
 * Returns the reason why a run cannot simulate only a sample of its shards, as words that follow
 * "with"; null if it can.
 */
export function findShardSamplingObstacle({
  workload,
  faults,
  routing,
}: Pick<LargeScalePlan, 'workload' | 'faults' | 'routing'>): string | null {
  // A routed bundle crosses shards between its ends, which a stand-in cannot do for it.
  if (routing === 'xor') return 'routing xor'
  if (faults.length > 0) return 'faults'
  return workload.profile === 'payments'
    ? null
    : `the profile ${workload.profile}, whose shards differ`
}

/**
 * Returns the warm-up time of a real load, rounded down to whole seconds, at which the model reads
 * its meters.
 */
export function chooseWarmUpMs(arrivals: LargeScalePlan['arrivals']): number {
  return 1_000 * Math.floor(planWarmUpEndMs(arrivals) / 1_000)
}

/**
 * Scales the protocol's deadlines to the block interval and the delay. With short ones they are the
 * defaults of a genesis.
 */
function deriveTiming(blockIntervalMs: number, delayMs: number): Timing {
  const networkDelayMs = Math.max(
    DEFAULT_PROTOCOL.networkDelayMs,
    Math.ceil(2 * delayMs),
    Math.ceil(blockIntervalMs / 4),
  )
  const idleBlockIntervalMs = Math.max(DEFAULT_PROTOCOL.idleBlockIntervalMs, blockIntervalMs)
  const viewTimeoutMs = Math.max(idleBlockIntervalMs + 10 * networkDelayMs, 10 * blockIntervalMs)
  return { blockIntervalMs, idleBlockIntervalMs, networkDelayMs, viewTimeoutMs }
}

/** The factor that extrapolates totals from the fully simulated shards to the whole network. */
export function computeExtrapolationFactor({ shards, wholeShards }: LargeScalePlan): number {
  return shards / wholeShards
}

/**
 * Estimates the time between the blocks of a busy shard. A proposer's pause begins when the block
 * before has reached it.
 */
export function estimateBlockPeriodMs({ timing, sites, delayMs }: LargeScalePlan): number {
  const delaysMs = sites === null ? [delayMs] : listValidatorDelays(sites)
  const meanMs = delaysMs.reduce((sum, ms) => sum + ms) / delaysMs.length
  return Math.max(BUSY_PAUSE_MS_MIN, timing.blockIntervalMs) + meanMs
}

/**
 * Returns a shard's start time. Real shards are not in step, and multiples of the golden ratio
 * spread any number of them evenly over the time between two blocks. No replica proposes before its
 * clock shows one block interval, so shards that started earlier would all begin at that moment.
 */
export function computeShardStartMs(plan: LargeScalePlan, shard: number): number {
  const phase = ((shard * (Math.sqrt(5) - 1)) / 2) % 1
  return plan.timing.blockIntervalMs + phase * estimateBlockPeriodMs(plan)
}

/**
 * Returns the fully simulated shard that receives one shard's messages to another: the destination
 * itself if it is fully simulated, else a partner shard. The relation is mutual, so
 * acknowledgements return to where the messages came from. With an even number of fully simulated
 * shards none is its own partner.
 */
export function findSimulatedReceiverShard(
  { wholeShards }: LargeScalePlan,
  shard: number,
  other: number,
): number {
  return other < wholeShards ? other : (2 * other - 1 - shard) % wholeShards
}

/** The one-way delay from one site to another, in milliseconds. */
export function lookUpSiteDelayMs(
  sites: Sites,
  from: number | undefined,
  to: number | undefined,
): number {
  return must(sites.delaysMs[from ?? -1]?.[to ?? -1], 'each pair of sites has a delay')
}

/** The one-way delay between a validator and the clients in milliseconds; 0 without sites. */
export function lookUpClientDelayMs({ sites }: LargeScalePlan, { shard, validator }: Seat): number {
  if (sites === null) return 0
  return lookUpSiteDelayMs(sites, sites.ofClients, sites.ofValidators[shard]?.[validator])
}

function listValidatorDelays(sites: Sites): number[] {
  const used = [...new Set(sites.ofValidators.flat())]
  return used.flatMap((from) => used.map((to) => lookUpSiteDelayMs(sites, from, to)))
}

/** The minimum one-way delay of any link between validators, in milliseconds. */
export function computeMinLinkDelayMs({ delayMs, sites }: LargeScalePlan): number {
  return Math.floor(
    sites === null ? delayMs * (1 - DELAY_SPREAD) : Math.min(...listValidatorDelays(sites)),
  )
}

/** The simulated time for which shards run independently: the minimum delay between them, in ms. */
export function computeSyncWindowMs(plan: LargeScalePlan): number {
  return Math.max(APART_MS_MIN, computeMinLinkDelayMs(plan))
}

/** Estimates a run's memory in megabytes; the largest runs take about a third more. */
export function estimateMemoryMegabytes(plan: LargeScalePlan, workers: number): number {
  const { shards, wholeShards, size, rate, loadMs } = plan
  const replicaKb = 110 + 0.2 * shards + 0.05 * size
  // A run in overload keeps the time of every transfer that waits.
  const waitingKb = (rate * loadMs * 32) / 1e6 / computeExtrapolationFactor(plan)
  return Math.ceil(
    150 + 400 * workers + wholeShards * 5 + (wholeShards * size * replicaKb + waitingKb) / 1e3,
  )
}
