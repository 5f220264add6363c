import { measureCalibration } from './calibration/calibrate.ts'
import type { BenchContext, BenchOptions } from './context.ts'
import { measureContracts } from './contracts-bench.ts'
import type { Figures } from './figures.ts'
import { measureLight } from './light/light-bench.ts'
import { measureMicro, measureSignatures } from './micro-bench.ts'
import { measureClients } from './peers/client-bench.ts'
import { measurePeers } from './peers/peers-bench.ts'
import { measureRelay } from './peers/relay-bench.ts'
import { measureResharding } from './resharding/resharding-bench.ts'
import { measureSaturation } from './saturation-bench.ts'

/**
 * The names on the command line, in the order in which the benches run. A bench measures what no
 * `shardnet` command can; every other figure is that of a script (questions.ts).
 */
export const benchNames = [
  'signatures',
  'micro',
  'saturation',
  'peers',
  'relay',
  'contracts',
  'client',
  'light',
  'resharding',
  'calibration',
] as const
export type BenchName = (typeof benchNames)[number]

/** What runs when no bench is named. */
export const defaultBenches: readonly BenchName[] = benchNames.slice(0, 3)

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
  micro: {
    summary: 'CPU time of each part of a validator, and of certificates',
    measure: measureMicro,
  },
  saturation: {
    summary: 'peak throughput of one shard of four',
    needs: 'signatures',
    measure: measureSaturation,
  },
  peers: {
    summary: 'peak throughput beside CometBFT (3 minutes; needs Go)',
    options: ['warmUpMs', 'windowMs'],
    measure: measurePeers,
  },
  relay: {
    summary: 'cost of the agents between a program’s pods (90 s a round; needs Go)',
    options: ['warmUpMs', 'windowMs'],
    repeat: 4,
    measure: measureRelay,
  },
  contracts: {
    summary: 'token transfers beside anvil and geth (2 minutes a round; needs Go)',
    options: ['warmUpMs', 'windowMs', 'parts'],
    repeat: 2,
    measure: measureContracts,
  },
  client: {
    summary: 'payments through @shardnet/client beside viem on anvil (1 minute a round)',
    options: ['warmUpMs', 'windowMs'],
    repeat: 2,
    measure: measureClients,
  },
  light: {
    summary: 'light load beside CometBFT and a baseline (6 minutes a pair; needs Go)',
    options: ['warmUpMs', 'windowMs', 'rows', 'against'],
    repeat: 3,
    measure: measureLight,
  },
  resharding: {
    summary: 'the pause from one shard to two, beside a baseline (6 minutes a pair)',
    options: ['warmUpMs', 'accounts', 'against'],
    measure: measureResharding,
  },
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
