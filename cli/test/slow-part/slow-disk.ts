// Loaded before a validator: while the file `slow-disk` exists beside its configuration, each
// fdatasync takes 150 ms longer.
import { existsSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

const [command, configFile] = process.argv.slice(2)
if (command === 'run' && configFile !== undefined) {
  await using probe = await open(process.execPath, 'r')
  const prototype: { datasync: (this: FileHandle) => Promise<void> } = Object.getPrototypeOf(probe)
  const { datasync } = prototype
  prototype.datasync = async function () {
    if (existsSync(join(dirname(configFile), 'slow-disk'))) await delay(150)
    return datasync.call(this)
  }
}
