import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { pino } from 'pino'
import { parseKubeconfigAccess } from '../../src/client/cluster-access.ts'
import { OperatorConfig } from '../../src/run/operator-config.ts'
import { runOperator } from '../../src/run/run-operator.ts'
import { FakeApiServer } from '../client/fake-api-server.ts'

const FORBIDDEN = { status: 403, body: { reason: 'Forbidden', message: 'not you' } }
const VERSION = { status: 200, body: { major: '1', minor: '33', gitVersion: 'v1.33.1' } }

/**
 * Runs an operator over the connections that a kubeconfig gives. Resolves with its probes' port.
 */
async function startOperator(context: TestContext, server: FakeApiServer, settings: object) {
  const { interfere } = server
  server.interfere = (...request) => (request[1] === '/version' ? VERSION : interfere(...request))
  const port = Promise.withResolvers<number>()
  const write = (line: string): void => {
    const entry: { readonly port?: number } = JSON.parse(line)
    if (entry.port !== undefined) port.resolve(entry.port)
  }
  const stop = Promise.withResolvers<string>()
  const running = runOperator({
    config: OperatorConfig.parse({ httpPort: 0, leaseSeconds: 5, ...settings }),
    access: parseKubeconfigAccess(server.kubeconfig()),
    logger: pino({}, { write }),
    stopped: stop.promise,
  })
  context.after(async () => {
    stop.resolve('the test has ended')
    await running
    await server.stop()
  })
  running.catch(port.reject)
  return port.promise
}

function putTestnet(server: FakeApiServer, namespace: string): void {
  const creationTimestamp = new Date().toISOString()
  server.put(`/apis/shardnet.dev/v1alpha1/namespaces/${namespace}/testnets/demo`, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'demo', namespace, generation: 1, creationTimestamp },
    spec: { shards: 1, validatorsPerShard: 4, genesis: { accountsPerShard: 10 } },
  })
}

async function untilValidators(server: FakeApiServer, namespace: string): Promise<string> {
  const path = `/apis/apps/v1/namespaces/${namespace}/statefulsets/demo-g1-shard-0`
  await until(`the validators in ${namespace}`, () => server.get(path) !== undefined)
  return JSON.stringify(server.get(path))
}

test('a Testnet is reconciled in each of five watched namespaces', async (context) => {
  const server = await FakeApiServer.start()
  const namespaces = ['a', 'b', 'c', 'd', 'e']
  for (const namespace of namespaces) putTestnet(server, namespace)
  await startOperator(context, server, { namespaces: namespaces.join(), image: 'one' })
  for (const namespace of namespaces) await untilValidators(server, namespace)
})

test('an operator is not ready before it has read its lease', async (context) => {
  const server = await FakeApiServer.start()
  let isRefused = true
  server.interfere = (_, path) => (isRefused && path.includes('/leases') ? FORBIDDEN : null)
  const port = await startOperator(context, server, { namespaces: 'default' })
  const probe = () => fetch(`http://127.0.0.1:${port}/readyz`)
  await until('an attempt', () => server.requests.some((each) => each.includes('/leases')))
  assert.equal(await (await probe()).text(), 'the lease could not be read yet\n')
  isRefused = false
  await until('readiness', async () => (await probe()).ok)
})

test('validators run the image of the operator’s own container, not that of a sidecar', async (context) => {
  const server = await FakeApiServer.start()
  const containers = [
    { name: 'proxy', image: 'mesh.example/proxy:1' },
    { name: 'operator', image: 'mirror.example/shardnet:1' },
  ]
  const metadata = { name: 'own', namespace: 'system' }
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } }
  server.put('/api/v1/namespaces/system/pods/own', pod)
  putTestnet(server, 'default')
  await startOperator(context, server, { namespaces: 'default', namespace: 'system', pod: 'own' })
  assert.match(await untilValidators(server, 'default'), /"image":"mirror.example\/shardnet:1"/)
})
