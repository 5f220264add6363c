import { encodeResultLines } from '@shardnet/load-generator/pod'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { hash, randomBytes } from 'node:crypto'
import { test, type TestContext } from 'node:test'
import type { LoadTestStatus } from '../../src/api/testnet-status.ts'
import { COMPONENT, LABEL } from '../../src/objects/labels.ts'
import { decodeResultConfigMap } from '../../src/objects/result-config-map.ts'
import { encodeProgramOutcome } from '../../src/plan/loads/program-outcome.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN, setStatus, startHub, TESTNET, trueConditions } from './hub-fixture.ts'
import { CORE, JOBS, PlayedJobs } from './played-jobs.ts'

const JOB = 'demo-g1-setup'
const ports = { rpc: 26_657, peers: [26_656], step: 10 }
const scripts = { setup: 'init 0a1b2c3d4e5f6a7b', start: 'true', env: { TOKEN: 'open sesame' } }
const program = { image: 'team', chain: { kind: 'cometbft' }, ports, ...scripts }
const clusters = [{ name: 'east' }, { name: 'west' }]
const spec = { shards: 1, program, placement: { spread: 'Validators', clusters } }

async function startWithProgram(context: TestContext, programs = true, validatorsPerShard = 4) {
  const servers = await startHub(context, {
    spec: { ...spec, validatorsPerShard },
    programs,
    only: 'hub',
    onlyShards: [],
  })
  const { hub } = servers
  const says = (words: RegExp) =>
    until(`${words}`, () => words.test(JSON.stringify(hub.get(TESTNET))), {
      explain: () => JSON.stringify(hub.get(TESTNET)?.['status']),
    })
  return { ...servers, says, jobs: new PlayedJobs(hub) }
}

/** The setup's files as a cluster has them; null while a part is missing. */
function readFiles(server: FakeApiServer): Buffer | null {
  const parts = Array.from({ length: 7 }, (_, part) =>
    server.get(`${MAPS}/demo-g1-genesis-${part}`),
  )
  const texts = parts.map(
    (map) => (map?.['binaryData'] as { genesis: string } | undefined)?.genesis,
  )
  if (texts.includes(undefined)) return null
  return Buffer.concat(texts.map((text) => Buffer.from(text ?? '', 'base64')))
}

test('by default a program gets no pod, and its status names the chart value', async (context) => {
  const { hub, says } = await startWithProgram(context, false)
  await says(/ProgramsOff.*programs=true/)
  assert.equal(hub.get(`${JOBS}/${JOB}`), undefined)
})

test('the files of one setup reach every cluster, and come back without another', async (context) => {
  const { hub, east, west, says, jobs } = await startWithProgram(context)
  await says(/Starting: setup/)
  assert.equal(east.get(`${OWN}/shards/demo-g1-shard-0`), undefined)
  const files = randomBytes(1_000)
  await jobs.complete(JOB, files.toBase64())
  for (const server of [hub, east, west])
    assert.deepEqual(await until('the files', () => readFiles(server)), files)
  const shard = await until('a Shard', () => west.get(`${OWN}/shards/demo-g1-shard-0`))
  const networkId = hash('sha256', files)
  assert.partialDeepStrictEqual(shard['spec'], { networkId, exposedValidators: 2, program })
  hub.remove(`${JOBS}/${JOB}`)
  west.remove(`${MAPS}/demo-g1-genesis-3`)
  assert.deepEqual(await until('the files', () => readFiles(west)), files)
  assert.equal(hub.get(`${JOBS}/${JOB}`), undefined)
  assert.equal(hub.get('/apis/apps/v1/namespaces/default/statefulsets/demo-rpc'), undefined)
})

test('a hundred validators are placed, and each can be reached from outside', async (context) => {
  const { east, west, says, jobs } = await startWithProgram(context, true, 100)
  await says(/Starting: setup/)
  await jobs.complete(JOB, randomBytes(1_000).toBase64())
  for (const [server, start] of [
    [east, 0],
    [west, 50],
  ] as const) {
    const shard = await until('a Shard', () => server.get(`${OWN}/shards/demo-g1-shard-0`))
    const ordinals = { start, count: 50 }
    assert.partialDeepStrictEqual(shard['spec'], { ordinals, exposedValidators: 50 })
  }
})

test('a failed setup is quoted, and runs again after an edit of the image', async (context) => {
  const { hub, says, jobs } = await startWithProgram(context)
  const terminated = { exitCode: 78, message: 'It has no /bin/sh.' }
  await jobs.addPod(JOB, { containerStatuses: [{ name: 'setup', state: { terminated } }] })
  setStatus(hub, `${JOBS}/${JOB}`, { conditions: [{ type: 'Failed', status: 'True' }] })
  await says(/ImageCannotStart.*The setup failed: It has no \/bin\/sh\./)
  const testnet = hub.get(TESTNET) ?? assert.fail()
  const edited = { ...(testnet['spec'] as object), program: { ...program, image: 'mended' } }
  hub.put(TESTNET, { ...testnet, spec: edited })
  await until('another Job', () => JSON.stringify(hub.get(`${JOBS}/${JOB}`))?.includes('mended'))
})

test('the result and status of a load have a program’s texts masked', async (context) => {
  const { hub, east, west, says, jobs } = await startWithProgram(context)
  await says(/Starting: setup/)
  await jobs.complete(JOB, randomBytes(1_000).toBase64())
  for (const [at, server] of [east, west].entries()) {
    const shard = `${OWN}/shards/demo-g1-shard-0`
    await until('a Shard', () => server.get(shard))
    const exposedValidators = [2 * at, 2 * at + 1].map((validator) => {
      return {
        validator,
        address: `192.0.2.7:3100${validator}`,
        http: `192.0.2.7:3200${validator}`,
      }
    })
    const conditions = trueConditions('Ready', 'Available')
    const counts = { readyValidators: 2, updatedValidators: 2 }
    setStatus(server, shard, { ...counts, activated: true, conditions, exposedValidators })
  }
  const printed = 'open sesame and 0a1b2c3d4e5f6a7b'
  const labels = { [LABEL.testnet]: 'demo', 'app.kubernetes.io/component': COMPONENT.validator }
  const metadata = { name: 'demo-g1-shard-0-0', namespace: 'default', labels }
  hub.put(`${CORE}/pods/${metadata.name}`, { apiVersion: 'v1', kind: 'Pod', metadata })
  jobs.setLog(metadata.name, `log: ${printed}\n${'.'.repeat(391)} ${printed}`)
  const path = `${OWN}/loadtests/run`
  hub.put(path, {
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'run', namespace: 'default', uid: 'run', generation: 1 },
    spec: { testnet: 'demo' },
  })
  const readStatus = (): LoadTestStatus => hub.get(path)?.['status'] ?? {}
  await until('its start', () => readStatus().generators === 1)
  const counts = { held: 0, broken: 1, undecided: 0, contention: 0 }
  const broken = { name: 'a', invariant: 'b', outcome: 'broken', ...counts } as const
  const figures = { ...exampleFigures(), scenario: { ...broken, example: `reply: ${printed}` } }
  const quotes = [{ validators: ['0'], file: 'log', line: 1, text: `quote: ${printed}` }]
  await jobs.addPod('run-load', { phase: 'Succeeded' })
  const output = encodeProgramOutcome(figures, { events: [], quotes })
  jobs.setLog('run-load', encodeResultLines(output).join('\n'))
  setStatus(hub, `${JOBS}/run-load`, { conditions: [{ type: 'Complete', status: 'True' }] })
  const name = await until('a result', () => readStatus().result)
  const result = decodeResultConfigMap(hub.get(`${MAPS}/${name}`) ?? {})
  const masked = `$TOKEN***** and ${'*'.repeat(16)}`
  for (const kind of ['log', 'quote', 'reply'])
    assert.ok(result.includes(`${kind}: ${masked}`), kind)
  assert.doesNotMatch(result, /open ses|0a1b2c3d/)
  assert.ok(readStatus().message?.includes(masked))
  assert.doesNotMatch(JSON.stringify(readStatus()), /sesame/)
})
