import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { type LoadFigures, judgeRun, LoadResult } from '@shardnet/load-generator'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { computeTokenHashes } from '@shardnet/node/config'
import { until } from '@shardnet/node/until'
import type { LoadTestStatus } from '../../src/api/testnet-status.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { COMPONENT, LABEL } from '../../src/objects/labels.ts'
import { decodeResultConfigMap } from '../../src/objects/result-config-map.ts'
import { MAPS, OWN, setStatus, startHub, TESTNET, trueConditions } from './hub-fixture.ts'
import { CORE, JOBS, PlayedJobs } from './played-jobs.ts'
import { printedPiece } from './printed-pieces.ts'

const FORK = { code: 'fork', shard: 0, height: 7, message: '2 committed blocks' } as const
const FORKED = printedPiece(0, { findings: [FORK] })
const SOUND = [printedPiece(0), printedPiece(1)] as const

function passingFigures(): LoadFigures {
  const example = exampleFigures({ events: [], cost: null })
  const counts = { ...example.counts, failed: 0, failedByCode: {} }
  assert.equal(judgeRun({ ...example, counts }).verdict.kind, 'passed')
  return { ...example, counts }
}

/** A hub without validators of its own, whose LoadTests' pods the test plays. */
class Run extends PlayedJobs {
  create(name: string, more: object = {}): void {
    const creationTimestamp = new Date().toISOString()
    this.hub.put(`${OWN}/loadtests/${name}`, {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'LoadTest',
      metadata: { name, namespace: 'default', uid: name, generation: 1, creationTimestamp },
      spec: { testnet: 'demo', ...more },
    })
  }

  status(name = 'run'): LoadTestStatus {
    return this.hub.get(`${OWN}/loadtests/${name}`)?.['status'] ?? {}
  }

  async verdict(): Promise<string> {
    await until('a verdict', () => this.status().verdict !== undefined)
    return `${this.status().verdict}: ${this.status().message}`
  }
}

async function started(context: TestContext, spec: object = {}, testnet: object = {}) {
  const { hub, east, west } = await startHub(context, { spec: testnet })
  const conditions = trueConditions('Ready', 'Available')
  const exposedValidators = [0, 1, 2].map((validator) => {
    return { validator, address: '192.0.2.7:31000', http: `192.0.2.7:${31_001 + validator}` }
  })
  const status = {
    readyValidators: 4,
    updatedValidators: 4,
    activated: true,
    revision: 'one',
    defaultImage: 'image',
    conditions,
    exposedValidators,
  }
  setStatus(east, `${OWN}/shards/demo-g1-shard-0`, status)
  setStatus(west, `${OWN}/shards/demo-g1-shard-1`, status)
  const run = new Run(hub)
  run.create('run', spec)
  await until('its start', () => run.status().generators === 1)
  return { hub, run, west }
}

async function checking(context: TestContext) {
  const { run, west } = await started(context)
  await run.complete('run-load', passingFigures())
  await until('its check', () => run.status().state === 'Checking safety')
  return { run, west }
}

test('new addresses of a member reach the mounts of running generators, safety checks and the RPC node', async (context) => {
  const { run, west } = await started(context)
  const { hub } = run
  assert.match(JSON.stringify(await run.job('run-load')), /"demo-g1-peers"/)
  const running = ['run-load', 'demo-g2-cut']
  for (const name of ['ended', ...running]) {
    const status = { phase: name === 'ended' ? 'Succeeded' : 'Running' }
    const metadata = { name, namespace: 'default' }
    hub.put(`${CORE}/pods/${name}`, { apiVersion: 'v1', kind: 'Pod', metadata, status })
  }
  const shard = `${OWN}/shards/demo-g1-shard-1`
  const before = JSON.stringify(west.get(shard)?.['status'])
  const seen = hub.requests.length
  setStatus(west, shard, JSON.parse(before.replaceAll('192.0.2.7', '192.0.2.8')) as object)
  const isTouchedAfter = (pod: string, map: string) => {
    const requests = hub.requests.slice(seen)
    const written = requests.indexOf(`PATCH ${MAPS}/${map}`)
    return written >= 0 && requests.lastIndexOf(`PATCH ${CORE}/pods/${pod}`) > written
  }
  await until('the touched pods', () =>
    running.every((pod) => isTouchedAfter(pod, 'demo-g1-peers')),
  )
  await until('the touched RPC node', () => isTouchedAfter('demo-rpc-0', 'demo-rpc'))
  for (const map of ['demo-g1-peers', 'demo-rpc'])
    assert.match(JSON.stringify(hub.get(`${MAPS}/${map}`)), /192\.0\.2\.8/)
  assert.ok(!hub.requests.includes(`PATCH ${CORE}/pods/ended`))
})

test('a LoadTest is checked before its verdict, also when its generators are gone by then', async (context) => {
  const { run, west } = await checking(context)
  const dataOf = (object?: KubernetesObject) => object?.['data'] as Record<string, string>
  const hashes = dataOf(west.get(`${CORE}/secrets/demo-g1-shard-1-keys`))['token-hashes'] ?? ''
  const data = atob(dataOf(run.hub.get(`${CORE}/secrets/run-safety`))['data-secret'] ?? '')
  const shown = computeTokenHashes({ admin: data, data }, { generation: 1, shard: 1, validator: 3 })
  const expected = (JSON.parse(atob(hashes)) as (typeof shown)[])[3]
  assert.equal(shown.data, expected?.data)
  assert.notEqual(shown.admin, expected?.admin, 'the check cannot inject faults')
  assert.match(JSON.stringify(await run.job('run-safety')), /"demo-g1-peers"/)
  // The network's book has the HTTP port in a field of its own, apart from the host.
  assert.match(JSON.stringify(run.hub.get(`${MAPS}/demo-g1-peers`)), /31003/)
  run.hub.remove(`${CORE}/pods/run-load`)
  run.hub.remove(`${JOBS}/run-load`)
  run.create('next')
  await until('its turn', () =>
    /when LoadTest run has ended/.test(JSON.stringify(run.status('next'))),
  )
  assert.equal(run.status().verdict, undefined)
  await run.complete('run-safety', ...SOUND)
  assert.doesNotMatch(await run.verdict(), /^(?!Passed)|Safety/)
  await run.job('next-load')
  await until('only one result', () => run.hub.get(`${MAPS}/run-measured`) === undefined)
})

const ROLLOUTS = {
  'the operator’s image': [{}, false],
  'another image': [{ defaultImage: 'shardnet:0.5.0' }, true],
  'a rollout': [{ revision: undefined }, true],
  'a status from before an edit': [{ observedGeneration: 1 }, true],
} as const

for (const [name, [change, mayLackTls]] of Object.entries(ROLLOUTS))
  test(`a check ${mayLackTls ? 'may do without' : 'demands'} TLS if a Shard has ${name}`, async (context) => {
    const { hub, run, west } = await started(context)
    const shard = `${OWN}/shards/demo-g1-shard-1`
    const before = west.get(shard)?.['status'] as object
    setStatus(west, shard, { ...before, ...change, readyValidators: 3 })
    await until('the new status', () => JSON.stringify(hub.get(TESTNET)).includes('"7/8"'))
    await run.complete('run-load', passingFigures())
    const job = JSON.stringify(await run.job('run-safety'))
    assert.match(job, new RegExp(`mayLackTls\\W+${mayLackTls}`))
  })

const OUT_OF_MEMORY = {
  phase: 'Failed',
  containerStatuses: [{ state: { terminated: { exitCode: 137, reason: 'OOMKilled' } } }],
}

const FAILED = { conditions: [{ type: 'Failed', status: 'True' }] }
const EVICTED = {
  conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' }],
}

/** Tells whether the hub has listed pods twice from now on, by when its watch has caught up. */
function afterReconcile({ hub }: Run): () => boolean {
  const count = () => hub.requests.filter((each) => each === `GET ${CORE}/pods`).length
  const before = count()
  return () => count() >= before + 2
}

const ENDS: Readonly<Record<string, readonly [(run: Run) => Promise<void>, RegExp]>> = {
  'has a finding': [
    (run) => run.complete('run-safety', FORKED, SOUND[1]),
    /^Failed: .*fork: shard 0 height 7: 2 committed blocks/,
  ],
  'has sound pieces whose money does not add up': [
    (run) => run.complete('run-safety', SOUND[0], printedPiece(1, { balances: '99' })),
    /^Failed: .*supplyBroken/,
  ],
  'sees too little': [
    (run) => run.complete('run-safety', SOUND[0], printedPiece(1, { isSilent: true })),
    /^Undecided: The safety check gave no result: shard 1 needs copies of 2/,
  ],
  'has lost a pod': [
    (run) => run.complete('run-safety', SOUND[0]),
    /^Undecided: .*pod 1 was removed/,
  ],
  'has a pod that prints a piece without its fields': [
    (run) => run.complete('run-safety', SOUND[0], { format: 2, piece: {} }),
    /^Undecided: .*pod 1 exited without a complete outcome/,
  ],
  'has one piece twice': [(run) => run.complete('run-safety', SOUND[0], SOUND[0]), /^Undecided/],
  'has a pod that claims a pass of its own': [
    (run) => run.complete('run-safety', { kind: 'passed', findings: [], facts: [] }, SOUND[1]),
    /^Undecided/,
  ],
  'has a finding in one pod, while the other is killed': [
    async (run) => {
      await run.addPod('run-safety', { phase: 'Succeeded' }, FORKED)
      await run.addPod('run-safety', OUT_OF_MEMORY, undefined, 1)
      setStatus(run.hub, `${JOBS}/run-safety`, FAILED)
    },
    /^Failed: .*fork: shard 0/,
  ],
  'prints no outcome': [(run) => run.complete('run-safety'), /^Undecided: .*without a complete/],
  'is killed': [
    async (run) => {
      await run.addPod('run-safety', OUT_OF_MEMORY)
      await run.addPod('run-safety', { phase: 'Succeeded' }, SOUND[1], 1)
      setStatus(run.hub, `${JOBS}/run-safety`, FAILED)
    },
    /^Undecided: .*ran out of memory/,
  ],
  'is evicted': [
    async (run) => {
      await run.addPod('run-safety', EVICTED)
      await until('a reconcile after the eviction', afterReconcile(run))
      setStatus(run.hub, `${JOBS}/run-safety`, FAILED)
    },
    /^Undecided: .*Pod run-safety was evicted from node node-7/,
  ],
}

for (const [title, [end, expected]] of Object.entries(ENDS)) {
  test(`a LoadTest whose safety check ${title} does not pass`, async (context) => {
    const { run } = await checking(context)
    await end(run)
    assert.match(await run.verdict(), expected)
  })
}

test('a result names the eviction that interrupted its load, after the pod is gone', async (context) => {
  const { run } = await started(context)
  await run.addPod('run-load', EVICTED)
  await until('a reconcile after the eviction', afterReconcile(run))
  await run.complete('run-load', { ...passingFigures(), interrupted: true })
  await run.job('run-safety')
  run.hub.remove(`${CORE}/pods/run-load`)
  await run.complete('run-safety', ...SOUND)
  assert.match(await run.verdict(), /^Aborted: Pod run-load was evicted from node node-7 \(Evic/)
})

test('a load whose evicted pod is gone without a result names the eviction', async (context) => {
  const { run } = await started(context)
  await run.addPod('run-load', EVICTED)
  await until('a reconcile after the eviction', afterReconcile(run))
  run.hub.remove(`${CORE}/pods/run-load`)
  setStatus(run.hub, `${JOBS}/run-load`, FAILED)
  assert.match(await run.verdict(), /^Aborted: Pod run-load was evicted from node node-7/)
})

test('a LoadTest that turns the check off passes without a Job, and says so', async (context) => {
  const { run } = await started(context, { safetyCheck: false })
  await run.complete('run-load', passingFigures())
  assert.match(await run.verdict(), /^Passed: .*Safety was not checked/)
  assert.equal(run.hub.get(`${JOBS}/run-safety`), undefined)
})

test('a digest alone goes to the members as it is, and the RPC node pulls it from the hub’s repository', async (context) => {
  const image = `sha256:${'a'.repeat(64)}`
  const { hub, run, west } = await started(context, {}, { image })
  assert.ok(JSON.stringify(west.get(`${OWN}/shards/demo-g1-shard-1`)).includes(`"${image}"`))
  await run.complete('run-load', passingFigures())
  for (const name of ['run-load', 'run-safety'])
    assert.ok(JSON.stringify(await run.job(name)).includes('"image":"image"'), name)
  const rpcNode = hub.get('/apis/apps/v1/namespaces/default/statefulsets/demo-rpc')
  assert.ok(JSON.stringify(rpcNode).includes(`"image":"image@${image}"`))
})

test('a crash of the RPC node fails a LoadTest, unless it came before the load', async (context) => {
  const verdictAfter = async (agoMs: number) => {
    const { run } = await started(context, { safetyCheck: false })
    await until('a first look', () => run.status().observations !== undefined)
    const finishedAt = new Date(Date.now() - agoMs).toISOString()
    const lastState = { terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt } }
    const labels = { [LABEL.testnet]: 'demo', 'app.kubernetes.io/component': COMPONENT.rpc }
    run.hub.put(`${CORE}/pods/demo-rpc-0`, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'demo-rpc-0', namespace: 'default', labels },
      status: { containerStatuses: [{ name: 'rpc', lastState }] },
    })
    await run.complete('run-load', passingFigures())
    return run.verdict()
  }
  assert.match(await verdictAfter(0), /^Failed: The RPC node ended unasked .*OOMKilled/)
  assert.match(await verdictAfter(3_600_000), /^Passed/)
})

const SECRET = 'open sesame 42'
const PRIVATE = { podMetadata: { annotations: { 'agent.example/key': SECRET } } }

test('a generator’s last words are masked in the status, also where they are cut', async (context) => {
  const { hub, run } = await started(context, {}, PRIVATE)
  const message = `refused ${SECRET} ${'.'.repeat(565)} ${SECRET}`
  const terminated = { exitCode: 2, reason: 'Error', message }
  await run.addPod('run-load', { phase: 'Failed', containerStatuses: [{ state: { terminated } }] })
  setStatus(hub, `${JOBS}/run-load`, FAILED)
  assert.match(await run.verdict(), /^Error: .* refused \*{14} \.+ \*+$/)
})

test('the result of a failed load keeps the ends of logs, the crashed validator’s first', async (context) => {
  const { hub, run } = await started(context, { safetyCheck: false })
  const labels = { [LABEL.testnet]: 'demo', 'app.kubernetes.io/component': COMPONENT.validator }
  for (let index = 0; index < 12; index++) {
    const metadata = { name: `demo-g1-shard-0-${index}`, namespace: 'default', labels }
    hub.put(`${CORE}/pods/${metadata.name}`, { apiVersion: 'v1', kind: 'Pod', metadata })
  }
  const lines = Array.from({ length: 100 }, (_, line) => `line ${line}\u001b${'x'.repeat(999)}`)
  run.setLog('demo-g1-shard-0-11', lines.join('\n'))
  const crash = { kind: 'restart', atMs: 9_000, text: 'demo-g1-shard-0-11 exited' } as const
  await run.complete('run-load', { ...passingFigures(), events: [crash] })
  assert.match(await run.verdict(), /^Failed/)
  const stored = decodeResultConfigMap(hub.get(`${MAPS}/${run.status().result}`) ?? {})
  const { logs = [] } = LoadResult.parse(JSON.parse(stored))
  const names = logs.map(({ name }) => name.replace('demo-g1-shard-0-', ''))
  assert.deepEqual(names, ['11', '0', '1', '2', '3', '4', 'run-load'])
  assert.equal(logs[0]?.lines.length, 60)
  assert.match(logs[0].lines.at(-1) ?? '', /^line 99\\u001bx{387}$/)
  assert.match(logs[1]?.lines.join() ?? '', /^The log could not be read/)
  assert.deepEqual(logs.at(-1)?.lines, [], 'without the lines of its figures')
})
