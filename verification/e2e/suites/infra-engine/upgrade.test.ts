import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { newFolder, takeDown } from '../../cluster/cluster.ts'
import type { Processes } from '../../cluster/process/processes.ts'
import { twoPlatformArchive } from '../../image/two-platforms.ts'
import { CloudRegistry, OFFLINE } from '../../pulumi/cloud-registry.ts'
import { InfraFixture } from '../../pulumi/infra-fixture.ts'
import { exampleConfig, linkProgram, type PulumiProject } from '../../pulumi/pulumi-project.ts'
import { changes, PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'
import { createRecordedStack } from '../../pulumi/recorded-stack.ts'
import { checkOutPreviousRelease } from '../../release/previous-release.ts'

const STACKS = {
  'first-aws': ['aws-us-east-1'],
  'first-gcp': ['gcp-us-central1'],
  'first-azure': ['azure-eastus'],
  example: ['aws-us-east-1', 'gcp-europe-west4', 'azure-westeurope'],
} as const

describe('a stack that the previous release made, with its stack file, is upgraded in place', () => {
  const registries = new Map<string, CloudRegistry>()
  let outside: Processes
  let previous: string
  let imageArchive: string

  before(async () => {
    outside = await newFolder('upgrade')
    previous = join(outside.folder, 'previous')
    await checkOutPreviousRelease(previous)
    for (const cloud of ['aws', 'gcp', 'azure'] as const)
      registries.set(cloud, await CloudRegistry.start(cloud, outside))
    imageArchive = (await twoPlatformArchive(outside.folder)).file
  })
  after(async () => {
    for (const registry of registries.values()) registry.close()
    if (outside !== undefined) await takeDown(outside)
  })

  async function upgrade(project: PulumiProject, stack: PulumiStack): Promise<void> {
    await linkProgram(project.folder, previous)
    succeeded(await stack.up())
    await linkProgram(project.folder)
    const run = await stack.up()
    succeeded(run)
    const others = run.steps.filter(({ operation }) => operation !== 'update')
    assert.deepEqual(
      others.filter(({ place }) => !place.startsWith('pulumi:providers:command')),
      [{ operation: 'create', place: 'command:local:Command::demo-reports' }],
    )
    assert.deepEqual(changes(await stack.up('--expect-no-changes')), [])
  }

  for (const [name, clusters] of Object.entries(STACKS))
    test(name, async () => {
      const hosts = clusters.map((each) => registries.get(each.replace(/-.*/, ''))?.host ?? '')
      await using world = await createRecordedStack(clusters, hosts)
      const { project, stack } = world
      await stack.configure({ ...(await exampleConfig(name, previous)), ...OFFLINE, imageArchive })
      await upgrade(project, stack)
    })

  test('local, with the real provider of Kubernetes', async (context) => {
    const fixture = await InfraFixture.create(['local'])
    context.after(() => fixture.stop())
    const [cluster = assert.fail()] = fixture.clusters
    const PATH = `${cluster.tools}:${fixture.project.env['PATH']}`
    const env = { ...fixture.project.env, PATH, KUBECONFIG: cluster.kubeconfig }
    const project = { ...fixture.project, env }
    const settings = await exampleConfig('local', previous)
    const stack = await PulumiStack.init(project, 'mine')
    await stack.configure(settings)
    await upgrade(project, stack)
    const second = await PulumiStack.init(project, 'second')
    await second.configure(settings)
    const refused = await second.up()
    assert.match(refused.said, /shardnet:clouds\[0\]: has the namespace\/shardnet already/)
    assert.deepEqual(changes(refused), [])
  })
})
