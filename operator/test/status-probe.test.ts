import { answerWith } from '@shardnet/node/answers'
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { StatusProbe } from '../src/local/processes/status-probe.ts'

/** Starts a validator that answers as told, and a probe of it whose clock the test moves. */
async function startProbe(context: TestContext) {
  const validator = { answer: answerWith(), requests: 0 }
  const server = createServer((request, response) => {
    validator.requests += 1
    void json(request).then((call) =>
      response.end(
        JSON.stringify({ jsonrpc: '2.0', id: Object(call).id, result: validator.answer }),
      ),
    )
  }).listen(0, '127.0.0.1')
  context.after(() => server.close())
  await once(server, 'listening')
  let nowMs = 0
  context.mock.method(performance, 'now', () => nowMs)
  const { port } = server.address() as AddressInfo
  const probe = new StatusProbe(`127.0.0.1:${port}`, () => undefined)
  const countRequestsInTwoSeconds = async (isStandby: boolean) => {
    validator.requests = 0
    for (const endMs = nowMs + 2_000; nowMs < endMs; nowMs += 100) await probe.ask(isStandby)
    return validator.requests
  }
  return { validator, probe, countRequestsInTwoSeconds }
}

test('in a standby only the awaited validators are asked often, and in the pause all of them', async (context) => {
  const { validator, countRequestsInTwoSeconds } = await startProbe(context)
  validator.answer = answerWith({ standby: { phase: 'connecting', waitsFor: '' } })
  assert.equal(await countRequestsInTwoSeconds(true), 10)
  validator.answer = answerWith({ standby: { phase: 'standingBy', waitsFor: '' } })
  assert.equal(await countRequestsInTwoSeconds(true), 2)
  assert.equal(await countRequestsInTwoSeconds(false), 10)
})

test('a validator is idle only while two answers in a row count the same transactions', async (context) => {
  const { validator, probe, countRequestsInTwoSeconds } = await startProbe(context)
  await probe.ask(true)
  assert.equal(probe.isIdle, false)
  await countRequestsInTwoSeconds(true)
  assert.equal(probe.isIdle, true)
  const { counters } = validator.answer
  Object.defineProperty(counters, 'results', { get: () => validator.requests })
  await countRequestsInTwoSeconds(true)
  assert.equal(probe.isIdle, false)
})
