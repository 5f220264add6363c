/** What a user's code prints of its private texts is in no file of a run or a sweep. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { test, type TestContext } from 'node:test'
import { LoadResult } from '@shardnet/load-generator'
import { until } from '@shardnet/node/until'
import { API_VERSION } from '@shardnet/operator/api'
import { LocalTestnet } from './local-testnet.ts'

/** A verdict shortens such a key to its first digits. */
const KEY = 'c0ffee42'.repeat(8)
const SECRET = /hush|c0ffee42/

/** The nodes share one file, whose lines are the blocks. */
const NODE = `import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
const { NET, INDEX, KEY } = process.env
createServer(({ url }, response) => {
  if (url !== '/') appendFileSync(NET + '/blocks', url.slice(1) + ' ')
  response.end(readFileSync(NET + '/blocks'))
}).listen(24790 + 10 * INDEX, '127.0.0.1')
process.on('SIGTERM', () => {
  if (INDEX === '2') console.error('panic: cannot close with ' + KEY)
  process.exit(Number(INDEX === '2'))
})`
const DRIVER = `const ask = async (url, signal) => (await (await fetch(url, { signal })).text()).split(' ')
export default ({ run }) => ({
  next: (n) => ({ id: run + '-' + n }),
  submit: async (url, { id }, signal) => void (await ask(url + '/' + id, signal)),
  head: async (url, signal) => (await ask(url, signal)).length - 1,
  block: async (url, height, signal) => ({ ids: (await ask(url, signal)).slice(height - 1, height) }),
})`
const PROGRAM = {
  chain: { kind: 'driver.js' },
  tolerates: 'minority',
  ports: { rpc: 24_790, peers: [24_791], step: 10 },
  env: { KEY, TOKEN: 'hush-hush', LEVEL: '1' },
  setup: 'touch "$NET/blocks"; printf "level $LEVEL, hush"; sleep 1; printf -- -hush',
  start: 'set -x\nexec node node.mjs --password hush0123456789',
  check: 'echo "no login with $TOKEN"; exit 3',
}

function setUp(context: TestContext) {
  const user = LocalTestnet.forTest(context)
  const spec = { shards: 1, validatorsPerShard: 3, program: PROGRAM }
  const testnet = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'own' }, spec }
  const files = { 'node.mjs': NODE, 'driver.js': DRIVER, 'chain.json': JSON.stringify(testnet) }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(user.home, name), text)
  const out = join(user.home, 'out')
  const read = (name: string) => readFileSync(join(out, name), 'utf8')
  /** Lists the files whose name or content has a secret. */
  const listLeaks = () =>
    readdirSync(out, { recursive: true, withFileTypes: true })
      .filter((each) => each.isFile())
      .map(({ parentPath, name }) => relative(out, join(parentPath, name)))
      .filter((name) => SECRET.test(name + read(name)))
  return { user, out, read, listLeaks }
}

test('the logs and the verdict of a program have masks, also while it runs', async (context) => {
  const { user, out, read, listLeaks } = setUp(context)
  const running = user.start('start chain.json --rate 5 --duration 4s --out out')
  const hasLine = () =>
    existsSync(join(out, 'logs/validator-0.log')) && read('logs/validator-0.log').includes('+ ')
  await until('a line of a validator', hasLine, { withinMs: 60_000 })
  const early = listLeaks()
  await user.expect(running, /^1 /)
  assert.deepEqual([early, listLeaks()], [[], []])
  assert.match(read('logs/setup.log'), /^# shardnet: .*\nlevel 1, \$TOKEN\*\*\*$/)
  const { verdict } = LoadResult.parse(JSON.parse(read('result.json')))
  const [quote] = verdict.quotes ?? []
  assert.equal(quote?.text, `panic: cannot close with ${'$KEY'.padEnd(KEY.length, '*')}`)
  assert.equal(read(quote.file).split('\n')[quote.line - 1], quote.text)
  assert.match(read('junit.xml'), /no login with \$TOKEN\*\*\*/)
})

test('a sweep names no point by a private text, and masks it in the error of a shell', async (context) => {
  const { user, read, listLeaks } = setUp(context)
  const vary = '--vary program.env.TOKEN=hush-first,hush-second --baseline=hush-first --repeat 1'
  await user.expect(`sweep chain.json ${vary} --set program.setup=$TOKEN --out out`, /^3 /)
  assert.deepEqual(listLeaks(), [])
  assert.match(read('sweep.csv'), /^value 2,.*\$TOKEN\*+: .*not found/m)
  assert.match(read('sweep.html'), /TOKEN=&lt;withheld&gt;,&lt;withheld&gt;/)
})

test('the error of a profile has a mask for its option', async (context) => {
  const { user, read, listLeaks } = setUp(context)
  writeFileSync(join(user.home, 'mine.js'), 'export default ({ options }) => BigInt(options.key)')
  const flags = '--profile mine.js --set workload.options.key=hush-hush --out out'
  await user.expect(`start --simulate ${flags}`, /^2 /)
  assert.deepEqual(listLeaks(), [])
  assert.match(read('summary.md'), /Cannot convert .+ to a BigInt/)
})
