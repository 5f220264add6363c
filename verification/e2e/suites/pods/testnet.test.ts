import assert from 'node:assert/strict'
import { access, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { deriveBearerToken } from '@shardnet/node/config'
import { until } from '@shardnet/node/until'
import { isReady } from '../../cluster/api/readiness.ts'
import { formsOf, type Typed, typedIn, withTyped } from '../../docs/console-block.ts'
import { differences, type Snapshot } from '../../operator/snapshot.ts'
import { NEXT_IMAGE } from '../../operator/suite-cluster.ts'
import { loadFromLocalFiles } from './local-files.ts'
import { longTest } from './long-test.ts'
import { generationOf, MAX_MS, NAMESPACE, PodFixture, readyByShard, SLOW } from './pod-fixture.ts'
import { RpcNodeAccess } from './rpc-node.ts'
import { loadOnAllBackends, sweepTwoPoints } from './sweep.ts'

const WAIT = '--timeout=120s'
const PAGE = join(import.meta.dirname, '../../../../docs/how-to/kubernetes.md')
const HEADING = 'A testnet, from creation to deletion'
const POLL_EVERY_MS = 500
const RECORDED = {
  testnet: 'demo',
  workload: { profile: 'replay', files: ['recorded.csv'] },
  workloadConfigMap: 'recorded',
}

/** A test replaces the operator's pods, which then have other names. */
function withoutOperators(contents: Snapshot): Snapshot {
  return new Map([...contents].filter(([key]) => !key.startsWith('Pod shardnet-operator-')))
}

/**
 * Two shards of four validators, loads, faults, a rollout and a recreation, in pods of the image,
 * as a user would have them.
 */
describe('a testnet of real pods', () => {
  let fixture: PodFixture
  let bare: Snapshot

  before(async () => {
    fixture = await PodFixture.create('pods', { ownProfiles: true })
    bare = await fixture.contents.read()
  })
  after(async () => fixture?.stop())

  const validators = () => fixture.validators('demo')

  test('becomes ready, and serves its page and a payment behind its Service', async () => {
    await fixture.apply('Testnet', 'demo', {
      shards: 2,
      validatorsPerShard: 4,
      protocol: SLOW,
      reshard: 'Recreate',
      genesis: { seed: 'demo', accountsPerShard: 100 },
      storage: { size: '1Gi', retention: 'Delete' },
    })
    await fixture.until('condition=Ready', 'testnet/demo')
    assert.equal((await validators()).filter(isReady).length, 8)
    using node = await RpcNodeAccess.open(fixture)
    await node.untilShows('Available', ({ state }) => state === 'Available')
    await node.untilFound(await node.pay())
  })

  test('shows the log of a validator, and lets in who may exec', async () => {
    const log = await fixture.kubectl('logs', 'demo-g1-shard-0-0')
    assert.match(log, /"msg":"ready"/)
    const script =
      "fetch('http://127.0.0.1:8080/livez').then((answer) => console.log(answer.status))"
    const words = ['exec', 'demo-g1-shard-0-0', '--', '/usr/local/bin/node', '-e', script]
    assert.equal(await fixture.kubectl(...words), '200\n')
  })

  test('is closed to the API server’s proxy by its policies, and a dump has all metrics', async () => {
    const proxied = `/api/v1/namespaces/${NAMESPACE}/pods/demo-g1-shard-0-0:8080/proxy/metrics`
    await assert.rejects(fixture.kubectl('get', '--raw', proxied, '--request-timeout=2s'))
    const { text } = await fixture.shardnet(
      'dump',
      'demo',
      '--cluster',
      '-n',
      NAMESPACE,
      '--out',
      'dump',
    )
    for (const { metadata } of await validators()) {
      const file = join(fixture.folder, 'dump/metrics', `${metadata.name}.txt`)
      assert.match(await readFile(file, 'utf8').catch(() => text), /^shardnet_consensus_/m)
    }
  })

  test('takes the load of a LoadTest from two pods, whose result says what ran and outlives it', async () => {
    const { code, text, name, result } = await fixture.load('light', {
      testnet: 'demo',
      generators: 2,
      workload: { crossShard: '30%' },
      arrivals: { process: 'constant', schedule: [{ rate: 20, for: '10s' }] },
      criteria: { lostMax: 0 },
    })
    assert.equal(code, 0, text)
    await fixture.until('condition=Finished', `loadtest/${name}`)
    assert.match(await fixture.kubectl('get', 'loadtest', name), /light-\w+ +demo +20 +\d+/)
    const pods = `shardnet.dev/loadtest=${name},app.kubernetes.io/component=load`
    assert.equal((await fixture.podsOf(pods)).length, 2)
    await fixture.kubectl('delete', 'loadtest', name, '--cascade=foreground', WAIT)
    assert.deepEqual(await fixture.report('light'), result)
    const { counts, configuration, verdict, resources, safety } = result
    assert.equal(safety.kind, 'passed')
    assert.match(JSON.stringify(safety.facts), /"validators read","value":"8"/)
    const facts = configuration.facts.map(({ name: of, value }) => `${of}: ${value}`).join('\n')
    for (const fact of [
      /^image: \S+shardnet/m,
      /^image digest: sha256:/m,
      /^Kubernetes: v1/m,
      /^machines: \d x .* CPUs/m,
      /^viewTimeoutMs: 8000/m,
    ])
      assert.match(facts, fact)
    assert.ok(resources !== null && resources.cpuSeconds > 0, 'the validators’ metrics were read')
    assert.equal(verdict.kind, 'passed')
    assert.equal(counts.scheduled, 200, 'the two together sent the one schedule')
    assert.equal(counts.committed, counts.scheduled)
    assert.ok(configuration.facts.some(({ value }) => value === '2 pods of the cluster'))
    await access(join(fixture.folder, 'light', 'report.html'))
  })

  longTest(
    'has load tests take turns, and says why one ends when a pod of it is taken away',
    async () => {
      await fixture.apply('LoadTest', 'halved', {
        testnet: 'demo',
        generators: 2,
        arrivals: { schedule: [{ rate: 20, for: '10m' }] },
      })
      await fixture.until('jsonpath={.status.startTime}', 'loadtest/halved')
      await fixture.apply('LoadTest', 'unrecorded', RECORDED)
      await fixture.until('jsonpath={.status.conditions[0].reason}=Waiting', 'loadtest/unrecorded')
      const { conditions } = await fixture.read('loadtest', 'unrecorded')
      assert.match(JSON.stringify(conditions), /when LoadTest halved has ended/)
      const pods = await fixture.podsOf('shardnet.dev/loadtest=halved')
      assert.equal(pods.length, 2)
      const [doomed] = pods
      assert.ok(doomed !== undefined)
      await fixture.kubectl('delete', 'pod', doomed.metadata.name, '--force', '--grace-period=0')
      await fixture.until('jsonpath={.status.verdict}=Aborted', 'loadtest/halved')
      const { message } = await fixture.read('loadtest', 'halved')
      assert.match(String(message), /^The load was aborted: /)
    },
  )

  longTest('replays a recorded load, and says when there is none', async () => {
    await fixture.until('jsonpath={.status.verdict}=Error', 'loadtest/unrecorded')
    const { message } = await fixture.read('loadtest', 'unrecorded')
    assert.match(String(message), /workloadConfigMap/)
    const rows = Array.from({ length: 60 }, (_, row) => `${row * 50},a${row},b${row}`)
    const text = ['timeMs,from,to', ...rows].join('\n')
    await fixture.kubectl('create', 'configmap', 'recorded', `--from-literal=recorded.csv=${text}`)
    await fixture.apply('LoadTest', 'replayed', RECORDED)
    await fixture.until('jsonpath={.status.verdict}', 'loadtest/replayed')
    const { counts } = await fixture.report('replayed')
    assert.equal(counts.scheduled, 60)
    assert.equal(counts.committed, 60)
    await fixture.kubectl('delete', 'configmap', 'recorded')
  })

  longTest('takes a replay and a profile from local files', () => loadFromLocalFiles(fixture))

  longTest('fails a LoadTest whose safety check finds a damaged log', async () => {
    // In a group that its validator has long since read; the second time undoes it.
    const flip = `
      const fs = require('node:fs'), byte = Buffer.alloc(1)
      const file = fs.openSync('/data/validator/log/00000001.log', 'r+')
      fs.readSync(file, byte, 0, 1, 100)
      fs.writeSync(file, Buffer.of(byte[0] ^ 1), 0, 1, 100)`
    const inPod = ['exec', 'demo-g1-shard-1-2', '--', '/usr/local/bin/node', '-e', flip]
    await fixture.kubectl(...inPod)
    const arrivals = { schedule: [{ rate: 5, for: '2s' }] }
    await fixture.apply('LoadTest', 'damaged', { testnet: 'demo', arrivals })
    await fixture.until('condition=Finished', 'loadtest/damaged')
    await fixture.kubectl(...inPod)
    assert.equal((await fixture.read('loadtest', 'damaged'))['verdict'], 'Failed')
    const { safety } = await fixture.report('damaged')
    assert.match(safety.findings.join('\n'), /^logDamaged: shard 1 validator 2: [^\n]*$/)
    const logs = await fixture.kubectl('logs', '--tail=-1', '-l', 'job-name=damaged-safety')
    assert.match(logs, /^safety check: failed/m)
    assert.match(logs, /^safety check: no finding in piece 0/m)
  })

  test('loses nothing when Faults kill its proposers and cut others off under load, and all is undone', async () => {
    const before = await validators()
    await fixture.apply('LoadTest', 'broken', {
      testnet: 'demo',
      arrivals: { schedule: [{ rate: 50, for: '25s' }] },
      criteria: { lostMax: 0 },
      faults: [
        { action: 'kill', selector: { role: 'Proposer' }, at: '10s' },
        // Before the kill: a validator whose pod is not back could not be cut off.
        { action: 'partition', selector: { validators: [3] }, at: '2s', for: '5s' },
      ],
    })
    await fixture.until('jsonpath={.status.verdict}', 'loadtest/broken')
    for (const fault of ['broken-fault-0', 'broken-fault-1'])
      await fixture.until('condition=Succeeded', `fault/${fault}`)
    await fixture.kubectl('get', 'loadtests,faults')
    const report = await fixture.report('broken')
    // On a slow machine the shards may stand for much of so short a load, which has its own
    // verdicts.
    const { criteria, kind } = report.verdict
    const unmet = criteria.filter(({ outcome }) => outcome !== 'met').map(({ name }) => name)
    assert.deepEqual(
      unmet.filter((name) => name !== 'progress' && name !== 'carried'),
      [],
    )
    if (unmet.length === 0)
      assert.equal(kind, report.committedPerSecond > 0 ? 'passed' : 'undecided')
    const { verdict } = await fixture.read('loadtest', 'broken')
    assert.equal(String(verdict).toLowerCase(), kind)
    assert.ok(report.counts.sent > 1_000)
    assert.equal(report.counts.committed, report.counts.sent)
    const events = report.events.filter(({ kind }) => kind === 'fault')
    assert.equal(events.length, 2)
    assert.deepEqual(
      report.events.filter(({ kind }) => kind === 'restart'),
      [],
      'all were ordered',
    )
    const [cut, killed] = events.toSorted((one, other) => one.atMs - other.atMs)
    // From the start of the load, give or take what it takes to be seen, not from that of its pod.
    assert.ok(killed !== undefined && killed.atMs >= 9_000 && killed.atMs < 25_000, killed?.text)
    assert.equal(cut?.text, 'partition for 5s on validator 3 of shard 0 and validator 3 of shard 1')
    using node = await RpcNodeAccess.open(fixture)
    await node.untilShows('both faults', ({ periods }) => periods.length === 2)
    const { targets, count } = await fixture.read('fault', 'broken-fault-0')
    assert.equal(count, 2, 'one proposer of each shard')
    await fixture.until('condition=Ready', 'testnet/demo')
    const uids = new Set(before.map(({ metadata }) => metadata.uid))
    const replaced = (await validators()).filter(({ metadata }) => !uids.has(metadata.uid))
    assert.deepEqual(
      replaced.map(({ metadata }) => metadata.name).sort(),
      (targets as readonly string[])
        .map((each) => `demo-g1-shard-${each.replace('/', '-')}`)
        .sort(),
    )
    for (const shard of [0, 1]) assert.equal(await linkRules(shard, 3), '0\n')
  })

  longTest('is loaded without a validator that stays away, and says so', async () => {
    const selector = { shards: [0], validators: [3] }
    await fixture.apply('Fault', 'away', { testnet: 'demo', action: 'kill', selector, for: '10m' })
    await fixture.until('condition=Ready=False', 'testnet/demo')
    const arrivals = { schedule: [{ rate: 10, for: '20s' }] }
    const { code, text, result } = await fixture.load('short', { testnet: 'demo', arrivals })
    assert.match(text, /Waiting: \w+\. Testnet demo: .* stay unready for a minute/)
    assert.match(text, /PASSED[^]*Fault away, which does not belong to this load test/)
    assert.match(text, /PASSED[^]*kill for 10m on validator 3 of shard 0/)
    assert.match(JSON.stringify(result.events), /demo-g1-shard-0-3 [^"]*under Fault away/)
    assert.equal(code, 0, text)
    await fixture.kubectl('delete', 'fault', 'away', WAIT)
    await fixture.until('condition=Ready', 'testnet/demo')
  })

  /** How many rules shape the links of a validator; its admin API reports it. */
  async function linkRules(shard: number, validator: number): Promise<string> {
    const set = `demo-g1-shard-${shard}`
    const output = '--output=jsonpath={.data.admin-secret}'
    const secret = atob(await fixture.kubectl('get', 'secret', `${set}-keys`, output))
    const token = deriveBearerToken(secret, { generation: 1, shard, validator })
    const pod = `${set}-${validator}`
    const script = `
      fetch('http://127.0.0.1:9090/v1/links', { headers: { authorization: 'Bearer ${token}' } })
        .then((answer) => answer.json()).then(({ rules }) => console.log(rules.length))`
    return fixture.kubectl('exec', pod, '--', '/usr/local/bin/node', '-e', script)
  }

  longTest('gets another image and operator under load, loses nothing, and says so', async () => {
    await fixture.apply('LoadTest', 'rolled', {
      testnet: 'demo',
      arrivals: { schedule: [{ rate: 50, for: '20m' }] },
      criteria: { lostMax: 0 },
    })
    await fixture.until('jsonpath={.status.startTime}', 'loadtest/rolled')
    const operators = '--selector=app.kubernetes.io/name=shardnet-operator'
    await fixture.kubectl('delete', 'pods', operators, '--wait=false')
    const patch = JSON.stringify({ spec: { image: NEXT_IMAGE } })
    await fixture.kubectl('patch', 'testnet', 'demo', '--type=merge', '--patch', patch)
    await until(
      'eight ready validators of the new image',
      async () => {
        const pods = await validators()
        const ready = readyByShard(pods, 2)
        // One of each shard is the most that may be away.
        const areEnough = ready.every((count) => count >= 3)
        assert.ok(areEnough, `of the shards ${ready.join(' and ')} of 4 are ready in a rollout`)
        const images = pods.filter(isReady).map(({ spec }) => spec.containers[0]?.image)
        return images.filter((image) => image === NEXT_IMAGE).length === 8
      },
      { withinMs: MAX_MS, explain: () => fixture.account() },
    )
    const { verdict } = await fixture.read('loadtest', 'rolled')
    assert.equal(verdict, undefined, 'the load goes on until the last validator was replaced')
    // Asked to end, it waits for what it sent and gives its figures.
    const end = ['--', '/usr/local/bin/node', '-e', 'process.kill(1)']
    await fixture.kubectl('exec', 'job/rolled-load', ...end)
    await fixture.until('condition=Finished', 'loadtest/rolled')
    assert.equal((await fixture.read('loadtest', 'rolled'))['verdict'], 'Invalid')
    const { counts, deviations, events } = await fixture.report('rolled')
    assert.match(deviations.join(), new RegExp(`spec.image was changed from none to ${NEXT_IMAGE}`))
    const said = events.map(({ text }) => text).join('\n')
    assert.match(said, /not observed in this period: the operator was restarted/)
    assert.match(said, /A rolling update/)
    assert.equal(said.match(/lost its pod/g)?.length, 8, said)
    const { text } = await fixture.shardnet('report', 'diff', 'light', 'rolled')
    assert.match(text, new RegExp(`image\\n +A: .*\\n +B: .*, then ${NEXT_IMAGE}`))
    assert.ok(counts.committed > 0)
    assert.equal(counts.committed, counts.sent)
  })

  longTest(
    'is recreated with three shards: the old network serves until the new one is ready, and a load test says why it ended',
    async () => {
      await fixture.apply('LoadTest', 'replaced', {
        testnet: 'demo',
        arrivals: { schedule: [{ rate: 20, for: '10m' }] },
      })
      await fixture.until('jsonpath={.status.startTime}', 'loadtest/replaced')
      await fixture.kubectl('scale', 'testnet/demo', '--replicas=3')
      await oldServesUntilNewIsReady()
      await fixture.until('condition=Ready', 'testnet/demo')
      await fixture.until('jsonpath={.status.verdict}=Aborted', 'loadtest/replaced')
      await fixture.kubectl('get', 'tn,shards')
      await fixture.kubectl('get', 'loadtests', '-o', 'wide')
      const { message } = await fixture.read('loadtest', 'replaced')
      assert.match(String(message), /Generation 2 of the testnet replaced generation 1/)
      assert.equal(
        (await fixture.validatorClaims()).length,
        12,
        'disks of the old network are gone',
      )
    },
  )

  async function oldServesUntilNewIsReady(): Promise<void> {
    let hasBegun = false
    const isReplaced = async () => {
      const pods = await validators()
      const ready = (generation: number) =>
        pods.filter((pod) => generationOf(pod) === generation && isReady(pod)).length
      const isNewReady = ready(2) === 12
      hasBegun ||= pods.some((pod) => generationOf(pod) === 2)
      if (isNewReady && !pods.some((pod) => generationOf(pod) === 1)) return true
      if (hasBegun && pods.filter((pod) => generationOf(pod) === 1).length < 8)
        assert.ok(isNewReady, `the old network goes while ${ready(2)} of 12 are ready`)
      return false
    }
    await until('the second generation alone', isReplaced, {
      withinMs: MAX_MS,
      everyMs: POLL_EVERY_MS,
      explain: () => fixture.account(),
    })
  }

  test('is deleted, and nothing is left but results, which can be fetched and removed', async () => {
    await fixture.kubectl('delete', 'loadtests,faults', '--all', '--timeout=60s')
    await fixture.kubectl('delete', 'testnet', 'demo', '--timeout=120s')
    const fetched = await fixture.shardnet(
      'report',
      'fetch',
      '--cluster',
      '-n',
      NAMESPACE,
      '--out',
      'all',
    )
    assert.match(fetched.text, /all\/light-\w+-result-\w+\/report\.html/)
    await fixture.shardnet('report', 'rm', '--cluster', '--all', '-n', NAMESPACE)
    let left: readonly string[] = []
    await until(
      'the namespace as it was',
      async () => {
        left = differences(withoutOperators(bare), withoutOperators(await fixture.contents.read()))
        return left.length === 0
      },
      { withinMs: MAX_MS, explain: () => left.join('\n') },
    )
  })

  longTest(
    'is made anew for each point of a sweep, whose LoadTest also runs on this machine and in the model',
    async () => {
      await sweepTwoPoints(fixture)
      await loadOnAllBackends(fixture)
    },
  )

  longTest('behaves as the Kubernetes how-to shows', async () => {
    const page = await readFile(PAGE, 'utf8')
    const typed: Typed[] = []
    for (const { command } of typedIn(page, HEADING))
      typed.push({ command, answer: await fixture.typed(command) })
    if (process.env['SHARDNET_TRANSCRIPT'] !== undefined)
      await writeFile(PAGE, withTyped(page, HEADING, typed))
    assert.deepEqual(formsOf(typed), formsOf(typedIn(page, HEADING)), await fixture.account())
  })

  longTest('mends a deleted volume claim: its validator joins and votes again', async () => {
    await fixture.apply('Testnet', 'mended', {
      shards: 1,
      protocol: { epochBlocks: 20, idleBlockIntervalMs: 250 },
      genesis: { seed: 'mended', accountsPerShard: 100 },
      storage: { size: '1Gi' },
    })
    await fixture.until('condition=Ready', 'testnet/mended')
    const pod = 'mended-g1-shard-0-2'
    const claims = await fixture.validatorClaims()
    const claim = claims.find((name) => name.endsWith(pod)) ?? assert.fail(claims.join())
    const uidOfClaim = () => fixture.kubectl('get', claim, '-o', 'jsonpath={.metadata.uid}')
    const lost = await uidOfClaim()
    await fixture.kubectl('delete', claim, '--wait=false')
    const ofShard = '--field-selector=involvedObject.name=mended-g1-shard-0'
    const isReported = async () => {
      const events = await fixture.kubectl('get', 'events', ofShard)
      // It may observe for less time than the operator takes to ask.
      const reasons = ['VolumeLost', 'ValidatorJoining', 'ValidatorVoting']
      return reasons.every((reason) => events.includes(reason))
    }
    await until(`the events of ${pod}`, isReported, {
      withinMs: MAX_MS,
      explain: () => fixture.account(),
    })
    assert.notEqual(await uidOfClaim(), lost)
    const script = "fetch('http://127.0.0.1:8080/metrics').then((a) => a.text()).then(console.log)"
    const hasVoted = async () => {
      const text = await fixture.kubectl('exec', pod, '--', '/usr/local/bin/node', '-e', script)
      return /^shardnet_consensus_votes_total.*vote="commit".* [1-9]/m.test(text)
    }
    await until(`votes of ${pod}`, hasVoted, { withinMs: MAX_MS, explain: () => fixture.account() })
    await fixture.until('condition=Ready', 'testnet/mended')
    await fixture.kubectl('delete', 'testnet', 'mended', '--cascade=foreground', WAIT)
  })
})
