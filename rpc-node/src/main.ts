import { parseArgs } from 'node:util'
import { setFlagsFromString } from 'node:v8'
import { ConfigError, heapGrowthFlag } from '@shardnet/node/config'
import { RpcError } from '@shardnet/node/rpc'
import { StoreError } from './ports.ts'
import { RpcNode } from './rpc-node.ts'

const USAGE = 'usage: main.ts --testnet FILE --data FOLDER --listen HOST:PORT'
const EXIT_CODE = { defect: 1, badInput: 2, inUse: 3 }
/** Maximum wait for the last write of the index, or for a report to reach the supervisor. */
const EXIT_WITHIN_MS = 3_000
/**
 * The interval of heartbeats to the supervisor. It restarts an RPC node that sends none, and learns
 * from them which generation is served, and when a predecessor is no longer needed.
 */
const REPORT_EVERY_MS = 250

function fail(message: string, code: number): void {
  process.stderr.write(`${message}\n`)
  const exit = (): never => process.exit(code)
  if (process.connected) process.send?.({ kind: 'failed', message: message.split('\n')[0] }, exit)
  else exit()
  setTimeout(exit, EXIT_WITHIN_MS)
}

function parseOptions() {
  const text = { type: 'string' } as const
  const { values } = parseArgs({
    options: { testnet: text, data: text, listen: text },
    strict: false,
  })
  const { testnet, data, listen } = values
  const [, host, port] = /^\[?(.+?)\]?:(\d{1,5})$/.exec(String(listen)) ?? []
  if (typeof testnet !== 'string' || typeof data !== 'string' || host === undefined) return null
  return { descriptionFile: testnet, dataFolder: data, host, port: Number(port) }
}

// This listens from the first moment, because the parent may exit before we are ready.
const stopped = new Promise((resolve) => {
  for (const event of ['SIGINT', 'SIGTERM', 'disconnect']) process.once(event, resolve)
  // The channel may even have closed while the modules were loading.
  if (process.send !== undefined && !process.connected) resolve(null)
})
// The log lies on a disk that may be full, which is no reason to exit.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
process.on('uncaughtException', (error) => {
  const isInUse =
    error instanceof RpcError || (error instanceof StoreError && error.code === 'inUse')
  if (isInUse) fail(error.message, EXIT_CODE.inUse)
  else if (error instanceof ConfigError) fail(error.message, EXIT_CODE.badInput)
  else fail(error.stack ?? error.message, EXIT_CODE.defect)
})

const options = parseOptions()
if (options === null) fail(USAGE, EXIT_CODE.badInput)
else {
  setFlagsFromString(heapGrowthFlag)
  const log = (line: string) => console.log(`${new Date().toISOString()} ${line}`)
  const node = await RpcNode.start({ ...options, log })
  log(`The RPC node listens on port ${node.port} of ${options.host}.`)
  const report = () =>
    process.connected && process.send?.({ kind: 'ready', report: node.report() }, () => undefined)
  report()
  setInterval(report, REPORT_EVERY_MS)
  await stopped
  setTimeout(() => process.exit(0), EXIT_WITHIN_MS)
  await node.stop()
  process.exit(0)
}
