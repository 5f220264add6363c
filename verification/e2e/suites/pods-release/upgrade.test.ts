import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { startCluster } from '../../cluster/cluster.ts'
import { typeDocumented } from '../../release/documented.ts'
import { buildRelease, type Release, releaseIn } from '../../release/release-files.ts'
import { MAX_MS, PodFixture, SLOW } from '../pods/pod-fixture.ts'

const OPERATORS = 'app.kubernetes.io/name=shardnet-operator'
/** What tells a validator that was replaced or restarted, and a template that was changed. */
const VALIDATORS = [
  'get',
  'pods,statefulsets',
  '--no-headers',
  '-l',
  'app.kubernetes.io/component=validator',
  '-o=custom-columns=:metadata.name,:metadata.uid,:metadata.deletionTimestamp,' +
    ':status.containerStatuses[0].containerID,:status.updateRevision',
]

describe('a release on real pods, from its files alone', () => {
  let scratch: string
  let first: Release
  let higher: Release
  let fixture: PodFixture
  let validators: string

  before(async () => {
    scratch = await mkdtemp(join(tmpdir(), 'shardnet-release-'))
    first = await releaseIn(join(scratch, 'first'), () => buildRelease(join(scratch, 'first')))
    const version = `--version=${Number.parseInt(first.version, 10) + 1}.0.0`
    higher = await buildRelease(join(scratch, 'higher'), version, '--registry=registry.example')
    const cluster = await startCluster({ name: 'pods-release', realNodes: { count: 1 } })
    fixture = new PodFixture(cluster, scratch)
    for (const { archive } of [first, higher]) await cluster.nodes?.load(archive)
  })
  after(() => fixture?.stop() ?? rm(scratch, { recursive: true }))

  const field = (object: string, path: string): Promise<string> =>
    fixture.kubectl('get', object, '--ignore-not-found', `-o=jsonpath={${path}}`)

  /** Waits until only operators of a release run, and their leader has restored a Service. */
  async function leads({ image }: Release): Promise<void> {
    const untilOnPods = (what: string, holds: () => Promise<boolean>) =>
      until(what, holds, { withinMs: MAX_MS, explain: () => fixture.account() })
    await untilOnPods(`a leader of ${image}`, async () => {
      const pods = await fixture.podsOf(OPERATORS)
      if (pods.some(({ spec }) => spec.containers[0]?.image !== image)) return false
      const leader = await field('lease/shardnet-operator', '.spec.holderIdentity')
      return pods.some(({ metadata }) => leader.startsWith(`${metadata.name}_`))
    })
    // One is the hub's and one the member's, which writes it in the same pass as the StatefulSet.
    for (const object of ['service/demo', 'poddisruptionbudget/demo-g1-shard-0']) {
      await fixture.kubectl('delete', object)
      await untilOnPods(object, async () => (await field(object, '.metadata.uid')) !== '')
    }
  }

  async function passes(name: string): Promise<void> {
    await fixture.apply('LoadTest', name, {
      testnet: 'demo',
      workload: { crossShard: '0%' },
      arrivals: { process: 'constant', schedule: [{ rate: 10, for: '10s' }] },
      criteria: { lostMax: 0 },
    })
    await fixture.until('condition=Finished', `loadtest/${name}`)
    const status = await fixture.read('loadtest', name)
    assert.equal(status['verdict'], 'Passed', JSON.stringify(status))
  }

  test('is installed by one apply, and passes a LoadTest', async () => {
    await typeDocumented('install', fixture.cluster, first)
    await fixture.kubectl('wait', '--for=condition=Established', 'crd', '--all')
    await fixture.apply('Testnet', 'demo', {
      shards: 1,
      validatorsPerShard: 4,
      protocol: SLOW,
      genesis: { accountsPerShard: 100 },
      storage: { size: '1Gi' },
    })
    await fixture.until('condition=Ready', 'testnet/demo')
    await passes('before')
    validators = await fixture.kubectl(...VALIDATORS)
    assert.equal(validators.match(/containerd:/g)?.length, 4, validators)
  })

  test('is upgraded, and replaces no validator', async () => {
    await typeDocumented('upgrade', fixture.cluster, higher)
    await leads(higher)
    await passes('after')
    assert.equal(await fixture.kubectl(...VALIDATORS), validators)
    assert.equal(await field('testnet/demo', '.status.image'), first.image)
    for (const job of ['job/after-load', 'job/after-safety'])
      assert.equal(await field(job, '.spec.template.spec.containers[0].image'), higher.image)
    assert.equal(await field('loadtest/before', '.status.verdict'), 'Passed')
  })

  test('is taken over by its charts and rolled back, and still replaces none', async () => {
    await typeDocumented('adopt', fixture.cluster, higher)
    await typeDocumented('upgradeCharts', fixture.cluster, first)
    await leads(first)
    await fixture.until('condition=Available', 'testnet/demo')
    assert.equal(await fixture.kubectl(...VALIDATORS), validators)
  })

  test('gives a testnet the image of the operator', async () => {
    await typeDocumented('upgradeValidators', fixture.cluster, first)
    assert.equal(await field('testnet/demo', '.spec.image'), first.image)
    await fixture.until('condition=Available', 'testnet/demo')
  })
})
