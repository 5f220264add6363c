import type { BenchContext, BenchOptions } from './context.ts'
import { measureContracts } from './contracts-bench.ts'
import { measureCurves } from './curves-bench.ts'
import { measureEvm } from './evm-bench.ts'
import type { Figures } from './figures.ts'
import { measureLatency } from './latency-bench.ts'
import { measureLight, measureLightCurve } from './light/light-bench.ts'
import { measureCertificates, measureMicro, measureSignatures } from './micro-bench.ts'
import { measureOverload } from './overload-bench.ts'
import { measurePeers } from './peers/peers-bench.ts'
import { measureReconfigure } from './reconfigure-bench.ts'
import { measureReshard } from './reshard-bench.ts'
import { measureSaturation } from './saturation-bench.ts'
import {
  measureCalibration,
  measureSampling,
  measureSimulatedMillion,
  measureSimulatedPeak,
  measureSimulation,
} from './simulation-benches.ts'

/** The names on the command line, in the order in which the benches run. */
export const benchNames = [
  'signatures',
  'micro',
  'saturation',
  'latency',
  'peers',
  'evm',
  'contracts',
  'light',
  'light-curve',
  'curves',
  'certificates',
  'reshard',
  'reconfigure',
  'overload',
  'large-scale-simulation',
  'simulated-peak',
  'simulated-million',
  'sampling',
  'calibration',
] as const
export type BenchName = (typeof benchNames)[number]

/** What runs when no bench is named. */
export const defaultBenches: readonly BenchName[] = benchNames.slice(0, 4)

interface Bench {
  /** For `--help` and the progress line. */
  readonly summary: string
  /** The bench whose figures this one reads; it runs first, named or not. */
  readonly needs?: BenchName
  /** The options that it reads. */
  readonly options?: readonly (keyof BenchOptions)[]
  /** Repetitions where `--repeat` is not given; otherwise one. */
  readonly repeat?: number
  readonly measure: (context: BenchContext) => Promise<Figures>
}

export const benches: Readonly<Record<BenchName, Bench>> = {
  signatures: { summary: 'signature checks on one core', measure: measureSignatures },
  micro: { summary: 'CPU time of each part of a validator', measure: measureMicro },
  saturation: {
    summary: 'peak throughput of one shard of four',
    needs: 'signatures',
    measure: measureSaturation,
  },
  latency: {
    summary: 'latency and memory at light load and at half of the peak',
    needs: 'saturation',
    measure: measureLatency,
  },
  peers: {
    summary: 'peak throughput beside CometBFT (3 minutes; needs Go)',
    options: ['warmUpMs', 'windowMs'],
    measure: measurePeers,
  },
  evm: {
    summary: 'CPU time of the load generator on geth (needs Go)',
    options: ['warmUpMs', 'windowMs'],
    measure: measureEvm,
  },
  contracts: {
    summary: 'token transfers beside anvil and geth (3 minutes a round; needs Go)',
    options: ['warmUpMs', 'windowMs', 'parts'],
    repeat: 2,
    measure: measureContracts,
  },
  light: {
    summary: 'light load beside CometBFT and a baseline (6 minutes a pair; needs Go)',
    options: ['warmUpMs', 'windowMs', 'rows', 'against'],
    repeat: 3,
    measure: measureLight,
  },
  'light-curve': {
    summary: 'latency over the offered rate, beside the same (6 minutes a pair; needs Go)',
    options: ['warmUpMs', 'windowMs', 'rates', 'against'],
    repeat: 3,
    measure: measureLightCurve,
  },
  curves: {
    summary: 'peak throughput by shards, validators and accounts (15 minutes)',
    options: ['warmUpMs', 'windowMs', 'points'],
    measure: measureCurves,
  },
  certificates: {
    summary: 'CPU time and size of both kinds of certificate, by committee size',
    measure: measureCertificates,
  },
  reshard: { summary: 'the pause of a resharding under light load', measure: measureReshard },
  reconfigure: {
    summary: 'a ceremony, and the draw and pause of reconfigurations (8 minutes)',
    options: ['windowMs'],
    measure: measureReconfigure,
  },
  overload: {
    summary: 'throttled validators under ten times their peak (6 minutes)',
    options: ['windowMs'],
    measure: measureOverload,
  },
  'large-scale-simulation': {
    summary: 'a simulated minute of 112 shards of 370, by sampling',
    measure: measureSimulation,
  },
  'simulated-peak': {
    summary: 'the highest rate of that simulation',
    measure: measureSimulatedPeak,
  },
  'simulated-million': {
    summary: 'a million a second on 272 simulated shards of 370 (8 minutes)',
    measure: measureSimulatedMillion,
  },
  sampling: { summary: 'a sampled simulation against one of all shards', measure: measureSampling },
  calibration: {
    summary: 'CPU time of a simulated member against a real validator',
    measure: measureCalibration,
  },
}

/** The given benches and those that they need, in the order in which they run. */
export function withNeeds(chosen: readonly BenchName[]): readonly BenchName[] {
  const chainOf = (name?: BenchName): readonly BenchName[] =>
    name === undefined ? [] : [name, ...chainOf(benches[name].needs)]
  const wanted = new Set(chosen.flatMap((name) => chainOf(name)))
  return benchNames.filter((name) => wanted.has(name))
}
