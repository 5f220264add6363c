import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { resultConfigMap } from '../../src/objects/result-config-map.ts'
import { followLoadTest } from '../../src/run/cluster-load.ts'
import { findResult, listResults, readResult } from '../../src/run/stored-results.ts'
import { UserCluster } from '../../src/run/user-cluster.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN } from '../hub/hub-fixture.ts'

const LOAD = `${OWN}/loadtests/light`

async function start(context: TestContext) {
  const server = await FakeApiServer.start()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-user-'))
  context.after(() => Promise.all([server.stop(), rm(folder, { recursive: true })]))
  const kubeconfig = join(folder, 'config')
  const cluster = { server: server.access.server, 'insecure-skip-tls-verify': true }
  const config = {
    clusters: [{ name: 'a', cluster }],
    users: [{ name: 'a', user: { token: 'a' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  }
  await writeFile(kubeconfig, JSON.stringify(config))
  const putLoad = (status?: object): void => {
    const metadata = { name: 'light', namespace: 'default' }
    server.put(LOAD, { apiVersion: '', kind: 'LoadTest', metadata, ...(status && { status }) })
  }
  return { server, putLoad, cluster: new UserCluster({ kubeconfig, context: 'a' }) }
}

test('every run of a name keeps its result, and an earlier one never passes for a run that has none', async (context) => {
  const { server, putLoad, cluster } = await start(context)
  const result = exampleResult()
  const runs = [
    { name: 'light', uid: 'second', startedAt: '2026-01-02T00:00:00.000Z' },
    { name: 'light', uid: 'first', startedAt: '2026-01-01T00:00:00.000Z' },
    { name: 'heavy-x7k2p', generateName: 'heavy-', uid: 'third', startedAt: result.startedAt },
  ]
  for (const { startedAt, ...metadata } of runs) {
    const map = resultConfigMap(metadata, { ...result, startedAt })
    assert.equal(map.metadata.ownerReferences, undefined, 'it goes with nothing')
    server.put(`${MAPS}/${map.metadata.name}`, map)
  }
  const names = ['light-result-first', 'light-result-second', 'heavy-x7k2p-result-third']
  assert.deepEqual(
    (await listResults(cluster)).map(({ name }) => name),
    names,
  )
  assert.deepEqual(await readResult(cluster, 'heavy-x7k2p-result-third'), result)
  for (const [typed, index] of [
    ['light-result-first', 0],
    ['light', 1],
    ['heavy', 2],
  ] as const)
    assert.partialDeepStrictEqual(await findResult(cluster, typed), { name: names[index] })
  assert.partialDeepStrictEqual(await findResult(cluster, 'other'), { isKnown: false })
  for (const status of [{ state: 'Running' }, { verdict: 'Aborted' }]) {
    putLoad(status)
    assert.partialDeepStrictEqual(await findResult(cluster, 'light'), { isKnown: true })
  }
})

test('a run is followed through an outage of the API server, and one that no operator takes is deleted', async (context) => {
  const { server, putLoad, cluster } = await start(context)
  const states: string[] = []
  const onState = (text: string): void => {
    states.push(text)
    server.interfere = () => null
  }
  const follower = { signal: context.signal, onState, onEvent: () => undefined }
  const follow = () => followLoadTest(cluster, 'light', follower, { pollMs: 1, claimedWithinMs: 0 })
  putLoad({ verdict: 'Failed' })
  server.interfere = () => ({ status: 503 })
  assert.deepEqual(await follow(), { verdict: 'Failed' })
  assert.match(states.join(), /cannot be seen, and may go on/)
  putLoad()
  assert.match(JSON.stringify(await follow()), /No operator took LoadTest light/)
  assert.equal(server.get(LOAD), undefined)
  assert.match(JSON.stringify(await follow()), /was deleted before its verdict/)
})
