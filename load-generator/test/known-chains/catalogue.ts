/**
 * Draws runs whose right verdict is known: a healthy chain, faults, and at most one planted defect.
 * The limits here repeat those of docs/explanation/measurement.md, and import nothing from `src`.
 */
import { must, Random } from '@shardnet/protocol/primitives'
import type { CriteriaSpec } from '../../src/analysis/criteria.ts'
import type { TestnetEvent } from '../../src/result/event-shape.ts'
import type { LoadResult } from '../../src/result/result.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'
import type { Phase } from '../../src/workload/arrivals/arrivals.ts'
import { type IdealChain, loadIdealChain, type Planted } from '../analysis/ideal-chain.ts'

/** An event of the testnet, on the run's clock. */
export type PlantedEvent = Pick<TestnetEvent, 'kind' | 'stopped'> & Omit<Planted, 'shard'>

/** The input of a test run: a chain with its defects, a schedule, criteria and testnet events. */
export interface Scenario {
  readonly chain: IdealChain
  readonly schedule: readonly Phase[]
  readonly criteria?: Partial<CriteriaSpec>
  readonly events?: readonly PlantedEvent[]
}

/** A drawn run, and the values from which its defects are placed. */
export interface Drawn extends Scenario {
  readonly random: Random
  readonly runMs: number
  readonly warmUpMs: number
  /** The offered rate of each shard. */
  readonly shardRate: number
  /** The shard of a defect, and the time from which nothing excuses it there. */
  readonly shard: number
  readonly freeFromMs: number
}

export const FAULTS = ['none', 'tolerated', 'beyond'] as const
const RECOVERY_MS = 30_000

/** A number between two others. */
export function drawBetween(random: Random, low: number, high: number): number {
  return low + (high - low) * random.float()
}

function pick<Each>(random: Random, choices: readonly Each[]): Each {
  return must(choices[random.below(choices.length)], 'there is a choice')
}

/** A fault that stops these validators. */
export function stop(stopped: string[], fromMs: number, untilMs: number): PlantedEvent {
  return { kind: 'fault', stopped, fromMs, untilMs }
}

/** Faults that never keep two validators of a shard away at once, although they look like it. */
export function drawToleratedFaults(random: Random, runMs: number): PlantedEvent[] {
  const fromMs = drawBetween(random, 0, 0.3 * runMs)
  const middleMs = drawBetween(random, 0.4 * runMs, 0.6 * runMs)
  return pick(random, [
    [stop(['0/1'], fromMs, runMs)],
    [stop(['0/1'], fromMs, middleMs), stop(['0/2'], middleMs + 500, runMs)],
    [stop(['0/1'], fromMs, runMs), stop(['0/1'], fromMs, runMs)],
    [stop(['0/1', '1/2', '2/3'], fromMs, runMs)],
    [stop(['0/1'], fromMs, runMs), { kind: 'fault', fromMs, untilMs: runMs }],
  ])
}

/**
 * Draws a run of a chain without a defect. It may drift, and its load may have a ramp or bursts.
 */
export function drawHealthy(seed: number, faults: (typeof FAULTS)[number]): Drawn {
  const random = new Random(seed, 'catalogue')
  const blockMs = pick(random, [100, 100, 150, 400, 1_000, 2_000, 5_000])
  const shards = pick(random, [1, 1, 2, 3])
  const shortestMs = Math.max(faults === 'beyond' ? 150_000 : 30_000, 30 * blockMs)
  const runMs = 1_000 * Math.round(drawBetween(random, 1, 2) * (shortestMs / 1_000))
  const rate = Math.round(drawBetween(random, 20, 50))
  const baseMs = drawBetween(random, 20, 400)
  const drift = drawBetween(random, 0, 0.4)
  const periodMs = drawBetween(random, 0.5, 4) * runMs
  const chain = {
    blockMs,
    seed,
    shards,
    capacity: (drawBetween(random, 2.5, 5) * rate) / shards,
    crossShare: pick(random, [0, 0.01, 0.3]),
    delayMs: (atMs: number) =>
      baseMs * (1 + drift * Math.sin(seed + (2 * Math.PI * atMs) / periodMs)),
  }
  const rampMs = pick(random, [0, 0, 1_000 * Math.round(runMs / 8_000)])
  const burst = random.below(3) === 0 ? { rate: 2 * rate, everyMs: 7_000, forMs: 1_000 } : undefined
  const ramp = rampMs === 0 ? [] : [{ rate: 5, toRate: rate, forMs: rampMs }]
  const limits = [
    {},
    { p99Max: `${Math.round(4 * (baseMs + blockMs) + 1_500)}ms` },
    { committedPerSecondMin: Math.floor(0.7 * rate) },
  ]
  const drawn = {
    random,
    chain,
    schedule: [...ramp, { rate, forMs: runMs - rampMs, burst }],
    criteria: pick(random, limits),
    events: faults === 'tolerated' ? drawToleratedFaults(random, runMs) : [],
    runMs,
    warmUpMs: rampMs || Math.min(30_000, runMs / 5),
    shardRate: rate / shards,
    shard: random.below(shards),
    freeFromMs: 0,
  }
  return faults === 'beyond' ? addOutage(drawn) : drawn
}

/** Stops two validators of shard 0, which makes no block and lets transactions expire meanwhile. */
function addOutage(drawn: Drawn): Drawn {
  const { random, chain, shard } = drawn
  const fromMs = drawBetween(random, 2_000, 20_000)
  const untilMs = fromMs + drawBetween(random, 3_000, 35_000)
  const outage = { shard: 0, fromMs, untilMs }
  return {
    ...drawn,
    chain: { ...chain, stalls: [outage], drops: [{ ...outage, kind: 'expired' }] },
    // An outage excuses no figure that a criterion asks for.
    criteria: {},
    events: [stop(['0/1'], fromMs - 1_000, untilMs), stop(['0/2'], fromMs, untilMs + 1_000)],
    freeFromMs: shard === 0 ? untilMs + RECOVERY_MS + 1_000 : 0,
  }
}

/** Adds times without a block. */
export function addStalls<Each extends Scenario>(run: Each, ...stalls: readonly Planted[]): Each {
  return { ...run, chain: { ...run.chain, stalls: [...(run.chain.stalls ?? []), ...stalls] } }
}

function placeStall({ random, shard, freeFromMs, runMs }: Drawn, forMs: number): Planted {
  const fromMs = drawBetween(random, freeFromMs + 1_000, runMs - 3_000)
  return { shard, fromMs, untilMs: fromMs + forMs }
}

/** Draws a stall that has to be named, and is too short to fail a run by itself. */
export function drawShortStall(drawn: Drawn): Planted {
  const { random, chain, freeFromMs, runMs, shard } = drawn
  const forMs = drawBetween(random, 1.2, 1.5) * Math.max(2_500, 4.5 * chain.blockMs)
  const fromMs = drawBetween(random, freeFromMs + 2 * chain.blockMs, runMs - forMs)
  return { shard, fromMs, untilMs: fromMs + forMs }
}

function addDrops(drawn: Drawn, kind: 'lost' | 'expired'): Drawn {
  const { random, chain, shard, freeFromMs, runMs } = drawn
  const fromMs = drawBetween(random, freeFromMs + 5_000, runMs - 5_000)
  const drops = [...(chain.drops ?? []), { shard, fromMs, untilMs: fromMs + 4_000, kind }]
  return { ...drawn, chain: { ...chain, drops } }
}

function addCrash(drawn: Drawn): Drawn {
  const fromMs = drawBetween(drawn.random, 0, drawn.runMs - 2_000)
  const crash = { kind: 'restart', fromMs, untilMs: fromMs + 1_500 } as const
  return { ...drawn, events: [...(drawn.events ?? []), crash] }
}

function addManyStalls(drawn: Drawn): Drawn {
  const { chain, shard, freeFromMs, runMs } = drawn
  const forMs = Math.max(12_000, 5 * chain.blockMs)
  const everyMs = forMs + Math.max(1_000, 2.2 * chain.blockMs)
  const firstMs = freeFromMs + 5 * chain.blockMs
  const stalls = Array.from({ length: Math.ceil((0.36 * runMs) / forMs) }, (_, i) => {
    return { shard, fromMs: firstMs + i * everyMs, untilMs: firstMs + i * everyMs + forMs }
  })
  return addStalls(drawn, ...stalls)
}

function addEmptyBlocks(drawn: Drawn): Drawn {
  const { random, chain, runMs, schedule } = drawn
  const fromMs = drawBetween(random, 0.7, 1) * runMs
  const untilMs = fromMs + 1.3 * Math.max(30_000, 10 * chain.blockMs)
  // The queue is gone well before the end, so that the committed share does not give it away.
  const longer = [...schedule, { rate: drawn.shardRate, forMs: 120_000 + untilMs - fromMs }]
  const slowdowns = [{ fromMs, untilMs, capacity: 0 }]
  const warmUpMs = schedule.length > 1 ? drawn.warmUpMs : 30_000
  return { ...drawn, chain: { ...chain, slowdowns }, schedule: longer, criteria: {}, warmUpMs }
}

/** From some time on, all shards carry only a part of their load. */
export function addSlowdown(drawn: Drawn, share: number, fromMs: number): Drawn {
  const slowdowns = [{ fromMs, untilMs: Infinity, capacity: share * drawn.shardRate }]
  return { ...drawn, chain: { ...drawn.chain, slowdowns } }
}

/** Functions that each add one defect to a healthy run, by its name. No such run may pass. */
export const DEFECTS: Readonly<Record<string, (drawn: Drawn) => Drawn>> = {
  crash: addCrash,
  loss: (drawn) => addDrops(drawn, 'lost'),
  expiry: (drawn) => addDrops(drawn, 'expired'),
  'long stall': (drawn) => {
    const limitMs = Math.max(30_000, 10 * drawn.chain.blockMs)
    return addStalls(drawn, placeStall(drawn, drawBetween(drawn.random, 1.15, 2) * limitMs))
  },
  'empty blocks': addEmptyBlocks,
  'many stalls': addManyStalls,
  'stopped shard': (drawn) => addStalls(drawn, placeStall(drawn, Infinity)),
  'lost capacity': (drawn) => {
    const share = drawBetween(drawn.random, 0.3, 0.7)
    // Losses at the end would fail the run whatever its rate was.
    const criteria = { ...drawn.criteria, lostMax: 1e6 }
    return addSlowdown({ ...drawn, criteria }, share, drawBetween(drawn.random, 0, drawn.warmUpMs))
  },
  'growing backlog': (drawn) =>
    addSlowdown({ ...drawn, criteria: { p99Max: '1h' } }, drawBetween(drawn.random, 0.7, 0.85), 0),
  latency: (drawn) => {
    const stall = drawShortStall({
      ...drawn,
      freeFromMs: Math.max(drawn.freeFromMs, drawn.warmUpMs),
    })
    const forMs = stall.untilMs - stall.fromMs
    // Half of the stall's transactions wait this long, which is over 1 % of the run's.
    const stalls = [
      { fromMs: stall.fromMs, untilMs: stall.fromMs + Math.max(forMs, drawn.runMs / 15) },
    ]
    return addStalls({ ...drawn, criteria: { p99Max: `${Math.floor(forMs / 2)}ms` } }, ...stalls)
  },
  'growing backlog, without criteria': (drawn) =>
    addSlowdown({ ...drawn, criteria: {} }, drawBetween(drawn.random, 0.75, 0.88), 0),
  'empty blocks in one shard': (drawn) => {
    const { chain, ...rest } = addEmptyBlocks(drawn)
    const slowdowns = (chain.slowdowns ?? []).map((each) => ({ ...each, shard: drawn.shard }))
    return { ...rest, chain: { ...chain, slowdowns } }
  },
  'other client': (drawn) => {
    const { random, chain, runMs } = drawn
    const fromMs = drawBetween(random, 0.5, 0.9) * runMs
    const displaced = { fromMs, untilMs: fromMs + 0.05 * runMs, kind: 'displaced' } as const
    return { ...drawn, chain: { ...chain, drops: [displaced, ...(chain.drops ?? [])] } }
  },
  suspension: (drawn) => addSuspension(drawn, drawBetween(drawn.random, 11_000, 70_000)),
  'clock jump': (drawn) => {
    const { random, chain, runMs } = drawn
    const byMs = pick(random, [-3_600_000, -5_000, 5_000, 600_000])
    return {
      ...drawn,
      chain: { ...chain, clockJump: { atMs: drawBetween(random, 200, runMs), byMs } },
    }
  },
  'slow standby': (drawn) => {
    const resharded = addResharding(drawn)
    const { chain } = resharded
    const pauseMs = must(chain.pause, 'a pause').fromMs
    const usualMs = 4 * (chain.blockMs + 600)
    const delayMs = (atMs: number) => (atMs > 0.6 * pauseMs && atMs < pauseMs ? 2 * usualMs : 50)
    return { ...resharded, chain: { ...chain, delayMs }, criteria: { p99Max: `${usualMs}ms` } }
  },
  'second outage during a recovery': (drawn) => {
    const { random, chain } = drawn
    const healedMs = drawBetween(random, 10_000, 0.5 * drawn.runMs)
    const first = { fromMs: healedMs - 8_000, untilMs: healedMs }
    const fromMs = healedMs + 1.2 * chain.blockMs + drawBetween(random, 0, 5_000)
    const limitMs = Math.max(30_000, 10 * chain.blockMs)
    const second = { shard: 0, fromMs, untilMs: fromMs + drawBetween(random, 1.1, 1.5) * limitMs }
    const events = [stop(['0/1', '0/2'], first.fromMs, first.untilMs)]
    return {
      ...drawn,
      chain: { ...chain, stalls: [{ ...first, shard: 0 }, second], drops: [] },
      events,
    }
  },
}

/** Stops the generator for a time. */
export function addSuspension(drawn: Drawn, forMs: number): Drawn {
  const fromMs = drawBetween(drawn.random, 0, drawn.runMs - 3_000)
  return { ...drawn, chain: { ...drawn.chain, suspension: { fromMs, untilMs: fromMs + forMs } } }
}

/** Lets the load go on for as long again after the pause of a resharding. */
export function addResharding(drawn: Drawn): Drawn {
  const { random, chain, runMs, schedule, shardRate } = drawn
  const pause = { fromMs: runMs, untilMs: runMs + drawBetween(random, 1_000, 8_000) }
  const after = { rate: shardRate * (chain.shards ?? 1), forMs: runMs + 10_000 }
  return { ...drawn, chain: { ...chain, pause }, schedule: [...schedule, after], criteria: {} }
}

/** A result, and the exact latencies of its commits by their scheduled times. */
export interface Outcome {
  readonly result: LoadResult
  readonly commits: readonly (readonly [scheduledMs: number, latencyMs: number])[]
}

/** Runs a scenario through the real engine, analysis and verdict. It needs simulated time. */
export async function runScenario(scenario: Scenario): Promise<Outcome> {
  const { chain, schedule, criteria, events = [] } = scenario
  const commits: [number, number][] = []
  const onCommit = (...times: [number, number]): void => void commits.push(times)
  const figures = await loadIdealChain({ ...chain, onCommit }, schedule, criteria)
  const { atMs = 0, byMs = 0 } = chain.clockJump ?? {}
  const moment = (ms: number): string =>
    new Date(Date.parse(figures.startedAt) + ms + (ms >= atMs ? byMs : 0)).toISOString()
  const reported = events.map(({ fromMs, untilMs, ...event }) => {
    return { ...event, from: moment(fromMs), until: moment(untilMs), text: event.kind }
  })
  return { result: judgeRun(figures, reported), commits }
}

/** A percentile of what was scheduled from `fromMs` on, by an exact sort. */
export function sortForPercentile({ commits }: Outcome, percent: number, fromMs: number): number {
  const sorted = commits
    .flatMap(([scheduledMs, latencyMs]) => (scheduledMs >= fromMs ? [latencyMs] : []))
    .sort((a, b) => a - b)
  return sorted[Math.ceil((percent * sorted.length) / 100) - 1] ?? Number.NaN
}
