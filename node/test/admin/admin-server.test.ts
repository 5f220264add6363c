import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { pino } from 'pino'
import { AdminCallError, AdminClient } from '../../src/client/admin-client.ts'
import { LINK_RULES_MAX, type LinkRuleOrder } from '../../src/client/link-rule.ts'
import { computeTokenHashes, deriveBearerToken } from '../../src/config/tokens.ts'
import { AdminServer } from '../../src/host/admin/admin-server.ts'
import { FaultApi } from '../../src/host/admin/fault-api.ts'
import { HoldStore } from '../../src/host/admin/hold-store.ts'
import { LinkRuleStore } from '../../src/host/admin/link-rule-store.ts'
import { combineLinkRules } from '../../src/host/network/link-decision.ts'
import { RuleLinkShaper } from '../../src/host/network/rule-link-shaper.ts'
import { until } from '../until.ts'

const HOLDER = { generation: 1, shard: 0, validator: 0 }
const TOKEN = deriveBearerToken('admin', HOLDER)
const tokenHashes = computeTokenHashes({ admin: 'admin', data: 'data' }, HOLDER)

async function startServer(context: TestContext, folder?: string) {
  const home = folder ?? (await mkdtemp(join(tmpdir(), 'shardnet-admin-')))
  if (folder === undefined) context.after(() => rm(home, { recursive: true, force: true }))
  const lines: string[] = []
  const logger = pino({ level: 'info' }, { write: (line: string) => void lines.push(line) })
  const shaper = new RuleLinkShaper((rule) => logger.warn({ rule }, 'link rule over'))
  const file = join(home, 'link-rules.json')
  const links = await LinkRuleStore.open(file, shaper, logger)
  const tokenHash = tokenHashes.admin
  const holds = await HoldStore.open(join(home, 'holds.json'))
  const listen = { host: '127.0.0.1', port: 0 }
  const server = new AdminServer({ listen, tokenHash, links, holds, isRunning: true, logger })
  await server.start()
  context.after(() => server.stop())
  const address = `${server.address.host}:${server.address.port}`
  return { home, file, shaper, lines, address, client: new AdminClient(address, TOKEN) }
}

test('the admin API sends no CORS headers, even for a request with the token', async (context) => {
  const { address } = await startServer(context)
  const headers = { origin: 'https://app.example.com', authorization: `Bearer ${TOKEN}` }
  for (const method of ['OPTIONS', 'GET']) {
    const response = await fetch(`http://${address}/v1/links`, { method, headers })
    assert.equal(response.headers.get('access-control-allow-origin'), null)
  }
})

const PEER = { shard: 1, validator: 2 }

test('rules are put, listed, replaced and cleared, and each change is a log line', async (context) => {
  const { client, shaper, lines } = await startServer(context)
  await client.putLinks([
    { id: 'slow', peers: 'all', latencyMs: 50, forMs: 60_000 },
    { id: 'cut', peers: [PEER], direction: 'inbound', isPartitioned: true, forMs: 60_000 },
  ])
  const replaced = await client.putLinks([
    { id: 'slow', peers: 'all', latencyMs: 70, forMs: 60_000 },
  ])
  assert.deepEqual(
    replaced.map(({ id, latencyMs }) => [id, latencyMs]),
    [
      ['slow', 70],
      ['cut', 0],
    ],
  )
  assert.deepEqual(shaper.rules, replaced)
  assert.deepEqual(await client.clearLinks('slow'), [replaced[1]])
  assert.deepEqual(await client.clearLinks('unknown'), [replaced[1]])
  assert.deepEqual(await client.clearLinks(), [])
  const said = lines.map((line) => (JSON.parse(line) as { msg: string }).msg)
  assert.deepEqual(said, [
    'link rule put',
    'link rule put',
    'link rule put',
    'link rule cleared',
    'link rule cleared',
  ])
})

const COMMITTEES = [0, 1].map((shard) => ({ shard, size: 2 }))
const CUT: LinkRuleOrder = {
  id: 'cut',
  peers: { allExcept: [{ shards: [0, 1], validators: [0] }] },
  isPartitioned: true,
  forMs: 60_000,
}

test('a rule for all except some peers spares only those, also after a restart', async (context) => {
  const first = await startServer(context)
  await first.client.putLinksAmong(COMMITTEES, [CUT])
  const { rules } = (await startServer(context, first.home)).shaper
  const isCut = (shard: number, validator: number) =>
    combineLinkRules(rules, 'outbound', { shard, validator }) !== null
  assert.deepEqual([isCut(0, 0), isCut(1, 0), isCut(1, 1), isCut(2, 0)], [false, false, true, true])
})

test('a validator that refuses allExcept, as 0.5.0 does, gets the other peers as a list', async (context) => {
  const accepted: unknown[] = []
  const server = createHttpServer((request, response) => {
    void json(request).then((body) => {
      const isKnown = !JSON.stringify(body).includes('allExcept')
      if (isKnown) accepted.push(body)
      return response.writeHead(isKnown ? 200 : 400).end('{"rules":[]}')
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  context.after(() => server.close())
  const client = new AdminClient(`127.0.0.1:${(server.address() as AddressInfo).port}`, TOKEN)
  await client.putLinksAmong(COMMITTEES, [CUT])
  const peers = [0, 1].map((shard) => ({ shard, validator: 1 }))
  assert.deepEqual(accepted, [{ rules: [{ ...CUT, peers }] }])
})

test('link rules survive a restart until they expire, and a damaged file discards them', async (context) => {
  const first = await startServer(context)
  await first.client.putLinks([
    { id: 'long', peers: 'all', loss: 0.5, forMs: 60_000 },
    { id: 'short', peers: 'all', latencyMs: 5, forMs: 1 },
  ])
  const second = await startServer(context, first.home)
  assert.deepEqual(
    (await second.client.links()).map(({ id }) => id),
    ['long'],
  )
  await writeFile(first.file, (await readFile(first.file, 'utf8')).slice(0, 40))
  const third = await startServer(context, first.home)
  assert.deepEqual(await third.client.links(), [])
  assert.match(third.lines.join(''), /link rules cannot be read/)
})

test('an invalid request reports all its problems at once, and sets none of its rules', async (context) => {
  const { client, shaper } = await startServer(context)
  const bad = client.putLinks([
    { id: 'UPPER', peers: 'all', latencyMs: 5, forMs: 0 },
    { id: 'idle', peers: [], loss: 2, forMs: 1_000 },
    { id: 'nothing', peers: 'all', forMs: 1_000 },
    { id: 'fine', peers: 'all', latencyMs: 1, forMs: 1_000 },
  ])
  await assert.rejects(bad, (error) => {
    assert(error instanceof AdminCallError)
    assert.equal(error.status, 400)
    for (const problem of [
      'rules[0].id: expected at most 63',
      'rules[0].forMs: expected at least 1',
      'rules[1].peers',
      'rules[1].loss: expected at most 1',
      'rules[2]: expected at least one of',
    ])
      assert(error.message.includes(problem), `${problem} in ${error.message}`)
    return true
  })
  assert.deepEqual(shaper.rules, [])
})

test('the number of rules is bounded over several requests', async (context) => {
  const { client } = await startServer(context)
  const rules = Array.from({ length: LINK_RULES_MAX }, (_, index) => ({
    id: `r-${index}`,
    peers: 'all' as const,
    latencyMs: 1,
    forMs: 60_000,
  }))
  await client.putLinks(rules)
  await assert.rejects(
    client.putLinks([{ id: 'more', peers: 'all', latencyMs: 1, forMs: 1_000 }]),
    /at most 64 rules/,
  )
})

test('a request without the token or with an Origin header gets 401', async (context) => {
  const { address } = await startServer(context)
  const url = `http://${address}/v1/links`
  const attempts: RequestInit[] = [
    {},
    { headers: { authorization: `Bearer ${TOKEN}x` } },
    { headers: { authorization: `Basic ${TOKEN}` } },
    { headers: { authorization: `Bearer ${TOKEN}`, origin: 'http://elsewhere.test' } },
  ]
  for (const attempt of attempts) assert.equal((await fetch(url, attempt)).status, 401)
  const headers = { authorization: `Bearer ${TOKEN}` }
  assert.equal((await fetch(url, { headers })).status, 200)
  assert.equal((await fetch(`${url}/../x`, { headers })).status, 404)
  assert.equal((await fetch(url, { headers, method: 'POST' })).status, 405)
  const large = { headers, method: 'PUT', body: 'x'.repeat(300_000) }
  assert.equal((await fetch(url, large)).status, 413)
})

test('holds delay the next start of a validator until each is released or expires', async (context) => {
  const { client, home } = await startServer(context)
  assert.deepEqual(await client.hold('one', 3_600_000), { isRunning: true })
  await client.hold('two', 3_600_000)
  const probe = createServer().listen(0, '127.0.0.1')
  await once(probe, 'listening')
  const listen = `127.0.0.1:${(probe.address() as AddressInfo).port}`
  await once(probe.close(), 'close')
  const setup = { config: { dataDirectory: home, admin: { listen, tokenHashes } } }
  const wait = (stopped: Promise<string>) =>
    FaultApi.awaitHolds(setup, pino({ level: 'silent' }), stopped)
  const never = new Promise<string>(() => undefined)
  assert.equal(await wait(Promise.resolve('SIGTERM')), false, 'it stops when it is asked to')
  const waited = wait(never)
  const held = new AdminClient(listen, TOKEN)
  await until('the admin API', () => held.links().catch(() => null), { everyMs: 1 })
  await held.release('one')
  assert.deepEqual(await held.hold('two', 50), { isRunning: false }, 'the other one still holds')
  assert.equal(await waited, true)
  assert.equal(await wait(never), true, 'nothing is left on the disk')
})
