import { type Command, Option } from 'commander'
import { profileNames } from '@shardnet/load-generator/schema'
import type { ExitCode } from './exit-code.ts'

/** Adds one command to the program. Heavy modules are imported only when its action runs. */
export type AddCommand = (program: Command, end: (code: ExitCode) => void) => void

/** `--json`, alike in every command. */
export function jsonOption(purpose: string): Option {
  return new Option('--json [FILE]', `${purpose}; - is standard output`).preset('-')
}

/** Declares a testnet as the first argument, and as the `--name` that other commands take. */
export function withTestnetArgument(command: Command): Command {
  return command
    .argument('[TESTNET]', 'name or folder of a testnet (default: the one that runs)')
    .option('--name <TESTNET>', 'the same as the argument')
}

/** Declares the flags that change the documents of a testnet. */
export function withTestnetFlags(command: Command): Command {
  return command
    .option(
      '--name <TESTNET>',
      'name of the testnet (default: the one in FILE, or local; for up the only one)',
    )
    .option('--shards <N>', 'number of shards')
    .option('--validators <N>', 'validators of each shard')
    .option(
      '--reconfigure-every <TIME>',
      'an experiment: move a few validators of each committee this often, such as 20s, or off (the default)',
    )
    .option(
      '--keys <KIND>',
      'dealer: all derive from one secret (the default); distributed: each validator makes its own, and seats are drawn',
    )
}

/** Declares how the validators of a testnet on this machine run. */
export function withModeFlag(command: Command): Command {
  return command.option(
    '--mode <MODE>',
    'processes: one for each validator; dense: one for all (default: dense above 12 validators and 4 a core)',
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
    .option('--duration <TIME>', 'how long the load lasts, such as 30s or 5m')
    .option('--rate <N>', 'transactions per second, over all shards')
    .option('--price-per-hour <USD>', 'what the machines of the testnet cost an hour')
    .option('--budget <USD>', 'stop the load when this much is spent; needs --price-per-hour')
    .option('--slo <LIMITS>', 'latency objective of the run, such as p99=2s')
    .option('--failed-max <SHARE>', 'share of transactions that may fail unplanned (default: 0%)')
    .option('--cross-shard <SHARE>', 'share of transactions that touch two shards, such as 30%')
    .option('--deals <SHARE>', 'share of transfers that are deals of two payers, such as 20%')
    .option('--profile <NAME>', `what is sent: ${profileNames.join(', ')}`)
    .option('--trace <FILE>', 'CSV file of times and kinds to replay (profile trace)')
    .option('--seed <N>', 'seed of the workload; the same seed draws the same transactions')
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
  return command.option('--genesis <HASH>', 'required: the network id, as up and status print it')
}

/** Commander's parser for a repeatable flag: collects all its values in a list. */
export function collect(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, text]
}

/** Declares how a command that is a client finds its testnet, and how long it waits. */
export function withTargetFlags(
  command: Command,
  { genesis = 'default: the one that the target names', timeout = '60s' } = {},
): Command {
  return command
    .option('--name <TESTNET>', 'testnet of this machine (default: the one that runs)')
    .option('--target <URL>', 'any testnet instead, by one or more of its validators', collect)
    .option('--genesis <HASH>', `the network id, as up and status print it (${genesis})`)
    .option('--timeout <TIME>', `how long to wait (default: ${timeout})`)
}
