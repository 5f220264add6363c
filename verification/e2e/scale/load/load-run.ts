/**
 * A scale run with loads (`--load`). The real operator, RPC node, load generators and Prometheus
 * run against `../stand-in`, which answers at the addresses of the fake validator pods. One
 * LoadTest cuts three validators off and has to pass; in a second a shard stalls, and it has to
 * fail. Then the Overview's queries are timed.
 *
 * `network.ts` isolates the run, `kubelet.ts` runs the pods that are not fake, and `prometheus.ts`
 * runs Prometheus as its chart configures it. `load-row.ts` judges and prints the figures.
 */
import { GENESIS_FOLDER } from '@shardnet/load-generator/pod'
import { until } from '@shardnet/node/until'
import { readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Cluster, startCluster } from '../../cluster/cluster.ts'
import { E2eError } from '../../cluster/e2e-error.ts'
import { install, NAMESPACE, operatorToken } from '../../operator/install.ts'
import { OperatorProcess } from '../../operator/operator-process.ts'
import { TestnetHandle } from '../../operator/testnets.ts'
import type { Layout } from '../layout.ts'
import { processUse } from '../process-use.ts'
import { findShippedOperator, LEASE_SECONDS, planFakeNodes, PROPORTIONS } from '../scale-run.ts'
import { podTimes } from '../sets.ts'
import { Kubelet, mountFile } from './kubelet.ts'
import type { LoadEnd, LoadRow } from './load-row.ts'
import { addressOfGenerator, addressOfValidator, HOST, PORTS, RPC_NODE } from './network.ts'
import { countSeries, prometheus, startPrometheus, timeOverview } from './prometheus.ts'

const TESTNET = 'scale'
const GENERATORS = 2
const RATE_PER_SHARD = 2
const START_MAX_MS = 60 * 60_000
const LOAD_MAX_MS = 10 * 60_000
const CONFIG_MAPS = `/api/v1/namespaces/${NAMESPACE}/configmaps`
const PARTITION = {
  action: 'partition',
  selector: { shards: [1], validators: [0, 1, 2] },
  at: '10s',
  for: '10s',
}

export interface LoadRun extends Layout {
  readonly isFederated: boolean
  readonly say: (line: string) => void
  readonly signal: AbortSignal
}

/** The address of a validator, a generator or the RPC node, by its name in the cluster. */
export function resolveName(name: string, { validatorsPerShard }: Layout): string | null {
  const [, shard, seat] = /-shard-(\d+)-(\d+)\./.exec(name) ?? []
  if (seat !== undefined) return addressOfValidator(Number(shard) * validatorsPerShard + +seat)
  const [, generator] = /-load-(\d+)\./.exec(name) ?? []
  if (generator !== undefined) return addressOfGenerator(Number(generator))
  return name.split('.')[0] === TESTNET ? RPC_NODE : null
}

export async function runLoadsAtScale(run: LoadRun): Promise<LoadRow> {
  await using cluster = await bringUp(run)
  const application = join(tmpdir(), 'app')
  const program = await findShippedOperator(cluster, application)
  const operator = await OperatorProcess.start(cluster, {
    namespace: NAMESPACE,
    token: await operatorToken(cluster, NAMESPACE),
    program,
    environment: {
      SHARDNET_HTTP_PORT: String(PORTS.operator),
      SHARDNET_LEASE_SECONDS: LEASE_SECONDS,
      // With this variable the operator calls pods, as it does in a cluster.
      KUBERNETES_SERVICE_HOST: HOST,
    },
  })
  const kubelet = new Kubelet(cluster, application)
  const stop = new AbortController()
  const syncing = keepInSync(cluster, kubelet, stop.signal)
  try {
    return await Promise.race([measure(run, cluster, kubelet, operator.name), syncing])
  } catch (error) {
    for (const name of [operator.name, 'stand-in', ...kubelet.running.keys()]) {
      const log = await readFile(cluster.processes.logOf(name), 'utf8').catch(() => '')
      run.say(`--- ${name}\n${log.slice(-2_000)}`)
    }
    throw error
  } finally {
    stop.abort()
    kubelet.close()
  }
}

async function bringUp(run: LoadRun): Promise<Cluster> {
  const podStage = join(tmpdir(), 'pod-ready.yaml')
  const stage = await readFile(join(import.meta.dirname, 'pod-ready.yaml'), 'utf8')
  await writeFile(podStage, stage.replaceAll('SIZE', String(run.validatorsPerShard)))
  const nodes = planFakeNodes(run.shards * run.validatorsPerShard)
  const fakeNodes = { ...nodes, played: { podStage, nodeAddress: HOST } }
  const cluster = await startCluster({ name: 'scale', fakeNodes, proportions: PROPORTIONS })
  // Prometheus finds the operator's process by the chart's one pod, which is fake.
  await install(cluster, { namespace: NAMESPACE, values: { replicas: 1 } })
  return cluster
}

/** Runs the pods, and keeps the RPC node's ConfigMap mounted. */
async function keepInSync(cluster: Cluster, kubelet: Kubelet, signal: AbortSignal): Promise<never> {
  for (let mounted = ''; ; await delay(1_000, undefined, { signal })) {
    const { body } = await cluster.api.ask({ path: `${CONFIG_MAPS}/${TESTNET}-rpc` })
    const text = (body as { data?: Record<string, string> }).data?.['testnet.json'] ?? ''
    if (text !== mounted) await mountFile('/etc/shardnet/testnet', 'testnet.json', (mounted = text))
    if (text !== '') await kubelet.sync()
  }
}

async function measure(
  run: LoadRun,
  cluster: Cluster,
  kubelet: Kubelet,
  operator: string,
): Promise<LoadRow> {
  const { shards, validatorsPerShard, say } = run
  const useOf = (name: string) => processUse(cluster.processes.identityOf(name)?.pid ?? 0)
  await startTestnet(run, cluster)
  const prometheusLimitBytes = await startPrometheus(
    cluster,
    { shards, validatorsPerShard },
    run.isFederated,
  )
  const startMs = performance.now()
  const rpcNode = kubelet.running.get(`${TESTNET}-rpc-0`)
  const before = { operator: useOf(operator), standIn: useOf('stand-in'), rpcNode: rpcNode?.use }
  const partition = await runLoad(run, cluster, 'partition')
  // The next generators get the same addresses.
  await until('the end of the generators', () => kubelet.hasOnlyRpcNode, { withinMs: LOAD_MAX_MS })
  const stall = await runLoad(run, cluster, 'stall', async () => {
    await delay(10_000)
    const validator = addressOfValidator((shards - 1) * validatorsPerShard)
    await fetch(`http://${validator}:${PORTS.admin}/stall`, { method: 'POST' })
  })
  const seconds = (performance.now() - startMs) / 1_000
  const since = (now = before.standIn, { cpuSeconds } = { cpuSeconds: 0 }) => {
    return { cores: (now.cpuSeconds - cpuSeconds) / seconds, bytes: now.residentBytesMax }
  }
  const parts = {
    operator: since(useOf(operator), before.operator),
    rpcNode: since(rpcNode?.use, before.rpcNode),
    standIn: since(useOf('stand-in'), before.standIn),
    prometheus: since(useOf('prometheus')),
  }
  say('the queries of the Overview')
  const queries = await timeOverview()
  const count = async (query: string) => (await prometheus.samplesOf(query))[0]?.value ?? 0
  const generators = [...kubelet.running]
    .filter(([name]) => name.startsWith('partition-'))
    .map(([, { use }]) => use)
  return {
    shards,
    validatorsPerShard,
    partition,
    stall,
    ...parts,
    prometheus: { ...parts.prometheus, bytes: useOf('prometheus').residentBytesMax },
    prometheusLimitBytes,
    generators,
    series: await countSeries(),
    scraped: await count('sum(up{job="shardnet-validator"})'),
    stalledShards: await count('count(shard:shardnet_committing:bool == 0)'),
    queries,
  }
}

async function startTestnet(run: LoadRun, cluster: Cluster): Promise<void> {
  const { shards, validatorsPerShard, say, signal } = run
  const handle = new TestnetHandle(cluster.api, NAMESPACE, TESTNET)
  say(`a Testnet of ${shards} x ${validatorsPerShard}`)
  const genesis = { accountsPerShard: 100 }
  await handle.apply({ shards, validatorsPerShard, genesis, storage: { retention: 'Retain' } })
  const pods = shards * validatorsPerShard
  const started = podTimes([cluster.api], { pods, maxMs: START_MAX_MS, say, signal })
  const hasShards = async () => (await handle.shards()).length > 0
  await until('the first Shard', hasShards, { withinMs: START_MAX_MS, everyMs: 1_000 })
  const parts = await cluster.api.list<{
    readonly metadata: { readonly name: string }
    readonly binaryData: { readonly genesis: string }
  }>(`${CONFIG_MAPS}?labelSelector=shardnet.dev/part%3Dgenesis`)
  for (const { metadata, binaryData } of parts) {
    const name = metadata.name.slice(metadata.name.indexOf('genesis-'))
    await mountFile(GENESIS_FOLDER, name, Buffer.from(binaryData.genesis, 'base64'))
  }
  const standIn = join(import.meta.dirname, '..', 'stand-in', 'main.ts')
  const words = [process.execPath, standIn, GENESIS_FOLDER, String(parts.length)]
  cluster.processes.start('stand-in', words)
  await started
  await cluster.processes.mustRun('stand-in')
  await handle.becomes('Ready', 'True', LOAD_MAX_MS / 2)
}

/** Runs a LoadTest to its verdict. `meanwhile` is called once its load has begun. */
async function runLoad(
  { shards, say }: LoadRun,
  { api }: Cluster,
  name: 'partition' | 'stall',
  meanwhile = () => Promise.resolve(),
): Promise<LoadEnd> {
  const path = `/apis/shardnet.dev/v1alpha1/namespaces/${NAMESPACE}/loadtests/${name}`
  const arrivals = { schedule: [{ rate: RATE_PER_SHARD * shards, for: '40s' }] }
  const faults = name === 'partition' ? [PARTITION] : []
  const spec = { testnet: TESTNET, generators: GENERATORS, arrivals, faults, safetyCheck: false }
  const head = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'LoadTest', metadata: { name } }
  const startMs = performance.now()
  await api.apply(path, { ...head, spec }, 'user')
  let status: Partial<LoadEnd> & { readonly startTime?: string } = {}
  const awaitStatus = async (field: 'startTime' | 'verdict'): Promise<number> => {
    const read = async () => {
      status = ((await api.must({ path })) as { readonly status?: typeof status }).status ?? {}
      return (status[field] ?? status.verdict) !== undefined
    }
    const explain = () => JSON.stringify(status)
    await until(`${field} of ${name}`, read, { withinMs: LOAD_MAX_MS, everyMs: 1_000, explain })
    return (performance.now() - startMs) / 1_000
  }
  const startSeconds = await awaitStatus('startTime')
  say(`the load with a ${name} has begun after ${startSeconds.toFixed(0)} s`)
  await meanwhile()
  await awaitStatus('verdict')
  const { verdict = '', message = '' } = status
  say(`${verdict}: ${message}`)
  if (verdict === 'Aborted') throw new E2eError(`The load with a ${name} gave no figures.`)
  return { verdict, message, startSeconds }
}
