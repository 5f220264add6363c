import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { chromium, type Page } from 'playwright-core'
import { chromiumProgram } from '../../browser/chromium.ts'
import { type DrawnText, faintTexts } from '../../browser/contrast.ts'

/** Nothing that should happen takes longer, on a machine that is ten times slower than a laptop. */
const WAIT_MS_MAX = 180_000
const SCREENSHOTS = join(import.meta.dirname, '../../../../.cache/page')
const LAPTOP = { width: 1280, height: 800 }
const PHONE = { width: 390, height: 844 }

/**
 * Opens an empty tab in a Chromium that ends with the test. `complaints` gathers the page's errors
 * and violations of its content security policy, but not its failed requests to the API.
 */
export async function openTab(context: TestContext): Promise<{ page: Page; complaints: string[] }> {
  const executablePath = (await chromiumProgram()) ?? assert.fail('there is no Chromium')
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
  context.after(() => browser.close())
  const page = await browser.newPage({ viewport: LAPTOP })
  page.setDefaultTimeout(WAIT_MS_MAX)
  const complaints: string[] = []
  page.on('pageerror', (error) => complaints.push(error.message))
  page.on('console', (message) => {
    if (!/\/(api|evm)\//.test(message.location().url)) complaints.push(message.text())
  })
  return { page, complaints }
}

/** Waits until an element that the selector matches has that text. */
export function untilShown(page: Page, selector: string, hasText: string | RegExp): Promise<void> {
  return page.locator(selector, { hasText }).first().waitFor()
}

/** Searches as a user does. */
export async function searchFor(page: Page, text: string): Promise<void> {
  await page.getByRole('searchbox').fill(text)
  await page.keyboard.press('Enter')
}

/**
 * Asserts that the page fits a laptop and a phone and has enough contrast, light and dark. Leaves
 * a screenshot of each in `.cache/page`.
 */
export async function assertReadable(page: Page, name: string): Promise<void> {
  for (const viewport of [PHONE, LAPTOP]) {
    await page.setViewportSize(viewport)
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme })
      await page.evaluate('new Promise(requestAnimationFrame)')
      const file = `${name}-${viewport.width}-${colorScheme}.png`
      await page.screenshot({ path: join(SCREENSHOTS, file), fullPage: true })
      assert.equal(
        await page.evaluate('document.documentElement.scrollWidth'),
        viewport.width,
        file,
      )
      assert.deepEqual(faintTexts(await drawnTexts(page)), [], file)
    }
  }
}

/** Every text with its colour and the first background behind it that is not transparent. */
function drawnTexts(page: Page): Promise<DrawnText[]> {
  return page.evaluate(`(() => {
    const backgroundOf = (node) => {
      const { backgroundColor } = getComputedStyle(node)
      return /, 0\\)$/.test(backgroundColor) ? backgroundOf(node.parentElement) : backgroundColor
    }
    const ownText = (node) => [...node.childNodes]
      .filter((child) => child.nodeType === Node.TEXT_NODE)
      .map((child) => child.textContent.trim()).join('')
    return [...document.body.querySelectorAll('*')]
      .filter((node) => node.checkVisibility() && ownText(node) !== '')
      .map((node) => ({
        text: ownText(node), color: getComputedStyle(node).color, background: backgroundOf(node),
      }))
  })()`)
}
