import { type Command, Option } from 'commander'
import { profileNames } from '@shardnet/load-generator/schema'
import type { ExitCode } from '../process/exit-code.ts'

/** Adds one command to the program. Heavy modules are imported only when its action runs. */
export type AddCommand = (program: Command, end: (code: ExitCode) => void) => void

/** `--json`, alike in every command. */
export function jsonOption(purpose: string): Option {
  return new Option('--json [FILE]', `${purpose}; - is standard output`).preset('-')
}

/** Declares a testnet as the first argument, and as the `--name` that other commands take. */
export function withTestnetArgument(command: Command): Command {
  return command
    .argument('[TESTNET]', 'name or folder of a testnet (default: the running one)')
    .option('--name <TESTNET>', 'alternative to the TESTNET argument')
}

/** Declares the flag `--out`, which names the folder of a dump. */
export function withDumpFlag(command: Command): Command {
  return command.option('--out <DIR>', 'new folder for the files (default: dump-TESTNET-TIME)')
}

/** Declares the flags that change the documents of a testnet. */
export function withTestnetFlags(command: Command): Command {
  return withShapeFlags(
    command.option(
      '--name <TESTNET>',
      'name of the testnet (default: the name in FILE, or "local"; up resumes the only existing testnet)',
    ),
  )
}

/** Declares the flags for a testnet's size, regions, reconfiguration, keys and chains. */
export function withShapeFlags(command: Command): Command {
  return command
    .option('--shards <N>', 'number of shards (default: 2)')
    .option('--validators <N>', 'number of validators per shard (default: 4)')
    .option(
      '--regions <NAMES>',
      'spread each shard over emulated regions, such as aws-us-east-1,aws-eu-west-1 (default: off)',
    )
    .option(
      '--round-trips <FILE>',
      'CSV with the header a,b,roundTripMs for --regions (default: a table of 15 cloud regions)',
    )
    .option(
      '--reconfigure-every <TIME>',
      'experimental: move a few validators between shards at this interval, such as 20s (default: off)',
    )
    .option(
      '--keys <KIND>',
      'dealer (default): all keys derive from one secret; distributed: each validator generates its own keys and gets a random seat',
    )
    .option('--evm', 'run Ethereum chains for Solidity contracts, each with its own JSON-RPC URL')
    .option(
      '--evm-chains <N>',
      'number of Ethereum chains, a power of two; implies --evm (default: 4)',
    )
}

/** Declares how the validators of a testnet on this machine run. */
export function withModeFlag(command: Command): Command {
  return command.option(
    '--mode <MODE>',
    'processes: one process per validator; dense: one process for all (default: dense for more than 12 validators and more than 4 per core)',
  )
}

/** Declares where the RPC node of a testnet on this machine listens. */
export function withListenFlag(command: Command): Command {
  return command.option(
    '--listen <HOST:PORT>',
    'address of the page and JSON-RPC, such as 0.0.0.0:7400 in a container (default: as before, or 127.0.0.1:7400, or the next free port)',
  )
}

/** Declares what a change that needs another network does. */
export function withReshardFlag(command: Command): Command {
  return command.option(
    '--reshard <POLICY>',
    'a change of shards, validators or protocol keeps the ledger (Live, the default), discards it (Recreate), or is refused (Never)',
  )
}

/** Declares the flags that change the documents of a load test. */
export function withLoadFlags(command: Command): Command {
  return command
    .option('--duration <TIME>', 'how long the load lasts, such as 5m (default: 30s)')
    .option('--rate <N>', 'transactions per second, over all shards (default: 500)')
    .option('--slo <LIMITS>', 'latency limit for each kind of transaction, such as p99=2s')
    .option(
      '--failed-max <SHARE>',
      'largest share of transactions that may fail unexpectedly (default: 0%)',
    )
    .option('--cross-shard <SHARE>', 'share of transactions that touch two shards (default: 30%)')
    .option('--deals <SHARE>', 'share of transfers that are deals of two payers, such as 20%')
    .option(
      '--profile <NAME>',
      `type of workload: ${profileNames.join(', ')}, or, without --chain, a .js file of your own`,
    )
    .option('--replay <FILE...>', 'CSV files of recorded Ethereum transfers to send')
    .option('--rows <N>', 'number of transfers to take from them (default: as many as are sent)')
    .option('--seed <N>', 'seed of the workload; the same seed draws the same transactions')
}

/** Declares the flags that set up the trials of `--search`. */
export function withTrialFlags(command: Command): Command {
  return command
    .option('--trial <TIME>', 'length of each trial of a search, at least 8s (default: 15s)')
    .option('--rate-max <N>', 'highest rate that a search tries, per second (default: 1000000)')
}

/** Declares the flags for the hourly price of a run's machines and for its budget. */
export function withPriceFlags(command: Command): Command {
  return command
    .option('--price-per-hour <USD>', 'hourly cost of the machines of the testnet')
    .option(
      '--budget <USD>',
      'stop the load when its cost reaches this amount; needs --price-per-hour',
    )
}

/** Declares the flags that say where results go. */
export function withOutputFlags(command: Command): Command {
  return command
    .option(
      '--out <DIR>',
      'folder for result.json and report.html (default: a new one; see report ls)',
    )
    .addOption(jsonOption('also write the result to FILE'))
}

/** Declares the one thing that a check trusts. */
export function withGenesisFlag(command: Command): Command {
  return command.option('--genesis <HASH>', 'required: the network id, as status prints it')
}

/** Commander's parser for a repeatable flag: collects all its values in a list. */
export function collect(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, text]
}

/** Declares how a command that is a client finds its testnet, and how long it waits. */
export function withTargetFlags(
  command: Command,
  { genesis = 'default: the id that the target reports', timeout = '60s' } = {},
): Command {
  return command
    .option('--name <TESTNET>', 'testnet of this machine (default: the running one)')
    .option('--target <URL>', 'RPC URLs of one or more validators, instead of --name', collect)
    .option('--genesis <HASH>', `the network id, as status prints it (${genesis})`)
    .option('--timeout <TIME>', `how long to wait (default: ${timeout})`)
}
