/**
 * The sections of the benchmarks page about the parts around the validator: the client, the pause
 * that it sees in a resharding, the relay between a program's pods, and the platform at scale. No
 * `shardnet` command measures these, so each script runs a bench.
 */

import { BenchError } from './bench-error.ts'
import { tabulateBench } from './bench-table.ts'
import { cellText } from './cell-text.ts'
import type { Question, ScaleFigures, Written } from './question.ts'
import type { Summary } from './recording.ts'
import type { Shown } from './sections.ts'

const MEBIBYTE = 2 ** 20

const SCALE_READERS: Readonly<Record<string, (run: ScaleFigures) => number>> = {
  'Operator, cores': ({ operator }) => operator.cores,
  'Operator, MiB': ({ operator }) => operator.bytes / MEBIBYTE,
  'RPC node, cores': ({ rpcNode }) => rpcNode.cores,
  'RPC node, MiB': ({ rpcNode }) => rpcNode.bytes / MEBIBYTE,
  'Prometheus, cores': ({ prometheus }) => prometheus.cores,
  'Prometheus, MiB': ({ prometheus }) => prometheus.bytes / MEBIBYTE,
  'The busier generator, s of CPU time': ({ generators }) =>
    Math.max(...generators.map(({ cpuSeconds }) => cpuSeconds)),
  'The larger generator, MiB': ({ generators }) =>
    Math.max(...generators.map(({ residentBytesMax }) => residentBytesMax)) / MEBIBYTE,
  'Longest time until a load begins, s': ({ partition, stall }) =>
    Math.max(partition.startSeconds, stall.startSeconds),
  'Slowest query of the Overview, s': ({ queries }) =>
    Math.max(...queries.map(({ seconds }) => seconds)),
}

function tabulateScale({ scales }: Written): Summary {
  if (scales.length === 0) throw new BenchError('no scale run has a result')
  const runs = scales.toSorted(
    (a, b) => a.shards * a.validatorsPerShard - b.shards * b.validatorsPerShard,
  )
  const sizes = runs.map(
    ({ shards, validatorsPerShard: size }) => `${cellText(shards * size)} (${shards} × ${size})`,
  )
  const rows = Object.entries(SCALE_READERS).map(([title, read]) => [
    title,
    ...runs.map((run) => cellText(read(run))),
  ])
  return { columns: ['Validators', ...sizes], rows }
}

/** Returns the `tabulate` of a script that runs one bench. */
function showBench(shown: Shown): Question['tabulate'] {
  return ({ benches: [bench] }) => {
    if (bench === undefined) throw new BenchError('the bench has no result')
    return tabulateBench(shown, bench)
  }
}

/** The sections on the client, the relay and the platform, in the order of the page. */
export const platformQuestions: readonly Question[] = [
  {
    name: 'client-pause',
    heading: 'How long does a client wait in a resharding?',
    text: `One shard becomes two under 300 transfers a second, while a client pays through the
      testnet's URL. Its pause runs from its last payment on the old network to its first on the new
      one. The baseline is release 0.5.0. Twelve validators share the cores during the switch.`,
    script: ['npm run bench -- resharding --against 42678f3c7 --repeat 2 --json resharding.json'],
    tabulate: showBench({
      table: 'resharding',
      keys: ['accounts', 'system'],
      values: ['pauseSeconds', 'reportedSeconds', 'expired'],
    }),
  },
  {
    name: 'client',
    heading: 'How fast does the client pay?',
    text: `[\`@shardnet/client\`](../../client/README.md) pays through the URL of a shard of four,
      and viem on anvil, which mines each transaction at once. Both sign locally and wait for the
      result. Our client also checks the validators' signed answers, while viem believes one node.
      anvil runs no consensus, and answers a single payment sooner.`,
    script: ['npm run bench -- client --repeat 4 --json client.json'],
    tabulate: showBench({
      figures: [
        'clientPerSecond',
        'viemPerSecond',
        'clientCpuMs',
        'viemCpuMs',
        'clientMs',
        'viemMs',
        'generatorMs',
        'clientOverGenerator',
      ],
    }),
  },
  {
    name: 'relay',
    heading: 'What does the relay cost a chain of your own?',
    text: `In a cluster, [agents](../how-to/program-clusters.md) carry a program's connections over
      TLS. Four nodes of a tuned CometBFT get half of their highest rate in paired rounds, once with
      direct links, and once with peers and load behind four agents on loopback.`,
    script: ['npm run bench -- relay --json relay.json'],
    tabulate: showBench({
      figures: [
        'relayAddedMs',
        'relayGigabits',
        'relayOfferedPerSecond',
        'relayDirectP50Ms',
        'relayRateRatio',
        'relayLatencyRatio',
        'relayCores',
        'relayValidatorCores',
      ],
    }),
    details: [
      `**Cores.** The nodes have one half of the machine's cores in both runs, and the agents and the
      load share the other half. An agent that has to share a busy core with its node costs more.`,
    ],
  },
  {
    name: 'platform',
    heading: 'How large a testnet does the platform run?',
    text: `The operator, the RPC node, Prometheus and two load generators run against a real API
      server, and one process stands in for the validators. Each shard gets two transfers a second
      for 40 s. A load with a partition of three validators has to pass, and one with a stalled
      shard has to fail. The commands need root.`,
    script: [
      'mkdir scale',
      'for count in 1000 4200 10000; do',
      '  npm run bench -- --operator --load --validators $count --json "$PWD/scale/$count.json"',
      'done',
    ],
    tabulate: tabulateScale,
  },
]
