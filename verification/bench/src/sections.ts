import type { FigureName } from './figures.ts'
import { curveSummary, lightSummary } from './light/summaries.ts'
import type { Summary } from './recording.ts'
import type { PlainTable, Row, Tables } from './tables.ts'

/** Single figures, a row each. */
export interface FigureColumns {
  readonly figures: readonly FigureName[]
}

/** Columns of one of the result's tables; `keys` identify a row over repetitions. */
export type TableColumns = {
  [Name in PlainTable]: {
    readonly table: Name
    readonly keys: readonly (keyof Row<Name> & string)[]
    readonly values: readonly (keyof Row<Name> & string)[]
  }
}[PlainTable]

/** What `--record` takes from a result. */
export type Shown = FigureColumns | TableColumns | ((tables: Tables) => Summary)

/** A section of docs/reference/benchmarks.md. */
interface Section {
  /** Of its file in `results/`, and of the bench if the runner makes it. */
  readonly name: string
  readonly heading: string
  /** What is measured, in two sentences. */
  readonly text: string
  readonly shown?: Shown
  /** A list below the table. */
  readonly details?: readonly string[]
}

export const sections: readonly Section[] = [
  {
    name: 'saturation',
    heading: 'Saturation',
    text: `One shard of four validators commits presigned transfers as fast as it can. Each
      validator checks every signature, executes every block and syncs every vote to disk.`,
    shown: {
      figures: [
        'signedCommittedPerSecond',
        'portableCommittedPerSecond',
        'cpuMicrosecondsPerTransaction',
        'portableCpuMicrosecondsPerTransaction',
        'othersShare',
      ],
    },
  },
  {
    name: 'latency',
    heading: 'Latency',
    text: `That shard gets Poisson arrivals at 100 a second, and at half its peak. Latency runs from
      the scheduled sending until f + 1 validators confirm.`,
    shown: {
      table: 'latency',
      keys: ['load'],
      values: ['committedPerSecond', 'p50Ms', 'p99Ms', 'cores', 'memoryMegabytes'],
    },
  },
  {
    name: 'peers',
    heading: 'CometBFT',
    text: `Four validators of each system are saturated in interleaved runs
      ([settings](../how-to/benchmark.md#compare-with-cometbft)). The ratio is shardnet's rate over
      that of the row.`,
    shown: {
      table: 'peers',
      keys: ['system'],
      values: [
        'committedPerSecond',
        'cpuMicroseconds',
        'loadCpuMicroseconds',
        'memoryMegabytes',
        'ratio',
      ],
    },
  },
  {
    name: 'light',
    heading: 'Light load',
    text: `One shard gets 100 transactions a second, in turns with CometBFT and with a baseline, which
      is the earlier version of shardnet that \`--against\` names. Cells have a figure for each pair
      of runs, and the ratio is shardnet's figure over that of the other system.`,
    shown: lightSummary,
    details: [
      `**Configuration.** shardnet has its defaults. "CometBFT, defaults" is what
      \`cometbft testnet\` writes, with a \`timeout_commit\` of 1 s. "CometBFT, tuned" has 10 ms
      with 4 validators and 200 ms with 16, gossip and flush intervals of 10 ms, a larger mempool,
      faster links, no recheck and no indexer. Other settings may be faster on another machine.`,
      `**Processes.** Latency and cores are compared between separate processes. The rows "dense"
      have many validators of shardnet in one process, which CometBFT does not offer: they show
      what a testnet costs on one machine, not what a validator needs.`,
      `**Work.** CometBFT's \`kvstore\` checks no signatures of transactions and has no Merkle root.
      shardnet checks the signature of each transfer. Both encrypt their links and sync their votes
      to disk.`,
      `**Latency** runs from the scheduled sending of Poisson arrivals, the same for both. It ends
      when one node of CometBFT announces the executed block, and when f + 1 validators of shardnet
      have confirmed it.`,
      `**First block** is the time until all validators answer and a block is committed. For
      shardnet it runs from the start of \`shardnet up\`, and includes the launcher, the keys and a
      genesis of 10,000 accounts. For CometBFT it runs from the start of the nodes, whose keys and
      configuration are written before.`,
      `**No figure.** A system did not keep up if it committed less than 99 % of what was sent, if
      its load generator, which shares the cores, sent less than 90 % of the schedule, or if its p50
      grew between the second and the last quarter of the load by half, and by a tenth of the time
      between them.`,
    ],
  },
  {
    name: 'light-curve',
    heading: 'Latency over the offered rate',
    text: `Four validators of each system, as separate processes with the settings of
      [Light load](#light-load), get rising rates until they do not keep up, where a line ends.
      Figures are the p50 in ms; shardnet's load generator signs on the same cores as it sends.`,
    shown: curveSummary,
  },
  {
    name: 'curves',
    heading: 'Testnet size',
    text: `Testnets of several sizes are saturated on one machine. Validators and accounts are per
      shard.`,
    shown: {
      table: 'curves',
      keys: ['shards', 'validators', 'accounts'],
      values: ['committedPerSecond', 'cpuMicroseconds', 'memoryMegabytes'],
    },
  },
  {
    name: 'certificates',
    heading: 'Certificates',
    text: `A member signs two votes and checks two [certificates](../explanation/consensus.md#votes-and-certificates)
      for each block; whoever collects BLS votes also adds them up. Ed25519 takes less time up to
      100 or 200 validators, and BLS fewer bytes at any size. A genesis allows Ed25519 only up
      to 16 validators, because every proposal, bundle and proof carries certificates.`,
    shown: {
      table: 'certificates',
      keys: ['validators'],
      values: ['listMs', 'sumMs', 'listBytes', 'sumBytes'],
    },
  },
  {
    name: 'reshard',
    heading: 'Resharding',
    text: `A testnet is [resharded](../explanation/resharding.md) under 50 transfers a second. The
      pause runs from the last commit of one to the first in every new shard, and includes the drain.`,
    shown: {
      table: 'reshard',
      keys: ['from', 'to', 'accounts'],
      values: ['pauseSeconds', 'drainSeconds'],
    },
  },
  {
    name: 'reconfigure',
    heading: 'Reconfiguration',
    text: `Two shards of four [reconfigure](../explanation/reconfiguration.md) under 50 transfers a
      second, then with one validator frozen throughout, then at half of their peak. A pause runs
      from a shard's last block with transactions to its first one under the new committee.`,
    shown: {
      table: 'reconfigure',
      keys: ['load', 'everySeconds'],
      values: [
        'reconfigurations',
        'drawSeconds',
        'pauseP50Seconds',
        'pauseP99Seconds',
        'committedPerSecond',
        'keptShare',
      ],
    },
  },
  {
    name: 'evm',
    heading: 'Load on an EVM chain',
    text: `The load generator sends 1,000 transfers a second to geth. Its CPU time includes signing
      them and reading their receipts.`,
    shown: {
      figures: ['evmSignedPerSecond', 'evmCommittedPerSecond', 'evmCpuMicrosecondsPerTransaction'],
    },
  },
  {
    name: 'contracts',
    heading: 'Contracts',
    text: `One shard of four with its RPC node, anvil and \`geth --dev\` take turns under ERC-20
      transfers from the same load generator, which shares the cores. The shard executes each
      transfer five times, and the others once.`,
    shown: {
      figures: [
        'tokenValidatorMicroseconds',
        'tokenRpcNodeMicroseconds',
        'tokenLoadMicroseconds',
        'anvilMicroseconds',
        'gethMicroseconds',
        'validatorOverAnvil',
        'tokenPerSecond',
        'anvilPerSecond',
        'gethPerSecond',
        'rateOverAnvil',
        'rateOverGeth',
        'tokenKeptShare',
        'tokenResentShare',
        'receiptP50Ms',
        'paymentP50Ms',
        'receiptOverPayment',
        'callAcrossP50Ms',
        'paymentAcrossP50Ms',
        'callOverPayment',
        'plainPaymentsPerSecond',
        'idlePaymentsPerSecond',
        'idleOverPlain',
      ],
    },
    details: [
      `**Highest rate and CPU time** come from a closed loop of 256 senders, which sign as they
      send. The shard has one chain and the default gas limit. anvil makes two blocks a second and
      geth one; both have Osaka's rules, 2 billion gas a block and no log of transactions.`,
      `**Overload** is three times the highest rate, signed before. An envelope counts as sent again
      if a block ordered it without executing it.`,
      `**Latency** is measured at 100 transactions a second. A token transfer goes through the RPC
      node and ends with its receipt. A payment goes straight to a validator, and ends when f + 1
      have confirmed it.`,
      `**Across two shards** the profile \`token\` and payments take turns on one testnet, at 20
      transactions a second. A call ends when the RPC node shows its delivery.`,
    ],
  },
  {
    name: 'overload',
    heading: 'Overload',
    text: `Four validators with a small CPU quota get ten times their peak for a
      minute, from clients that then give up. Before and after it, they get half of the peak.
      The peak is measured again at the end. The time of recovery is rough: it includes some seconds
      between the loads, and under a quota latency varies severalfold even without an overload.`,
    shown: {
      figures: [
        'overloadPeakPerSecond',
        'overloadFactor',
        'overloadKeptShare',
        'overloadRecoverySeconds',
      ],
    },
  },
  {
    name: 'micro',
    heading: 'Parts of a validator',
    text: `Each part runs alone. Figures are one validator's CPU time per transfer, in blocks of
      2,000.`,
    shown: {
      figures: [
        'microSignatureMicroseconds',
        'microExecutionMicroseconds',
        'microBatchMicroseconds',
        'microNetworkMicroseconds',
        'microLogMicroseconds',
        'microVotesMicroseconds',
        'microTotalMicroseconds',
      ],
    },
  },
  {
    name: 'signatures',
    heading: 'Signatures',
    text: 'One core checks ed25519 signatures. The signature kernel takes batches of 1,024.',
    shown: {
      figures: [
        'kernelChecksPerSecondPerCore',
        'kernelKnownSenderChecksPerSecondPerCore',
        'portableChecksPerSecondPerCore',
        'webAssemblyChecksPerSecondPerCore',
        'nodeCryptoChecksPerSecond',
      ],
    },
  },
  {
    name: 'large-scale-simulation',
    heading: 'Large-scale simulation',
    text: `112 shards of 370 validators, 41,440 in all, are
      [simulated](../explanation/large-scale-simulation.md) for a minute, with half of the transfers
      crossing shards. Two shards run the real replicas and relays on modelled machines, stand-ins
      replace the other 110, and rates are scaled up.`,
    shown: {
      figures: [
        'simulatedPerSecond',
        'simulated2018PerSecond',
        'simulatedInsideP50Ms',
        'simulatedAcrossP50Ms',
        'simulatedP99Ms',
        'simulatedThreadShare',
        'simulatedCores',
        'simulatedDollarsPerHour',
        'simulationSeconds',
        'simulationMegabytes',
      ],
    },
  },
  {
    name: 'simulated-peak',
    heading: 'Highest simulated rate',
    text: `The same sample runs at higher rates until its backlog grows or transfers fail.`,
    shown: { figures: ['simulatedPeakPerSecond', 'simulatedPeakThreadShare'] },
  },
  {
    name: 'simulated-million',
    heading: 'A million a second',
    text: `272 shards of 370 validators, 100,640 in all, are sampled in the same way for two minutes,
      of which the first third is warm-up. Half of the transfers cross shards.
      The run passes the steady-state test unless a note below
      says otherwise. The operator plans at most 65,536 validators, so this size can only be
      simulated.`,
    shown: {
      figures: [
        'millionPerSecond',
        'millionInsideP50Ms',
        'millionAcrossP50Ms',
        'millionThreadShare',
        'millionSimulationSeconds',
      ],
    },
  },
  {
    name: 'sampling',
    heading: 'Sample against whole run',
    text: `21 shards of 100 validators are simulated twice, with the block interval and the rate for
      each shard of the large testnet: two shards among stand-ins, and all shards whole.`,
    shown: { table: 'sampling', keys: ['figure'], values: ['sample', 'whole', 'percent'] },
  },
  {
    name: 'calibration',
    heading: 'Calibration',
    text: `All that one simulated member of 21 shards of 370 is sent is replayed into a real
      validator, over libp2p and with real signatures. Cells are milliseconds of CPU time a second.`,
    shown: { table: 'calibration', keys: ['work'], values: ['simulated', 'replayed', 'percent'] },
  },
  {
    name: 'operator',
    heading: 'Operator at scale',
    text: `The operator creates a Testnet on a real control plane with fake nodes, which all share
      the machine's cores. The same objects are then applied by hand to a new cluster.`,
  },
]
