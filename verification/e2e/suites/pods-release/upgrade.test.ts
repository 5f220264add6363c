import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { isReady } from '../../cluster/api/readiness.ts'
import { startCluster } from '../../cluster/cluster.ts'
import { typeDocumented } from '../../release/documented.ts'
import { ensurePreviousRelease } from '../../release/previous-release.ts'
import { buildRelease, type Release, releaseIn } from '../../release/release-files.ts'
import { MAX_MS, PodFixture, readyByShard, SLOW } from '../pods/pod-fixture.ts'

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

describe('the previous release on real pods, and its upgrade to this one', () => {
  let scratch: string
  let previous: Release
  let next: Release
  let fixture: PodFixture
  let validators: string
  let networkId: string

  before(async () => {
    scratch = await mkdtemp(join(tmpdir(), 'shardnet-release-'))
    previous = await ensurePreviousRelease()
    // Another registry gives the image another name, also while the version is the same.
    const folder = join(scratch, 'next')
    next = await releaseIn(folder, () => buildRelease(folder, '--registry=registry.example'))
    const cluster = await startCluster({ name: 'pods-release', realNodes: { count: 1 } })
    fixture = new PodFixture(cluster, scratch)
    for (const { archive } of [previous, next]) await cluster.nodes?.load(archive)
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

  /** Waits until an edit has given all validators a release's image, with one away at most. */
  async function rollsOut({ image }: Release, edit: () => Promise<unknown>): Promise<void> {
    const isDone = async (): Promise<boolean> => {
      const pods = await fixture.validators('demo')
      assert.ok((readyByShard(pods, 1)[0] ?? 0) >= 3, 'a quorum stays ready')
      const images = pods.filter(isReady).map(({ spec }) => spec.containers[0]?.image)
      return images.filter((each) => each === image).length === 4
    }
    const limits = { withinMs: MAX_MS, explain: () => fixture.account() }
    await Promise.all([edit(), until(`four validators of ${image}`, isDone, limits)])
    await fixture.until('condition=Ready', 'testnet/demo')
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
    await typeDocumented('install', fixture.cluster, previous)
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
    networkId = await field('testnet/demo', '.status.networkId')
    assert.notEqual(networkId, '')
  })

  test('gets the next operator under a load, which replaces no validator', async () => {
    await fixture.apply('LoadTest', 'across', {
      testnet: 'demo',
      workload: { crossShard: '0%' },
      arrivals: { process: 'constant', schedule: [{ rate: 10, for: '30m' }] },
      criteria: { lostMax: 0 },
    })
    await fixture.until('jsonpath={.status.startTime}', 'loadtest/across')
    await typeDocumented('upgrade', fixture.cluster, next)
    await leads(next)
    assert.equal(await fixture.kubectl(...VALIDATORS), validators)
    assert.equal(await field('testnet/demo', '.status.image'), previous.image)
    const identity = atob(await field('secret/demo-root', '.data.identity'))
    assert.equal(identity, await field('testnet/demo', '.metadata.uid'))
  })

  test('gets the next validators one by one, and loses no transaction', async () => {
    await rollsOut(next, () => typeDocumented('upgradeValidators', fixture.cluster, next))
    assert.equal(await field('loadtest/across', '.status.verdict'), '', 'the load goes on')
    // Asked to end, it waits for what it sent and gives its figures.
    const end = ['--', '/usr/local/bin/node', '-e', 'process.kill(1)']
    await fixture.kubectl('exec', 'job/across-load', ...end)
    await fixture.until('condition=Finished', 'loadtest/across')
    const { counts, verdict, deviations, safety } = await fixture.report('across')
    console.log(JSON.stringify({ counts, verdict, deviations }))
    assert.ok(counts.committed > 0)
    assert.equal(counts.committed, counts.sent)
    assert.deepEqual([verdict.kind, safety.kind], ['invalid', 'passed'])
    assert.notEqual(deviations.length, 0)
    for (const deviation of deviations) assert.match(deviation, /image/)
    assert.equal(await field('testnet/demo', '.status.networkId'), networkId)
  })

  test('still shows the result from before the upgrade', async () => {
    const { verdict, counts } = await fixture.report('before')
    assert.deepEqual([verdict.kind, counts.committed], ['passed', counts.sent])
    assert.equal(await field('loadtest/before', '.status.verdict'), 'Passed')
  })

  test('judges validators of the previous release with the next generator and safety check', async () => {
    await rollsOut(previous, () =>
      fixture.kubectl(
        'patch',
        'testnet/demo',
        '--type=merge',
        `--patch={"spec":{"image":"${previous.image}"}}`,
      ),
    )
    await passes('after')
    for (const job of ['job/after-load', 'job/after-safety'])
      assert.equal(await field(job, '.spec.template.spec.containers[0].image'), next.image)
    validators = await fixture.kubectl(...VALIDATORS)
  })

  test('is taken over by its charts and rolled back, and still replaces no validator', async () => {
    await typeDocumented('adopt', fixture.cluster, next)
    await typeDocumented('upgradeCharts', fixture.cluster, previous)
    await leads(previous)
    await fixture.until('condition=Available', 'testnet/demo')
    assert.equal(await fixture.kubectl(...VALIDATORS), validators)
  })
})
