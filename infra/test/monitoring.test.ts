import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { threeClouds } from './example-config.ts'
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
