import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ApiClient } from '../../src/client/api-client.ts'
import { FailedCreateEvents } from '../../src/client/failed-create-events.ts'
import { type FakeApiServer, serverFor } from './fake-api-server.ts'

const EVENTS = '/api/v1/namespaces/default/events'

function complaint(server: FakeApiServer, event: string, set: string, message: string): void {
  const lastTimestamp = `2026-11-26T10:00:0${event}Z`
  const metadata = { name: event, namespace: 'default' }
  const involvedObject = { kind: 'StatefulSet', name: set }
  const object = { apiVersion: 'v1', kind: 'Event', metadata, involvedObject }
  server.put(`${EVENTS}/${event}`, { ...object, message, lastTimestamp })
}

test('one request returns the newest FailedCreate event of each StatefulSet in a namespace', async (context) => {
  const server = await serverFor(context)
  complaint(server, '2', 'one', 'newer')
  complaint(server, '1', 'one', 'older')
  complaint(server, '3', 'two', 'of another')
  const selectors: (string | null)[] = []
  server.interfere = (_method, _path, query) => {
    selectors.push(query.get('fieldSelector'))
    return null
  }
  const failedCreates = new FailedCreateEvents(
    new ApiClient(server.access, { onCall: () => undefined }),
    'StatefulSet',
  )
  const asked = ['one', 'two', 'three'].map((set) => failedCreates.of('default', set))
  assert.deepEqual(await Promise.all(asked), ['newer', 'of another', null])
  assert.deepEqual(selectors, ['involvedObject.kind=StatefulSet,reason=FailedCreate'])
})

test('a request that failed is repeated', async (context) => {
  const server = await serverFor(context)
  complaint(server, '1', 'one', 'no room')
  server.interfere = () => ({ status: 500 })
  const failedCreates = new FailedCreateEvents(
    new ApiClient(server.access, { onCall: () => undefined }),
    'StatefulSet',
  )
  await assert.rejects(failedCreates.of('default', 'one'))
  server.interfere = () => null
  assert.equal(await failedCreates.of('default', 'one'), 'no room')
})
