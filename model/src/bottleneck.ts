import { type LoadFigures, withOutboxBottleneck } from '@shardnet/load-generator/counting'
import { COSTS, FACTORS } from './costs.ts'
import { TRANSFER_BYTES } from './entry.ts'
import { type Resource, RESOURCES, type Usage } from './meter.ts'
import { type LargeScalePlan, computeExtrapolationFactor } from './plan.ts'

type Bottleneck = LoadFigures['bottleneck']

/**
 * The utilisation of each resource and the share of full blocks, from 0 to 1 over the measured
 * window, each in the shard where it is highest.
 */
export type Busy = Record<Resource | 'blockCapacity', number>

/**
 * The utilisation at which a resource counts as saturated. `FULL_BLOCKS` is the share of full
 * blocks at which block capacity does.
 */
const FULL = 0.85
const FULL_BLOCKS = 0.5
/** The usual utilisation of the busiest resource at the highest rate. */
const BUSY_AT_KNEE = 0.93

const KINDS = {
  processor: ['cpu', 'the processor'],
  thread: ['eventLoop', 'the main thread'],
  signatures: ['signatures', 'the thread that checks the signatures of clients'],
  uplink: ['network', 'the uplink'],
  disk: ['disk', 'the disk'],
} as const satisfies Record<Resource, readonly [Bottleneck['kind'], string]>

export function computePeakUtilisation(usages: readonly Usage[]): Busy {
  const max = (of: (usage: Usage) => number) => Math.max(...usages.map(of))
  return {
    ...Object.fromEntries(RESOURCES.map((name) => [name, max(({ busy }) => busy[name])])),
    blockCapacity: max(({ fullBlocks, blocks }) => fullBlocks / Math.max(1, blocks)),
  } as Busy
}

/**
 * Estimates the network's rate, in transfers per second, at which the first resource saturates. It
 * extrapolates each resource's utilisation at the plan's rate by the cost of one more transfer to a
 * validator that has clients, in the shard that has the most work.
 */
export function estimateSaturationRate(run: {
  readonly plan: LargeScalePlan
  readonly busy: Busy
  readonly figures: LoadFigures
}): number {
  const {
    plan,
    busy,
    figures: { shards, counts },
  } = run
  const { committed, committedCrossShard } = counts
  // If all shards are alike, chance decides which is busiest in a light trial, so use the mean.
  const mean = {
    committed: committed / shards.length,
    credited: committedCrossShard / shards.length,
  }
  const rates = (plan.workload.profile === 'payments' ? [mean] : shards).map((shard) => {
    const own = Math.max(1, shard.committed)
    return (
      (estimateSpareRate(plan, busy, shard.credited / own) *
        computeExtrapolationFactor(plan) *
        committed) /
      own
    )
  })
  return plan.rate + Math.min(...rates)
}

/**
 * Estimates the rate that a testnet would carry if its shards were loaded evenly, and had no work
 * but their own transfers.
 */
export function estimateIdealRate(plan: LargeScalePlan): number {
  const idle = { processor: 0, thread: 0, signatures: 0, uplink: 0, disk: 0, blockCapacity: 0 }
  return plan.shards * estimateSpareRate(plan, idle, 0)
}

/**
 * Estimates the additional transfers per second that a shard can take, given the cross-shard
 * credits it receives per transfer.
 */
function estimateSpareRate(plan: LargeScalePlan, busy: Busy, credits: number): number {
  const { size, entries, cores, uplinkMbit } = plan
  const sentBytes = (TRANSFER_BYTES * (size - 1)) / entries
  const signatures = FACTORS.clients * COSTS.checkTransactionMs
  const thread =
    COSTS.executeMs +
    COSTS.creditMs * credits +
    COSTS.admitTransactionMs / entries +
    (COSTS.frameKibMs * (sentBytes + TRANSFER_BYTES)) / 1_024
  const costsMs: Record<Resource, number> = {
    processor: (thread + signatures) / cores,
    thread,
    signatures,
    uplink: (8 * sentBytes) / (1_000 * uplinkMbit),
    disk: (COSTS.diskKibMs * TRANSFER_BYTES) / 1_024,
  }
  const more = Math.min(
    ...RESOURCES.map((name) => (1_000 * (BUSY_AT_KNEE - busy[name])) / costsMs[name]),
  )
  return Math.max(0, more)
}

/**
 * Names the resource that limited a run's rate. A saturated processor is named before the threads
 * that it slows down.
 * @param isMissed whether a search has judged that the run did not carry its rate.
 */
export function findModelBottleneck(
  busy: Busy,
  figures: LoadFigures,
  isMissed = false,
): Bottleneck {
  return withOutboxBottleneck(findBusiestResource(busy, figures, isMissed), figures.counts.overdue)
}

function findBusiestResource(
  busy: Busy,
  { steadyState, counts }: LoadFigures,
  isMissed: boolean,
): Bottleneck {
  const rank = (name: Resource) => (name === 'processor' && busy[name] >= FULL ? 2 : busy[name])
  const loads = RESOURCES.toSorted((a, b) => rank(b) - rank(a)).map((name) => {
    const [kind, words] = KINDS[name]
    const text = `${words} of the busiest validator worked ${Math.round(100 * busy[name])} % of the time`
    return { kind, load: busy[name], limit: FULL, text }
  })
  const [fullest] = loads
  const none = (text: string): Bottleneck => ({ kind: 'none', text, loads })
  const isKept = !isMissed && steadyState.kind !== 'notSteady' && counts.failed === 0
  const offered = none(`The offered rate; ${fullest?.text}.`)
  if (isKept && steadyState.kind === 'steady') return offered
  if (fullest !== undefined && fullest.load >= FULL)
    return { kind: fullest.kind, text: `Full: ${fullest.text}.`, loads }
  if (busy.blockCapacity >= FULL_BLOCKS) return none('The capacity of a block.')
  return isKept
    ? offered
    : none(`No resource was full: transfers waited for views, quotas or relays; ${fullest?.text}.`)
}
