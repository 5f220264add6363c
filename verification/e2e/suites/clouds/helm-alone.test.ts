import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { until } from '@shardnet/node/until'
import { kubeconfigText } from '../../cluster/api/kubeconfig.ts'
import { type Cluster, newFolder, startCluster, takeDown } from '../../cluster/cluster.ts'
import { mustCapture } from '../../cluster/process/capture.ts'
import { Internet, machineAddressOf, openPorts } from '../../cluster/real-nodes/internet.ts'
import { shardnetImage } from '../../image/image-archive.ts'
import { install, NAMESPACE as namespace } from '../../operator/install.ts'
import { reportAddresses } from '../../pulumi/cloud-machines.ts'
import { ROOT } from '../../release/release-files.ts'
import { addDisks, STEP_MS, TESTNET } from './example-stack.ts'
import { expectRpcClosed } from './open-ports.ts'

const PATH = `/apis/shardnet.dev/v1alpha1/namespaces/${namespace}/testnets/demo`

/** The how-to's commands. No node of the hub reports the address from which it calls. */
describe('a member and a hub behind a NAT, installed with Helm alone', () => {
  const started = new AsyncDisposableStack()
  let internet: Internet
  let hub: Cluster
  let west: Cluster

  before(async () => {
    const outside = started.adopt(await newFolder('internet'), takeDown)
    internet = await Internet.lay(outside)
    const image = await shardnetImage(outside.folder)
    const files: string[] = []
    const start = async (name: string, index: number, values: object): Promise<Cluster> => {
      const site = { internet, index }
      const cluster = await startCluster({ name, realNodes: { count: 1, site } })
      started.defer(() => cluster.stop())
      const [node = assert.fail()] = cluster.nodes?.nodes ?? []
      await reportAddresses(cluster, node, name === 'hub' ? null : machineAddressOf(site, 0))
      // A node is tainted until its cloud has initialised it.
      await cluster.api.merge(`/api/v1/nodes/${node.name}`, { spec: { taints: [] } })
      await openPorts(node.namespace, [{ from: 30_000, to: 32_767 }])
      await addDisks(cluster, {
        name: 'standard',
        provisioner: 'pd.csi.storage.gke.io',
        isDefault: true,
      })
      await cluster.nodes?.load(image)
      const url = cluster.nodes?.openFront(cluster.controlPlane, site) ?? assert.fail()
      await install(cluster, { namespace, values: { ...values, replicas: 1 } })
      const file = join(outside.folder, `${name}.kubeconfig`)
      await writeFile(file, kubeconfigText(name, { ...cluster.access, url }))
      files.push(file)
      return cluster
    }
    hub = await start('hub', 0, {})
    west = await start('west', 1, { role: 'member', exposeValidators: true, hubAccess: true })
    for (const cluster of [hub, west])
      await cluster.mustRun('kubectl', [
        'rollout',
        'status',
        'deployment',
        '-n',
        namespace,
        '--timeout=120s',
      ])
    const command = [process.execPath, join(ROOT, 'cli/src/main.ts'), 'join', 'west']
    const flags = ['--context=west', '--hub-context=hub', `--namespace=${namespace}`]
    await mustCapture('nsenter', [`--net=/run/netns/${internet.namespace}`, ...command, ...flags], {
      env: { ...process.env, KUBECONFIG: files.join(':') },
    })
    const { name, ...rest } = TESTNET
    const spec = { ...rest, shards: 1, placement: { clusters: [{ name: 'west' }] } }
    const head = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet' }
    await hub.api.apply(PATH, { ...head, metadata: { name, namespace }, spec })
  })
  after(() => started.disposeAsync())

  async function waitForStatus(wanted: RegExp): Promise<string> {
    const read = async () => JSON.stringify(await hub.api.must({ path: PATH }))
    const find = async () => wanted.exec(await read())?.at(-1)
    return until(String(wanted), find, { withinMs: STEP_MS / 2, everyMs: 1_000, explain: read })
  }

  test('is told the range to add, and is then ready with every RPC closed to strangers', async () => {
    const range = await waitForStatus(/add (\S+) to spec\.service\.sourceRanges/)
    assert.equal(range, `${machineAddressOf({ internet, index: 0 }, 0)}/32`)
    await expectRpcClosed(internet, west)
    await hub.api.merge(PATH, { spec: { service: { sourceRanges: [range] } } })
    const ready = ['wait', '--for=condition=Ready', 'testnet/demo', '--timeout=300s']
    await hub.mustRun('kubectl', ['--namespace', namespace, ...ready])
    await expectRpcClosed(internet, west)
  })
})
