import { quantityBytes } from '@shardnet/operator/api'
import { join } from 'node:path'
import { parse, stringify } from 'yaml'
import type { Cluster } from '../../cluster/cluster.ts'
import { boardQueries } from '../../monitoring/board-queries.ts'
import { renderChart } from '../../monitoring/chart.ts'
import { filledIn, PrometheusClient } from '../../monitoring/prometheus-client.ts'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'
import { NAMESPACE } from '../../operator/install.ts'
import type { Layout } from '../layout.ts'
import { mountFile } from './kubelet.ts'
import { HOST } from './network.ts'

const FOLDER = '/etc/prometheus/config'
const ADDRESS = '127.0.0.1:9091'
const MEMBER = 'member-prometheus'
const MEMBER_PORT = 9_092
/** The share of its memory limit that Prometheus gives Go's collector as a target. */
const GO_MEMORY_SHARE = 0.9

export const prometheus = new PrometheusClient(`http://${ADDRESS}`)

interface Values {
  readonly testnet: Layout
  readonly prometheus?: { readonly mode?: string; readonly members?: readonly object[] }
}

interface Job {
  readonly job_name: string
  readonly kubernetes_sd_configs: readonly object[]
}

interface Config {
  scrape_configs: readonly Job[]
}

/**
 * Starts the hub's Prometheus, as the chart configures it for a testnet of this size. With
 * `isFederated` it takes the cluster for a large member, whose own Prometheus it asks through the
 * API server. Returns the chart's limit of its memory.
 */
export async function startPrometheus(cluster: Cluster, testnet: Layout, isFederated: boolean) {
  if (!isFederated) return start(cluster, 'prometheus', ADDRESS, { testnet })
  const { url: server, token, certificateAuthority } = cluster.access
  await mountFile('/etc/prometheus/secrets/west', 'token', token)
  await mountFile('/etc/prometheus/secrets/west', 'ca.crt', certificateAuthority)
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: MEMBER } }
  const spec = { containers: [{ name: 'prometheus', image: 'none' }] }
  await cluster.api.apply(`/api/v1/namespaces/${NAMESPACE}/pods/${MEMBER}`, { ...pod, spec })
  const ofMember = { cluster: 'west', testnet, prometheus: { mode: 'member' } }
  await start(cluster, MEMBER, `${HOST}:${MEMBER_PORT}`, ofMember)
  const west = { cluster: 'west', server, secret: 'west', namespaces: [NAMESPACE] }
  const members = [{ ...west, prometheus: MEMBER }]
  return start(cluster, 'prometheus', ADDRESS, { testnet, prometheus: { members } })
}

async function start(cluster: Cluster, name: string, address: string, values: Values) {
  const all = { ...values, prometheus: { ...values.prometheus, enabled: true } }
  const objects = await renderChart({ values: all })
  const files = objects.find(({ data }) => data?.['prometheus.yml'])?.data ?? {}
  for (const [file, text] of Object.entries(files)) await mountFile(FOLDER, file, text)
  // The stand-in has the port of a member's Prometheus at every address.
  const text = files['prometheus.yml']?.replace(':9090/proxy', `:${MEMBER_PORT}/proxy`)
  const config = parse(text ?? '') as Config
  const isOwn = ({ job_name }: Job) => !job_name.endsWith(' in west')
  if (values.prometheus?.members)
    config.scrape_configs = config.scrape_configs.filter((job) => !isOwn(job))
  for (const each of config.scrape_configs
    .filter(isOwn)
    .flatMap((job) => job.kubernetes_sd_configs))
    Object.assign(each, { kubeconfig_file: cluster.kubeconfig })
  await mountFile(FOLDER, `${name}.yml`, stringify(config))
  const pod = objects.find(({ kind }) => kind === 'StatefulSet')?.spec?.template?.spec
  const limitBytes = quantityBytes(pod?.containers[0]?.resources?.limits?.['memory'] ?? '0')
  const words = [
    await prometheusProgram('prometheus'),
    `--config.file=${FOLDER}/${name}.yml`,
    `--storage.tsdb.path=${join(cluster.folder, name)}`,
    `--web.listen-address=${address}`,
    '--no-auto-gomemlimit',
  ]
  const env = { GOMEMLIMIT: String(Math.round(GO_MEMORY_SHARE * limitBytes)) }
  cluster.processes.start(name, words, { env })
  return limitBytes
}

/** Asks each query of the Overview for the last 15 minutes, and returns how long it took. */
export async function timeOverview() {
  const toSeconds = Date.now() / 1_000
  const times: { readonly where: string; readonly seconds: number; readonly series: number }[] = []
  for (const query of boardQueries.filter(({ where }) => where.startsWith('shardnet-overview /'))) {
    const startMs = performance.now()
    const span = { fromSeconds: toSeconds - 900, toSeconds }
    const { length: series } = await prometheus.rangeOf(filledIn(query).expression, span, 15)
    times.push({ where: query.where, seconds: (performance.now() - startMs) / 1_000, series })
  }
  return times.sort((one, other) => other.seconds - one.seconds)
}

export async function countSeries(): Promise<number> {
  const answer = await fetch(`http://${ADDRESS}/api/v1/status/tsdb`)
  return ((await answer.json()) as { data: { headStats: { numSeries: number } } }).data.headStats
    .numSeries
}
