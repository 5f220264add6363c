import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import { connect, RpcClient } from '@shardnet/client'
import { FakeNetwork, PATIENT } from './fake-network.ts'

const PROXY = 'http://ann:secret-word@proxy:81/v1/secret-token'
const headers = { 'X-Key': 'secret-key' }

/** A network whose validator 0/1 is also behind a proxy, which may answer in its place. */
function behindProxy(answer: (request: number) => Response | undefined) {
  const network = new FakeNetwork()
  const seen: { readonly isProxy: boolean; readonly headers: Headers; readonly atMs: number }[] = []
  const fetch: typeof globalThis.fetch = (url, init) => {
    const isProxy = url === 'http://proxy:81/v1/secret-token'
    seen.push({ isProxy, headers: new Headers(init?.headers), atMs: Date.now() })
    if (!isProxy) return network.fetch(url, init)
    const own = answer(seen.length - 1)
    const behind = `http://${network.addressOf({ shard: 0, validator: 1 })}/`
    return own === undefined ? network.fetch(behind, init) : Promise.resolve(own)
  }
  return { seen, fetch }
}

const refusal = (status: number, retryAfter?: string) =>
  new Response('<h1>No</h1>', { status, headers: retryAfter ? { 'retry-after': retryAfter } : {} })

test('limits are waited out as asked, and only the proxy gets the credentials', async () => {
  const dateMs = 1_000 * Math.ceil(Date.now() / 1_000 + 3)
  const error = { code: -32_005, message: 'limit exceeded' }
  const answers = [
    refusal(503),
    refusal(503, '1'),
    refusal(429, new Date(dateMs).toUTCString()),
    Response.json({ jsonrpc: '2.0', id: null, error }),
  ]
  const { seen, fetch } = behindProxy((request) => answers[request])
  const testnet = await connect(PROXY, { ...PATIENT, fetch, headers })
  await testnet.balance(testnet.fundedAccount(1, 1), PATIENT)
  const [, second = 0, third = 0, fourth = 0] = seen.map(({ atMs }) => atMs)
  assert.ok(third - second >= 990 && fourth >= dateMs - 10)
  assert.ok(seen.some(({ isProxy }) => !isProxy))
  for (const each of seen)
    assert.deepEqual(
      [each.headers.get('x-key'), each.headers.get('authorization')],
      each.isProxy ? ['secret-key', `Basic ${btoa('ann:secret-word')}`] : [null, null],
    )
})

test('an error names its cause, and no secret', async () => {
  const echo = { jsonrpc: '2.0', error: { code: 1, message: `${PROXY} secret-key` } }
  const through = (answer: () => Response) => ({ fetch: behindProxy(answer).fetch, headers })
  const cases: [() => Promise<unknown>, RegExp][] = [
    [
      () => connect(PROXY, { ...through(() => refusal(429, '3600')), timeoutMs: 2_000 }),
      /^timed out .*http:\/\/proxy:81 limits requests with HTTP 429 and asks to wait 3600 s/,
    ],
    [
      () =>
        connect(
          PROXY,
          through(() => refusal(401)),
        ),
      /^http:\/\/proxy:81: HTTP 401, access/,
    ],
    [
      () =>
        connect(
          PROXY,
          through(() => refusal(503)),
        ),
      /HTTP 503, no validator is ready/,
    ],
    [() => connect('http://127.0.0.1:2/secret-token'), /^http:\/\/127.0.0.1:2: .*refused/],
    [
      () =>
        new RpcClient(
          PROXY,
          through(() => Response.json(echo)),
        ).status(),
      /v1\/… …$/,
    ],
  ]
  for (const [call, message] of cases)
    await assert.rejects(call(), (error: Error) => {
      assert.match(error.message, message)
      assert.doesNotMatch(inspect(error, { depth: 8 }), /secret-/)
      return true
    })
})
