/**
 * The questions that the benchmarks page answers. Each has a script, which the page shows and
 * `--page` runs as it stands, and makes its table from the files that the script writes. The
 * manifests are in `benchmarks/` and `examples/`.
 */

import type { LoadResult } from '@shardnet/load-generator'
import {
  compareRuns,
  estimatePairedChange,
  estimateMean,
  formatRatioWithInterval,
  labelMetric,
  type Pair,
  findRunMetric,
} from '@shardnet/load-generator/report'
import { BenchError } from './bench-error.ts'
import { type BenchResult, spreadOf } from './bench-result.ts'
import { type Cell, cellText, spreadText } from './cell-text.ts'
import { OUR_SYSTEM } from './peers/round.ts'
import { platformQuestions } from './platform-questions.ts'
import type { Question, Written } from './question.ts'
import type { Summary } from './recording.ts'

type Read = (result: LoadResult) => number | null | undefined

const REGIONS = '--regions aws-us-east-1,aws-eu-west-1,aws-ap-northeast-1'

function select({ runs }: Written, prefix: string): readonly LoadResult[] {
  return runs.filter(({ name }) => name.startsWith(prefix)).map(({ result }) => result)
}

function readAll(results: readonly LoadResult[], read: Read, title: string): number[] {
  const figures = results.flatMap((result) => read(result) ?? [])
  if (figures.length > 0 && figures.length === results.length && figures.every(Number.isFinite))
    return figures
  throw new BenchError(`not every run has the figure "${title}"`)
}

const readMetric = (name: string): Read => findRunMetric(name).of

/** Makes a row for each group of runs, with the median and the range of each figure. */
function tabulateGroups(
  groups: Iterable<readonly LoadResult[]>,
  readers: Readonly<Record<string, Read>>,
): Summary {
  const rows = [...groups].map((results) =>
    Object.entries(readers).map(([title, read]) => spreadText(readAll(results, read, title))),
  )
  return { columns: Object.keys(readers), rows }
}

/** Makes a table with a row for each reader: its title, and its median and range over all runs. */
function tabulateFigures(written: Written, readers: Readonly<Record<string, Read>>): Summary {
  const rows = Object.entries(readers).map(([title, read]) => [
    title,
    spreadText(readAll(select(written, ''), read, title)),
  ])
  return { columns: ['Figure', 'Result'], rows }
}

function tabulateStart(written: Written): Summary {
  return tabulateFigures(written, {
    'Committed/s': readMetric('committedPerSecond'),
    'Median latency inside a shard, ms': readMetric('insideP50Ms'),
    'p99 inside a shard, ms': readMetric('insideP99Ms'),
    'Median latency across shards, ms': readMetric('acrossP50Ms'),
    'p99 across shards, ms': readMetric('acrossP99Ms'),
  })
}

function tabulateNoise({ runs }: Written): Summary {
  const [first = [], second = []] = Map.groupBy(runs, ({ name }) => name.includes('again')).values()
  const { metrics } = compareRuns(first, second, { tolerance: 0.05 })
  const rows = metrics.flatMap(({ name, change, isJudged }) => {
    if (!isJudged || change === null) return []
    const interval = { ...change, low: change.low ?? 0, high: change.high ?? Infinity }
    return [[labelMetric(findRunMetric(name), metrics), formatRatioWithInterval(interval)]]
  })
  return { columns: ['Figure', 'A build over itself (95 % interval)'], rows }
}

function tabulateLatency(written: Written): Summary {
  const readRate: Read = ({ configuration }) => configuration.arrivals.schedule[0]?.rate
  return tabulateGroups(Map.groupBy(select(written, ''), readRate).values(), {
    'Offered/s': readRate,
    'Committed/s': readMetric('committedPerSecond'),
    'Median latency, ms': readMetric('insideP50Ms'),
    'p99, ms': readMetric('insideP99Ms'),
    'Generator’s share of the CPU time, %': ({ resources }) => {
      const generator = resources?.generatorCpuSeconds
      return generator && (100 * generator) / (generator + resources.cpuSeconds)
    },
  })
}

/** One figure of CometBFT and of shardnet, in each round. */
interface PeerFigure {
  readonly title: string
  readonly peer: string
  readonly better: 'higher' | 'lower'
  readonly pairs: readonly Pair[]
}

function listPeakFigures({ tables: { peers } }: BenchResult): readonly PeerFigure[] {
  const bySystem = Map.groupBy(peers, ({ system }) => system)
  const ours = bySystem.get(OUR_SYSTEM) ?? []
  const figures = [
    ['committedPerSecond', 'Peak rate, transactions/s', 'higher'],
    ['memoryMegabytes', 'Memory of a validator at that rate, MB', 'lower'],
  ] as const
  return figures.flatMap(([column, title, better]) =>
    [...bySystem].flatMap(([peer, rounds]) => {
      const pairs = rounds.map((row, round): Pair => [row[column] ?? 0, ours[round]?.[column] ?? 0])
      return peer === OUR_SYSTEM ? [] : { title, peer, better, pairs }
    }),
  )
}

/**
 * Pairs CometBFT's latency, cores, memory and time to the first block with shardnet's, round by
 * round. The result must be that of `bench light --rows four`: four validators at 100 a second.
 */
export function listLightFigures({ tables: { lightRuns } }: BenchResult): readonly PeerFigure[] {
  const ours = lightRuns.filter(({ system }) => system === OUR_SYSTEM)
  const theirs = lightRuns.filter(({ system }) => system !== OUR_SYSTEM)
  const figures = [
    ['p50Ms', 'At 100/s, median latency, ms'],
    ['p99Ms', 'At 100/s, p99, ms'],
    ['cores', 'At 100/s, cores of all four'],
    ['memoryMegabytes', 'At 100/s, memory of a validator, MB'],
    ['firstBlockSeconds', 'First block after the start, s'],
  ] as const
  return figures.map(([column, title]) => ({
    title,
    peer: theirs[0]?.system ?? '',
    better: 'lower',
    pairs: theirs.map((row, round): Pair => [row[column] ?? 0, ours[round]?.[column] ?? 0]),
  }))
}

function listRecoveryFigures(written: Written): readonly PeerFigure[] {
  const titles = {
    blockGapMs: 'Two of seven cut off, longest gap between blocks, ms',
    insideP99Ms: 'Two of seven cut off, p99 ms',
    cpuUsPerTransaction: 'Two of seven cut off, µs of CPU for each transaction',
  }
  return Object.entries(titles).map(([name, title]) => {
    const read = (system: string) =>
      readAll(select(written, `recovery/runs/${system}`), readMetric(name), title)
    const ours = read(OUR_SYSTEM)
    const pairs = read('CometBFT').map((theirs, round): Pair => [theirs, ours[round] ?? 0])
    return { title, peer: 'CometBFT, defaults', better: 'lower', pairs }
  })
}

/** Formats the row of a figure, which names the system that wins if the interval excludes 1. */
export function comparePeers({ title, peer, better, pairs }: PeerFigure): string[] {
  if (!pairs.flat().every((figure) => figure > 0))
    throw new BenchError(`not every round has the figure "${title}" for ${peer}`)
  const change = estimatePairedChange(pairs)
  const isOurs = change.value > 1 === (better === 'higher')
  const winner = isOurs ? OUR_SYSTEM : '**CometBFT**'
  const means = [1, 0].map((side) => estimateMean(pairs.map((pair) => pair[side] ?? 0)).mean)
  const isClear = change.low > 1 || change.high < 1
  return [
    title,
    peer,
    ...means.map(cellText),
    formatRatioWithInterval(change),
    isClear ? winner : 'undecided',
  ]
}

function tabulatePeers(written: Written): Summary {
  const figures = [
    ...written.benches.flatMap((bench) => [...listPeakFigures(bench), ...listLightFigures(bench)]),
    ...listRecoveryFigures(written),
  ]
  const columns = ['Figure', 'Peer', OUR_SYSTEM, 'The peer', 'Ratio (95 % interval)', 'Better']
  return { columns, rows: figures.map(comparePeers) }
}

function tabulateShards(written: Written): Summary {
  const sizes = Map.groupBy(select(written, 'shards/'), ({ configuration }) => configuration.shards)
  return tabulateGroups(sizes.values(), {
    Shards: ({ configuration }) => configuration.shards,
    'Highest rate/s': readMetric('carriedPerSecond'),
  })
}

function tabulate2018(written: Written): Summary {
  return tabulateFigures(written, {
    'Committed/s': readMetric('committedPerSecond'),
    'Rate by the counting of 2018, which gave 118,357': ({ counting, simulated }) =>
      simulated &&
      counting.style2018 &&
      (counting.style2018.perSecond * simulated.shards) / simulated.sampledShards,
    'Median latency inside a shard, ms': readMetric('insideP50Ms'),
    'Median latency across shards, ms': readMetric('acrossP50Ms'),
    'Mbit/s of the mean validator': ({ simulated }) => simulated?.usage.uplinkMbit,
    'Mbit/s of the busiest validator': ({ simulated }) => simulated?.usage.uplinkMbitMax,
    'Mbit/s that its machine sustains': ({ simulated }) => simulated?.usage.uplinkMbitSustained,
    'Cores of the mean validator': ({ simulated }) => simulated?.usage.cores,
    'Cores of the busiest validator': ({ simulated }) => simulated?.usage.coresMax,
    'USD an hour, without the surcharge for those cores': ({ cost }) => cost?.estimate?.perHour,
  })
}

/** The points at which the model is checked, by the names of their folders. No fit may use them. */
const MODEL_POINTS = {
  seven: ['1 × 7 in three regions, 100/s', `--shards 1 --validators 7 --rate 100 ${REGIONS}`],
  across: ['2 × 4 in three regions, 50/s', `--shards 2 --cross-shard 50% --rate 50 ${REGIONS}`],
  busy: ['1 × 4 without delays, 1,000/s', '--shards 1 --rate 1000'],
} as const

/** Reads the cores that the mean validator used, in thousandths. */
const readMillicores: Read = ({ simulated, resources, configuration }) => {
  if (simulated !== undefined) return 1_000 * simulated.usage.cores
  const validators = configuration.shards * configuration.validatorsPerShard
  return (
    resources && (1e6 * resources.cpuSeconds) / (resources.toMs - resources.fromMs) / validators
  )
}

function tabulateModel(written: Written): Summary {
  const readers: Readonly<Record<string, Read>> = {
    'Median latency inside a shard, ms': readMetric('insideP50Ms'),
    'Median latency across shards, ms': readMetric('acrossP50Ms'),
    'p99 inside a shard, ms': readMetric('insideP99Ms'),
    'Millicores of a validator': readMillicores,
  }
  const rows = Object.entries(MODEL_POINTS).flatMap(([folder, [point]]) =>
    Object.entries(readers).flatMap(([title, read]): Cell[][] => {
      const real = select(written, `real/${folder}`)
      if (real.every((result) => read(result) === null)) return []
      const [predicted = 0] = readAll(select(written, `model/${folder}`), read, title)
      const measured = readAll(real, read, title)
      const error = Math.round(100 * (predicted / spreadOf(measured).median - 1))
      const share = `${error < 0 ? '−' : '+'}${Math.abs(error)} %`
      return [[point, title, predicted, spreadText(measured), share]]
    }),
  )
  const columns = ['Shards × validators', 'Figure', 'Predicted', 'Measured', 'Error']
  return { columns, rows: rows.map((row) => row.map(cellText)) }
}

function tabulatePauses(written: Written): Summary {
  const readResharding =
    (index: number): Read =>
    ({ resharding }) => {
      const pause = resharding?.pauses[index]
      return pause?.outcome === 'resharded' ? (pause.untilMs - pause.fromMs) / 1_000 : null
    }
  const readMoves =
    (statistic: 'median' | 'max'): Read =>
    ({ reconfigurations = [] }) => {
      const pausesMs = reconfigurations.flatMap(({ pausesMs: all }) =>
        all.flatMap((ms) => ms ?? []),
      )
      return pausesMs.length === 0 ? null : spreadOf(pausesMs)[statistic] / 1_000
    }
  const pauses = [
    ['Resharding from 1 shard to 2', 'resharding', readResharding(0)],
    ['Resharding from 2 shards to 4', 'resharding', readResharding(1)],
    ['Reconfiguration, the median of a run', 'moves', readMoves('median')],
    ['Reconfiguration, the longest of a run', 'moves', readMoves('max')],
  ] as const
  const rows = pauses.map(([title, folder, read]) => [
    title,
    spreadText(readAll(select(written, folder), read, title)),
  ])
  return { columns: ['Pause', 'Seconds'], rows }
}

export const questions: readonly Question[] = [
  {
    name: 'noise',
    heading: 'How noisy is the machine?',
    text: `One build is [compared with itself](../explanation/measurement.md#comparing-runs) in six
      rounds. A ratio on this page that lies within these intervals shows nothing.`,
    script: [
      'shardnet sweep benchmarks/latency.yaml --vary rate=500,500 --baseline 500 --duration 30s --out noise',
    ],
    tabulate: tabulateNoise,
  },
  {
    name: 'start',
    heading: 'What does the first run show?',
    text: `This is the run of the README: two shards of four validators at 500 transfers a second. They
      share one process, so their latency is not that of real validators.`,
    script: ['shardnet start --out start'],
    tabulate: tabulateStart,
  },
  {
    name: 'latency',
    heading: 'What does one shard carry?',
    text: `Four validators get Poisson arrivals. Each checks every signature, executes every block
      and syncs every vote to disk. The load generator signs on the same cores. Latency runs from the
      scheduled sending until f + 1 validators confirm.`,
    script: [
      'shardnet sweep benchmarks/latency.yaml --vary rate=250,500,1000,2000,4000 --repeat 3 --out latency',
    ],
    plots: { latency: { file: 'latency/latency.svg', alt: 'Latency over the offered rate' } },
    tabulate: tabulateLatency,
  },
  {
    name: 'cometbft',
    heading: 'How does it compare with CometBFT?',
    text: `The systems take turns in six rounds, and a ratio is shardnet's figure over the peer's.
      \`npm run bench\` needs a clone and Go, and the sweep needs \`cometbft\` on the \`PATH\`.`,
    script: [
      'npm run bench -- peers light --rows four --repeat 6 --json bench.json',
      "shardnet sweep --vary 'file=examples/cometbft.yaml as CometBFT,examples/shardnet.yaml as shardnet' \\",
      `  --baseline CometBFT --validators 7 ${REGIONS} --out recovery`,
    ],
    tabulate: tabulatePeers,
    details: [
      `**Work.** CometBFT sets a key, and checks no signature of a transaction. shardnet checks and
      executes a transfer, and updates a Merkle root. Both encrypt their links and sync their votes.`,
      `**Settings.** shardnet has its defaults. Those of CometBFT cap it at 5,000 a second on any
      machine, so it also runs [tuned](../../verification/docs/benchmark.md#compare-with-cometbft).`,
      `**Clients.** The peak rate is that of a closed loop with presigned transfers, and so far above
      the rates of the last section. CometBFT answers each transaction over JSON-RPC.`,
      `**Partitions.** CometBFT's withholds bytes and delivers them at its end. shardnet's drops
      messages, which have to be sent again.`,
    ],
  },
  {
    name: 'shards',
    heading: 'What do more shards gain?',
    text: `Validators on one machine share its cores, so this is
      [simulated](../explanation/large-scale-simulation.md), with a machine for each. The second sweep
      has weaker machines, and compares two placements of accounts.`,
    script: [
      'shardnet sweep --vary shards=1,2,4,8,16 --simulate --search --out shards \\',
      `  ${REGIONS}`,
      'shardnet sweep --simulate --search --profile synthetic-ethereum --set machine=t3.micro-baseline \\',
      '  --vary shards=2,4,8,16 --vary accountPlacement=hash,clpa --out placement',
    ],
    plots: {
      shards: { file: 'shards/throughput.svg', alt: 'Highest rate of 1 to 16 shards' },
      placement: { file: 'placement/throughput.svg', alt: 'Highest rate by placement of accounts' },
    },
    tabulate: tabulateShards,
  },
  {
    name: 'size-of-2018',
    heading: 'Does the size of 2018 work?',
    text: `112 shards of 370 validators, 41,440 in all, are simulated for a minute at 120,000
      transfers a second, of which half cross shards. Two shards run the real protocol, stand-ins
      replace the others, and rates are scaled up. Delays and price are those of the same 11 regions.`,
    script: ['shardnet start benchmarks/2018.yaml --simulate --out 2018'],
    tabulate: tabulate2018,
  },
  {
    name: 'model',
    heading: 'How wrong is the model?',
    text: `The model predicts three testnets to which it was not
      [fitted](../explanation/large-scale-simulation.md#calibration), and each then runs three times
      with a process for each validator. Simulated and real validators share the same number of
      cores. Every simulated result quotes the largest errors of this table.`,
    script: [
      'check() {',
      '  name=$1; shift',
      '  shardnet start "$@" --duration 30s --simulate --set sharedCores=$(nproc) --out model/$name',
      '  for seed in 1 2 3; do',
      '    shardnet start "$@" --duration 30s --mode processes --seed $seed --out real/$name-$seed',
      '  done',
      '}',
      ...Object.entries(MODEL_POINTS).map(([name, [, flags]]) => `check ${name} ${flags}`),
    ],
    tabulate: tabulateModel,
  },
  {
    name: 'pauses',
    heading: 'How long do resharding and reconfiguration pause?',
    text: `Each runs five times under 50 transfers a second. The pause of a
      [resharding](../../protocol/docs/resharding.md) runs from the last commit before it to the first in
      every new shard. That of a [reconfiguration](../../protocol/docs/reconfiguration.md) is a shard's
      longest gap between blocks with transactions, until its newcomer has proposed one. The second resharding
      has 24 validators at once on this machine, which they saturate.`,
    script: [
      'for run in 1 2 3 4 5; do',
      '  shardnet up benchmarks/resharding.yaml --detach',
      '  shardnet load benchmarks/resharding.yaml --out resharding-$run &',
      '  sleep 20; shardnet scale 2; sleep 10; shardnet scale 4; wait $!',
      '  shardnet down resharding --remove-data',
      '  shardnet start benchmarks/reconfiguration.yaml --seed $run --out moves-$run',
      'done',
    ],
    tabulate: tabulatePauses,
  },
  ...platformQuestions,
]
