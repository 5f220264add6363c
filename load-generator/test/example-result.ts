import { hashOfBytes, Random } from '@shardnet/protocol/primitives'
import { assembleFigures, type RunRequest } from '../src/analysis/assemble.ts'
import { summariseGas } from '../src/analysis/chain-limit.ts'
import type { LoadRunEnd } from '../src/analysis/stages.ts'
import type { ChainResult } from '../src/result/chain-shape.ts'
import type { LoadFigures, LoadResult } from '../src/result/result.ts'
import { Tally } from '../src/counting/tally.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import {
  bottleneckSection,
  costSection,
  countingSection,
  resourcesSection,
  searchSection,
  steadySection,
} from './example-sections.ts'

/** 30 s at 500/s with a stall in the middle. */
function exampleTally(): Tally {
  const tally = new Tally(2, { fromMs: 5_000, toMs: 30_000 })
  const random = new Random(1, 'example')
  for (let i = 0; i < 15_000; i++) {
    const scheduledMs = 2 * i
    const shard = i % 2
    tally.onScheduled(scheduledMs)
    tally.onSent(shard, scheduledMs, scheduledMs + random.exponential(0.5))
    const stallMs = scheduledMs > 16_000 && scheduledMs < 18_000 ? 18_000 - scheduledMs : 0
    const nowMs = scheduledMs + stallMs + 80 + random.exponential(50) + (i % 3 === 0 ? 120 : 0)
    const status =
      i % 977 === 0
        ? ({ kind: 'failed', code: 'INSUFFICIENT' } as const)
        : ({ kind: 'committed' } as const)
    const legEnds = { proposedMs: scheduledMs + 30, executedMs: nowMs - 120, relayedMs: nowMs - 50 }
    const crossShard = i % 3 === 0
    tally.onFinalStatus({ status, payerShard: shard, crossShard, scheduledMs, nowMs, legEnds })
    if (i % 50 === 0)
      tally.series.gauge(scheduledMs, 60 + stallMs / 2, [
        Math.floor(scheduledMs / 90),
        Math.floor(scheduledMs / 95),
      ])
  }
  return tally
}

/** The configuration of the example run that tests use. */
export const REQUEST: RunRequest = {
  network: {
    name: 'demo',
    networkId: hashOfBytes(new Uint8Array(32).fill(0xab)),
    shards: 2,
    validatorsPerShard: 4,
    accounts: { shards: 2, perShard: 10_000 },
  },
  workload: {
    profile: 'payments',
    crossShard: 0.3,
    accounts: 'uniform',
    payloadBytes: 0,
    fee: 1,
    validityHeights: 1_200,
    seed: 1,
  },
  arrivals: { process: 'poisson', schedule: [{ rate: 500, forMs: 30_000 }] },
  criteria: {
    committedPerSecondMin: 400,
    p99MaxMs: 3_000,
    blockGapMaxMs: null,
    lostMax: 0,
    failedShareMax: 0.01,
    steady: true,
  },
  mode: 'open',
  facts: [
    { name: 'Machine', value: '2 cores' },
    { name: 'Node', value: 'v24.21.0' },
  ],
  command: 'npm start -- --rate 500 --seed 1',
}

/** The times and heights at the end of the example run that tests use. */
export const END: LoadRunEnd = {
  startedAt: new Date('2026-11-23T08:00:00Z'),
  elapsedMs: 30_400,
  stoppedMs: 30_000,
  interrupted: false,
  heightsFirst: [1, 1],
  heightsLast: [340, 320],
  connectionsLost: 0,
  contradictions: 0,
  clockJumps: [],
}

const EVENTS: LoadResult['events'] = [
  { atMs: 16_000, untilMs: 18_000, kind: 'fault', text: 'partition of shard-1-2' },
  { atMs: 1_200, kind: 'eviction', text: 'demo-g1-shard-1-2 lost its pod and got a new one' },
  { atMs: 24_000, kind: 'epoch', text: 'epoch 2' },
]

/** Made-up figures for tests, with every section filled. */
export function exampleFigures(changes: Partial<LoadFigures> = {}): LoadFigures {
  const readings = { readings: [], cores: null, substitutions: 0 }
  return {
    ...assembleFigures(REQUEST, exampleTally(), END, readings),
    steadyState: steadySection,
    counting: countingSection,
    resources: resourcesSection,
    bottleneck: bottleneckSection,
    cost: costSection,
    events: EVENTS,
    ...changes,
  }
}

/** A made-up result for tests. The changes do not affect its verdict. */
export function exampleResult(changes: Partial<LoadResult> = {}): LoadResult {
  return { ...judgeRun(exampleFigures()), ...changes }
}

/** A chain whose blocks have room for 100 transactions. */
export function chainWith(transactions: number): ChainResult {
  const block = {
    atMs: 0,
    transactions,
    used: transactions,
    limit: 100,
    baseFee: 7,
    nextBaseFee: 7,
  }
  const blocks = Array.from({ length: 20 }, (_, height) => ({ ...block, height }))
  return {
    kind: 'evm',
    chainId: '1',
    endpoints: [],
    quorum: 1,
    finality: 'latest',
    isFinal: false,
    isIdle: false,
    pollMs: 25,
    profile: 'transfer',
    call: null,
    senders: null,
    reorganisations: 0,
    dropped: 0,
    repeated: 0,
    limits: [],
    lostByCause: {},
    answerP90Ms: 1,
    agreement: { findings: [], compared: 0, openFork: null },
    gas: summariseGas(blocks, 1_000, Infinity),
    money: null,
  }
}

/** A made-up result of a saturation search, for tests. */
export function exampleSearchResult(): LoadResult {
  return judgeRun(exampleFigures({ search: searchSection }))
}
