import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { matching, refusalOf } from './asked.ts'
import { threeClouds } from './example-config.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

const program = {
  image: 'registry.example/etcd:1',
  chain: { kind: join(import.meta.dirname, '../../examples/etcd/etcd.js') },
  tolerates: 'minority',
  ports: { rpc: 23_790, peers: [23_791], step: 10 },
  setup: 'true',
  start: 'true',
}
const testnet = { name: 'demo', shards: 1, validatorsPerShard: 3, spread: 'Validators', program }

test('a stack with a program admits it in every cluster, and gives its load the driver', async () => {
  const run = await runner.launch({ ...threeClouds, testnet, load: {} })
  const operators = matching(run, /:Release$/).filter(({ name }) => name.endsWith('-operator'))
  assert.equal(operators.length, 3)
  for (const { inputs } of operators)
    assert.partialDeepStrictEqual(inputs['values'], { programs: true })
  assert.match(JSON.stringify(matching(run, /:ConfigMap$/)), /"etcd\.js":".*export /)
  const [load] = matching(run, /:LoadTest$/)
  assert.partialDeepStrictEqual(load?.inputs['spec'], { workloadConfigMap: 'demo-driver' })
})

test('a program of several shards is refused before anything is made', async () => {
  const run = await runner.run({ ...threeClouds, testnet: { ...testnet, shards: 2 } })
  assert.match(refusalOf(run, 'testnet.shards'), /1 with program/)
})

test('a driver that is missing is refused before anything is made', async () => {
  const missing = { ...program, chain: { kind: 'missing.js' } }
  const run = await runner.run({ ...threeClouds, testnet: { ...testnet, program: missing } })
  assert.match(refusalOf(run, 'testnet.program.chain.kind'), /a file of the project, got missing/)
})

test('a program may have a hundred validators', async () => {
  const resources = { requests: { cpu: '250m', memory: '512Mi' } }
  const large = { ...testnet, validatorsPerShard: 100, resources }
  const [made] = matching(
    await runner.launch({ ...threeClouds, testnet: large }),
    /v1alpha1:Testnet$/,
  )
  assert.partialDeepStrictEqual(made?.inputs['spec'], { validatorsPerShard: 100 })
})
