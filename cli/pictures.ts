import { programFile } from '@shardnet/node/config'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { type Browser, chromium } from 'playwright-core'

const MAIN = programFile('cli/src/main.ts')
const NAME = 'readme-demo'
const WIDTH = 1200
const HEIGHT = 800
const SCHEMES = [
  { name: 'report', colorScheme: 'light' },
  { name: 'report-dark', colorScheme: 'dark' },
] as const
/** Seconds with transactions that the page shows by then. */
const BARS_MIN = 20
/** The load is long enough for a steady state before and after, on a slow machine too. */
const RESHARD = { load: ['--rate', '50', '--duration', '150s'], afterMs: 40_000, shards: '4' }
const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome']
const POLL_EVERY_MS = 500

interface Picture {
  readonly path: string
  readonly content: Uint8Array
}

/**
 * Runs the default testnet and takes the pictures of its live page and its report, and of the
 * report of a load across a resharding. Needs Chromium.
 * @throws Error in one sentence when a part is missing or the run did not pass.
 */
export async function generate(): Promise<readonly Picture[]> {
  const executablePath = chromiumProgram()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-pictures-'))
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
  try {
    const running = run('start', '--out', join(folder, 'run'))
    const live = await Promise.race([pictureOfLivePage(browser), running.then(endedEarly)])
    await running
    const reports = await picturesOfReport(browser, folder)
    removeTestnet()
    return [live, ...reports, await pictureOfResharding(browser, join(folder, 'resharding'))]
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

function endedEarly(): never {
  throw new Error('the run ended before its page showed a load')
}

async function pictureOfLivePage(browser: Browser): Promise<Picture> {
  const address = await pageAddress()
  // The page's content security policy forbids evaluating the condition below.
  const page = await browser.newPage({ bypassCSP: true, viewport: { width: WIDTH, height: 800 } })
  await page.goto(address)
  await page.waitForFunction(
    `[...document.querySelectorAll('#chart rect')].filter((bar) => bar.getAttribute('height') > 0).length >= ${BARS_MIN}`,
    undefined,
    { timeout: 0 },
  )
  const picture = pictureOf('live', await page.screenshot({ fullPage: true }))
  await page.close()
  return picture
}

/** Known as soon as the testnet runs. */
async function pageAddress(): Promise<string> {
  for (;;) {
    const { status, stdout } = spawnSync(process.execPath, [MAIN, 'status', NAME, '--json', '-'], {
      encoding: 'utf8',
    })
    const found = status === 0 ? /"httpAddress": ?"([^"]+)"/.exec(stdout)?.[1] : undefined
    const isServing =
      found !== undefined && (await fetch(`http://${found}/readyz`).then(isOk, () => false))
    if (isServing) return `http://${found}/`
    await delay(POLL_EVERY_MS)
  }
}

const isOk = ({ ok }: Response): boolean => ok

async function picturesOfReport(browser: Browser, folder: string): Promise<readonly Picture[]> {
  const report = pathToFileURL(join(folder, 'run', 'report.html')).href
  const pictures: Picture[] = []
  for (const { name, colorScheme } of SCHEMES) {
    const page = await browser.newPage({ colorScheme, viewport: { width: WIDTH, height: HEIGHT } })
    await page.goto(report)
    pictures.push(pictureOf(name, await page.screenshot()))
    await page.close()
  }
  return pictures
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
