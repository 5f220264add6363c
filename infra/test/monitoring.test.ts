import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { matching, refusalOf, stateAfter } from './asked.ts'
import { threeClouds } from './example-config.ts'
import type { MockRun } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())
const url = 'https://alerts.example/alertmanager'

test('the hub’s Prometheus gets a disk, the budget and the Alertmanager, whose password stays in a Secret', async () => {
  const alertmanager = { url: url.replace('//', '//4711:sesame@') }
  const { asked, error } = await runner.run({ ...threeClouds, alertmanager })
  assert.equal(error, null)
  const release = asked.find(
    ({ type, name }) => type.endsWith(':Release') && name.endsWith('-monitoring'),
  )
  assert.partialDeepStrictEqual(release?.inputs['values'], {
    budget: threeClouds.budget.usd,
    prometheus: {
      storage: { size: '20Gi' },
      alertmanagers: [{ url, username: '4711', secret: 'alertmanager' }],
    },
  })
  const knowing = asked.filter(({ inputs }) => JSON.stringify(inputs).includes('sesame'))
  assert.deepEqual(
    knowing.map(({ type }) => type),
    ['kubernetes:core/v1:Secret'],
  )
})

test('an Alertmanager that could not be used is refused before anything is made, without showing its password', async () => {
  for (const change of [
    { alertmanager: { url: 'ftp://lab:sesame@alerts.example' } },
    { alertmanager: { url, password: 'sesame' } },
    { alertmanager: { url }, monitoring: false },
  ]) {
    const { asked, error } = await runner.run({ ...threeClouds, ...change })
    assert.deepEqual(asked, [])
    assert.match(error ?? '', /shardnet:alertmanager/)
    assert.doesNotMatch(error ?? '', /sesame/)
  }
})

test('Grafana’s admin gets the password by a Secret with the keys that the chart reads', async () => {
  const { asked } = await runner.launch({ ...threeClouds, grafanaPassword: 'open sesame' })
  const [secret, ...others] = asked.filter(({ inputs }) =>
    JSON.stringify(inputs).includes('sesame'),
  )
  assert.deepEqual(others, [])
  assert.match(JSON.stringify(secret?.inputs), /"admin-password":.*sesame.*"admin-user":"admin"/)
  const release = asked.find(({ name }) => name === 'aws-us-east-1-platform-monitoring')
  assert.ok(release?.after.includes(`${secret?.type}::${secret?.name}`))
})

test('a large testnet gets a larger hub, and its large member a Prometheus of its own', async () => {
  const plenty = { vcpus: 1e6, diskGib: 1e6 }
  const [aws, gcp] = threeClouds.clouds
  const { asked, error } = await runner.run({
    ...threeClouds,
    testnet: { name: 'demo', shards: 100, validatorsPerShard: 40 },
    budget: { ...threeClouds.budget, usd: 1e6 },
    quotas: { 'aws/us-east-1': plenty, 'gcp/europe-west4': { ...plenty, addresses: 1e6 } },
    clouds: [
      { ...aws, machines: 200, weight: 48 },
      { ...gcp, machines: 200, weight: 48 },
      { ...gcp, name: 'small', machines: 20, weight: 4 },
    ],
  })
  assert.equal(error, null)
  const readValues = (cluster: string, chart = 'monitoring') =>
    asked.find(
      ({ type, name }) => type.endsWith(':Release') && name === `${cluster}-platform-${chart}`,
    )?.inputs['values']
  assert.partialDeepStrictEqual(readValues('aws-us-east-1'), {
    testnet: { shards: 100, validatorsPerShard: 40 },
    prometheus: {
      members: [{ cluster: 'gcp-europe-west4', prometheus: 'shardnet-monitoring-prometheus-0' }],
    },
  })
  assert.partialDeepStrictEqual(readValues('gcp-europe-west4'), {
    testnet: { shards: 48, validatorsPerShard: 40 },
    prometheus: { mode: 'member' },
  })
  assert.equal(readValues('small'), undefined)
  const [ofHub, ofSmall] = ['aws-us-east-1', 'small'].map((cluster) =>
    readValues(cluster, 'operator'),
  )
  assert.partialDeepStrictEqual(ofHub, { resources: { limits: { memory: '920Mi' } } })
  assert.doesNotMatch(JSON.stringify(ofSmall), /resources/)
  assert.ok(asked.some(({ inputs }) => JSON.stringify(inputs).includes('"t3.large"')))
})

test('the hub keeps its machine when the testnet grows, until the stack names another', async () => {
  const [aws, gcp] = threeClouds.clouds
  const plenty = { vcpus: 1e6, diskGib: 1e6 }
  const stack = (validatorsPerShard: number, more = {}) => ({
    ...threeClouds,
    testnet: { name: 'demo', shards: 40, validatorsPerShard },
    budget: { ...threeClouds.budget, usd: 1e6 },
    quotas: { 'aws/us-east-1': plenty, 'gcp/europe-west4': { ...plenty, addresses: 1e6 } },
    clouds: [aws, gcp, { ...gcp, name: 'b' }, { ...gcp, name: 'c' }].map((cloud, index) => {
      return { ...cloud, machines: 200, weight: Math.min(index, 1) }
    }),
    ...more,
  })
  const readType = (run: MockRun) => {
    assert.equal(run.error, null)
    const pools = matching(run, /:NodeGroup$/)
    return pools.find(({ name }) => name === 'aws-us-east-1-hub')?.inputs['instanceTypes']
  }
  const first = await runner.run(stack(4))
  assert.deepEqual(readType(first), ['t3.medium'])
  const state = stateAfter(first)
  assert.deepEqual(readType(await runner.run(stack(100))), ['t3.large'])
  const grown = await runner.run(stack(100), { state })
  assert.deepEqual(readType(grown), ['t3.medium'])
  assert.equal(grown.outputs['usdPerHour'], first.outputs['usdPerHour'])
  const outgrown = await runner.run(stack(140), { state })
  assert.match(refusalOf(outgrown, 'hubMachineType'), /t3.medium has no room .* Set it to t3.large/)
  const named = await runner.run(stack(140, { hubMachineType: 't3.large' }), { state })
  assert.deepEqual(readType(named), ['t3.large'])
  const unknown = await runner.run(stack(4, { hubMachineType: 'e2-standard-2' }))
  assert.match(refusalOf(unknown, 'hubMachineType'), /one of t3.medium, t3.large/)
})
