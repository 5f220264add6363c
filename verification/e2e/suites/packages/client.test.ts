import assert from 'node:assert/strict'
import { once } from 'node:events'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { chromium } from 'playwright-core'
import { chromiumProgram } from '../../browser/chromium.ts'
import { UserMachine } from '../../packages/user-machine.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const CLIENT = 'node_modules/@shardnet/client'
const PROGRAM =
  /^```js\n(import [^\n]* from '@shardnet\/client'\n.*?)^```/ms.exec(
    readFileSync(join(ROOT, 'client/README.md'), 'utf8'),
  )?.[1] ?? assert.fail('client/README.md has no program')
/** The id, the result, and the payee's balance. */
const PAID = /^[0-9a-f]{64} OK \d+/m

describe('the client, installed into a project', () => {
  let user: UserMachine
  let origin = ''
  let bundle = ''
  const write = (name: string, text: string) => writeFileSync(join(user.folder, name), text)
  const site = createServer((request, response) => {
    const isModule = request.url === '/client.js'
    response.setHeader('content-type', isModule ? 'text/javascript' : 'text/html')
    response.end(isModule ? bundle : '<link rel="icon" href="data:,">')
  })

  before(async () => {
    user = await UserMachine.create()
    await user.must(`npm install --global '${user.files.command}'`)
    // Under the README's name, whatever this release calls the package.
    await user.must(
      `npm init --yes && npm install --engine-strict '@shardnet/client@file:${user.files.client}'`,
    )
    bundle = readFileSync(join(user.folder, CLIENT, 'index.js'), 'utf8')
    await once(site.listen(0, '127.0.0.1'), 'listening')
    origin = `http://127.0.0.1:${(site.address() as AddressInfo).port}`
  })
  const shardnet = () => `'${process.execPath}' '${join(user.prefix, 'bin/shardnet')}'`
  after(() => (site.close(), user?.remove(shardnet())))

  async function startTestnet(name: string, spec: object): Promise<string> {
    const document = {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Testnet',
      metadata: { name },
      spec,
    }
    write(`${name}.yaml`, JSON.stringify(document))
    const text = await user.must(`${shardnet()} up ${name}.yaml --detach`)
    return /Page and RPC +(http\S+)/.exec(text)?.[1] ?? assert.fail(text)
  }

  /** Runs the program in a page without a bundler; returns all that the console has at its end. */
  async function consoleOf(url: string): Promise<string> {
    const executablePath = (await chromiumProgram()) ?? assert.fail('the runner found a Chromium')
    await using browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] })
    const page = await browser.newPage()
    const lines: string[] = []
    page.on('console', (message) => lines.push(message.text()))
    await page.goto(origin, { timeout: 0 })
    const imports = { '@shardnet/client': '/client.js' }
    await page.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) })
    // The program takes the URL from its command line, which a page has not.
    await page.evaluate(`globalThis.process = { argv: ['', '', '${url}'] }`)
    // Playwright reports a bigint in the console as undefined.
    await page.evaluate("console.log = (...values) => console.info(values.join(' '))")
    const blob = `new Blob([${JSON.stringify(PROGRAM)}], { type: 'text/javascript' })`
    const end = await page.evaluate(
      `import(URL.createObjectURL(${blob})).then(() => 'ended', (error) => error.name + ' ' + error.code)`,
    )
    return [...lines, String(end)].join('\n')
  }

  test('brings no other package, and adds at most 150 kB to a page', () => {
    const manifests = globSync('node_modules/**/package.json', { cwd: user.folder })
    assert.deepEqual(manifests, [`${CLIENT}/package.json`])
    assert.ok(gzipSync(bundle).length <= 150_000, `${gzipSync(bundle).length} bytes`)
  })

  for (const [module, moduleResolution] of [
    ['nodenext', 'nodenext'],
    ['preserve', 'bundler'],
  ])
    test(`has types that compile by themselves under ${moduleResolution}`, async () => {
      const wrong = "// @ts-expect-error: no such field\nvoid (await connect('')).layout.shardz\n"
      write('typed.mts', `declare const process: { argv: string[] }\n${PROGRAM}${wrong}`)
      const compilerOptions = {
        module,
        moduleResolution,
        target: 'es2022',
        lib: ['es2022', 'dom'],
        types: [],
        strict: true,
        skipLibCheck: false,
        noEmit: true,
      }
      write('tsconfig.json', JSON.stringify({ compilerOptions, files: ['typed.mts'] }))
      await user.must(`'${process.execPath}' '${join(ROOT, 'node_modules/.bin/tsc')}' -p .`)
    })

  test("runs the README's program in Node, and in Chromium where CORS allows it", async () => {
    const url = await startTestnet('open', { shards: 2, corsOrigins: [origin] })
    write('pay.mjs', PROGRAM)
    assert.match(await user.must(`node pay.mjs ${url}`), PAID)
    const inPage = await consoleOf(url)
    assert.match(inPage, PAID)
    assert.match(inPage, /\nended$/)
    await user.must(`${shardnet()} down open`)
  })

  test('is refused in Chromium where CORS is off', async () => {
    const inPage = await consoleOf(await startTestnet('closed', { shards: 1 }))
    assert.match(inPage, /blocked by CORS policy.*\nClientError unreachable$/s)
  })
})
