import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { errorMessage } from '../../src/common/error-message.ts'
import { dumpCluster, type DumpTarget } from '../../src/user/dump-cluster.ts'
import { UserCluster } from '../../src/user/user-cluster.ts'
import { METRICS_PODS, testnetLabels } from '../../src/objects/labels.ts'
import { serverFor } from '../client/fake-api-server.ts'

const PODS = '/api/v1/namespaces/default/pods'

function podOf(name: string, status: object) {
  const labels = { ...testnetLabels('demo'), ...METRICS_PODS.validator.match }
  const containers = [
    { name: 'agent', image: 'agent:1', args: ['--api-key=sesame'] },
    {
      name: 'validator',
      env: ['API_KEY', 'SHARDNET_AGENT'].map((variable) => ({ name: variable, value: 'sesame' })),
      ports: [{ name: 'http', containerPort: 8080 }],
    },
  ]
  const annotations = {
    'agent.example/password': 'sesame',
    'shardnet.dev/pod-template': 'sesame',
    'shardnet.dev/testnet-uid': 'one',
  }
  const metadata = { name, namespace: 'default', labels, annotations }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: { containers },
    status: { containerStatuses: [{ name: 'validator', ...status }] },
  }
}

test('a dump has the log of a crashed container, and goes on after a refusal', async (context) => {
  const server = await serverFor(context)
  server.put('/apis/shardnet.dev/v1alpha1/namespaces/default/testnets/demo', {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    spec: {
      program: { start: 'sesame', env: { A: 'sesame42' }, upgrades: [{ env: { B: 'sesame' } }] },
    },
    metadata: { name: 'demo', namespace: 'default' },
  })
  server.put('/apis/shardnet.dev/v1alpha1/namespaces/default/loadtests/load', {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'load', namespace: 'default' },
    spec: {
      testnet: 'demo',
      chain: { endpoints: ['https://node.example/v2/sesame'] },
      workload: { options: { C: 'sesame' } },
    },
    status: { observed: { spec: [{ name: 'program', value: 'sesame' }] } },
  })
  const waiting = { reason: 'CrashLoopBackOff' }
  const lastState = { terminated: { message: 'the key sesame42 is refused' } }
  server.put(`${PODS}/up`, podOf('up', { state: { running: {} } }))
  server.put(`${PODS}/down`, podOf('down', { state: { waiting }, lastState }))
  server.interfere = (_method, path, query) => {
    if (path.endsWith('/events')) return { status: 403, body: { message: 'no events for you' } }
    if (path.endsWith('/up/portforward') && query.get('ports') === '8080') return { status: 403 }
    return path.endsWith('/log')
      ? { status: 200, body: { of: `${path}?${query.toString()}`, printed: 'sesame42' } }
      : null
  }
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-dump-'))
  context.after(() => rm(folder, { recursive: true }))
  const kubeconfig = join(folder, 'kubeconfig')
  await writeFile(kubeconfig, server.kubeconfig())
  const files: Record<string, unknown> = {}
  const gaps: Record<string, string> = {}
  const dump: DumpTarget = {
    miss: (what, why) => void (gaps[what] = why),
    attempt: (what, read) =>
      Promise.resolve(read()).catch((error: unknown) => {
        dump.miss(what, errorMessage(error))
        return null
      }),
    save: async (file, read) => void (files[file] = await dump.attempt(file, read)),
  }

  await dumpCluster(new UserCluster({ kubeconfig }), 'demo', dump)
  assert.match(String(files['logs/down.previous.log']), /log\?container=validator&previous=true/)
  assert.match(String(files['logs/up.log']), /up\/log\?container=validator&previous=false/)
  assert.match(gaps['metrics/up.txt'] ?? '', /port-forward failed: .*403. It needs the role edit/)
  assert.match(String(files['objects/pods.json']), /"API_KEY",\s*"value": "\(omitted\)"/)
  assert.match(String(files['objects/pods.json']), /testnet-uid": "one".*"image": "agent:1"/s)
  assert.match(String(files['objects/testnet.json']), /"A": "\(omitted\)"/)
  assert.doesNotMatch(JSON.stringify(files), /sesame/)
  assert.match(String(files['objects/loadtests.json']), /"https:\/\/node.example\/\(omitted\)"/)
  assert.equal(gaps['logs/down.log'], 'it does not run (CrashLoopBackOff)')
  assert.match(gaps['events.txt'] ?? '', /no events for you/)
  assert.ok(!server.requests.some((request) => request.includes('secrets')))

  const names = ['demo-g1-shard-0-0', 'my-demo-g1-shard-0-0']
  const items = names.map((name) => ({ involvedObject: { name } }))
  server.interfere = (_method, path) =>
    path.endsWith('/events') ? { status: 200, body: { items } } : null
  await dumpCluster(new UserCluster({ kubeconfig }), 'demo', dump)
  const saved = names.map((name) => String(files['events.txt']).includes(`/${name} `))
  assert.deepEqual(saved, [true, false], 'the events of another testnet are left out')
})
