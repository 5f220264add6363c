import { chainProfiles, type ChainSpec } from '@shardnet/load-generator/schema'
import type { Command } from 'commander'

/** The flags of a load on an EVM or CometBFT chain, as unparsed text. */
export type ChainFlags = {
  readonly [
    Name in Exclude<keyof ChainSpec, 'kind'> | 'chain' | 'keyFile' | 'targetFile' | 'file'
  ]?: string
} & { readonly refund?: boolean }

const { evm, cometbft } = chainProfiles
const OPTIONS = {
  chain: ['KIND', `evm (--profile ${evm.join(', ')}) or cometbft (${cometbft.join(', ')})`],
  targetFile: ['FILE', 'URLs, one on each line, in place of --target: for those with a token'],
  keyFile: ['FILE', 'private key of the EVM account that pays for the load'],
  chainId: ['ID', 'the id that the nodes must report; required beyond loopback'],
  spendMax: ['AMOUNT', 'most that may leave that account, such as 10ether; required likewise'],
  feeCap: ['AMOUNT', 'most that a unit of gas may cost (default: 32 base fees and two tips)'],
  accounts: ['N', 'senders (default: as many as a block gets transactions)'],
  finality: ['NAME', 'the newest EVM block that counts: latest (default), safe or finalized'],
  confirmations: ['N', 'or: blocks that must be built on a block before it counts'],
  quorum: ['N', 'endpoints that must show a block (default: f + 1 of 3f + 1)'],
  contract: ['HEX', 'profile call: the address'],
  data: ['HEX', 'profile call: the input'],
  gas: ['N', 'profile call: the gas limit (default: estimated)'],
  file: ['FILE', 'profile signed: one JSON object with raw and sender on each line'],
  refund: ['', 'send no load: pay back what the senders of a killed run have left'],
} as const satisfies Partial<Record<keyof ChainFlags, readonly [string, string]>>

/** Declares the flags of a load on an EVM or CometBFT chain. */
export function withChainFlags(command: Command): Command {
  for (const [name, [value, text]] of Object.entries(OPTIONS)) {
    const flags = value === '' ? flagOf(name) : `${flagOf(name)} <${value}>`
    command.addOption(command.createOption(flags, text).helpGroup('Other chains than shardnet:'))
  }
  return command
}

/** The names of the chain flags that the user passed, such as `--key-file`. */
export function typedChainFlags(flags: ChainFlags): readonly string[] {
  return Object.keys(flags)
    .filter((name) => Object.hasOwn(OPTIONS, name))
    .map(flagOf)
}

/** The flag for an option's name: `--spend-max` for `spendMax`. */
export function flagOf(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}
