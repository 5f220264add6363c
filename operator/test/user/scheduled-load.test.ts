import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { defaultLoadTest, defaultTestnet } from '../../src/api/run-documents.ts'
import { buildResultConfigMap } from '../../src/objects/result-config-map.ts'
import { createPackedLoadTest } from '../../src/user/packed-load-test.ts'
import { runScheduledLoad } from '../../src/user/scheduled-load.ts'
import { UserCluster } from '../../src/user/user-cluster.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN } from '../hub/hub-fixture.ts'

const RESULT = exampleResult()

async function startCluster(context: TestContext) {
  const server = await FakeApiServer.start()
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-scheduled-'))
  context.after(() => Promise.all([server.stop(), rm(folder, { recursive: true })]))
  const kubeconfig = join(folder, 'config')
  await writeFile(kubeconfig, server.kubeconfig())
  server.put(`${OWN}/testnets/local`, { ...defaultTestnet(), metadata: { name: 'local' } })
  /** Runs a load whose LoadTest gets this name, and has the status that `end` gives it. */
  const run = async (name: string, status: object, isAllowed = true, signal = context.signal) => {
    const object = { apiVersion: '', kind: 'LoadTest', metadata: { name }, status }
    server.interfere = (method, path) => {
      if (method !== 'POST') return null
      if (path.endsWith('reviews')) return { status: 201, body: { status: { allowed: isAllowed } } }
      server.put(`${OWN}/loadtests/${name}`, object)
      return { status: 201, body: object }
    }
    const lines: string[] = []
    const options = { signal, say: (text: string) => void lines.push(text) }
    const code = await runScheduledLoad(
      new UserCluster({ kubeconfig }),
      defaultLoadTest('local'),
      options,
    )
    return `${code} ${lines.join('\n')}`
  }
  const runNight = (name: string, p50Ms: number) => {
    const estimate = { value: p50Ms, low: p50Ms, high: p50Ms, confidence: 0.95 }
    const byKind = RESULT.latency.byKind.map((each) => ({ ...each, p50Ms: estimate }))
    const metadata = { name, generateName: name.replace(/\d+$/, '') }
    const map = buildResultConfigMap(metadata, {
      ...RESULT,
      latency: { ...RESULT.latency, byKind },
    })
    server.put(`${MAPS}/${map.metadata.name}`, map)
    return run(name, { verdict: 'Passed', result: map.metadata.name })
  }
  return { server, kubeconfig, run, runNight }
}

test('a scheduled load fails if it is worse than the earlier runs of its own load', async (context) => {
  const { run, runNight } = await startCluster(context)
  assert.match(await runNight('other-1', 10), /^0 /)
  assert.match(await runNight('nightly-1', 300), /^0 /)
  assert.match(await runNight('nightly-2', 320), /^0 [^]*This run is as expected/)
  assert.match(await runNight('nightly-3', 3_000), /^1 [^]*factor of 2[^]*This run is worse/)
  assert.match(await run('nightly-4', { verdict: 'Error', message: 'No pod.' }), /^3 [^]*No pod/)
})

test('a load without its rights is not created, and one that is stopped is deleted', async (context) => {
  const { server, run } = await startCluster(context)
  await assert.rejects(run('nightly-1', {}, false), /Not allowed .*Nothing was started/)
  assert.ok(!server.requests.includes(`POST ${OWN}/loadtests`))
  await assert.rejects(run('nightly-2', {}, true, AbortSignal.abort()))
  assert.ok(server.requests.includes(`DELETE ${OWN}/loadtests/nightly-2`))
})

test('a load with files names the rights that it lacks before it sends them', async (context) => {
  const { server, kubeconfig } = await startCluster(context)
  server.interfere = () => ({ status: 201, body: { status: { allowed: false } } })
  await assert.rejects(
    createPackedLoadTest(new UserCluster({ kubeconfig }), defaultLoadTest('local'), {}),
    /create configmaps, patch configmaps\. Nothing was started/,
  )
  assert.ok(!server.requests.includes(`POST ${MAPS}`))
})
