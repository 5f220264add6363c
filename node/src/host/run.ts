import { watch } from 'node:fs'
import { basename, dirname } from 'node:path'
import { pino, type Logger } from 'pino'
import { type AddressBook, loadAddressBook } from '../config/node-config.ts'
import { loadNodeSetup } from '../config/node-setup.ts'
import { FaultApi } from './admin/fault-api.ts'
import { HaltError } from './consensus/halt-error.ts'
import { refuseIfHalted, saveHalt } from './consensus/halt-file.ts'
import { dataFoldersOf } from './data-folders.ts'
import { liveKernel } from './signatures/kernel.ts'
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
  const { halted } = dataFoldersOf(setup.config.dataDirectory)
  refuseIfHalted(halted)
  const onFatal = (error: unknown): void => {
    try {
      if (error instanceof HaltError) saveHalt(halted, error)
    } catch (failure) {
      logger.error({ err: failure }, 'the halt may not be recorded: do not restart this validator')
    }
    die(error)
  }
  const { name: kernel, passedOver } = liveKernel()
  logger.info({ kernel, passedOver }, 'signature kernel chosen')
  let book: AddressBook = { peers: setup.peers, entryPoints: setup.entryPoints }
  let running: Validator | null = null
  watchAddressBook(setup.config.peersFile, logger, (changed) => {
    book = changed
    running?.updateAddressBook(book)
  })
  if (!(await FaultApi.awaitHolds(setup, logger, stopped))) return
  // A function of its own, so that nothing holds the old ledger while the next one is read.
  const runOnce = async (isFirst: boolean): Promise<'joined' | 'stopped'> => {
    running = await Validator.start({ ...setup, ...book }, { logger, onFatal })
    running.updateAddressBook(book)
    logger.info(running.addresses, 'ready')
    if (isFirst && process.connected) process.send?.({ kind: 'ready', ...running.addresses })
    const reason = await Promise.race([stopped, running.joined])
    logger.info({ reason: reason ?? 'a state was fetched' }, 'stopping')
    if (reason !== undefined)
      setTimeout(() => die(new Error(`not stopped within ${STOP_MAX_MS} ms`)), STOP_MAX_MS).unref()
    await running.stop()
    running = null
    return reason === undefined ? 'joined' : 'stopped'
  }
  // A join leaves a snapshot, and a start goes on from there: the same way as after a crash.
  let end = await runOnce(true)
  while (end === 'joined') end = await runOnce(false)
}

function watchAddressBook(file: string, logger: Logger, use: (book: AddressBook) => void): void {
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
