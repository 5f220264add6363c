import {
  loadValidatorKeys,
  Secret,
  deriveShardSecret,
  deriveValidatorKeys,
} from '@shardnet/node/config'
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { isReady } from '../../cluster/api/readiness.ts'
import { forwarded, type Running, runningKubectl } from '../pods/forwarded.ts'
import { MAX_MS, NAMESPACE, PodFixture } from '../pods/pod-fixture.ts'

/** Up to twenty validators share two cores with a cluster. */
const SPEC = {
  genesis: { accountsPerShard: 200 },
  storage: { size: '1Gi' },
  protocol: { blockIntervalMs: 400, viewTimeoutMs: 4_000, reconfiguration: { every: '20s' } },
}
const SUPPLY = String(2 * 200 * 1_000_000)
const LOST = 'demo-g1-shard-1-2'

let fixture: PodFixture
let watch: Running

before(async () => {
  fixture = await PodFixture.create('pods-membership')
  watch = runningKubectl(fixture, 'get', 'testnet', '--watch')
})
after(async () => {
  if (fixture === undefined) return
  watch[Symbol.dispose]()
  console.log(`$ kubectl get testnet --watch\n${watch.text()}`)
  await fixture.stop()
})

const untilOnPods = (what: string, holds: () => boolean | Promise<boolean>) =>
  until(what, holds, { withinMs: MAX_MS, explain: () => fixture.account() })
const field = (object: string, path: string) =>
  fixture.kubectl('get', object, '-o', `jsonpath={${path}}`)
const killOperator = () =>
  fixture.kubectl('delete', 'pod', '-l', 'app.kubernetes.io/name=shardnet-operator', '--now')

async function startLoad(testnet: string, length: string): Promise<void> {
  await fixture.apply('LoadTest', testnet, {
    testnet,
    workload: { crossShard: '30%' },
    arrivals: { schedule: [{ rate: 10, for: length }] },
    criteria: { lostMax: 0 },
  })
  await fixture.until('jsonpath={.status.generators}', `loadtest/${testnet}`)
}

async function passesLoad(testnet: string): Promise<void> {
  await fixture.until('jsonpath={.status.verdict}', `loadtest/${testnet}`)
  const { counts, verdict, safety, reconfigurations } = await fixture.report(testnet)
  console.log(JSON.stringify({ counts, verdict, safety, reconfigurations }))
  assert.deepEqual([verdict.kind, safety.kind, counts.lost], ['passed', 'passed', 0])
  assert.ok(reconfigurations !== undefined, 'committees changed under the load')
}

async function claimOf(pod: string): Promise<string> {
  return `pvc/${await field(`pod/${pod}`, '.spec.volumes[*].persistentVolumeClaim.claimName')}`
}

/** The nodes' volumes are folders of this machine. */
async function keyFileOf(pod: string): Promise<string> {
  const volume = await field(await claimOf(pod), '.spec.volumeName')
  return join(await field(`pv/${volume}`, '.spec.local.path'), 'validator', 'validator.key')
}

describe('real pods with a dealer', () => {
  before(async () => {
    await fixture.apply('Testnet', 'dealt', SPEC)
    await fixture.until('condition=Ready', 'testnet/dealt')
  })
  after(() => fixture.kubectl('delete', 'testnet', 'dealt', '--cascade=foreground'))

  test('move between shards under load', async () => {
    await startLoad('dealt', '45s')
    await passesLoad('dealt')
    const columns = 'SHARD:.spec.shard,CONFIGURATION:.status.configuration,PODS:.status.committee'
    await untilOnPods('the seats of a drawn configuration in a Shard', async () =>
      /^1 +[1-9]\d* .*dealt-g1-shard-/m.test(
        await fixture.kubectl('get', 'shards', '-o', `custom-columns=${columns}`),
      ),
    )
  })

  test('are rolled out one at a time in the whole network', async () => {
    const patch = JSON.stringify({ spec: { corsOrigins: ['*'] } })
    const old = new Set((await fixture.validators('dealt')).map(({ metadata }) => metadata.uid))
    await fixture.kubectl('patch', 'testnet', 'dealt', '--type=merge', '--patch', patch)
    for (let count = 1; count <= old.size; count++) {
      await untilOnPods(`new pod ${count}`, async () => {
        const pods = await fixture.validators('dealt')
        const fresh = pods.filter(({ metadata }) => !old.has(metadata.uid))
        assert.ok(pods.filter(isReady).length >= old.size - 1, 'at most f are away')
        return fresh.filter(isReady).length >= count
      })
    }
  })
})

describe('real pods without a dealer', () => {
  let oldKey: Buffer

  after(async () => console.log(await fixture.kubectl('events', '--for', 'testnet/demo')))

  test('wait for a missing validator by name, and start under another operator', async () => {
    await untilOnPods('no claims', async () => (await field('pvc', '.items[*].kind')) === '')
    // The RPC node is created first, and takes one of these claims.
    await fixture.kubectl('create', 'quota', 'eight', '--hard=persistentvolumeclaims=8')
    const genesis = { ...SPEC.genesis, keys: 'Distributed' }
    await fixture.apply('Testnet', 'demo', { ...SPEC, genesis })
    await untilOnPods('its name', async () =>
      /waits for the keys of validator \d\/\d\./.test(await field('tn/demo', '.status.message')),
    )
    await killOperator()
    await fixture.kubectl('delete', 'quota', 'eight')
    // Their controller has backed off by now.
    await fixture.kubectl('annotate', 'statefulsets', '--all', 'quota=lifted')
    await fixture.until('condition=Ready', 'testnet/demo')
    await fixture.until('condition=Available', 'testnet/demo')
    assert.equal(await field('configmap/demo-g1-genesis-0', '.immutable'), 'true')
  })

  test('have their keys on their own disks, and in no Secret', async () => {
    const { items } = JSON.parse(
      await fixture.kubectl('get', 'secrets', '-l', 'shardnet.dev/testnet=demo', '-o', 'json'),
    ) as { items: { data: Record<string, string> }[] }
    const entries = Object.assign({}, ...items.map(({ data }) => data)) as Record<string, string>
    assert.deepEqual(Object.keys(entries).sort(), [
      'activations',
      'admin-secret',
      'genesis',
      'identity',
      'root',
      'token-hashes',
    ])
    const root = new Secret(Buffer.from(atob(entries['root'] ?? ''), 'hex'))
    for (const { metadata } of await fixture.validators('demo')) {
      const { shard, validator, blsKey } = await loadValidatorKeys(await keyFileOf(metadata.name))
      assert.notEqual(
        deriveValidatorKeys(deriveShardSecret(root, shard), shard, validator).blsKey,
        blsKey,
      )
    }
  })

  test('replace a lost disk under load, and its new key votes', async () => {
    await startLoad('demo', '90s')
    oldKey = await readFile(await keyFileOf(LOST))
    const words = ['validator', 'replace', LOST, '--cluster', '-n', NAMESPACE]
    const { code, text } = await fixture.shardnet(...words)
    console.log(text)
    assert.equal(code, 0, await fixture.account())
    const moments = [
      '.status.containerStatuses[0].state.running.startedAt',
      '.status.conditions[?(@.type=="Ready")].lastTransitionTime',
    ].map(async (path) => Date.parse(await field(`pod/${LOST}`, path)))
    const [startedMs = 0, readyMs = 0] = await Promise.all(moments)
    console.log(`${LOST} was ready ${(readyMs - startedMs) / 1_000} s after its start`)
    const { peerKey } = await loadValidatorKeys(await keyFileOf(LOST))
    assert.match(await field(await claimOf(LOST), '.metadata.annotations'), new RegExp(peerKey))
    using peer = await forwarded(fixture, 'demo-g1-shard-0-0')
    const { configurations } = await peer.client.call('shardnet_getConfigurations', {})
    const registered = configurations.flatMap(({ replacements = [] }) =>
      replacements.map(({ keys }) => keys.peerKey),
    )
    assert.deepEqual(registered, [peerKey])
    await passesLoad('demo')
  })

  test('do not run with the old key, and come back with the new one', async () => {
    const file = await keyFileOf(LOST)
    const newKey = await readFile(file)
    await writeFile(file, oldKey)
    await fixture.kubectl('delete', 'pod', LOST)
    const last = '.status.containerStatuses[0].lastState.terminated'
    await fixture.until('create', `pod/${LOST}`)
    await fixture.until(`jsonpath={${last}.exitCode}=2`, `pod/${LOST}`)
    assert.match(await field(`pod/${LOST}`, `${last}.message`), /replaced/)
    await writeFile(file, newKey)
    await fixture.until('condition=Ready', `pod/${LOST}`)
  })

  test('are scaled by a second ceremony, and keep the ledger', async () => {
    await fixture.kubectl('scale', 'testnet', 'demo', '--replicas=3')
    await fixture.until('jsonpath={.status.resharding.phase}', 'testnet/demo')
    await fixture.until('jsonpath={.status.lastResharding.to.generation}=2', 'testnet/demo')
    await fixture.until('condition=Ready', 'testnet/demo')
    await fixture.until('condition=Available', 'testnet/demo')
    assert.partialDeepStrictEqual(await fixture.read('testnet', 'demo'), {
      ready: '12/12',
      lastResharding: { supply: SUPPLY },
    })
  })
})
