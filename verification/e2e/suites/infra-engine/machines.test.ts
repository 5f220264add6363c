import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { exampleConfig } from '../../pulumi/pulumi-project.ts'
import { changes, succeeded } from '../../pulumi/pulumi-stack.ts'
import { createRecordedStack, WITHOUT_REGISTRY } from '../../pulumi/recorded-stack.ts'

const CREATED_FIRST = ['create-replacement', 'replace', 'delete-replaced']
const ZONES = ['europe-west4-a', 'europe-west4-b']

/** For each cloud, what its pool is after each change, and by which steps it gets there. */
const CLOUDS = [
  {
    cloud: 'aws',
    name: 'aws-us-east-1',
    type: 'aws:eks/nodeGroup:NodeGroup',
    machineType: 't3.large',
    grown: { scalingConfig: { desiredSize: 6 } },
    retyped: [CREATED_FIRST, { instanceTypes: ['t3.large'] }],
    renewed: [CREATED_FIRST, { scalingConfig: { desiredSize: 6 } }],
  },
  {
    cloud: 'gcp',
    name: 'gcp-us-central1',
    type: 'gcp:container/nodePool:NodePool',
    machineType: 'e2-standard-4',
    grown: { machines: 6, nodeLocations: ZONES },
    retyped: [['update'], { machines: 6, nodeConfig: { machineType: 'e2-standard-4' } }],
    // Six machines would begin in three zones.
    renewed: [CREATED_FIRST, { machines: 6, nodeLocations: ZONES }],
  },
  {
    cloud: 'azure',
    name: 'azure-eastus',
    type: 'azure-native:containerservice:AgentPool',
    machineType: 'Standard_D8s_v7',
    grown: { minCount: 6 },
    retyped: [CREATED_FIRST, { vmSize: 'Standard_D8s_v7', count: 6 }],
    renewed: [[], { minCount: 6 }],
  },
] as const

for (const { cloud, name, type, machineType, grown, retyped, renewed } of CLOUDS)
  describe(`the machines of the first stack on ${cloud}`, () => {
    const pool = `${type}::${name}-floor`
    let world: Awaited<ReturnType<typeof createRecordedStack>>
    let entry: object = { machines: 4 }

    before(async () => {
      world = await createRecordedStack([name])
    })
    after(() => world?.[Symbol.asyncDispose]())

    async function configure(change: object, more: object = {}): Promise<void> {
      const first = await exampleConfig(`first-${cloud}`)
      entry = { ...entry, ...change }
      const clouds = (first['clouds'] as object[]).map((each) => ({ ...each, ...entry }))
      await world.stack.configure({ ...first, ...WITHOUT_REGISTRY, clouds, ...more })
    }

    async function expectUp(steps: readonly string[], wanted: object): Promise<void> {
      const run = await world.stack.up()
      succeeded(run)
      const own = run.steps.filter(({ place }) => place === pool)
      assert.deepEqual(
        own.map(({ operation }) => operation),
        steps,
      )
      assert.partialDeepStrictEqual((await world.clouds.resources()).get(pool), wanted)
      const losses = changes(run).filter((step) =>
        /^(?:replace|delete) .*(?:Cluster|Testnet)::/.test(step),
      )
      assert.deepEqual(losses, [])
    }

    test('come after an `up` that was killed, by the steps that the next one names', async () => {
      const { stack, clouds } = world
      await configure({})
      await clouds.killOnceAt(pool)
      assert.notEqual((await stack.up()).code, 0)
      await stack.cancel()
      const refused = await stack.up()
      assert.match(refused.said, new RegExp(`killed while it created \\w+ ${name}-floor\\. `))
      assert.deepEqual(changes(refused), [])
      await clouds.vanish(pool)
      succeeded(await stack.refresh('--clear-pending-creates'))
      await expectUp(['create'], {})
    })

    test('grow with `machines`', async () => {
      await configure({ machines: 6 })
      await expectUp(['update'], grown)
    })

    test('get another type without a moment in which there are none', async () => {
      await configure({ machineType })
      await expectUp(retyped[0], retyped[1])
    })

    test('come back after the end, where their volumes are', async () => {
      await world.stack.editState((text) =>
        text.replaceAll(/\d{4}(?=-\d\d-\d\dT\d\d:\d\d:00Z)/g, '2020'),
      )
      // GCP's timer deletes the pool, and Azure's stops the cluster.
      if (cloud === 'gcp') await world.clouds.vanish(pool)
      await world.clouds.answer('az aks list', name)
      await configure({}, { expires: '9h' })
      await expectUp(renewed[0], renewed[1])
      if (cloud === 'azure') assert.match(await world.clouds.commands(), /^az aks start /m)
    })

    test('are destroyed though the reports cannot be reached, which `destroy` says', async () => {
      succeeded(await world.stack.destroy())
      const note = await readFile(join(world.project.folder, 'reports/mine/NOT-SAVED.txt'), 'utf8')
      assert.match(note, /Not all reports could be saved to reports\/mine/)
      assert.deepEqual(await world.stack.resources(), [])
    })
  })
