import { computePrometheusMib } from '@shardnet/dashboards'
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { parseAllDocuments, stringify } from 'yaml'
import { type ChartObject, helm, renderChart, type Rendering } from '../../monitoring/chart.ts'
import { capture } from '../../cluster/process/capture.ts'
import { looseEndsOf } from '../../operator/restricted-pod.ts'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'

const budget = 100
const stack = ['PodMonitor', 'PrometheusRule'].map((kind) => `monitoring.coreos.com/v1/${kind}`)

const MEMBER = {
  cluster: 'b',
  server: 'https://192.0.2.7:6443',
  secret: 'of-b',
  namespaces: ['shardnet'],
}

/** Ways in which people use the chart. */
const renderings = {
  'as it comes': {},
  'beside kube-prometheus-stack': { kinds: stack, values: { cluster: 'a', budget } },
  'with a Prometheus and a Grafana of its own': {
    values: {
      budget,
      runbookBase: 'https://example.org/shardnet/',
      prometheus: { enabled: true, storage: { size: '10Gi' }, extraSecrets: ['store'] },
      grafana: { enabled: true, adminSecret: 'admin' },
    },
  },
  'for several clusters': {
    values: {
      cluster: 'a',
      prometheus: {
        enabled: true,
        members: [MEMBER, { ...MEMBER, cluster: 'c', prometheus: 'own-prometheus-0' }],
        nodeSelector: { pool: 'hub' },
        tolerations: [{ key: 'hub', operator: 'Exists' }],
      },
    },
  },
  'as an agent that forwards': {
    values: {
      cluster: 'a',
      prometheus: {
        enabled: true,
        mode: 'agent',
        remoteWrite: [{ url: 'https://store.example.org/api/v1/push' }],
        externalLabels: { cloud: 'aws', region: 'eu-west-1' },
      },
    },
  },
} as const satisfies Record<string, Rendering>

const kindsOf = (objects: readonly ChartObject[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Map.groupBy(objects, ({ kind }) => kind)
      .entries()
      .map(([kind, each]) => [kind, each.length]),
  )

describe('the chart of the monitoring', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-chart-'))
  after(() => rmSync(folder, { recursive: true }))
  const promtool = async (...words: readonly string[]): Promise<void> => {
    const { code, text } = await capture(await prometheusProgram('promtool'), words)
    assert.equal(code, 0, text)
  }

  for (const [way, rendering] of Object.entries(renderings))
    test(`passes helm lint --strict ${way}`, async () => {
      // A linter knows no cluster, so the kinds of others are left out.
      const { code, text } = await helm(
        'lint',
        { values: 'values' in rendering ? rendering.values : {} },
        '--strict',
      )
      assert.equal(code, 0, text)
    })

  test('by default it renders only one ConfigMap for each dashboard', async () => {
    const objects = await renderChart(renderings['as it comes'])
    assert.deepEqual(kindsOf(objects), { ConfigMap: 9 })
    for (const { data } of objects)
      for (const text of Object.values(data ?? {})) assert.ok(JSON.parse(text).panels.length > 0)
  })

  test('beside kube-prometheus-stack it makes monitors and rules that promtool takes', async () => {
    const objects = await renderChart(renderings['beside kube-prometheus-stack'])
    assert.deepEqual(kindsOf(objects), { ConfigMap: 9, PodMonitor: 5, PrometheusRule: 3 })
    const files = objects.flatMap(({ kind, metadata, spec }) => {
      if (kind !== 'PrometheusRule') return []
      const file = join(folder, `${metadata.name}.yaml`)
      writeFileSync(file, stringify(spec))
      return [file]
    })
    await promtool('check', 'rules', ...files)
  })

  // kube-prometheus-stack 97, templates/prometheus/prometheus.yaml and its values for the sidecar.
  test('with the how-to’s flag, kube-prometheus-stack selects every object by default', async () => {
    const page = readFileSync(
      join(import.meta.dirname, '../../../../docs/how-to/dashboards.md'),
      'utf8',
    )
    const flag = /`(--set podMonitor\S+)`/.exec(page)?.[1] ?? assert.fail('no flag')
    const { text } = await helm('template', { kinds: stack }, ...flag.split(' '))
    const objects = parseAllDocuments(text).flatMap((document) => document.toJS() ?? [])
    assert.equal(objects.length, 17)
    for (const { kind, metadata } of objects) {
      const labels = kind === 'ConfigMap' ? { grafana_dashboard: '1' } : { release: 'NAME' }
      assert.partialDeepStrictEqual(metadata.labels, labels)
    }
  })

  test('both pods take the pull secrets, and an admin’s Secret opens Grafana’s login', async () => {
    const imagePullSecrets = [{ name: 'mirror' }]
    const { values } = renderings['with a Prometheus and a Grafana of its own']
    const objects = await renderChart({ values: { ...values, imagePullSecrets } })
    const pods = objects.flatMap(({ spec }) => spec?.template?.spec ?? [])
    assert.partialDeepStrictEqual(pods, [{ imagePullSecrets }, { imagePullSecrets }])
    assert.match(JSON.stringify(pods), /GF_SECURITY_ADMIN_PASSWORD.*"admin-password"/)
    assert.doesNotMatch(JSON.stringify(pods), /DISABLE_LOGIN_FORM|DISABLE_INITIAL_ADMIN/)
  })

  test('gives Prometheus the memory for its testnet, unless the values name one', async () => {
    const readMemory = async (shards: number, resources = {}) => {
      const testnet = { shards, validatorsPerShard: 40 }
      const objects = await renderChart({
        values: { testnet, prometheus: { enabled: true, resources } },
      })
      const pod = objects.find(({ kind }) => kind === 'StatefulSet')?.spec?.template?.spec
      const { requests, limits } = pod?.containers[0]?.resources ?? {}
      return [requests?.['memory'], limits?.['memory']]
    }
    const neededMib = computePrometheusMib({ shards: 250, validatorsPerShard: 40 })
    assert.deepEqual(await readMemory(1), ['512Mi', '2048Mi'])
    assert.deepEqual(await readMemory(250), [`${neededMib}Mi`, `${3 * neededMib}Mi`])
    assert.deepEqual(await readMemory(250, { limits: { memory: '1Gi' } }), ['512Mi', '1Gi'])
  })

  test('labels series with a cluster only if it has a name, or members', async () => {
    const listNames = async (values: Record<string, unknown>) => {
      const objects = await renderChart({ values })
      const config = objects.map(({ data }) => data?.['prometheus.yml'] ?? '').join('')
      return new Set(config.match(/(?<=\bcluster(?::|, replacement:) ")[^"]*/g))
    }
    const prometheus = { enabled: true }
    assert.deepEqual(await listNames({ prometheus }), new Set())
    assert.deepEqual(await listNames({ prometheus, cluster: 'a' }), new Set(['a']))
    const withMember = { prometheus: { ...prometheus, members: [MEMBER] } }
    assert.deepEqual(await listNames(withMember), new Set(['hub', 'b']))
  })

  for (const way of [
    'with a Prometheus and a Grafana of its own',
    'for several clusters',
    'as an agent that forwards',
  ] as const)
    test(`${way} it has a configuration that promtool takes`, async () => {
      const objects = await renderChart(renderings[way])
      const config = objects.find(({ data }) => data?.['prometheus.yml'] !== undefined)?.data
      assert.ok(config !== undefined)
      // It looks for the files of the Secret, too.
      mkdirSync(join(folder, MEMBER.secret), { recursive: true })
      for (const name of ['token', 'ca.crt'])
        writeFileSync(join(folder, MEMBER.secret, name), 'of a member')
      const isAgent = way === 'as an agent that forwards'
      assert.equal('alerts.rules.yaml' in config, !isAgent, 'an agent has no rules')
      const files = Object.entries(config).map(([name, text]) => {
        const file = join(folder, name)
        // The pods find its files elsewhere; promtool reads the rules where they lie here.
        writeFileSync(file, text.replaceAll(/\/etc\/prometheus\/(config|secrets)/g, folder))
        return file
      })
      const main = files.find((file) => file.endsWith('prometheus.yml')) ?? ''
      await promtool('check', 'config', ...(isAgent ? ['--agent'] : []), main)
    })

  for (const way of [
    'with a Prometheus and a Grafana of its own',
    'for several clusters',
    'as an agent that forwards',
  ] as const)
    test(`${way} its pods are restricted, and only what finds pods has a token`, async () => {
      const objects = await renderChart(renderings[way])
      const pods = objects.flatMap(({ spec }) => spec?.template?.spec ?? [])
      assert.ok(pods.length > 0)
      for (const pod of pods) {
        assert.deepEqual(looseEndsOf(pod), [])
        const name = pod.containers[0]?.name
        const container = { name, readinessProbe: { httpGet: { port: 'http' } } }
        const token = name === 'prometheus' ? {} : { automountServiceAccountToken: false }
        assert.partialDeepStrictEqual(pod, { ...token, containers: [container] })
      }
    })

  test('its Prometheus stays below 80 % of its claim, and its Grafana replaces no plugin', async () => {
    const sizes = { '10Gi': '8589934592', '1.5G': '1200000000', '': undefined }
    for (const [size, bytes] of Object.entries(sizes)) {
      const values = {
        prometheus: { enabled: true, storage: { size } },
        grafana: { enabled: true },
      }
      const text = JSON.stringify(await renderChart({ values }))
      assert.equal(/retention\.size=(\w+)B/.exec(text)?.[1], bytes)
      assert.ok(text.includes('{"name":"GF_PLUGINS_PREINSTALL_AUTO_UPDATE","value":"false"}'))
    }
  })

  test('alerts lead to the runbooks where they are published', async () => {
    const objects = await renderChart(renderings['with a Prometheus and a Grafana of its own'])
    const alerts = objects.flatMap(({ data }) => data?.['alerts.rules.yaml'] ?? []).join('\n')
    assert.match(
      alerts,
      /runbook_url: "https:\/\/example\.org\/shardnet\/docs\/how-to\/runbooks\.md#shardnet[a-z]+"/,
    )
    assert.doesNotMatch(alerts, /runbook_url: docs\//)
  })

  const refused = {
    'a value that it does not know': [{ clusters: [] }, /clusters/],
    'an agent that has nowhere to write to': [
      { prometheus: { enabled: true, mode: 'agent' } },
      /prometheus\.remoteWrite must say where to/,
    ],
    'an agent with an Alertmanager': [
      {
        prometheus: {
          ...renderings['as an agent that forwards'].values.prometheus,
          alertmanagers: [{ url: 'http://a' }],
        },
      },
      /only the mode server has rules/,
    ],
    'a user of an Alertmanager without a password': [
      { prometheus: { enabled: true, alertmanagers: [{ url: 'http://a', username: 'b' }] } },
      /username and secret go together/,
    ],
    'an interval that is none': [{ scrape: { interval: 'often' } }, /interval/],
  } as const
  for (const [what, [values, reason]] of Object.entries(refused))
    test(`refuses ${what}, and names it`, async () => {
      const { code, text } = await helm('template', { values })
      assert.notEqual(code, 0)
      assert.match(text, reason)
    })
})
