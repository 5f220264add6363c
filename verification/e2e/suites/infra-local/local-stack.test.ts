import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { unwrapped } from '@shardnet/cli/testing'
import { until } from '@shardnet/node/until'
import { type Cluster, startCluster } from '../../cluster/cluster.ts'
import { type Captured, capture, mustCapture } from '../../cluster/process/capture.ts'
import { LAN_ADDRESS, lanNames } from '../../cluster/real-nodes/addresses.ts'
import { commandsInPage } from '../../docs/commands.ts'
import { CONTRACTS_PAGE, EthereumProject } from '../../ethereum/ethereum-project.ts'
import { drawBoards, type DrawnPanel } from '../../monitoring/draw-boards.ts'
import { PrometheusClient } from '../../monitoring/prometheus-client.ts'
import { buildMonitoringImages } from '../../monitoring/monitoring-images.ts'
import { makeProject } from '../../pulumi/pulumi-project.ts'
import { forwarded, type Running, runningKubectl, textThroughForward } from '../pods/forwarded.ts'
import { PodFixture } from '../pods/pod-fixture.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const README = await readFile(join(ROOT, 'docs/how-to/clouds.md'), 'utf8')
const TYPED = commandsInPage(/^```sh\n.*?^```/ms.exec(README)?.[0] ?? '')
const MAX_MS = 180_000
const MONITORING = '/api/v1/namespaces/shardnet-monitoring/services/shardnet-monitoring'

/** Creates a contract whose code is one byte. */
const CREATION = '0x60016000f3'
const KEY = /KEY=(0x\w+)/.exec(CONTRACTS_PAGE)?.[1]
const TIMELINE = 'overview / What happened, and when'

const nowSeconds = (): number => Math.floor(Date.now() / 1_000)

/**
 * A day of a user who has only a kubeconfig: the first commands of the Pulumi guide, and between
 * them all that kubectl, Pulumi and the boards have to do together. Policies are enforced.
 */
describe('the local stack', () => {
  let folder: string
  let cluster: Cluster
  let fixture: PodFixture
  let proxy: Running
  let prometheus: PrometheusClient
  let past: string
  const seconds = { ready: 0, steady: 0, stalled: 0 }
  let place: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }
  const [build, load, install, exported = '', init, up, get, output, destroy, ...rest] = TYPED

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-local-'))
    const project = await makeProject(folder)
    await cp(join(ROOT, 'infra/Pulumi.local.yaml'), join(project.folder, 'Pulumi.local.yaml'))
    cluster = await startCluster({ name: 'local', realNodes: { count: 1 } })
    fixture = new PodFixture(cluster, folder)
    for (const archive of await buildMonitoringImages(folder)) await cluster.nodes?.load(archive)
    const env = {
      ...project.env,
      PATH: `${cluster.tools}:${project.env['PATH'] ?? ''}`,
      HOME: join(folder, 'home'),
      KUBECONFIG: undefined,
      PULUMI_BACKEND_URL: undefined,
      PULUMI_CONFIG_PASSPHRASE: undefined,
      PULUMI_SKIP_CONFIRMATIONS: 'true',
    }
    place = { cwd: project.folder, env }
  })
  after(async () => {
    proxy?.[Symbol.dispose]()
    await cluster?.stop()
    await rm(folder, { recursive: true, force: true })
  })

  const run = (line = 'false'): Promise<Captured> =>
    capture('sh', ['-c', `${exported}\n${line}`], place)
  const kubectl = (words: string): Promise<string> => cluster.mustRun('kubectl', words.split(' '))

  async function type(line: string | undefined): Promise<string> {
    const { code, text } = await run(line)
    if (code !== 0) assert.fail(`${line}\n${text}\n${await kubectl('get pods --all-namespaces')}`)
    return text
  }

  const set = (path: string, value: string) =>
    type(`pulumi config set --path 'testnet.${path}' ${value}`)
  const patch = (spec: object) =>
    fixture.kubectl('patch', 'testnet/demo', '--type=merge', '--patch', JSON.stringify({ spec }))
  const untilSeries = (expression: string) => prometheus.untilSeries(expression, 2 * MAX_MS)

  /** Runs `cast` through a port-forward, which ends with the RPC node's pod. */
  async function cast(script: string): Promise<string> {
    using forward = await forwarded(fixture, 'service/demo')
    const project = await EthereumProject.create(await mkdtemp(join(folder, 'cast-')))
    return await project.run(script, { ETH_RPC_URL: `http://${forward.address}/evm/0` })
  }

  /** The chain's id, the contract's code and the receipt of its creation. */
  async function pastOf(hash: string): Promise<string> {
    const receipt = `cast receipt ${hash}`
    return cast(`cast chain-id; cast code $(${receipt} contractAddress); ${receipt} --json`)
  }

  /** Whether a machine beside the node, which is no pod, gets the page at the Service's port. */
  async function isPageReached(): Promise<boolean> {
    const port = await fixture.kubectl(
      'get',
      'service/demo',
      '-o=jsonpath={.spec.ports[0].nodePort}',
    )
    const { prefix = '', nodes: [node] = [] } = cluster.nodes ?? {}
    const script = `fetch('http://${node?.address}:${port}/', { signal: AbortSignal.timeout(3000) }).then((a) => a.text()).then(console.log)`
    const words = [`--net=/run/netns/${lanNames(prefix).namespace}`, process.execPath, '-e', script]
    return /<title>/.test((await capture('nsenter', words)).text)
  }

  test('says what is missing: first a cluster, then the image', async () => {
    // `--local` means `file://~`, for which Pulumi takes the account's home and ignores HOME.
    await type(init?.replace('--local', 'file://$HOME'))
    const refused = await run(up)
    assert.notEqual(refused.code, 0)
    assert.match(refused.text, /kubectl has no usable context/)
    await cp(cluster.kubeconfig, join(folder, 'home/.kube/config'))
    const previewed = await type('pulumi preview')
    assert.ok(previewed.includes(`local is the existing cluster at ${cluster.access.url}`))
    assert.match(previewed, /No node of local reports the image localhost\/shardnet:/)
  })

  test('ends in a testnet that is ready', async () => {
    // The packages are installed, and the nodes import an archive as those of kind do.
    assert.deepEqual(
      [build, load, install, ...rest],
      [
        'npm ci && npm run image',
        'kind load image-archive .cache/image/shardnet.tar',
        'cd infra && npm ci',
      ],
    )
    await mustCapture('npm', ['--prefix', ROOT, 'run', 'image'])
    await cluster.nodes?.load(join(ROOT, '.cache/image/shardnet.tar'))
    await set('genesis.evm.chains', '1')
    assert.match(await type(up), /page +: "kubectl -n shardnet port-forward svc\/demo 8080/)
    assert.match(await type(get), /^demo .* 8\/8 /m)
    seconds.ready = nowSeconds()
  })

  test('has a Prometheus that scrapes every validator, and a Service for Grafana', async () => {
    proxy = runningKubectl(fixture, 'proxy', '--port=0')
    const address = await until('a proxy', () => /127\.0\.0\.1:\d+/.exec(proxy.text())?.[0], {
      withinMs: MAX_MS,
    })
    prometheus = new PrometheusClient(`http://${address}${MONITORING}-prometheus:9090/proxy`)
    await untilSeries('count(shardnet_consensus_committed_height) == 8')
    assert.match(
      await type(output),
      /-n shardnet-monitoring .* svc\/shardnet-monitoring-grafana 3000/,
    )
    await kubectl(`get --raw ${MONITORING}-grafana:3000/proxy/api/health`)
  })

  test('is left as it is by another `up`, which finds the image', async () => {
    assert.doesNotMatch(await type('pulumi up --skip-preview --expect-no-changes'), /No node/)
  })

  test('takes a contract and a load, and sends a load through a port-forward to --cluster', async () => {
    const hash = await cast(`cast send --async --private-key ${KEY} --create ${CREATION}`)
    past = await pastOf(hash.trim())
    assert.match(past, /^\d+\n0x00\n\{.*"status":"0x1"/)
    const arrivals = { schedule: [{ rate: 50, for: '10s' }] }
    const { code, text } = await fixture.load('first', { testnet: 'demo', arrivals })
    assert.equal(code, 0, text)
    await fixture.apply('LoadTest', 'long', {
      testnet: 'demo',
      workload: { crossShard: '30%' },
      arrivals: { schedule: [{ rate: 50, for: '1h' }] },
    })
    using forward = await forwarded(fixture, 'service/demo')
    const refused = await fixture.shardnet('load', '--target', forward.address)
    assert.match(unwrapped(refused.text), /--target: .* use --cluster/)
    assert.equal(refused.code, 2)
  })

  test('shows its page outside of the pod network only to the addresses of its field', async () => {
    await set('service.type', 'NodePort')
    await set('service.sourceRanges[0]', LAN_ADDRESS)
    await type('pulumi up --skip-preview')
    await until('the page', isPageReached, { withinMs: MAX_MS })
    await set('service.sourceRanges[0]', '10.1.0.0/16')
    await type('pulumi up --skip-preview')
    await until('a closed port', async () => !(await isPageReached()), { withinMs: MAX_MS })
    using forward = await forwarded(fixture, 'service/demo')
    assert.match((await textThroughForward(`http://${forward.address}/`)) ?? '', /<title>/)
  })

  test('stalls in one shard under a fault, and recovers', async () => {
    const offered = 'testnet:shardnet_load_offered:rate'
    await untilSeries(`${offered} > 45 and ${offered} offset 1m > 45`)
    seconds.steady = nowSeconds()
    const selector = { shards: [1], validators: [0, 1] }
    await fixture.apply('Fault', 'drill', {
      testnet: 'demo',
      action: 'partition',
      selector,
      for: '10m',
    })
    await untilSeries(
      'min_over_time(testnet:shardnet_shards_committing:count[35s] offset 20s) == 1',
    )
    seconds.stalled = nowSeconds()
    await fixture.kubectl('delete', 'fault/drill')
    await fixture.until('condition=Ready', 'testnet/demo')
  })

  test('keeps the number of shards of `kubectl scale` through an `up` that changes another field', async () => {
    await fixture.kubectl('scale', 'testnet/demo', '--replicas=1')
    await set('ttl', '24h')
    assert.match(await type(up), /testnet.shards is 2, and the testnet keeps its 1/)
    assert.equal(
      await fixture.kubectl(
        'get',
        'testnet/demo',
        '-o=jsonpath={.spec.shards} {.spec.ttl} {.status.ready}',
      ),
      '1 24h 4/4',
    )
  })

  test('is suspended once its predecessor is gone, which ends a load and a fault and holds no `up`', async () => {
    const selector = { validators: [3] }
    await fixture.apply('Fault', 'away', {
      testnet: 'demo',
      action: 'kill',
      selector,
      for: '1h',
    })
    await fixture.until('jsonpath={.status.state}=Active', 'fault/away')
    await patch({ suspend: true })
    await fixture.until('jsonpath={.status.state}=Suspended', 'testnet/demo')
    assert.partialDeepStrictEqual(await fixture.read('testnet', 'demo'), {
      cutCheck: { result: 'Passed' },
    })
    await fixture.until('jsonpath={.status.message}=The testnet was suspended.', 'loadtest/long')
    await fixture.until('jsonpath={.status.state}=Undone', 'fault/away')
    assert.match(JSON.stringify(await fixture.read('fault', 'away')), /was suspended/)
    await fixture.until('delete', 'pod/demo-rpc-0')
    assert.deepEqual(await fixture.validators('demo'), [])
    await set('ttl', '48h')
    await type('pulumi up --skip-preview')
    assert.match(await type(get), /Suspended/)
    await untilSeries(
      'testnet:shardnet_lifecycle:phase == 3 unless on () ALERTS{alertname=~".*(Commit|Missing|Lagging|Serving|Starting).*"}',
    )
  })

  test('resumes with the same chain, contract and receipt, without a warning', async () => {
    const warnings = () =>
      fixture.kubectl(
        'get',
        'events',
        '--field-selector=type=Warning,involvedObject.apiVersion=shardnet.dev/v1alpha1',
        '-o=name',
      )
    const before = await warnings()
    await patch({ suspend: null })
    await fixture.until('condition=Ready', 'testnet/demo')
    assert.equal(await pastOf(/"transactionHash":"(\w+)"/.exec(past)?.[1] ?? ''), past)
    assert.match(await cast(`cast send --private-key ${KEY} --create ${CREATION}`), /^status +1/m)
    assert.equal(await warnings(), before, await fixture.account())
  })

  test('is dumped with every validator’s metrics, and a log of the operator that tells the day', async () => {
    const { text } = await fixture.shardnet(
      'dump',
      'demo',
      '--cluster',
      '-n',
      'shardnet',
      '--out',
      'dump',
    )
    const files = (pattern: string) => globSync(join(folder, 'dump', pattern))
    assert.equal(files('metrics/demo-g2-*').length, 4, text)
    const log = files('logs/shardnet-operator-*')
      .map((file) => readFileSync(file, 'utf8'))
      .join('')
    const reasons = [
      'Creating',
      'AllValidatorsReady',
      'Running',
      'Active',
      'Resharded',
      'Suspended',
      'Aborted',
    ]
    for (const reason of reasons) assert.ok(log.includes(`"reason":"${reason}"`), reason)
    const alarms = log
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as { readonly level: string; readonly time: string })
      .filter(({ level, time }) => level !== 'info' && Date.parse(time) < seconds.steady * 1_000)
    assert.deepEqual(alarms, [])
  })

  test('has boards that show a healthy testnet, and which shard stalled and why', async () => {
    const fromSeconds = seconds.ready
    const [healthy = [], outage = []] = await drawBoards(prometheus, [
      { name: 'healthy', fromSeconds, toSeconds: seconds.steady },
      { name: 'outage', fromSeconds, toSeconds: seconds.stalled },
      { name: 'day', fromSeconds, toSeconds: nowSeconds(), isOpened: true },
    ])
    const textOf = (panels: readonly DrawnPanel[], name: string): string =>
      panels.find((each) => each.name === name)?.text ?? assert.fail(name)
    assert.deepEqual(
      healthy.filter(({ text }) => text.includes('No data')),
      [],
    )
    assert.match(textOf(healthy, 'overview / Throughput'), /(?:4[5-9]|5[0-5])[.\d]* tx\/s/)
    assert.match(textOf(healthy, 'overview / Latency, p50'), /\d m?s/)
    assert.match(textOf(healthy, 'shard / Results'), /OK/)
    assert.doesNotMatch(textOf(healthy, 'shard / Results'), /EXPIRED/, 'it is 0 throughout')
    assert.doesNotMatch(textOf(healthy, TIMELINE), /shard \d|fault/)
    assert.match(textOf(outage, 'overview / Shards committing'), /50%/)
    assert.match(textOf(outage, 'overview / Firing alerts'), /ShardnetFaultActive/)
    assert.match(textOf(outage, TIMELINE), /shard 1: NotCommitting.*fault drill \(partition\)/)
    assert.doesNotMatch(textOf(outage, TIMELINE), /shard 0/)
  })

  test('is destroyed with its namespaces', async () => {
    await type(destroy)
    assert.doesNotMatch(await kubectl('get namespaces,clusterrolebindings'), /shardnet/)
  })
})
