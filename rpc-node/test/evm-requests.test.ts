import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Budget } from '../src/evm/budget.ts'
import { EncodedList } from '../src/evm/eth/answers.ts'
import { answerJsonRpcRequest } from '../src/evm/json-rpc.ts'
import { Turns } from '../src/evm/turns.ts'

const connectionOf = (group: string) => ({ group, isOpen: true })
const callOf = (id: unknown, params: unknown = []) => ({ jsonrpc: '2.0', id, method: 'm', params })
const errorOf = (id: unknown, code: number, message: string) => ({
  jsonrpc: '2.0',
  id,
  error: { code, message },
})

const answerMemory = new Budget(64 * 2 ** 20)

function answerTo(request: unknown, resultOf = (params: unknown) => params, client = 'a') {
  const turns = new Turns()
  const connection = connectionOf(client)
  const body = Buffer.from(typeof request === 'string' ? request : JSON.stringify(request))
  return answerJsonRpcRequest(body, {
    client,
    answerMemory,
    inTurn: (work) => turns.run(connection, work),
    charged: (work) => turns.charged(connection, work),
    call: async (_, params) => ({ result: await resultOf(params) }),
  })
}

async function ask(...given: Parameters<typeof answerTo>) {
  const text = await answerTo(...given)
  return text === null ? null : (JSON.parse(text) as unknown)
}

test('requests, notifications and malformed JSON get the answers of geth', async () => {
  assert.deepEqual(await ask(callOf('x', [1])), { jsonrpc: '2.0', id: 'x', result: [1] })
  assert.equal(await ask([callOf(undefined)]), null)
  assert.deepEqual(await ask('{'), errorOf(null, -32_700, 'parse error'))
  assert.deepEqual(await ask([]), errorOf(null, -32_600, 'empty batch'))
  assert.deepEqual(await ask([null, callOf(undefined), callOf({}), { id: 4 }, callOf(5)]), [
    ...[null, null, 4].map((id) => errorOf(id, -32_600, 'invalid request')),
    { jsonrpc: '2.0', id: 5, result: [] },
  ])
})

test('a list that is encoded in parts is answered as one list', async () => {
  const list = new EncodedList()
  assert.deepEqual(await ask(callOf('x'), () => list), { jsonrpc: '2.0', id: 'x', result: [] })
  list.add([{ a: '"' }, 2])
  list.add([[3]])
  assert.deepEqual(await ask([callOf(1)], () => list), [
    { jsonrpc: '2.0', id: 1, result: [{ a: '"' }, 2, [3]] },
  ])
})

test('an id is echoed as it was written, also in a batch and in an error', async () => {
  for (const id of ['9007199254740993', '-9007199254740993', '1.0', '1E3', '1e999', '-0', '7']) {
    const call = `{"jsonrpc":"2.0","id": ${id},"method":"m","params":[]}`
    const answer = `{"jsonrpc":"2.0","id":${id},"result":[]}`
    const error = `{"jsonrpc":"2.0","id":${id},"error":{"code":-32600,"message":"invalid request"}}`
    assert.equal(await answerTo(call), answer)
    assert.equal(await answerTo(`[${call},{"id":${id}}]`), `[${answer},${error}]`)
  }
})

test('a batch is bounded in calls and in the size of its answers', async () => {
  const calls = Array.from({ length: 1_001 }, (_, id) => callOf(id))
  assert.deepEqual(await ask(calls), [errorOf(0, -32_600, 'batch too large')])
  let count = 0
  const answers = (await ask(calls.slice(1), () => (count++, 'x'.repeat(2 ** 20)))) as unknown[]
  assert.deepEqual(answers[999], errorOf(1_000, -32_003, 'response too large'))
  assert.ok(count >= 16 && count < 20, `${count} calls were carried out`)
})

test('a request of too many JSON values is refused', async () => {
  const ofValues = (count: number) => ask(callOf(1, Array(count - 5).fill(0)), () => 'done')
  assert.deepEqual(await ofValues(65_536), { jsonrpc: '2.0', id: 1, result: 'done' })
  assert.deepEqual(await ofValues(65_537), errorOf(null, -32_600, 'more than 65536 JSON values'))
})

test('unfinished batches hold a bounded amount of answers, and leave room for others', async () => {
  const { promise: late, resolve } = Promise.withResolvers<null>()
  const large = 'x'.repeat(12 * 2 ** 20)
  const batch = [callOf(0, 'large'), callOf(1, 'late')]
  const send = async (client: string) => {
    const answers = await ask(batch, (params) => (params === 'late' ? late : large), client)
    return (answers as object[]).map((each) => 'result' in each).join()
  }
  const batches = ['a', 'a', 'a', 'a', 'b'].map(send)
  await setImmediate()
  resolve(null)
  const whole = 'true,true'
  const refused = 'false,true'
  assert.deepEqual(await Promise.all(batches), [whole, whole, whole, refused, whole])
  assert.equal(await send('a'), whole)
})

test('a flood delays neither another address nor another connection, and blocks come first', async () => {
  const turns = new Turns()
  const order: string[] = []
  const run = (name: string, connection: ReturnType<typeof connectionOf>) =>
    turns.run(connection, () => {
      order.push(name)
      for (const untilMs = performance.now() + 0.2; performance.now() < untilMs;);
    })
  const busy = connectionOf('a')
  const gone = connectionOf('a')
  turns.tick(true)
  const flood = Array.from({ length: 50 }, () => [run('a', busy), run('b', connectionOf('b'))])
  const honest = [run('same address', connectionOf('a')), run('other address', connectionOf('c'))]
  const skipped = run('gone', gone)
  gone.isOpen = false
  turns.tick(true)
  assert.deepEqual([...order], [])
  turns.tick(true)
  await Promise.all([...flood.flat(), ...honest, skipped])
  assert.ok(!order.includes('gone'))
  const beforeOther = order.slice(0, order.indexOf('other address'))
  const beforeSame = order.slice(0, order.indexOf('same address')).filter((name) => name === 'a')
  assert.deepEqual([beforeOther, beforeSame], [['a', 'b'], ['a']])
})
