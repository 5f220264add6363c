import { commandsFor, type ObservedStatus, type TestnetStatus } from '@shardnet/operator/local'
import { chainlessShardsText } from '@shardnet/operator/plan'
import { type ChainsStatus, evmFactsOf } from '../testnet/evm-chains.ts'
import { upNetworkOf } from '../testnet/load-network.ts'
import { clusterLines, modeLines } from './mode-text.ts'
import { toleranceLines } from './reconfiguration-text.ts'
import { layoutText } from './resharding-text.ts'
import { sentencesText, titledRows, wrappedTable } from './wrap.ts'

/** The row with the testnet's URL; none while it has no RPC node. */
export function urlRows({ url }: Pick<TestnetStatus, 'url'>): string[][] {
  return url === null ? [] : [['Page and RPC', url]]
}

/** A row for each Ethereum chain, with its URL, id and shard. */
export function chainRows(status: ChainsStatus): string[][] {
  return (evmFactsOf(status)?.chains ?? []).map(({ index, url, chainId, shard }) => [
    `Chain ${index}`,
    [url ?? [], `id ${chainId}`, `on shard ${shard}`].flat().join(', '),
  ])
}

/** The rows with a funded Ethereum account; none if the testnet has no such account. */
export function etherRows(status: ChainsStatus): string[][] {
  const account = evmFactsOf(status)?.account ?? null
  if (account === null) return []
  return [
    ['Ether', `${account.address} is funded on every chain`],
    ['Its key', account.privateKey],
    ['Mnemonic', account.mnemonic],
    ['Warning', 'This key and mnemonic are public: never send them anything of value.'],
  ]
}

/** The sentence about shards without an Ethereum chain, if there are any. */
export function chainlessLines({ network }: ChainsStatus): string[] {
  const text = network && chainlessShardsText(network)
  return text === null ? [] : [text]
}

/** Rows of a title and a text, indented and set apart from the lines before them. */
export function blockText(rows: readonly (readonly string[])[]): string {
  return `\n${wrappedTable(rows.map(([title = '', text = '']) => [`  ${title}`, text]))}`
}

/** A testnet's state and the message that explains it, for commands that meet a problem. */
export function stateText({ name, summary, message }: ObservedStatus): string {
  return sentencesText(`Testnet ${name}: ${summary}.`, message)
}

/** What a user has to know about a testnet before trusting its figures; usually nothing. */
function caveatLines(status: TestnetStatus): string[] {
  const { network } = upNetworkOf(status)
  const all = [
    ...modeLines(status),
    ...clusterLines(status.document),
    ...toleranceLines(network),
    ...chainlessLines(status),
  ]
  return all.length === 0 ? [] : [sentencesText(...all)]
}

/** What `start` says of its testnet before the load begins. */
export function startedText(status: TestnetStatus): string {
  const page = status.url === null ? '' : `, page and RPC at ${status.url}`
  const head = `Testnet ${status.name}: ${layoutText(upNetworkOf(status).network)}${page}`
  return [head, ...caveatLines(status)].join('\n')
}

/** What `up` knows beside the testnet's state. */
export interface Launch {
  readonly elapsedMs: number
  readonly isDetached: boolean
  /** The URL of the Prometheus of `--monitor`. */
  readonly prometheus: string | undefined
}

/** What `up` says of a launched testnet: how to reach it, what to try, and how to stop it. */
export function launchText(status: TestnetStatus, seen: ObservedStatus, launch: Launch): string {
  const { name, network } = upNetworkOf(status)
  const { send, balance, load, kill, down } = commandsFor(name)
  const { elapsedMs, isDetached, prometheus } = launch
  const verb = seen.commits === true ? 'is up' : 'runs, but does not commit'
  const second = network.accounts.shards > 1 ? '1/0' : '0/1'
  const rows = [
    ...urlRows(seen),
    ...chainRows(seen),
    ...(prometheus === undefined
      ? []
      : [['Prometheus', `${prometheus}/query, alerts at ${prometheus}/alerts`]]),
    ...etherRows(seen),
    ['Accounts', `0/0, ${second}, … are funded, and their test keys are public`],
    ['', ''],
    ...titledRows(
      'Try',
      network.evm ? [`${load} --profile erc20`, send, kill] : [send, balance, kill],
    ),
    ['Stop', isDetached ? down : 'Ctrl-C; the data is kept'],
  ]
  return [
    `Testnet ${name} ${verb}: ${layoutText(network)} (${(elapsedMs / 1_000).toFixed(1)} s)`,
    ...caveatLines(status),
    ...(seen.state === 'Available' ? [] : [stateText(seen)]),
    blockText(rows),
  ].join('\n')
}
