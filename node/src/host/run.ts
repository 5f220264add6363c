import { watch } from 'node:fs'
import { basename, dirname } from 'node:path'
import { pino, type Logger } from 'pino'
import { loadAddressBook } from '../config/node-config.ts'
import { loadNodeSetup, type NodeSetup } from '../config/node-setup.ts'
import { Validator } from './validator.ts'

const STOP_MAX_MS = 10_000

/** Runs one validator until `stopped` resolves with a reason. */
export async function run(
  configFile: string,
  stopped: Promise<string>,
  die: (error: unknown) => void,
): Promise<void> {
  const setup = await loadNodeSetup(configFile)
  const { shard, validator: seat } = setup.config
  const logger = pino({
    level: process.env['SHARDNET_LOG_LEVEL'] ?? 'info',
    base: { shard, validator: seat },
  })
  let { peers } = setup
  const start = () => Validator.start({ ...setup, peers }, { logger, onFatal: die })
  let validator = await start()
  const { http, p2p } = validator.addresses
  logger.info({ http, p2p }, 'ready')
  if (process.connected) process.send?.({ kind: 'ready', http, p2p })
  watchAddressBook(setup.config.peersFile, logger, (book) => {
    peers = book
    validator.updateAddressBook(book)
  })
  // A join leaves a snapshot, and a start goes on from there: the same way as after a crash.
  while ((await Promise.race([stopped, validator.joined])) === undefined) {
    await validator.stop()
    validator = await start()
    validator.updateAddressBook(peers)
  }
  const reason = await stopped
  logger.info({ reason }, 'stopping')
  setTimeout(() => die(new Error(`not stopped within ${STOP_MAX_MS} ms`)), STOP_MAX_MS).unref()
  await validator.stop()
}

function watchAddressBook(
  file: string,
  logger: Logger,
  use: (peers: NodeSetup['peers']) => void,
): void {
  const reload = (): void => {
    loadAddressBook(file).then(use, (error: unknown) =>
      logger.warn({ err: error }, 'the address book is not used'),
    )
  }
  // The folder, because a file that is replaced is another one.
  watch(dirname(file), { persistent: false }, (_event, name) => {
    if (name === basename(file)) reload()
  })
}
