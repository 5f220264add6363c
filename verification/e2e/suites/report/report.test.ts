import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { after, test } from 'node:test'
import { chromium, type Page } from 'playwright-core'
import { type LoadResult, renderReport } from '@shardnet/load-generator'
import { exampleResult, exampleSearchResult } from '@shardnet/load-generator/testing'
import { chromiumProgram } from '../../browser/chromium.ts'

const executablePath = (await chromiumProgram()) ?? assert.fail('the runner found no Chromium')
const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
after(() => browser.close())

async function open(result: LoadResult, width: number): Promise<Page> {
  const page = await browser.newPage({ viewport: { width, height: 800 }, offline: true })
  page.setDefaultTimeout(180_000)
  await page.setContent(renderReport(result))
  assert.deepEqual(await page.pageErrors(), [])
  return page
}

test('rate and latency are on the first screen, and their legends follow one cursor', async () => {
  const page = await open(exampleResult(), 1_280)
  const box = await page.locator('#latency canvas').boundingBox()
  assert.ok(box !== null && box.y + box.height <= 800, JSON.stringify(box))
  assert.match(await page.locator('#rate .u-legend').innerText(), /Committed\/s\s*499/)
  await page.locator('#latency .u-over').hover()
  await page.locator('#rate .u-legend', { hasText: /Time\s*15 s/ }).waitFor()
})

test('a chart can be saved as CSV under the page’s content security policy', async () => {
  const page = await open(exampleResult(), 1_280)
  const link = page.getByRole('link', { name: 'Rate over time as CSV' })
  const [download] = await Promise.all([page.waitForEvent('download'), link.click()])
  assert.match(await readFile(await download.path(), 'utf8'), /^Time \(s\),Offered.*\n0,500,/)
})

test('on a phone, neither the page nor a table scrolls sideways, with every fold open', async () => {
  const page = await open(exampleSearchResult(), 390)
  const wide = await page.evaluate(`
    document.querySelectorAll('details').forEach((each) => (each.open = true));
    [...document.querySelectorAll('html, .scroll')]
      .filter((each) => each.scrollWidth > each.clientWidth)
      .map((each) => each.ariaLabel ?? 'the page')`)
  assert.deepEqual(wide, [])
})
