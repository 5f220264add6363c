import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { Cluster } from '../../cluster/cluster.ts'
import { InfraFixture } from '../../pulumi/infra-fixture.ts'
import { changes, PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'
import { RecordedClouds } from '../../pulumi/recorded-clouds.ts'

const HUB = 'aws-us-east-1'
const MEMBER = 'azure-eastus'
const AWS = { cloud: 'aws', region: 'us-east-1', machines: 1, machineType: 't3.xlarge' }
const AZURE = {
  cloud: 'azure',
  subscription: '00000000-0000-0000-0000-000000000000',
  region: 'eastus',
  machines: 1,
  machineType: 'Standard_D4s_v5',
  weight: 0,
}
const CONFIG = {
  image: 'registry.example/shardnet:1.0',
  skipChecks: ['placeholders', 'address', 'image'],
  owner: 'team-a',
  apiAllowedCidrs: ['203.0.113.0/24'],
  monitoring: false,
  testnet: { name: 'demo', shards: 1, validatorsPerShard: 4 },
  clouds: [AWS, AZURE],
}

/** A hub and a member under the real engine, from the end of their machines to their deletion. */
describe('a stack that was forgotten', () => {
  let fixture: InfraFixture
  let hub: Cluster
  let member: Cluster
  let stack: PulumiStack
  let clouds: RecordedClouds

  before(async () => {
    fixture = await InfraFixture.create(['aws', 'azure'])
    ;[hub, member] = fixture.clusters as [Cluster, Cluster]
    clouds = new RecordedClouds(fixture.project.clouds)
    await clouds.standIn({ [HUB]: hub.access, [MEMBER]: member.access }, [])
    await hub.mustRun('kubectl', ['label', 'nodes', '--all', 'shardnet.dev/pool=hub'])
    stack = await PulumiStack.init(fixture.project, 'mine')
    await stack.configure(CONFIG)
    succeeded(await stack.up())
  })
  after(() => fixture?.stop())

  const inHub = (kinds: string): Promise<string> =>
    hub.mustRun('kubectl', ['--namespace', 'shardnet', 'get', kinds, '-o', 'name'])

  test('gets its machines back when `expires` is extended, and keeps its other resources', async () => {
    await stack.editState((text) => text.replaceAll(/\d{4}(?=-\d\d-\d\dT\d\d:\d\d:00Z)/g, '2020'))
    await stack.configure({ ...CONFIG, expires: '9h' })
    await clouds.answer('az aks list', MEMBER)
    const run = await stack.up()
    succeeded(run)
    // A replacement is several steps.
    const steps = new Set(changes(run).map((step) => step.replace(/^\w+-replace\w+/, 'replace')))
    const timers = (verb: string, starts: number) =>
      [`floor-${AWS.machineType.replace('.', '-')}`, 'hub-t3-medium'].map(
        (group) => `${verb} aws:scheduler/schedule:Schedule::${HUB}-${group}-${starts}-end`,
      )
    assert.deepEqual([...steps].toSorted(), [
      ...timers('create', 2),
      `create command:local:Command::${MEMBER}-start`,
      ...timers('delete', 1),
      `replace aws:eks/nodeGroup:NodeGroup::${HUB}-floor`,
      `replace aws:eks/nodeGroup:NodeGroup::${HUB}-hub`,
      `update azure-native:logic:Workflow::${MEMBER}-end`,
    ])
    assert.match(await clouds.commands(), new RegExp(`^az aks start .* --name ${MEMBER}$`, 'm'))
  })

  test('loses a cluster whose API server is down, and the hub forgets it', async () => {
    await member.processes.stop('kube-apiserver', 0)
    await stack.configure({ ...CONFIG, expires: '9h', clouds: [AWS] })
    succeeded(await stack.up())
    assert.deepEqual(
      (await clouds.left()).filter((place) => place.includes(MEMBER)),
      [],
    )
    const objects = await inHub('clusters.shardnet.dev,secrets,testnets.shardnet.dev')
    assert.doesNotMatch(objects, /azure/)
    assert.match(objects, /testnet\.shardnet\.dev\/demo/)
    assert.doesNotMatch(await clouds.commands(), /describe-load-balancers/)
  })

  test('can have its testnet deleted alone with `destroy --target`', async () => {
    const testnet = (await stack.resources()).find(({ type }) => type.endsWith('v1alpha1:Testnet'))
    succeeded(await stack.destroy('--target', testnet?.urn ?? '', '--target-dependents'))
    assert.equal(await inHub('testnets.shardnet.dev'), '')
  })

  test('is destroyed with no API server, and with the volumes that Kubernetes made', async () => {
    await hub.processes.stop('kube-apiserver', 0)
    await clouds.answer('aws ec2 describe-volumes', 'vol-1')
    const run = await stack.destroy()
    succeeded(run)
    assert.deepEqual(await stack.resources(), [])
    assert.deepEqual(await clouds.left(), [])
    assert.match(await clouds.commands(), /^aws ec2 delete-volume --volume-id vol-1 /m)
    const order = ['NodeGroup::', 'Schedule::', 'eks/cluster:Cluster::', 'Command::', 'Vpc::'].map(
      (type) => changes(run).findLastIndex((step) => step.includes(type)),
    )
    assert.deepEqual(
      order,
      order.filter((index) => index >= 0).toSorted((a, b) => a - b),
    )
  })
})
