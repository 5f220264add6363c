import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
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

test('a driver that no ConfigMap can hold is refused before anything is made', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-driver-'))
  mkdirSync(join(folder.path, 'folder.js'))
  writeFileSync(join(folder.path, 'large.js'), ' '.repeat(1_100_000))
  writeFileSync(join(folder.path, 'my driver.js'), '')
  for (const [name, expected] of [
    ['missing.js', /a file of the project, got .*missing/],
    ['folder.js', /a file of the project, got .*folder/],
    ['large.js', /below 1 MB, got 1100000 bytes/],
    ['my driver.js', /letters, digits and -\._, got my driver/],
  ] as const) {
    const unfit = { ...program, chain: { kind: join(folder.path, name) } }
    const run = await runner.run({ ...threeClouds, testnet: { ...testnet, program: unfit } })
    assert.match(refusalOf(run, 'testnet.program.chain.kind'), expected)
  }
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
