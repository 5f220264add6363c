import { Command, InvalidArgumentError, Option } from 'commander'
import { layouts } from './layout.ts'

/** The command line of `npm run bench -- --operator`. Every combination is one run. */
export interface ScaleOptions {
  readonly validators: readonly number[]
  readonly clusters: readonly (1 | 3)[]
  /** The file for the figures as JSON; `-` is standard output. */
  readonly json: string | null
  /** Whether to check the limits instead of measuring the baseline without an operator. */
  readonly isChecked: boolean
  /** Whether the run replaces the table of the benchmarks page. */
  readonly isRecorded: boolean
  /** Whether loads run against stand-ins for the validators. */
  readonly hasLoads: boolean
  readonly isFederated: boolean
}

type Flags = Partial<{
  validators: number[]
  clusters: (1 | 3)[]
  json: string
  check: true
  record: true
  load: true
  federated: true
}>

const SIZES = Object.keys(layouts).map(Number)

/**
 * Parses the arguments of the scale run.
 * @throws {CommanderError} after it printed the help (`exitCode` 0) or one line about bad input.
 */
export function parseOptions(words: readonly string[]): ScaleOptions {
  const flags = new Command('npm run bench -- --operator')
    .description(
      'Measures the operator with one large Testnet on real API servers and fake nodes, then applies the same objects by hand as a baseline. 1,000 validators take minutes; 41,440 take hours and 8 GB of memory. SHARDNET_KUBERNETES=newest compiles and uses a current Kubernetes and etcd.',
    )
    .addOption(new Option('--operator').hideHelp())
    .option('--validators <n>', `${SIZES.join(' or ')}; repeatable (default: 1000)`, oneOf(SIZES))
    .option('--clusters <n>', 'API servers, 1 or 3; repeatable (default: 1)', oneOf([1, 3]))
    .option('--json <file>', 'also write the figures as JSON; - is standard output')
    .option(
      '--check',
      'skip the baseline, and exit with 1 if writes in steady state, memory or planning time exceed their limits',
    )
    .addOption(
      new Option('--record', 'write the last run into verification/bench/results').conflicts(
        'check',
      ),
    )
    .addOption(
      new Option(
        '--load',
        'instead run two LoadTests and Prometheus against a stand-in for the validators, and exit with 1 for a wrong verdict or an exceeded limit; needs root',
      ).conflicts(['clusters', 'check', 'record']),
    )
    .addOption(
      new Option(
        '--federated',
        'like --load, with the cluster monitored as a large member',
      ).implies({ load: true }),
    )
    .showSuggestionAfterError(false)
    .exitOverride()
    .parse(words, { from: 'user' })
    .opts<Flags>()
  const { validators = [1_000], clusters = [1], json = null, check = false, record = false } = flags
  const { load: hasLoads = false, federated: isFederated = false } = flags
  return { validators, clusters, json, isChecked: check, isRecorded: record, hasLoads, isFederated }
}

/** Collects the values of a repeatable flag. */
function oneOf(allowed: readonly number[]) {
  return (text: string, earlier: readonly number[] = []): readonly number[] => {
    if (allowed.includes(Number(text))) return [...earlier, Number(text)]
    throw new InvalidArgumentError(`Expected ${allowed.join(' or ')}.`)
  }
}
