import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { type ApiCall, isWrite, labelOf } from '../../cluster/api-proxy/api-call.ts'
import type { OperatorProcess } from '../../operator/operator-process.ts'
import { differences, type Snapshot } from '../../operator/snapshot.ts'
import { Fixture } from '../../operator/fixture.ts'
import { TestnetHandle } from '../../operator/testnets.ts'

const MAX_MS = 180_000
/**
 * Of a Shard on its way to ready: what it waits for, and that it is ready; once more where a pod is
 * late.
 */
const STATUS_WRITES_MAX = 3
const VALIDATORS_PER_SHARD = 4
/** Long enough for two rounds of whatever the operator does by the clock. */
const STEADY_MS = 20_000

/** Fake nodes run every image; a cluster of the user's own has to find this one. */
const NEXT_IMAGE = process.env['SHARDNET_E2E_NEXT_IMAGE'] ?? 'localhost/shardnet:2'
const NO_NEXT_IMAGE =
  process.env['KUBECONFIG'] !== undefined && process.env['SHARDNET_E2E_NEXT_IMAGE'] === undefined
    ? 'SHARDNET_E2E_NEXT_IMAGE names no image to roll out'
    : false

describe('a testnet on a cluster', () => {
  let fixture: Fixture
  let operator: OperatorProcess
  let bare: Snapshot
  let demo: TestnetHandle

  before(async () => {
    fixture = await Fixture.createAnywhere('lifecycle')
    bare = await fixture.contents.read()
    operator = await fixture.startOperator()
    demo = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'demo')
  })
  after(async () => {
    await operator?.kill()
    await fixture?.stop()
  })
  /** Waits until this is all that differs from the namespace as it was. */
  async function leaves(wanted: string): Promise<void> {
    let found: readonly string[] = []
    await until(
      `only this: "${wanted}"`,
      async () => {
        found = differences(bare, await fixture.contents.read())
        return found.join() === wanted
      },
      { withinMs: MAX_MS, explain: () => found.join('\n') },
    )
  }
  afterEach(async (context) => {
    if ('passed' in context && !context.passed) console.log((await operator.log()).slice(-4_000))
  })
  const kubectl = (...words: readonly string[]): Promise<string> =>
    fixture.cluster.mustRun('kubectl', ['--namespace', fixture.namespace, ...words])

  test('is made, waited for and shown with the usual commands', async () => {
    await demo.apply()
    await kubectl('wait', '--for=condition=Ready', 'testnet/demo', `--timeout=${MAX_MS}ms`)
    // This operator runs outside the cluster, so it sees no block.
    await kubectl('wait', '--for=condition=Available=Unknown', 'testnet/demo', '--timeout=10s')
    const shown = await kubectl('get', 'tn')
    for (const column of ['SHARDS', 'VALIDATORS', 'READY', 'STATUS', 'TPS', 'P99', 'HEIGHT', 'AGE'])
      assert.ok(shown.includes(column), `${column}: ${shown}`)
    assert.match(shown, /^demo +2 +8 +8\/8 +Unknown: NotObserved/m)
    assert.match(await kubectl('get', 'shards'), /demo-g1-shard-1 +demo +1/)
    const rpc = await kubectl('get', 'tn', 'demo', '-o', 'jsonpath={.status.endpoints.rpc}')
    assert.equal(rpc, `http://demo.${fixture.namespace}.svc:8080`)
    await kubectl('get', 'service/demo', 'statefulset/demo-rpc', 'configmap/demo-rpc')
    const written = fixture.proxy.calls
      .filter(isWrite)
      .filter(({ name, resource }) => name.startsWith('demo-g1-shard-1') && resource !== 'events')
    const isStatus = ({ subresource }: ApiCall): boolean => subresource === 'status'
    const resources = written.filter((call) => !isStatus(call)).map(({ resource }) => resource)
    assert.deepEqual(resources.filter((resource) => resource !== 'secrets').sort(), [
      'poddisruptionbudgets',
      'services',
      'shards',
      'statefulsets',
    ])
    // With the keys, and when all were ready: from then on nobody is activated. Where validators
    // come up slowly, activations are closed for those that are ready first.
    const secrets = resources.filter((resource) => resource === 'secrets').length
    assert.ok(
      secrets >= 2 && secrets <= 1 + VALIDATORS_PER_SHARD,
      `keys were written ${secrets} times`,
    )
    const count = written.filter(isStatus).length
    assert.ok(count <= STATUS_WRITES_MAX, `its status was written ${count} times`)
  })

  test('is left alone once it is ready: its children are not written again', async () => {
    await kubectl('wait', '--for=condition=Ready', 'testnet/demo', `--timeout=${MAX_MS}ms`)
    await quiet(fixture)
    fixture.proxy.forget()
    await new Promise((resolve) => setTimeout(resolve, STEADY_MS))
    const writes = fixture.proxy.calls
      .filter(isWrite)
      .filter(({ resource }) => resource !== 'leases')
    assert.deepEqual(writes.filter(({ subresource }) => subresource !== 'status').map(labelOf), [])
  })

  test('heals what somebody deletes or changes', async () => {
    await kubectl('delete', 'service', 'demo-g1-shard-0')
    await kubectl(
      'patch',
      'pdb',
      'demo-g1-shard-1',
      '--type=merge',
      '-p',
      '{"spec":{"maxUnavailable":3}}',
    )
    await until(
      'the service',
      async () => {
        const { code } = await fixture.cluster.run('kubectl', [
          '-n',
          fixture.namespace,
          'get',
          'service',
          'demo-g1-shard-0',
        ])
        return code === 0
      },
      { withinMs: MAX_MS },
    )
    await until(
      'the budget',
      async () => {
        const output = await kubectl(
          'get',
          'pdb',
          'demo-g1-shard-1',
          '-o',
          'jsonpath={.spec.maxUnavailable}',
        )
        return output === '1'
      },
      { withinMs: MAX_MS },
    )
  })

  test('gets keys back that somebody deletes, and no activation with them', async () => {
    await demo.apply()
    await demo.becomes('Ready', 'True', MAX_MS)
    // No pod is let in meanwhile: only one that waits for its keys is missed by anybody.
    await kubectl('create', 'quota', 'full', '--hard=pods=0')
    await kubectl('wait', '--for=jsonpath={.status.hard.pods}=0', 'quota/full', '--timeout=60s')
    await kubectl('delete', 'secret', 'demo-g1-shard-0-keys')
    await kubectl('delete', 'pod', 'demo-g1-shard-0-0')
    const activations = 'jsonpath={.data.activations}'
    const words = ['get', 'secret', 'demo-g1-shard-0-keys', '--ignore-not-found', '-o', activations]
    const closed = Buffer.from('closed').toString('base64')
    await until('closed activations', async () => (await kubectl(...words)) === closed, {
      withinMs: MAX_MS,
    })
    await kubectl('delete', 'quota', 'full')
    await demo.becomes('Ready', 'True', MAX_MS)
    assert.equal(await kubectl(...words), closed)
  })

  test('gets a new image a few validators at a time', { skip: NO_NEXT_IMAGE }, async () => {
    await demo.apply({ image: NEXT_IMAGE })
    await until(
      'the new image on every pod',
      async () => {
        const images = await demo.images()
        return images.length === 8 && images.every((image) => image === NEXT_IMAGE)
      },
      { withinMs: MAX_MS, explain: () => kubectl('get', 'pods', '-o', 'wide') },
    )
    await demo.becomes('Ready', 'True', MAX_MS)
  })

  test('refuses an autoscaler under reshard: Never, and its events say why', async () => {
    await kubectl('patch', 'tn/demo', '--type=merge', '--patch', '{"spec":{"reshard":"Never"}}')
    const before = await demo.shards()
    const scaleTargetRef = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', name: 'demo' }
    // Below its least it needs no metrics to want more.
    await fixture.cluster.api.apply(
      `/apis/autoscaling/v2/namespaces/${fixture.namespace}/horizontalpodautoscalers/demo`,
      {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'demo' },
        spec: { scaleTargetRef, minReplicas: 3, maxReplicas: 4 },
      },
      'user',
    )
    const failed = ['get', 'events', '--field-selector=reason=FailedRescale', '-o', 'yaml']
    let said = ''
    await until(
      'why it may not',
      async () => {
        said = await kubectl(...failed)
        return said.includes('FailedRescale')
      },
      { withinMs: MAX_MS },
    )
    assert.match(said.replaceAll(/\s+/g, ' '), /spec\.reshard is Never: set it to Live/)
    assert.deepEqual(await demo.shards(), before)
    await kubectl('delete', 'hpa', 'demo')
  })

  test('takes kubectl scale under Live, and is Ready again when that is taken back', async () => {
    const scale = ['--namespace', fixture.namespace, 'scale', 'tn/demo', '--replicas=3']
    const refused = await fixture.cluster.run('kubectl', scale)
    assert.match(refused.text, /spec\.shards: Forbidden: .*spec\.reshard is Never/)
    const before = await demo.shards()
    // Paused, it stays where it is also on a cluster whose validators would reshard.
    const live = '{"spec":{"reshard":"Live","paused":true}}'
    await kubectl('patch', 'tn/demo', '--type=merge', '--patch', live)
    assert.match(await kubectl('scale', 'tn/demo', '--replicas=3'), /scaled/)
    await demo.becomes('Ready', 'False', MAX_MS)
    await kubectl('scale', 'tn/demo', '--replicas=2')
    await kubectl('patch', 'tn/demo', '--type=merge', '--patch', '{"spec":{"paused":false}}')
    await demo.becomes('Ready', 'True', MAX_MS)
    assert.deepEqual(await demo.shards(), before)
  })

  test('counts the supply by its first generation, unless it is recreated', async () => {
    const rich = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'rich')
    const genesis = { accountsPerShard: 1, balance: String(2 ** 51) }
    await rich.apply({ genesis, paused: true })
    assert.match(await kubectl('scale', 'tn/rich', '--replicas=8'), /scaled/)
    const recreate = '{"spec":{"reshard":"Recreate","shards":9}}'
    const refused = kubectl('patch', 'tn/rich', '--type=merge', '--patch', recreate)
    await assert.rejects(refused, /shards x accountsPerShard x balance/)
    await rich.remove()
    await rich.isGone(MAX_MS)
  })

  test('begins an empty network when it is scaled under reshard: Recreate', async () => {
    const consent = '{"spec":{"reshard":"Recreate"}}'
    await kubectl('patch', 'tn/demo', '--type=merge', '--patch', consent)
    assert.match(await kubectl('scale', 'tn/demo', '--replicas=3'), /scaled/)
    await until(
      'three shards of the second generation',
      async () => {
        const names = await demo.shards()
        return names.length === 3 && names.every((name) => name.includes('demo-g2-shard-'))
      },
      { withinMs: MAX_MS, explain: () => kubectl('get', 'shards,tn', '-o', 'wide') },
    )
    await demo.becomes('Ready', 'True', MAX_MS)
  })

  test('is deleted, and nothing is left', async () => {
    await kubectl('delete', 'tn', 'demo', `--timeout=${MAX_MS}ms`)
    await leaves('')
  })

  test('is taken down when its time to live is over, and says so', async () => {
    const brief = new TestnetHandle(fixture.cluster.api, fixture.namespace, 'brief')
    await brief.apply({ ttl: '10s' })
    await until(
      'the end',
      async () => {
        const { reason } = await brief.becomes('Ready', 'False', MAX_MS)
        return reason === 'TakenDown'
      },
      { withinMs: MAX_MS },
    )
    // With its root, which remembers what its validators signed, and the Service that clients know:
    // the Testnet may be given more time.
    await leaves('left: Secret brief-root,left: Service brief,left: Testnet brief')
    await brief.remove()
    await brief.isGone(MAX_MS)
    await leaves('')
  })
})

/** Resolves when nothing but leases was written for some seconds. */
async function quiet({ proxy }: Fixture): Promise<void> {
  await until(
    'a steady operator',
    async () => {
      proxy.forget()
      await new Promise((resolve) => setTimeout(resolve, 5_000))
      return proxy.calls.filter(isWrite).every(({ resource }) => resource === 'leases')
    },
    { withinMs: MAX_MS },
  )
}
