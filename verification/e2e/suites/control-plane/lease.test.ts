import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { isWrite, labelOf } from '../../cluster/api-proxy/api-call.ts'
import { ApiProxy } from '../../cluster/api-proxy/api-proxy.ts'
import { OperatorProcess } from '../../operator/operator-process.ts'
import { Fixture } from '../../operator/fixture.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const MAX_MS = 180_000
/** After it is woken: time for everything that it might do. */
const AWAKE_MS = 15_000

describe('two operators, of which one holds the lease', () => {
  let fixture: Fixture
  let firstProxy: ApiProxy
  let first: OperatorProcess
  let second: OperatorProcess
  let demo: TestnetHandle

  before(async () => {
    fixture = await Fixture.create('lease')
    firstProxy = new ApiProxy(fixture.cluster.access)
    const { namespace, token } = fixture
    const options = { namespace, token }
    first = await OperatorProcess.start(fixture.cluster, {
      ...options,
      url: await firstProxy.listen(),
    })
    demo = new TestnetHandle(fixture.cluster.api, namespace, 'demo')
    await demo.apply()
    await demo.becomes('Ready', 'True', MAX_MS)
    second = await OperatorProcess.start(fixture.cluster, { ...options, url: fixture.url })
  })
  after(async () => {
    await first?.kill()
    await second?.kill()
    await firstProxy?.close()
    await fixture?.stop()
  })

  test('only the holder writes', async () => {
    await until(
      'the copies of the other',
      () =>
        fixture.proxy.calls.some(
          ({ verb, resource }) => verb === 'watch' && resource === 'testnets',
        ),
      { withinMs: MAX_MS },
    )
    assert.deepEqual(fixture.proxy.calls.filter(isWrite).map(labelOf), [])
  })

  test('a holder that was stopped, and wakes when another one holds it, writes nothing more', async () => {
    first.signal('SIGSTOP')
    // In the middle of work: the second one has to finish what the first one knows of.
    await demo.apply({ image: 'localhost/shardnet:2' })
    await until(
      'the first write of the successor',
      () => fixture.proxy.calls.filter(isWrite).some(({ resource }) => resource === 'statefulsets'),
      { withinMs: MAX_MS, explain: () => second.log() },
    )
    await demo.becomes('Ready', 'True', MAX_MS)
    firstProxy.forget()
    first.signal('SIGCONT')
    await new Promise((resolve) => setTimeout(resolve, AWAKE_MS))
    const written = firstProxy.calls.filter(isWrite).filter(({ resource }) => resource !== 'leases')
    assert.deepEqual(written.map(labelOf), [])
    await demo.remove()
    await demo.isGone(MAX_MS)
  })
})
