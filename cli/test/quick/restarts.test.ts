import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestnetStatus } from '@shardnet/operator/local'
import { RestartWatch } from '../../src/backends/restarts.ts'

function statusAfter(restarts: number): TestnetStatus {
  const validators = [{ name: 'demo-0', restarts, lastEnd: 'signal SIGKILL' }]
  return { validators, otherValidators: [] } as unknown as TestnetStatus
}

test('a slow supervisor is polled only once, and restarts that it reports after the load still count', async (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] })
  const answer = Promise.withResolvers<TestnetStatus>()
  let requests = 0
  const watch = new RestartWatch(statusAfter(0), () => {
    requests += 1
    return answer.promise
  })
  context.after(() => watch.close())
  context.mock.timers.tick(20_000)
  const count = watch.marks().then(({ length }) => length)
  setImmediate(() => answer.resolve(statusAfter(1)))
  assert.deepEqual([await count, requests], [1, 1])
})
