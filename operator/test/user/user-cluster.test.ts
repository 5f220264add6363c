import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { buildResultConfigMap } from '../../src/objects/result-config-map.ts'
import { followLoadTest } from '../../src/user/cluster-load.ts'
import { replaceValidatorDisks } from '../../src/user/replace-pod.ts'
import { findStoredLoadResult, listResults, readResult } from '../../src/user/stored-results.ts'
import { UserCluster } from '../../src/user/user-cluster.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN } from '../hub/hub-fixture.ts'

const LOAD = `${OWN}/loadtests/light`

async function start(context: TestContext) {
  const server = await FakeApiServer.start()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-user-'))
  context.after(() => Promise.all([server.stop(), rm(folder, { recursive: true })]))
  const kubeconfig = join(folder, 'config')
  await writeFile(kubeconfig, server.kubeconfig(undefined, ''))
  const putLoad = (status?: object): void => {
    const metadata = { name: 'light', namespace: 'default' }
    server.put(LOAD, { apiVersion: '', kind: 'LoadTest', metadata, ...(status && { status }) })
  }
  return { server, putLoad, cluster: new UserCluster({ kubeconfig, context: 'here' }) }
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
    const map = buildResultConfigMap(metadata, { ...result, startedAt })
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
    assert.partialDeepStrictEqual(await findStoredLoadResult(cluster, typed), {
      name: names[index],
    })
  assert.partialDeepStrictEqual(await findStoredLoadResult(cluster, 'other'), { isKnown: false })
  for (const status of [{ state: 'Running' }, { verdict: 'Aborted' }]) {
    putLoad(status)
    assert.partialDeepStrictEqual(await findStoredLoadResult(cluster, 'light'), { isKnown: true })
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
  assert.match(states.join(), /cannot be read, but the run may continue/)
  putLoad()
  assert.match(JSON.stringify(await follow()), /No operator picked up LoadTest light/)
  assert.equal(server.get(LOAD), undefined)
  assert.match(JSON.stringify(await follow()), /was deleted before its verdict/)
})

test('a disk is given up only with the root Secret, and while the others keep theirs', async (context) => {
  const { server, cluster } = await start(context)
  const core = '/api/v1/namespaces/default'
  const put = (path: string, fields: object = {}, more: object = {}): void => {
    const metadata = { name: basename(path), namespace: 'default', ...more }
    server.put(path, { apiVersion: 'v1', kind: '', metadata, ...fields })
  }
  const putValidator = (index: number, status = 'True', claim: object = {}): void => {
    const claimName = `data-demo-${index}`
    put(`${core}/persistentvolumeclaims/${claimName}`, {}, claim)
    put(`${core}/pods/demo-${index}`, {
      spec: { volumes: [{ persistentVolumeClaim: { claimName } }] },
      status: { conditions: [{ type: 'Ready', status }] },
    })
  }
  const firstStep = async (): Promise<string> => {
    const stop = new AbortController()
    const follower = { signal: stop.signal, onState: (text: string) => stop.abort(text) }
    const ended = await replaceValidatorDisks(
      cluster,
      { testnet: 'demo', names: ['demo-0'] },
      follower,
    ).catch(String)
    const isKept = server.get(`${core}/persistentvolumeclaims/data-demo-0`) !== undefined
    return `${isKept ? 'kept' : 'gone'}: ${stop.signal.reason ?? ended}`
  }
  const spec = { shards: 1, validatorsPerShard: 4, genesis: { keys: 'Distributed' } }
  put(`${OWN}/testnets/demo`, { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', spec })
  put(`${OWN}/shards/demo-g1-shard-0`)
  for (const index of [0, 1, 2, 3]) putValidator(index)
  assert.match(await firstStep(), /^kept: .*has lost the Secret demo-root/)
  put(`${core}/secrets/demo-root`)
  putValidator(1, 'True', { deletionTimestamp: new Date().toISOString() })
  assert.match(await firstStep(), /^kept: .*until 3 others/)
  putValidator(1, 'False')
  assert.match(await firstStep(), /^kept: .*until 3 others/)
  putValidator(1)
  const testnet = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet' }
  put(`${OWN}/testnets/demo`, { ...testnet, spec: { ...spec, suspend: true } })
  assert.match(await firstStep(), /^kept: .*is suspended/)
  put(`${OWN}/testnets/demo`, { ...testnet, spec })
  putValidator(0, 'False')
  assert.match(await firstStep(), /^gone/)

  // A second shard has lost a member too, which counts only if validators move.
  const putTestnet = (protocol: object) =>
    put(`${OWN}/testnets/demo`, {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Testnet',
      spec: { ...spec, shards: 2, protocol },
    })
  for (const index of [0, 4, 5, 6, 7]) putValidator(index, index % 4 === 0 ? 'False' : 'True')
  const committee = [0, 1, 2, 3].map((index) => `demo-${index}`)
  put(`${OWN}/shards/demo-g1-shard-0`, { status: { committee } })
  putTestnet({ reconfiguration: { every: '1m' } })
  assert.match(await firstStep(), /^kept: .*until 7 others/)
  putTestnet({})
  assert.match(await firstStep(), /^gone/)
})
