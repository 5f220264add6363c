/**
 * Draws the Overview for `docs/pictures/overview.png`, in five minutes. Two shards on this machine
 * carry a load that crosses them, while a validator is killed. Run this file with Node.
 */
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { drawBoards } from './draw-boards.ts'
import { startMonitored } from './start-monitored.ts'

const ROOT = join(import.meta.dirname, '..', '..', '..')
/** The board's rates are means over a minute, so the picture begins after one. */
const SECONDS = { warmUp: 75, before: 75, after: 105 }

const monitored = await startMonitored('demo', '--shards=2 --validators=4 --mode=processes')
try {
  monitored.load('--rate=3000 --duration=10m --cross-shard=30% --set safetyCheck=false')
  await delay(1_000 * SECONDS.warmUp)
  const fromSeconds = Date.now() / 1_000
  await delay(1_000 * SECONDS.before)
  await monitored.testnet.expect('fault kill 1/2 --for 45s', /^0 /)
  await delay(1_000 * SECONDS.after)
  const toSeconds = Date.now() / 1_000
  await monitored.quiet()
  const view = { name: 'demo', fromSeconds, toSeconds, only: 'shardnet-overview' }
  await drawBoards(monitored.ofPeople, [view])
  const drawn = join(ROOT, '.cache', 'boards', 'overview-demo.png')
  await copyFile(drawn, join(ROOT, 'docs', 'pictures', 'overview.png'))
} finally {
  await monitored.stop()
}
