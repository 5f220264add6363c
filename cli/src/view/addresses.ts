import { observeStatus, type TestnetStatus } from '@shardnet/operator/local'
import { hasDrawnSeats } from '@shardnet/operator/plan'
import { fundedAccount } from '../run/funded-account.ts'
import { upNetworkOf } from '../run/load-network.ts'
import { tableText } from './format.ts'
import { clusterLines, modeLines } from './mode-text.ts'
import { toleranceLines } from './reconfiguration-text.ts'
import { layoutText } from './resharding-text.ts'

/**
 * What a newcomer needs to reach a testnet: addresses of the first validator of each shard, and one
 * account to use.
 */
export async function addressLines(
  status: TestnetStatus,
  reportFolder?: string,
): Promise<readonly string[]> {
  const { networkId, network } = upNetworkOf(status)
  const seated = hasDrawnSeats(network)
    ? (await observeStatus(status)).validators.map((each) => ({ ...each, ...each.seat }))
    : status.validators
  const endpoints = seated
    .filter(({ validator }) => validator === 0)
    .sort((a, b) => a.shard - b.shard)
  const rows = endpoints.map(({ shard, httpAddress }) => [
    `  shard ${shard}`,
    `http://${httpAddress}/`,
    `http://${httpAddress}/metrics`,
  ])
  const account = await fundedAccount(status, 0, 0)
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')
  return [
    '',
    `Testnet ${status.name}: ${layoutText(network)}`,
    ...[...modeLines(status), ...clusterLines(status.document), ...toleranceLines(network)].map(
      (line) => `  ${line}`,
    ),
    `  Genesis hash (network id) ${networkId}`,
    tableText([['', 'Live page and RPC', 'Metrics'], ...rows]),
    `  Funded account 0/0: address ${hex(account.address)}`,
    `    TEST KEY, public, never use it elsewhere: ${hex(account.seed)}`,
    `  Data   ${status.folder}`,
    ...(reportFolder === undefined ? [] : [`  Report ${reportFolder}`]),
    '',
  ]
}
