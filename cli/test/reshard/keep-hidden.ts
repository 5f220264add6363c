/**
 * Preloaded into a test's processes. A new supervisor rebuilds the address book that
 * `hidePredecessor` has emptied, so a validator empties it again as it starts.
 */
import { copyFileSync, existsSync, readFileSync, renameSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

const [, , command, configFile = ''] = process.argv
if (command === 'run') {
  const config = JSON.parse(readFileSync(configFile, 'utf8')) as { predecessorFile?: string }
  const book = resolve(dirname(configFile), config.predecessorFile ?? 'none')
  if (existsSync(`${book}.hidden`)) {
    copyFileSync(`${book}.hidden`, `${book}.${process.pid}`)
    renameSync(`${book}.${process.pid}`, book)
  }
}
