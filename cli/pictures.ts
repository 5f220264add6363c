import { programFile } from '@shardnet/node/config'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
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
const HEIGHT = 1260
const SCHEMES = [
  { name: 'report', colorScheme: 'light' },
  { name: 'report-dark', colorScheme: 'dark' },
] as const
/** Seconds with transactions that the page shows by then. */
const BARS_MIN = 20
const BROWSERS = ['chromium', 'chromium-browser', 'google-chrome']
const POLL_EVERY_MS = 500

interface Picture {
  readonly path: string
  readonly content: Uint8Array
}

/**
 * Runs the default testnet and takes the pictures of its live page and its report. Needs
 * Chromium.
 * @throws Error in one sentence when a part is missing or the run did not pass.
 */
export async function generate(): Promise<readonly Picture[]> {
  const executablePath = chromiumProgram()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-pictures-'))
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
  try {
    const running = runTestnet(join(folder, 'run'))
    const live = await Promise.race([pictureOfLivePage(browser), running.then(endedEarly)])
    await running
    return [live, ...(await picturesOfReport(browser, folder))]
  } finally {
    await browser.close()
    execFileSync(process.execPath, [MAIN, 'down', NAME, '--remove-data'], { stdio: 'ignore' })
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

async function runTestnet(out: string): Promise<void> {
  const words = [MAIN, 'start', '--out', out, '--name', NAME]
  const child = spawn(process.execPath, words, { stdio: ['ignore', 'inherit', 'inherit'] })
  const [code] = (await once(child, 'exit')) as [number | null]
  if (code !== 0) throw new Error(`the run ended with ${code ?? 'a signal'}`)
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

function pictureOf(name: string, content: Uint8Array): Picture {
  return { path: `docs/pictures/${name}.png`, content }
}
