import {
  isSupervised,
  LocalError,
  type LocalPlace,
  type ObservedStatus,
  observeLocalTestnet,
  testnetFolder,
} from '@shardnet/operator/local'
import type { DumpTarget } from '@shardnet/operator/user'
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { LogTail } from '@shardnet/operator/logs'
import { formatLocalStatus } from '../view/status-text.ts'
import { listReports } from '../results/stored-reports.ts'

/**
 * The files of a local testnet's folder that `shardnet dump` copies. Only these are known to hold
 * no secret.
 */
const PUBLIC_FILES = [
  '{testnet,rpc-node}.json',
  'generation-*/{genesis,ceremony,peers,predecessor}.json',
  'generation-*/shard-*/validator-*/data/{halted,link-rules.json,inherited.json}',
]
const LOGS = ['supervisor.log', 'logs/*.log']
const METRICS_WITHIN_MS = 5_000

/**
 * Saves status, public files, logs, metrics and results of a local testnet. It needs neither a
 * supervisor nor a readable state.
 * @throws {LocalError} when there is no such testnet.
 */
export async function dumpLocalTestnet(
  place: LocalPlace,
  name: string,
  dump: DumpTarget,
): Promise<void> {
  const observed = observeLocalTestnet(place, name)
  await observed.catch((error: unknown) => {
    if (error instanceof LocalError && error.code === 'unknownTestnet') throw error
  })
  const status = await dump.attempt('the status', () => observed)
  if (status !== null) {
    await dump.save('status.json', () => status)
    await dump.save(
      'status.txt',
      () => `${formatLocalStatus(status, { isVerbose: true, account: null })}\n`,
    )
  }
  // The ports of a stopped testnet may belong to another testnet by now.
  if (status === null || !isSupervised(place, name))
    dump.miss('metrics', 'no running supervisor names the validators')
  else
    await Promise.all(
      listMetricsEndpoints(status).map((each) =>
        dump.save(`metrics/${each.name}.txt`, () => fetchMetrics(each.httpAddress)),
      ),
    )
  const { root } = testnetFolder(place.home, name)
  for (const file of globSync(PUBLIC_FILES, { cwd: root }))
    await dump.save(file, () => readFileSync(join(root, file), 'utf8'))
  for (const file of globSync(LOGS, { cwd: root })) {
    const tail = new LogTail(join(root, file), Number.POSITIVE_INFINITY)
    await dump.save(`logs/${basename(file)}`, () => [...tail.read(), ''].join('\n'))
  }
  for (const { name: report, result } of (await dump.attempt('results', listReports)) ?? [])
    if (result?.name === name) await dump.save(`results/${report}.json`, () => result)
}

function listMetricsEndpoints({ validators, otherValidators, url }: ObservedStatus) {
  const rpcNode = url === null ? [] : [{ name: 'rpc-node', httpAddress: new URL(url).host }]
  return [...validators, ...otherValidators, ...rpcNode]
}

async function fetchMetrics(address: string): Promise<string> {
  const signal = AbortSignal.timeout(METRICS_WITHIN_MS)
  const response = await fetch(`http://${address}/metrics`, { signal })
  if (!response.ok) throw new LocalError('notRunning', (await response.text()).trim())
  return response.text()
}
