import type { BenchName } from './benches.ts'
import type { FigureName } from './figures.ts'
import { lightSummary } from './light/summaries.ts'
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
export interface Section {
  /** Of its file in `results/`. */
  readonly name: string
  readonly heading: string
  /** What is measured, in two sentences. */
  readonly text: string
  /** A list below the table. */
  readonly details?: readonly string[]
}

/** The section of a bench. The operator's has no `shown`: its bench records its own table. */
interface BenchSection extends Section {
  /** The bench that measures it, if that has another name. */
  readonly bench?: BenchName
  readonly shown?: Shown
}

export const benchSections: readonly BenchSection[] = [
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
    name: 'peers',
    heading: 'CometBFT',
    text: `Four validators of each system are saturated in interleaved runs
      ([settings](../../verification/docs/benchmark.md#compare-with-cometbft)). The ratio is shardnet's rate over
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
      shardnet it runs from the start of \`shardnet up\`, and includes the supervisor, the keys and a
      genesis of 10,000 accounts. For CometBFT it runs from the start of the nodes, whose keys and
      configuration are written before.`,
      `**No figure.** A system did not keep up if it committed less than 99 % of what was sent, if
      its load generator, which shares the cores, sent less than 90 % of the schedule, or if its p50
      grew between the second and the last quarter of the load by half, and by a tenth of the time
      between them.`,
    ],
  },
  {
    name: 'certificates',
    bench: 'micro',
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
      ],
    },
    details: [
      `**Highest rate and CPU time** come from a closed loop of 256 senders, which sign as they
      send. The shard has one chain and the default gas limit. anvil makes two blocks a second and
      geth one; both have Osaka's rules, 2 billion gas a block and no log of transactions.`,
      `**Overload** is three times the highest rate, signed before. An envelope counts as sent again
      if a block ordered it without executing it.`,
    ],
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
