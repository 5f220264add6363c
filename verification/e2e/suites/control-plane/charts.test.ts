import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { SCHEMA_FILES, writeKindSchemas } from '../../cluster/api/kind-schemas.ts'
import { ensureTools } from '../../cluster/build/build-tools.ts'
import { kwokTools } from '../../cluster/build/tool-set.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { capture, type Captured } from '../../cluster/process/capture.ts'
import {
  CHARTS,
  installOperator,
  RELEASE,
  settingsOf,
  type Values,
} from '../../operator/install.ts'
import { suiteCluster } from '../../operator/suite-cluster.ts'

/** Ways to install the operator that make different objects. */
const installations: Readonly<Record<string, Values>> = {
  'as it comes': {},
  'a hub': { role: 'hub' },
  'a member with exposeValidators': { role: 'member', exposeValidators: true },
  'a member that a hub may reach': { role: 'member', exposeValidators: true, hubAccess: true },
  'several namespaces, by digest, with everything said': {
    namespaces: ['one', 'two'],
    hubAccess: true,
    'image.digest': `sha256:${'0'.repeat(64)}`,
    imagePullSecrets: [{ name: 'pull' }],
    podAnnotations: { note: 'one' },
    podLabels: { team: 'nets' },
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    tolerations: [{ key: 'only', operator: 'Exists', effect: 'NoSchedule' }],
    priorityClassName: 'system-cluster-critical',
  },
  'all namespaces, with a variable of its own': {
    namespaces: ['*'],
    hubAccess: true,
    extraEnv: [{ name: 'NODE_OPTIONS', value: '--dns-result-order=ipv6first' }],
  },
  'one replica without extras': {
    replicas: 1,
    podDisruptionBudget: false,
    metricsService: false,
  },
}

describe('the charts', () => {
  let cluster: Cluster
  let schemas: string

  before(async () => {
    cluster = await suiteCluster('charts')
    schemas = join(cluster.folder, 'schemas')
    assert.ok((await writeKindSchemas(cluster.api, schemas)) > 100)
    for (const name of ['place', 'one', 'two'])
      await cluster.api.apply(`/api/v1/namespaces/${name}`, {
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name },
      })
  })
  after(() => cluster?.stop())

  const render = (chart: string, values: Values = {}): Promise<string> =>
    cluster.mustRun('helm', [
      'template',
      'release',
      join(CHARTS, chart),
      '--namespace',
      'place',
      ...settingsOf(values),
    ])
  const conform = async (text: string): Promise<Captured> => {
    const file = join(cluster.folder, 'rendered.yaml')
    await writeFile(file, text)
    const words = ['-strict', '-summary', '-schema-location', join(schemas, SCHEMA_FILES), file]
    return capture(join(await ensureTools(kwokTools), 'kubeconform'), words)
  }

  for (const chart of ['shardnet-crds', 'shardnet-operator'])
    test(`${chart} passes helm lint --strict`, async () => {
      const { code, text } = await cluster.run('helm', ['lint', '--strict', join(CHARTS, chart)])
      assert.equal(code, 0, text)
    })

  test('the CRDs are valid against the Kubernetes schemas', async () => {
    const { code, text } = await conform(await render('shardnet-crds'))
    assert.equal(code, 0, text)
    assert.match(text, /Valid: 8, Invalid: 0, Errors: 0, Skipped: 0/)
  })

  for (const [name, values] of Object.entries(installations))
    test(`the operator chart is valid against the schemas and in a server dry run: ${name}`, async () => {
      const rendered = await render('shardnet-operator', values)
      const { code, text } = await conform(rendered)
      assert.equal(code, 0, text)
      assert.match(text, /Valid: [1-9]\d*, Invalid: 0, Errors: 0, Skipped: 0/)
      const input = `${rendered}\n`
      const dryRun = ['apply', '--dry-run=server', '--validate=strict', '-f', '-']
      const applied = await cluster.run('kubectl', dryRun, input)
      assert.equal(applied.code, 0, applied.text)
    })

  test('the schema check fails for an unknown field', async () => {
    const rendered = await render('shardnet-operator')
    const { code, text } = await conform(rendered.replace('replicas:', 'replicaz:'))
    assert.notEqual(code, 0)
    assert.match(text, /replicaz/)
  })

  test('hubAccess is refused for the role hub', async () => {
    const words = ['template', 'release', join(CHARTS, 'shardnet-operator')]
    const values = settingsOf({ role: 'hub', hubAccess: true })
    const { code, text } = await cluster.run('helm', [...words, ...values])
    assert.notEqual(code, 0)
    assert.match(text, /hubAccess is for a member/)
  })

  test('unknown values are refused before anything is rendered', async () => {
    const words = ['template', 'release', join(CHARTS, 'shardnet-operator'), '--set', 'rolle=hub']
    const { code, text } = await cluster.run('helm', words)
    assert.notEqual(code, 0)
    assert.match(text, /rolle/)
  })

  describe('that Helm refuses are installed as docs/how-to/kubernetes.md says', () => {
    const refused = async (words: readonly string[], why: RegExp, flag: string): Promise<void> => {
      const { code, text } = await cluster.run('helm', words)
      assert.notEqual(code, 0)
      assert.match(text, why)
      await cluster.mustRun('helm', [...words, flag])
    }

    test('an upgrade after the operator was scaled by hand needs --force-conflicts', async () => {
      await installOperator(cluster, { namespace: 'place' })
      const scale = ['scale', `deployment/${RELEASE}`, '--replicas=1', '--namespace=place']
      await cluster.mustRun('kubectl', scale)
      const upgrade = ['upgrade', RELEASE, join(CHARTS, 'shardnet-operator'), '--namespace=place']
      const why = /conflict with "kubectl" with subresource "scale" .*\.spec\.replicas/
      await refused(upgrade, why, '--force-conflicts')
    })

    test('installing CRDs that belong to another release needs --take-ownership', async () => {
      // The other files need them as they are.
      const install = ['install', 'other', join(CHARTS, 'shardnet-crds'), '--dry-run=server']
      const why = /exists and cannot be imported into the current release: invalid ownership/
      await refused(install, why, '--take-ownership')
    })
  })
})
