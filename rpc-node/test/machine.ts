import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { History, type HistoryOptions } from '../src/evm/history.ts'
import { processClock } from '../src/host/clock.ts'
import { createLevelDisk } from '../src/host/level-disk.ts'
import { createValidatorsPort } from '../src/host/validators.ts'
import type { Database, Disk } from '../src/ports.ts'

/** The real ports, on a data folder that is removed after the test. */
export function machineFor(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-rpc-node-'))
  const level = createLevelDisk(folder, { compression: true, cacheSize: 2 ** 20 })
  const opened: Database[] = []
  const disk: Disk = {
    ...level,
    open: (path) => level.open(path).then((database) => (opened.push(database), database)),
  }
  /** Closes every database, as the end of a process does. */
  const closeAll = () => Promise.all(opened.splice(0).map((database) => database.close()))
  context.after(() => closeAll().then(() => rmSync(folder, { recursive: true })))
  const logged: string[] = []
  const log = (line: string) => void logged.push(line)
  const validators = createValidatorsPort()
  return { folder, disk, closeAll, clock: processClock, validators, log, logged }
}

/** Opens or creates a chain's history. */
export async function openHistory(disk: Disk, options: HistoryOptions): Promise<History> {
  const history = new History(disk, options)
  await history.open()
  return history
}
