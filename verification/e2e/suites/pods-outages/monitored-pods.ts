import {
  renderAlertRuleFile,
  buildAlerts,
  buildRecordingGroups,
  renderRecordingRuleFile,
} from '@shardnet/dashboards'
import { cp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '@shardnet/node/until'
import { buildProgramImage } from '../../image/image-archive.ts'
import { type GrafanaDisplay, loadGrafanaDisplay } from '../../monitoring/grafana-display.ts'
import { PrometheusClient } from '../../monitoring/prometheus-client.ts'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'
import { shortPace, shortWindows } from '../../monitoring/short-pace.ts'
import { CHARTS, settingsOf } from '../../operator/install.ts'
import { type Running, runningKubectl } from '../pods/forwarded.ts'
import { MAX_MS, NAMESPACE, PodFixture } from '../pods/pod-fixture.ts'

export const PROMETHEUS_POD = 'monitoring-prometheus-0'
/** The node that is taken away. Whatever has to outlive that runs on the other one. */
export const DOOMED_NODE = 'node-2'
export const SAFE_NODE = { 'kubernetes.io/hostname': 'node-1' }
/**
 * Validators need this label of a node, so that without it they stay away and other pods do not.
 */
export const POOL_LABEL = 'validators'

const IMAGE = { repository: 'localhost/prometheus', tag: 'e2e' }

/** A testnet `demo` with shards of four on real nodes, with the monitoring chart's Prometheus. */
export interface MonitoredPods extends AsyncDisposable {
  readonly fixture: PodFixture
  readonly prometheus: PrometheusClient
  readonly grafana: GrafanaDisplay
}

/** Each node gets two validators of each shard. */
export async function startMonitoredPods(shards = 2): Promise<MonitoredPods> {
  const fixture = await PodFixture.create('pods-outages', { replicas: 1, nodeSelector: SAFE_NODE })
  let proxy: Running | undefined
  const stop = async (): Promise<void> => {
    proxy?.[Symbol.dispose]()
    await fixture.stop()
  }
  try {
    const { text } = (proxy = runningKubectl(fixture, 'proxy', '--port=0'))
    await Promise.all([createTestnet(fixture, shards), installMonitoring(fixture)])
    const grafana = await loadGrafanaDisplay()
    const address = () => /127\.0\.0\.1:\d+/.exec(text())?.[0]
    await until('a proxy of the API server', () => address() !== undefined, {
      withinMs: MAX_MS,
      explain: text,
    })
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/${PROMETHEUS_POD}:9090/proxy`
    const prometheus = new PrometheusClient(`http://${address()}${path}`)
    await until('Prometheus', () => prometheus.isReady(), {
      withinMs: MAX_MS,
      explain: () => fixture.account(),
    })
    return { fixture, prometheus, grafana, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}

async function createTestnet(fixture: PodFixture, shards: number): Promise<void> {
  for (const node of ['node-1', DOOMED_NODE])
    await fixture.kubectl(
      'label',
      'node',
      node,
      `${POOL_LABEL}=true`,
      `topology.kubernetes.io/zone=${node}`,
    )
  await fixture.apply('Testnet', 'demo', {
    shards,
    validatorsPerShard: 4,
    // Few blocks, because everything shares two cores.
    protocol: {
      viewTimeoutMs: 4_000,
      idleBlockIntervalMs: 2_000,
      blockIntervalMs: 1_000,
      batchAgeMs: 500,
    },
    genesis: { seed: 'demo', accountsPerShard: 500 },
    storage: { size: '1Gi' },
    nodeSelector: { [POOL_LABEL]: 'true' },
  })
}

/** A copy of the chart whose rules have shorter windows and waits, and nothing else changed. */
async function installMonitoring({ cluster, folder }: PodFixture): Promise<void> {
  const name = `${IMAGE.repository}:${IMAGE.tag}`
  // The image has it in its root, where the chart mounts the volume as /prometheus.
  const program = join(folder, 'prometheus-server')
  await cp(await prometheusProgram('prometheus'), program, { dereference: true })
  await cluster.nodes?.load(
    await buildProgramImage(name, [program], join(folder, 'prometheus.tar')),
  )
  const chart = join(folder, 'chart')
  await cp(join(CHARTS, 'shardnet-monitoring'), chart, { recursive: true })
  const recording = renderRecordingRuleFile(buildRecordingGroups(shortWindows))
  await writeFile(join(chart, 'generated/recording-rules.yaml'), recording)
  await writeFile(join(chart, 'generated/alerts.yaml'), renderAlertRuleFile(buildAlerts(shortPace)))
  const values = {
    scrape: { interval: '4s', timeout: '4s' },
    prometheus: { enabled: true, image: IMAGE, storage: { size: '1Gi' }, nodeSelector: SAFE_NODE },
  }
  const words = ['install', 'monitoring', chart, '--namespace', NAMESPACE, ...settingsOf(values)]
  await cluster.mustRun('helm', words)
  await cluster.mustRun('kubectl', ['label', 'namespace', NAMESPACE, 'shardnet.dev/access=true'])
}
