import assert from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { parse } from 'yaml'
import { type Cluster, startCluster } from '../../cluster/cluster.ts'
import { type Captured, capture, mustCapture } from '../../cluster/process/capture.ts'
import { commandsInPage } from '../../docs/commands.ts'
import { buildProgramImage } from '../../image/image-archive.ts'
import { prometheusProgram } from '../../monitoring/prometheus-programs.ts'
import { CHARTS } from '../../operator/install.ts'
import { makeProject } from '../../pulumi/pulumi-project.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const README = await readFile(join(ROOT, 'infra/README.md'), 'utf8')
const TYPED = commandsInPage(/^```sh\n.*?^```/ms.exec(README)?.[0] ?? '')
const MAX_MS = 180_000
const MONITORING = '/api/v1/namespaces/shardnet-monitoring/services/shardnet-monitoring'

/** No registry is reachable, and no package has Grafana. Helm waits for this probe. */
const GRAFANA_STAND_IN = `package main
import "net/http"
func main() {
  http.HandleFunc("/api/health", func(http.ResponseWriter, *http.Request) {})
  panic(http.ListenAndServe(":3000", nil))
}`

/** The first commands of infra's README, typed in order by a user who has only a kubeconfig. */
describe('the local stack', () => {
  let folder: string
  let cluster: Cluster
  let place: { readonly cwd: string; readonly env: NodeJS.ProcessEnv }
  const [build, load, install, exported = '', init, up, get, output, destroy, ...rest] = TYPED

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-local-'))
    const project = await makeProject(folder)
    await cp(join(ROOT, 'infra/Pulumi.local.yaml'), join(project.folder, 'Pulumi.local.yaml'))
    cluster = await startCluster({ name: 'local', realNodes: { count: 1 } })
    for (const archive of await monitoringImages(folder)) await cluster.nodes?.load(archive)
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
    await type(up)
    assert.match(await type(get), /^demo .* 8\/8 /m)
  })

  test('has a Prometheus that scrapes every validator, and a Service for Grafana', async () => {
    const query = encodeURIComponent('count(shardnet_consensus_committed_height)')
    let answer = ''
    const isScraped = async (): Promise<boolean> => {
      answer = await kubectl(
        `get --raw ${MONITORING}-prometheus:9090/proxy/api/v1/query?query=${query}`,
      )
      return answer.includes(',"8"]')
    }
    await until('eight validators', isScraped, {
      withinMs: MAX_MS,
      everyMs: 2_000,
      explain: () => answer,
    })
    assert.match(
      await type(output),
      /-n shardnet-monitoring .* svc\/shardnet-monitoring-grafana 3000/,
    )
    await kubectl(`get --raw ${MONITORING}-grafana:3000/proxy/api/health`)
  })

  test('is left as it is by another `up`, which finds the image', async () => {
    assert.doesNotMatch(await type('pulumi up --skip-preview --expect-no-changes'), /No node/)
  })

  test('is destroyed with its namespaces', async () => {
    await type(destroy)
    assert.doesNotMatch(await kubectl('get namespaces,clusterrolebindings'), /shardnet/)
  })
})

/** Archives under the names that the chart pulls: a real Prometheus, and Grafana's stand-in. */
async function monitoringImages(folder: string): Promise<readonly string[]> {
  const values: Record<'prometheus' | 'grafana', { image: { repository: string; tag: string } }> =
    parse(await readFile(join(CHARTS, 'shardnet-monitoring/values.yaml'), 'utf8'))
  const programOf = (name: string): string => join(folder, `${name}-server`)
  await cp(await prometheusProgram('prometheus'), programOf('prometheus'), { dereference: true })
  await writeFile(join(folder, 'main.go'), GRAFANA_STAND_IN)
  await mustCapture('go', ['build', '-o', programOf('grafana'), join(folder, 'main.go')], {
    env: { ...process.env, CGO_ENABLED: '0' },
  })
  return Promise.all(
    (['prometheus', 'grafana'] as const).map((name) => {
      const { repository, tag } = values[name].image
      const archive = join(folder, `${name}.tar`)
      return buildProgramImage(`${repository}:${tag}`, [programOf(name)], archive)
    }),
  )
}
