import { measureAnalysis } from './analysis-bench.ts'
import { measureChunks, measureCoding } from './coding-bench.ts'
import type { BenchContext } from './context.ts'
import { measureCurves } from './curves-bench.ts'
import { measureDeals } from './deals-bench.ts'
import type { Figures } from './figures.ts'
import { measureHalfLoad } from './half-load-bench.ts'
import { measureGenerator } from './generator-bench.ts'
import { measureLargeStart } from './large-start-bench.ts'
import { measureMicro } from './micro-bench.ts'
import { measureMonitoring } from './monitoring-bench.ts'
import { measureOutage } from './outage-bench.ts'
import {
  measureExecution,
  measureLog,
  measureNetwork,
  measureSignatures,
  measureSnapshot,
} from './part-benches.ts'
import { measureProfile } from './profile/profile-bench.ts'
import { measureSaturation } from './saturation-bench.ts'
import { measureEpochCost, measureEpochEnds, measureSnapshotCost } from './epoch-bench.ts'
import { measurePeers } from './peers/peers-bench.ts'
import { measureSoak } from './soak-bench.ts'

/** One bench. Those that it rests on run before it in the same turn, asked for or not. */
export interface Bench {
  readonly text: string
  readonly needs: readonly BenchName[]
  /** What it needs is not everywhere: it runs when it is named. */
  readonly isOnlyByName?: true
  readonly measure: (context: BenchContext) => Promise<Figures>
}

/** Name of a bench on the command line. */
export type BenchName =
  | 'signatures'
  | 'execution'
  | 'log'
  | 'network'
  | 'generator'
  | 'analysis'
  | 'saturation'
  | 'latency'
  | 'memory'
  | 'profile'
  | 'outage'
  | 'coding'
  | 'chunks'
  | 'deals'
  | 'epoch-ends'
  | 'epoch-cost'
  | 'snapshot'
  | 'snapshot-cost'
  | 'large-start'
  | 'monitoring'
  | 'micro'
  | 'peers'
  | 'curves'
  | 'soak'

/** All benches, in the order in which they run. */
export const benches: Readonly<Record<BenchName, Bench>> = {
  signatures: { text: 'the signature kernel', needs: [], measure: measureSignatures },
  execution: { text: 'the ledger', needs: [], measure: measureExecution },
  log: { text: 'the write-ahead log', needs: [], measure: measureLog },
  network: { text: 'the network between validators', needs: [], measure: measureNetwork },
  generator: {
    text: 'the load generator against a sink',
    needs: [],
    measure: measureGenerator,
  },
  analysis: { text: 'the analysis of a run', needs: [], measure: measureAnalysis },
  saturation: {
    text: 'a shard at its limit',
    needs: ['signatures'],
    measure: measureSaturation,
  },
  latency: {
    text: 'a shard at half of its limit',
    needs: ['saturation'],
    measure: measureHalfLoad,
  },
  memory: {
    text: 'memory there; measured together with latency',
    needs: ['latency'],
    measure: () => Promise.resolve({}),
  },
  profile: {
    text: 'a flame graph of one validator of a shard at its limit; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureProfile,
  },
  outage: {
    text: 'a shard with one of four validators dead, beside the same with all',
    needs: [],
    measure: measureOutage,
  },
  coding: {
    text: 'the erasure kernel; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureCoding,
  },
  chunks: {
    text: 'a batch to 16 validators at 20 Mbit/s, whole and in chunks; only by name, a minute',
    needs: [],
    isOnlyByName: true,
    measure: measureChunks,
  },
  deals: {
    text: 'deals beside transfers on two shards; only by name, five minutes',
    needs: [],
    isOnlyByName: true,
    measure: measureDeals,
  },
  'epoch-ends': {
    text: 'the pause at an epoch end; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureEpochEnds,
  },
  'epoch-cost': {
    text: 'a shard at its limit with and without epochs; only by name, a quarter of an hour',
    needs: ['saturation'],
    isOnlyByName: true,
    measure: measureEpochCost,
  },
  snapshot: {
    text: 'writing and joining 1,000,000 accounts; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureSnapshot,
  },
  'snapshot-cost': {
    text: 'a shard at its limit while it writes 1,000,000 accounts; only by name',
    needs: ['saturation'],
    isOnlyByName: true,
    measure: measureSnapshotCost,
  },
  'large-start': {
    text: 'the start of one validator of 112 shards of 370; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureLargeStart,
  },
  monitoring: {
    text: 'dashboards, rules, scrapes; only by name, needs Prometheus or Go to build it',
    needs: [],
    isOnlyByName: true,
    measure: measureMonitoring,
  },
  micro: {
    text: 'the price of each part for a transaction, beside its limit; only by name',
    needs: [],
    isOnlyByName: true,
    measure: measureMicro,
  },
  peers: {
    text: 'saturation in turns with CometBFT; only by name, three minutes, needs Go to build it',
    needs: [],
    isOnlyByName: true,
    measure: measurePeers,
  },
  curves: {
    text: 'saturation by shards, validators and accounts; only by name, a quarter of an hour',
    needs: [],
    isOnlyByName: true,
    measure: measureCurves,
  },
  soak: {
    text: 'memory at saturation with 100,000 accounts; only by name, ten minutes',
    needs: [],
    isOnlyByName: true,
    measure: measureSoak,
  },
}

/** Names in the order in which they run. */
// The keys of a constant object are what its type says.
export const benchNames = Object.keys(benches) as readonly BenchName[]

const usualNames = benchNames.filter((name) => benches[name].isOnlyByName !== true)

/** The chosen benches, the usual ones when none is named, with those that they rest on. */
export function withNeeds(chosen: readonly BenchName[]): readonly BenchName[] {
  const wanted = new Set<BenchName>()
  const want = (name: BenchName): void => {
    benches[name].needs.forEach(want)
    wanted.add(name)
  }
  for (const name of chosen.length === 0 ? usualNames : chosen) want(name)
  return benchNames.filter((name) => wanted.has(name))
}
