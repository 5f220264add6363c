import type { BenchName } from './benches.ts'
import type { FigureName } from './figures.ts'
import type { PlainTable, Row } from './tables.ts'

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
export type Shown = FigureColumns | TableColumns

/** A section of a page of recorded figures. */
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

/** The sections of verification/docs/parts.md. */
export const benchSections: readonly BenchSection[] = [
  {
    name: 'certificates',
    bench: 'micro',
    heading: 'Certificates',
    text: `A member signs two votes and checks two [certificates](../../protocol/docs/consensus.md#votes-and-certificates)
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
    name: 'operator',
    heading: 'Operator at scale',
    text: `The operator creates a Testnet on a real control plane with fake nodes, which all share
      the machine's cores. The same objects are then applied by hand to a new cluster.`,
  },
]
