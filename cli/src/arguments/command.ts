import { type Command, Option } from 'commander'
import type { ExitCode } from '../process/exit-code.ts'

/** Adds one command to the program. Heavy modules are imported only when its action runs. */
export type AddCommand = (program: Command, end: (code: ExitCode) => void) => void

/**
 * Creates the `--json [FILE]` option that commands share. Without a FILE it means standard output.
 */
export function jsonOption(purpose: string): Option {
  return new Option('--json [FILE]', `${purpose}; - is standard output`).preset('-')
}

/** Declares a testnet as the first argument, and as the `--name` that other commands take. */
export function withTestnetArgument(command: Command): Command {
  return command
    .argument('[TESTNET]', 'name or folder of a testnet (default: the running one)')
    .option('--name <TESTNET>', 'alternative to the TESTNET argument')
}

/** The headings under which a command's help groups the less common flags. */
const HEADINGS = {
  testnet: 'Testnet:',
  workload: 'Workload:',
  output: 'Output:',
  cluster: 'Kubernetes:',
  price: 'Cost:',
} as const

/** Declares flags, given with their help, under a heading. */
export function withFlags(
  command: Command,
  heading: keyof typeof HEADINGS,
  flags: Readonly<Record<string, string>>,
): Command {
  for (const [flag, text] of Object.entries(flags))
    command.addOption(new Option(flag, text).helpGroup(HEADINGS[heading]))
  return command
}

/** Declares `--set`, for a command that reads manifests. */
export function withSetFlag(command: Command, example = 'protocol.blockIntervalMs=50'): Command {
  return command.option(
    '--set <PATH=VALUE>',
    `set any field below spec, such as ${example}; may be repeated`,
    collectFlagValues,
  )
}

/** Declares the name of the testnet that a command launches. */
export function withNameFlag(command: Command): Command {
  return withFlags(command, 'testnet', {
    '--name <TESTNET>': 'its name (default: the name in FILE, or "local")',
  })
}

/** Declares the flags for a testnet's size, regions and chains. */
export function withTestnetFlags(command: Command): Command {
  command
    .option('--shards <N>', 'number of shards (default: 2)')
    .option('--validators <N>', 'number of validators per shard (default: 4)')
  return withFlags(command, 'testnet', {
    '--regions <NAMES>':
      'spread each shard over emulated regions, such as aws-us-east-1,aws-eu-west-1 (default: off)',
    '--evm': 'run Ethereum chains for Solidity contracts',
    '--evm-chains <N>': 'number of Ethereum chains, a power of two; implies --evm (default: 4)',
  })
}

/** Declares `--mode`, which chooses one process per local validator or one for all. */
export function withModeFlag(command: Command): Command {
  return withFlags(command, 'testnet', {
    '--mode <MODE>':
      'processes: one process per validator; dense: one process for all (default: dense above 12 validators and 4 per core; for start without faults or a search, above 2 per core)',
  })
}

/** Declares `--listen`, the address of a local testnet's RPC node. */
export function withListenFlag(command: Command): Command {
  return withFlags(command, 'testnet', {
    '--listen <HOST:PORT>':
      'address of the page and JSON-RPC, such as 0.0.0.0:7400 in a container (default: as before, or 127.0.0.1:7400, or the next free port)',
  })
}

/**
 * The default duration of a sweep's load without a FILE. Shorter runs are often judged unsteady by
 * chance.
 */
export const SWEEP_DURATION = '60s'

/** Declares the flags that change the documents of a load test. */
export function withLoadFlags(command: Command, duration = '30s'): Command {
  command
    .option('--rate <N>', 'transactions per second, in all (default: 500)')
    .option('--duration <TIME>', `how long the load lasts, such as 5m (default: ${duration})`)
  return withFlags(command, 'workload', {
    '--cross-shard <SHARE>': 'share of transactions that touch two shards (default: 30%)',
    '--profile <NAME>':
      'payments, hot-account, cells, blob, ether, erc20, a .js file of your own, or another that config print lists',
    '--replay <FILE...>': 'CSV files of recorded Ethereum transfers to send, plain or in gzip',
    '--seed <N>': 'the same seed draws the same transactions and faults',
    '--random-faults <TIME>':
      'draw a fault for each such time but the first 5s and the last 30s, and write them to faults.yaml',
  })
}

/** Declares `--search` and the latency limits. */
export function withSearchFlags(command: Command): Command {
  return command
    .option('--search', 'find the highest rate, beginning at --rate')
    .option('--slo <LIMITS>', 'latency limit for each kind of transaction, such as p99=2s')
}

/** Declares the flags for the hourly price of a run's machines and for its budget. */
export function withPriceFlags(command: Command): Command {
  return withFlags(command, 'price', {
    '--price-per-hour <USD>': 'hourly cost of the machines of the testnet',
    '--budget <USD>': 'stop the load when its cost reaches this amount; needs --price-per-hour',
  })
}

/** Declares `--out` and `--json`, the destinations of results. */
export function withOutputFlags(command: Command): Command {
  return withFlags(command, 'output', {
    '--out <DIR>':
      'folder for the report, its files for CI, and logs (default: a new one; see report ls)',
  }).addOption(jsonOption('also write the result to FILE').helpGroup(HEADINGS.output))
}

/** Declares `--genesis`, the network id, which is the only input that a verification trusts. */
export function withGenesisFlag(command: Command): Command {
  return command.option('--genesis <HASH>', 'required: the network id, as status prints it')
}

/** Commander's parser for a repeatable flag: collects all its values in a list. */
export function collectFlagValues(
  text: string,
  earlier: readonly string[] = [],
): readonly string[] {
  return [...earlier, text]
}

/** Declares the flags by which a client command finds its testnet, and its `--timeout`. */
export function withTargetFlags(
  command: Command,
  { genesis = 'default: the id that the target reports', timeout = '60s' } = {},
): Command {
  return command
    .option('--name <TESTNET>', 'testnet of this machine (default: the running one)')
    .option(
      '--target <URL>',
      'RPC URLs of one or more validators, instead of --name',
      collectFlagValues,
    )
    .option('--genesis <HASH>', `the network id, as status prints it (${genesis})`)
    .option('--timeout <TIME>', `how long to wait (default: ${timeout})`)
}
