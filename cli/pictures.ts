/**
 * Makes screenshots for `docs/pictures`. It runs real testnets with the `shardnet` command, and
 * has Chromium photograph a report, the testnet's page while a validator is down, and the report of
 * a load across a resharding. No two runs give the same bytes, so `tools/generate.ts` calls it only
 * for `npm run generate -- pictures`.
 *
 * The `.cjs` files beside this one are the launchers and their helpers, which must run on an old
 * Node too. Read `launch.cjs` first. The command itself begins in `src/main.ts`.
 */

import { resolveProgramPath } from '@shardnet/node/config'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { type Browser, chromium } from 'playwright-core'

const MAIN = resolveProgramPath('cli/src/main.ts')
const NAME = 'readme-demo'
const WIDTH = 1200
const HEIGHT = 800
/** The page's time axis is a minute long, and the validator dies in its last third. */
const KILL = { load: ['--rate', '200', '--duration', '70s'], afterMs: 45_000, shownMs: 18_000 }
/** The load is long enough for a steady state before and after, on a slow machine too. */
const RESHARD = { load: ['--rate', '50', '--duration', '150s'], afterMs: 40_000, shards: '4' }
const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome']

interface Picture {
  readonly path: string
  readonly content: Uint8Array
}

/**
 * Runs default testnets and takes the pictures of a report, of the page while a validator dies, and
 * of the report of a load across a resharding. Needs Chromium.
 * @throws Error in one sentence when a part is missing or the run did not pass.
 */
export async function generate(): Promise<readonly Picture[]> {
  const executablePath = chromiumProgram()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-pictures-'))
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
  try {
    const pages = await picturesOfPage(browser, join(folder, 'kill'))
    removeTestnet()
    const report = await pictureOfReport(browser, join(folder, 'run'))
    removeTestnet()
    return [...pages, report, await pictureOfResharding(browser, join(folder, 'resharding'))]
  } finally {
    await browser.close()
    removeTestnet()
    await rm(folder, { recursive: true, force: true })
  }
}

function chromiumProgram(): string {
  for (const name of BROWSERS) {
    const { status, stdout } = spawnSync('which', [name], { encoding: 'utf8' })
    if (status === 0) return stdout.trim()
  }
  throw new Error(`pictures need one of ${BROWSERS.join(', ')} on the PATH`)
}

function removeTestnet(): void {
  spawnSync(process.execPath, [MAIN, 'down', NAME, '--remove-data'], { stdio: 'ignore' })
}

async function run(...words: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [MAIN, ...words, '--name', NAME], {
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  const [code] = (await once(child, 'exit')) as [number | null]
  if (code !== 0) throw new Error(`shardnet ${words[0]} ended with ${code ?? 'a signal'}`)
}

/** Takes the pictures of the page of a testnet under load, after one of its validators has died. */
async function picturesOfPage(browser: Browser, out: string): Promise<readonly Picture[]> {
  await run('up', '--detach')
  const status = spawnSync(process.execPath, [MAIN, 'status', NAME, '--json', '-'])
  const { url } = JSON.parse(status.stdout.toString()) as { url: string }
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 600 } })
  // Chromium's loading can starve the validators of a small machine, so it precedes the load.
  await page.goto(url)
  const watch = async (): Promise<readonly Picture[]> => {
    await delay(KILL.afterMs)
    await run('fault', 'kill', '--shard', '0', '--validator', '1', '--for', '25s')
    await delay(KILL.shownMs)
    await page.getByRole('img', { name: '0/1 is down' }).waitFor()
    const light = await page.screenshot({ fullPage: true })
    await page.emulateMedia({ colorScheme: 'dark' })
    await page.evaluate('new Promise(requestAnimationFrame)')
    const dark = await page.screenshot({ fullPage: true })
    await page.close()
    return [pictureOf('page', light), pictureOf('page-dark', dark)]
  }
  const [pictures] = await Promise.all([watch(), run('load', ...KILL.load, '--out', out)])
  return pictures
}

async function pictureOfReport(browser: Browser, out: string): Promise<Picture> {
  await run('start', '--out', out)
  const page = await browser.newPage({ viewport: { width: WIDTH, height: HEIGHT } })
  await page.goto(pathToFileURL(join(out, 'report.html')).href)
  const content = await page.screenshot()
  await page.close()
  return pictureOf('report', content)
}

async function pictureOfResharding(browser: Browser, out: string): Promise<Picture> {
  await run('up', '--detach')
  await Promise.all([
    run('load', ...RESHARD.load, '--out', out),
    delay(RESHARD.afterMs).then(() => run('scale', RESHARD.shards)),
  ])
  const page = await browser.newPage({ viewport: { width: WIDTH, height: HEIGHT } })
  await page.goto(pathToFileURL(join(out, 'report.html')).href)
  // Down to the tables of stages and pauses.
  const stages = await page.locator('#resharding').boundingBox()
  const height = Math.ceil(stages === null ? HEIGHT : stages.y + stages.height)
  const clip = { x: 0, y: 0, width: WIDTH, height }
  return pictureOf('reshard-report', await page.screenshot({ fullPage: true, clip }))
}

function pictureOf(name: string, content: Uint8Array): Picture {
  return { path: `docs/pictures/${name}.png`, content }
}
