/**
 * The sections of the benchmarks page that are runs of the product. Each has a script of `shardnet`
 * commands, which the page shows and `--manifests` runs as it stands, and makes its table from the
 * `result.json` files that the script writes. The manifests are in `benchmarks/` and `examples/`.
 */

import type { LoadResult } from '@shardnet/load-generator'
import { isKneeHigher } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import { BenchError } from './bench-error.ts'
import { spreadOf } from './bench-result.ts'
import { type Cell, cellText } from './cell-text.ts'
import type { Summary } from './recording.ts'
import type { Section } from './sections.ts'

/** A section whose figures come from `shardnet` commands. */
export interface ManifestSection extends Section {
  /** Lines for `sh`. Each command writes its results below the working folder. */
  readonly script: readonly string[]
  /** The plot that the script writes, which is kept as `docs/pictures/NAME.svg`. */
  readonly plot?: string
  /** @param results in the order in which their runs began. */
  readonly table: (results: readonly LoadResult[]) => Summary
}

/** How to read each figure, by its title. */
type Readers<Of = LoadResult> = Readonly<Record<string, (of: Of) => Cell | undefined>>

function tableOf<Of>(readers: Readers<Of>, items: readonly Of[]): Summary {
  const rowOf = (item: Of) => Object.values(readers).map((read) => cellText(read(item) ?? null))
  return { columns: Object.keys(readers), rows: items.map(rowOf) }
}

function rowPerRun(readers: Readers): ManifestSection['table'] {
  return (results) => tableOf(readers, results)
}

function rowPerFigure(readers: Readers): ManifestSection['table'] {
  return (results) => {
    const { columns, rows } = tableOf(readers, results)
    const [cells = []] = rows
    const figures = columns.map((title, index) => [title, must(cells[index], 'there is a run')])
    return { columns: ['Figure', 'Result'], rows: figures }
  }
}

const p50Of =
  (kind: 'inside' | 'across') =>
  ({ latency }: LoadResult) =>
    latency.byKind.find((each) => each.kind === kind)?.summary.p50Ms

const OFFERED: Readers = {
  'offered/s': ({ configuration }) => configuration.arrivals.schedule[0]?.rate,
  'committed/s': ({ committedPerSecond }) => committedPerSecond,
}
const BY_KIND: Readers = {
  'p50 ms inside a shard': p50Of('inside'),
  'p50 ms across shards': p50Of('across'),
}
const P99: Readers = { 'p99 ms': ({ latency }) => latency.summary?.p99Ms }
const HIGHEST: Readers = {
  'highest rate/s': ({ search }) => {
    if (!search?.knee) return null
    const { value, carried, missed } = search.knee
    if (isKneeHigher(search.limit)) return `at least ${cellText(value)}`
    return `${cellText(value)} (${cellText(carried)}–${cellText(missed)})`
  },
}
const THREAD: Readers = {
  'busiest main thread, %': ({ simulated }) => simulated && 100 * simulated.usage.threadShareMax,
}
const SIMULATED: Readers = {
  ...OFFERED,
  ...BY_KIND,
  ...P99,
  ...THREAD,
  'cores of a validator': ({ simulated }) => simulated?.usage.cores,
  'Mbit/s of a validator': ({ simulated }) => simulated?.usage.uplinkMbit,
}

const faultOf = ({ events }: LoadResult) => events.find(({ kind }) => kind === 'fault')
const secondsOf = (ms: number | null | undefined) => ms && ms / 1_000

function pausesOf({ reconfigurations = [] }: LoadResult) {
  const pausesMs = reconfigurations.flatMap((each) => each.pausesMs).filter((ms) => ms !== null)
  return pausesMs.length === 0 ? undefined : spreadOf(pausesMs)
}

function reshardingTable(results: readonly LoadResult[]): Summary {
  const { stages = [], pauses = [] } = results[0]?.resharding ?? {}
  const readers: Readers<(typeof pauses)[number]> = {
    'shards before': ({ stage }) => stages[stage]?.shards.length,
    after: ({ stage }) => stages[stage + 1]?.shards.length,
    'pause s': ({ fromMs, untilMs }) => (untilMs - fromMs) / 1_000,
    'drain s': ({ fromMs, drainedMs }) => drainedMs && (drainedMs - fromMs) / 1_000,
  }
  const whole = pauses.filter(({ outcome }) => outcome === 'resharded')
  if (whole.length !== 2) throw new BenchError(`the load saw ${whole.length} of 2 reshardings`)
  return tableOf(readers, whole)
}

function samplingTable([sample, whole]: readonly LoadResult[]): Summary {
  const rows = Object.entries(SIMULATED).map(([figure, read]) => {
    const [ours, theirs] = [sample, whole].map((run) => Number(read(must(run, 'both have run'))))
    return [figure, ours, theirs, 100 * (Number(ours) / Number(theirs) - 1)]
  })
  const columns = ['figure', 'sample', 'whole', 'difference %']
  return { columns, rows: rows.map((row) => row.map((cell) => cellText(cell ?? null))) }
}

/** A script of loads on one testnet, after a warm-up. `loads` has the flags of each by its name. */
function warmedLoads(name: string, warmUp: string, loads: Readonly<Record<string, string>>) {
  const file = `benchmarks/${name}.yaml`
  return [
    `shardnet up ${file} --detach`,
    `shardnet load ${file} ${warmUp} --duration 90s --out warm-up; rm -r warm-up`,
    ...Object.entries(loads).map(
      ([out, flags]) => `shardnet load ${file} ${flags} --out ${name}-${out}`,
    ),
    `shardnet down ${name} --remove-data`,
  ]
}

export const manifestSections: readonly ManifestSection[] = [
  {
    name: 'latency',
    heading: 'Latency',
    text: `One shard of four validators gets Poisson arrivals at rising rates. Latency runs from the
      scheduled sending until f + 1 validators confirm. The first load is discarded, because latency
      falls for about a minute while Node compiles the validators' code.`,
    script: warmedLoads('latency', '--rate 1000', {
      100: '--rate 100',
      500: '--rate 500',
      1000: '--rate 1000',
      2000: '--rate 2000',
    }),
    table: rowPerRun({
      ...OFFERED,
      'p50 ms': p50Of('inside'),
      ...P99,
      cores: ({ resources }) =>
        resources && (1_000 * resources.cpuSeconds) / (resources.toMs - resources.fromMs),
    }),
  },
  {
    name: 'size',
    heading: 'Testnet size',
    text: `A [search](../explanation/measurement.md#saturation-search) finds the highest steady rate
      of testnets of several sizes on one machine. Validators are per shard. The ranges are those of one
      search, and do not cover a drift of the machine's speed.`,
    script: [
      'shardnet sweep benchmarks/search.yaml --vary shards=1,2,4 --mode processes --out shards',
      'shardnet sweep benchmarks/search.yaml --vary validators=7,10 --mode processes --out validators',
    ],
    table: rowPerRun({
      shards: ({ configuration }) => configuration.shards,
      validators: ({ configuration }) => configuration.validatorsPerShard,
      ...HIGHEST,
    }),
  },
  {
    name: 'overload',
    heading: 'Overload',
    text: `After a search, one shard of four is offered ten times its highest rate, and then less
      than that rate again. The load generator shares the cores, and may offer less.`,
    script: ['shardnet start benchmarks/search.yaml --out overload'],
    table: rowPerFigure({
      ...HIGHEST,
      'offered/s in the overload': ({ search }) => search?.overload?.offeredPerSecond,
      'committed/s in the overload': ({ search }) => search?.overload?.goodputDuringPerSecond,
      'ms until it has recovered': ({ search }) => search?.overload?.recoveredAfterMs,
    }),
  },
  {
    name: 'resharding',
    heading: 'Resharding',
    text: `A testnet is [resharded](../explanation/resharding.md) twice under 50 transfers a second.
      The pause runs from the last commit of one to the first in every new shard, and includes the
      drain.`,
    script: [
      'shardnet up benchmarks/resharding.yaml --detach',
      'shardnet load benchmarks/resharding.yaml --out resharding &',
      'sleep 30; shardnet scale 2; sleep 30; shardnet scale 4; wait',
      'shardnet down resharding --remove-data',
    ],
    table: reshardingTable,
  },
  {
    name: 'reconfiguration',
    heading: 'Reconfiguration',
    text: `Two shards of four [reconfigure](../explanation/reconfiguration.md) every 10 seconds. A
      pause is a shard's longest gap between blocks with transactions, until its newcomer has
      proposed one.`,
    script: ['shardnet sweep benchmarks/reconfiguration.yaml --vary rate=50,1000 --out moves'],
    table: rowPerRun({
      ...OFFERED,
      seen: ({ reconfigurations }) => reconfigurations?.length,
      'median pause ms': (result) => pausesOf(result)?.median,
      'longest pause ms': (result) => pausesOf(result)?.max,
    }),
  },
  {
    name: 'calls',
    heading: 'Calls and payments',
    text: `Two shards with an Ethereum chain each get 20 transactions a second, of which half cross
      shards. Those of the profile \`token\` go through the RPC node, and end when it shows their
      receipt or delivery. A payment goes straight to a validator.`,
    script: warmedLoads('calls', '--rate 40', {
      token: '--profile token --cross-shard 50%',
      payments: '--profile payments --cross-shard 50%',
    }),
    table: rowPerRun({
      profile: ({ configuration }) => configuration.workload.profile,
      ...BY_KIND,
    }),
  },
  {
    name: 'recovery',
    heading: 'Recovery beside CometBFT',
    text: `One shard and a network of [CometBFT](../how-to/programs.md), which has to be on the
      \`PATH\`, get 50 transactions a second in three regions. Validators 0 and 1 are cut off from the
      others for 15 seconds, which stops four validators and is tolerated by seven and ten. A system
      has caught up when its backlog is at most about twice its level before. Each figure is of one
      run, and the list below says where the comparison is unfair.`,
    script: [
      'shardnet sweep --vary file=examples/cometbft.yaml,examples/shardnet.yaml --vary validators=4,7,10 \\',
      '  --regions aws-us-east-1,aws-eu-west-1,aws-ap-northeast-1 --out recovery',
    ],
    plot: 'recovery/gap.svg',
    table: rowPerRun({
      system: ({ chain }) => (chain === undefined ? 'shardnet' : 'CometBFT'),
      validators: ({ configuration }) => configuration.validatorsPerShard,
      'p50 ms': ({ latency }) => latency.summary?.p50Ms,
      ...P99,
      'longest gap between blocks, s': (result) => secondsOf(faultOf(result)?.effect?.blockGapMs),
      'caught up, s after the partition’s end': (result) => {
        const { atMs = 0, untilMs = 0, effect } = faultOf(result) ?? {}
        const ms = effect?.catchUpMs
        return secondsOf(ms && Math.max(0, atMs + ms - untilMs))
      },
    }),
    details: [
      `**Settings.** CometBFT has its defaults, with a second between blocks and 3 s for a proposal,
      while shardnet derives its timeouts from the regions. [Light load](#light-load) has a tuned
      CometBFT.`,
      `**Work.** CometBFT sets a key and checks no signature. shardnet checks and executes a
      transfer.`,
      `**Links.** CometBFT's partition withholds bytes, and delivers them at its end. shardnet's drops
      messages, which have to be sent again.`,
      `**Clients.** CometBFT is polled, and its senders leave a node that has lacked a block for 5 s.
      shardnet's validators push their blocks to the load.`,
    ],
  },
  {
    name: 'large-scale-simulation',
    heading: 'Large-scale simulation',
    text: `112 shards of 370 validators, 41,440 in all, are
      [simulated](../explanation/large-scale-simulation.md) for a minute, with half of the transfers
      crossing shards. Two shards run the real replicas and relays on modelled machines, stand-ins
      replace the other 110, and rates are scaled up. It takes about two minutes of CPU time.`,
    script: ['shardnet start benchmarks/2018.yaml --simulate --out 2018'],
    table: rowPerFigure({
      ...SIMULATED,
      'per second as counted in 2018, which claimed 118,357': ({ counting, simulated }) =>
        simulated &&
        counting.style2018 &&
        (counting.style2018.perSecond * simulated.shards) / simulated.sampledShards,
      'USD an hour in the regions of 2018, without bursts': ({ cost }) => cost?.estimate?.perHour,
    }),
  },
  {
    name: 'simulated-peak',
    heading: 'Highest simulated rate',
    text: 'The same sample, with more entries, runs at higher rates until its backlog grows or transfers fail.',
    script: [
      'shardnet start benchmarks/2018.yaml --simulate --out peak --set search.trial=60s --set entries=39 \\',
      '  --set search.rateMin=120000 --set search.rateMax=10000000 --set search.p50Max=1h',
    ],
    table: rowPerFigure({ ...HIGHEST, ...THREAD }),
  },
  {
    name: 'simulated-million',
    heading: 'A million a second',
    text: `272 shards of 370 validators, 100,640 in all, are sampled in the same way for two minutes,
      of which the first third is warm-up. Half of the transfers cross shards. The run passes the
      steady-state test unless a note below says otherwise, and takes about ten minutes of CPU time.
      A real testnet has at most 65,536 validators.`,
    script: ['shardnet start benchmarks/million.yaml --simulate --out million'],
    table: rowPerFigure(SIMULATED),
  },
  {
    name: 'sampling',
    heading: 'Sample against whole run',
    text: `21 shards of 100 validators are simulated twice, with the block interval and the rate for
      each shard of the large testnet: two shards among stand-ins, and all shards whole.`,
    script: [
      'shardnet sweep benchmarks/sampling.yaml --simulate --vary simulation.wholeShards=2,21 --out sampling',
    ],
    table: samplingTable,
  },
]
