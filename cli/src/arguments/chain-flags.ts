import { chainProfiles, type ChainSpec } from '@shardnet/load-generator/schema'
import type { Command } from 'commander'

/** The flags of a load on an EVM or CometBFT chain, as unparsed text. */
export type ChainFlags = {
  readonly [
    Name in Exclude<keyof ChainSpec, 'kind'> | 'chain' | 'keyFile' | 'targetFile' | 'file'
  ]?: string
} & { readonly refund?: boolean; readonly header?: readonly string[] }

const { evm, cometbft } = chainProfiles
const OPTIONS = {
  chain: [
    'KIND',
    `type of the chain: evm (--profile ${evm.join(', ')}), cometbft (${cometbft.join(', ')}), or the .js file of a driver`,
  ],
  targetFile: [
    'FILE',
    'node URLs and headers, one per line; it keeps API tokens off the command line',
  ],
  header: ['TEXT...', 'HTTP headers for all nodes, each as "Name: value"'],
  keyFile: ['FILE', 'file with the private key of the EVM account that pays for the load'],
  chainId: ['ID', 'chain id that the nodes must report; optional for a local development chain'],
  spendMax: [
    'AMOUNT',
    'spending limit of the run, such as 10ether; optional for a local development chain',
  ],
  feeCap: ['AMOUNT', 'maximum price per unit of gas (default: 32 x base fee + 2 x tip)'],
  tip: ['AMOUNT', 'priority fee per unit of gas (default: what the node suggests)'],
  gas: ['N', 'gas limit of each transaction (default: estimated)'],
  extraFee: [
    'AMOUNT',
    'reserve for a transfer’s fees beside gas, as on rollups (default: measured)',
  ],
  accounts: ['N', 'number of sending accounts (default: one per transaction of a block)'],
  finality: [
    'NAME',
    'EVM block tag at which a block is final: latest (default), safe or finalized',
  ],
  confirmations: ['N', 'instead of --finality: a block is final after this many more blocks'],
  quorum: ['N', 'number of nodes that must report a block (default: f + 1 of 3f + 1)'],
  contract: ['HEX', 'for --profile call: address of the contract'],
  data: ['HEX', 'for --profile call: input data of the call'],
  file: ['FILE', 'for --profile signed: transactions as JSON lines with raw and sender'],
  refund: ['', 'send no load; return the funds left in the senders of a killed run'],
} as const satisfies Partial<Record<keyof ChainFlags, readonly [string, string]>>

const HEADING = 'Options for EVM and CometBFT chains:'
/** The flags that, without `--chain`, belong to a testnet's profiles `call` and `signed`. */
const WORKLOAD_FLAGS = new Set(['contract', 'data', 'gas', 'file'])

/** Declares the flags of a load on an EVM or CometBFT chain. Most have help only with `--chain`. */
export function withChainFlags(command: Command): Command {
  for (const [name, [value, text]] of Object.entries(OPTIONS)) {
    const flags = value === '' ? formatFlagName(name) : `${formatFlagName(name)} <${value}>`
    const heading = WORKLOAD_FLAGS.has(name) ? 'Options for Ethereum transactions:' : HEADING
    command.addOption(command.createOption(flags, text).helpGroup(heading))
  }
  return command
}

/** Lists the flags for an EVM or CometBFT chain that the user passed, such as `--key-file`. */
export function listGivenChainFlags(flags: ChainFlags): readonly string[] {
  return Object.keys(flags)
    .filter((name) => Object.hasOwn(OPTIONS, name))
    .filter((name) => flags.chain !== undefined || !WORKLOAD_FLAGS.has(name))
    .map(formatFlagName)
}

/** Converts an option's name to its flag: `--spend-max` for `spendMax`. */
export function formatFlagName(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}
