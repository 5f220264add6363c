import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { hash, randomBytes } from 'node:crypto'
import { test, type TestContext } from 'node:test'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { MAPS, OWN, setStatus, startHub, TESTNET } from './hub-fixture.ts'
import { JOBS, PlayedJobs } from './played-jobs.ts'

const JOB = 'demo-g1-setup'
const ports = { rpc: 26_657, peers: [26_656], step: 10 }
const program = { image: 'team', chain: { kind: 'cometbft' }, ports, setup: 'true', start: 'true' }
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
