import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import {
  faultyMax,
  type Placed,
  computePlacement,
} from '../../operator/src/plan/network/placement.ts'
import { listValidatorMachines, buildStackTestnetSpec } from '../src/config/layout.ts'
import { listExceededLimits } from '../src/config/limits.ts'
import { parseConfig } from '../src/config/parse-config.ts'
import { planNodePools } from '../src/clusters/pools.ts'
import { clusterNameOf, isManagedCloud } from '../src/config/stack-config.ts'
import { requireCostEstimate } from '../src/cost/estimate.ts'
import { threeClouds, TODAY } from './example-config.ts'
import { stackOf } from './stack-file.ts'

const keysOf = (raw: unknown): readonly string[] => {
  const parsed = parseConfig(raw, TODAY)
  return parsed.kind === 'problems' ? parsed.problems.map(({ key }) => key) : []
}
const [aws, gcp, azure] = threeClouds.clouds
const withClouds = (...clouds: readonly unknown[]) => ({ ...threeClouds, clouds })

describe('a configuration', () => {
  test('takes a machine type that the table lacks, by its price and size', () => {
    const own = { machineType: 'c7i.4xlarge', pricePerHour: 0.714, vcpus: 16, spotMachines: 0 }
    const parsed = parseConfig({ ...withClouds({ ...aws, ...own }) }, TODAY)
    assert.equal(parsed.kind, 'config')
    const [cluster] = requireCostEstimate(parsed.config).clusters
    assert.equal(cluster?.vcpus, 48)
    const disks = (3 * 100 * 0.08) / 730
    assert.ok(Math.abs((cluster?.usdPerHour ?? 0) - 3 * 0.714 - disks) < 1e-9)
  })

  test('that is right has no problem, and every default is filled in', () => {
    const parsed = parseConfig(threeClouds, TODAY)
    assert.equal(parsed.kind, 'config')
    assert.equal(parsed.config.monitoring, true)
  })

  const tables: readonly (readonly [string, unknown, readonly string[]])[] = [
    [
      'that is empty: every required key at once',
      {},
      ['testnet', 'clouds', 'owner', 'apiAllowedCidrs'],
    ],
    [
      'more exposed validators than a cluster has NodePorts for',
      {
        ...withClouds({ ...aws, weight: 0 }, { ...gcp, machines: 200 }),
        testnet: { name: 'demo', shards: 462, validatorsPerShard: 4 },
        budget: { usd: 100_000, email: 'sre@example.org' },
      },
      ['clouds[1]'],
    ],
    [
      'a NodePort in a stack that opens none',
      {
        ...withClouds(aws),
        testnet: {
          ...threeClouds.testnet,
          service: { type: 'NodePort', sourceRanges: ['192.0.2.0/24'] },
        },
      },
      ['testnet.service.type'],
    ],
    ['a key that does not exist', { ...threeClouds, clowds: [] }, ['clowds']],
    ['an unknown cloud', withClouds({ cloud: 'moon', region: 'x' }), ['clouds[0].cloud']],
    [
      'an unknown region',
      withClouds({ ...aws, region: 'us-east-9' }, gcp, azure),
      ['clouds[0].region'],
    ],
    [
      'a machine type without price',
      withClouds(aws, { ...gcp, machineType: 'n9-huge' }, azure),
      ['clouds[1].machineType'],
    ],
    [
      'a machine type whose price is said, but not its size',
      withClouds(aws, { ...gcp, machineType: 'c3-standard-8', pricePerHour: 0.42 }, azure),
      ['clouds[1].vcpus'],
    ],
    [
      'machine types that take no balanced disk, or that AKS refuses',
      withClouds(
        { ...gcp, machineType: 'n4-standard-8', pricePerHour: 0.3, vcpus: 8 },
        { ...azure, machineType: 'Standard_B1s' },
        { ...gcp, name: 'fits', machineType: 'n2-standard-4', pricePerHour: 0.2, vcpus: 4 },
        { ...azure, name: 'also', machineType: 'Standard_D16s_v5', pricePerHour: 0.1, vcpus: 16 },
      ),
      ['clouds[0].machineType', 'clouds[1].machineType'],
    ],
    [
      'machine types with arm processors',
      withClouds(
        { ...aws, machineType: 'm7g.2xlarge', pricePerHour: 0.3, spotPricePerHour: 0.1, vcpus: 8 },
        { ...gcp, machineType: 't2a-standard-8', pricePerHour: 0.3, vcpus: 8 },
        { ...azure, machineType: 'Standard_D8pds_v5', pricePerHour: 0.3, vcpus: 8 },
      ),
      ['clouds[0].machineType', 'clouds[1].machineType', 'clouds[2].machineType'],
    ],
    [
      'spot machines without price',
      {
        ...withClouds({ ...aws, spotMachines: 0 }, gcp, { ...azure, spotMachines: 2 }),
        hub: 'azure-westeurope',
      },
      ['clouds[2].spotPricePerHour'],
    ],
    [
      'spot machines where no load generator runs',
      { ...threeClouds, hub: 'gcp-europe-west4' },
      ['clouds[0].spotMachines'],
    ],
    [
      'more machines than a cluster holds',
      withClouds({ ...aws, machines: 5001 }),
      ['clouds[0].machines'],
    ],
    ['an image without registry', { ...threeClouds, image: 'shardnet' }, ['image']],
    [
      'pull Secrets that somebody would have to create meanwhile',
      { ...threeClouds, testnet: { ...threeClouds.testnet, imagePullSecrets: [{ name: 'a' }] } },
      ['testnet.imagePullSecrets'],
    ],
    [
      'APIs open to the world',
      { ...threeClouds, apiAllowedCidrs: ['0.0.0.0/0'] },
      ['apiAllowedCidrs'],
    ],
    [
      'more machines than the addresses of a cluster on Azure',
      withClouds(aws, gcp, { ...azure, machines: 1_600 }),
      ['clouds[2].machines', 'budget.usd'],
    ],
    [
      'an admin who is no role or user',
      { ...threeClouds, admins: ['ops', 'arn:aws:sts::123456789012:assumed-role/ops/eve'] },
      ['admins[0]', 'admins[1]'],
    ],
    ['two clusters of one name', withClouds(aws, aws), ['clouds[1].name']],
    ['a hub that is none of them', { ...threeClouds, hub: 'elsewhere' }, ['hub']],
    ['a day that is none', { ...threeClouds, expires: 'soon' }, ['expires']],
    ['a day that is past', { ...threeClouds, expires: '2026-11-30' }, ['expires']],
    [
      'capacity only on spot machines',
      withClouds({ ...aws, machines: 1, spotMachines: 50 }),
      ['clouds'],
    ],
    [
      'an autoscaler that goes down',
      withClouds(aws, gcp, { ...azure, machinesMax: 1 }),
      ['clouds[2].machinesMax'],
    ],
    [
      'an autoscaler where there is none',
      withClouds({ ...aws, machinesMax: 6 }, gcp, azure),
      ['clouds[0].machinesMax'],
    ],
    [
      'a quota of nothing',
      { ...threeClouds, quotas: { 'aws/eu-west-1': {} } },
      ['quotas.aws/eu-west-1'],
    ],
    [
      'a budget for minutes',
      { ...threeClouds, budget: { usd: 1, email: 'a@example.org' } },
      ['budget.usd'],
    ],
    [
      'a testnet that the kinds do not take',
      {
        ...withClouds({ ...aws, machines: 500 }),
        testnet: { ...threeClouds.testnet, shards: 1_025 },
        budget: { usd: 100_000, email: 'a@example.org' },
      },
      ['testnet.shards'],
    ],
    [
      'a placement: it follows from the clouds',
      { ...threeClouds, testnet: { ...threeClouds.testnet, placement: {} } },
      ['testnet.placement'],
    ],
    [
      'a time to live in days, which the kind does not know, and other fields that it refuses',
      {
        ...threeClouds,
        testnet: {
          ...threeClouds.testnet,
          ttl: '2d',
          storage: { sise: '1Gi' },
          protocol: { networkDelayMs: -1 },
        },
      },
      ['testnet.protocol.networkDelayMs', 'testnet.storage.sise', 'testnet.ttl'],
    ],
    [
      'a load that a LoadTest does not take',
      {
        ...threeClouds,
        load: { testnet: 'other', arrivals: { schedule: [{ rate: 10, for: '2d' }] } },
      },
      ['load.testnet'],
    ],
    [
      'a load of a length that there is not',
      { ...threeClouds, load: { arrivals: { schedule: [{ rate: 10, for: '2d' }] } } },
      ['load.arrivals.schedule[0].for'],
    ],
    [
      'a view that ends before an idle shard makes its next block',
      {
        ...threeClouds,
        testnet: {
          ...threeClouds.testnet,
          protocol: { viewTimeoutMs: 500, idleBlockIntervalMs: 1_000 },
        },
      },
      ['testnet.protocol.viewTimeoutMs'],
    ],
    [
      'many at once',
      { ...withClouds({ ...aws, region: 'x' }, { ...gcp, machineType: 'y' }, azure), hub: 'z' },
      ['hub', 'clouds[0].region', 'clouds[1].machineType'],
    ],
  ]
  for (const [name, raw, keys] of tables) {
    test(name, () =>
      assert.deepEqual(
        keysOf(raw),
        keys.map((key) => `shardnet:${key}`),
      ),
    )
  }
})

test('machines beyond what a pool holds are dealt out over more pools', () => {
  const parsed = parseConfig(
    {
      ...withClouds(
        { ...aws, machines: 1_000 },
        { ...gcp, machines: 2_000, machinesMax: 2_002 },
        { ...azure, machines: 17 },
      ),
      budget: { usd: 100_000, email: 'a@example.org' },
    },
    TODAY,
  )
  assert.equal(parsed.kind, 'config')
  const pools = parsed.config.clouds
    .filter(isManagedCloud)
    .map((cloud) =>
      planNodePools(cloud).map(({ name, count, countMax }) => [name, count, countMax]),
    )
  assert.deepEqual(pools, [
    [
      ['floor', 333, 333],
      ['floor2', 333, 333],
      ['floor3', 334, 334],
      ['spot', 2, 2],
    ],
    [
      ['floor', 666, 667],
      ['floor2', 667, 667],
      ['floor3', 667, 668],
    ],
    [
      ['floor', 8, 8],
      ['floor2', 9, 9],
    ],
  ])
})

/** Whether no machine has more than f validators of a shard, if they are spread evenly. */
function survivesOneMachine(raw: unknown): boolean {
  const parsed = parseConfig(raw, TODAY)
  assert.equal(parsed.kind, 'config')
  const { clouds, testnet } = parsed.config
  const parts = computePlacement({ spec: buildStackTestnetSpec(parsed.config) as Placed['spec'] })
  return clouds.filter(isManagedCloud).every((cloud) => {
    const machines = listValidatorMachines(cloud).reduce((sum, each) => sum + each.machines, 0)
    const most = machines * faultyMax(testnet.validatorsPerShard)
    return parts.every(
      (part) => part.cluster !== clusterNameOf(cloud) || part.ordinals.count <= most,
    )
  })
}

describe('the example stacks', () => {
  test('survive the loss of any machine that they create', () => {
    const files = readdirSync(join(import.meta.dirname, '..'))
    const names = files.flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? [])
    assert.ok(names.length >= 6)
    for (const name of names) assert.ok(survivesOneMachine(stackOf(name)), name)
    // Three machines in each cloud, for whole shards of seven.
    assert.ok(!survivesOneMachine(threeClouds))
  })

  test('include one whose committees each span the three clouds', () => {
    const parsed = parseConfig(stackOf('example'), TODAY)
    assert.equal(parsed.kind, 'config')
    const parts = computePlacement({ spec: buildStackTestnetSpec(parsed.config) as Placed['spec'] })
    assert.equal(parts.length, 3 * parsed.config.testnet.shards)
  })

  test('are right', () => {
    assert.deepEqual(keysOf(stackOf('example')), [])
    assert.deepEqual(keysOf(stackOf('testnet-2018')), [])
  })

  test('of 2018 exceeds no limit, and an estimate of a larger one names each that it does', () => {
    const listExceeded = (changes: object) => {
      const raw = stackOf('testnet-2018') as { readonly testnet: object }
      const parsed = parseConfig({ ...raw, testnet: { ...raw.testnet, ...changes } }, TODAY)
      assert.equal(parsed.kind, 'config')
      return listExceededLimits(parsed.config)
    }
    assert.deepEqual(listExceeded({}), [])
    assert.match(listExceeded({ shards: 700 })[0]?.text ?? '', /need 3196 NodePorts/)
    assert.equal(listExceeded({ spread: 'Validators' }).length, 18)
  })

  test('of 2018 has 41,440 validators on 42,000 machines in 11 regions, and a price', () => {
    const parsed = parseConfig(stackOf('testnet-2018'), TODAY)
    assert.equal(parsed.kind, 'config')
    const { testnet, clouds } = parsed.config
    assert.equal(testnet.shards * testnet.validatorsPerShard, 41_440)
    assert.equal(new Set(clouds.map(({ cloud, region }) => `${cloud}/${region}`)).size, 11)
    const { usdPerHour } = requireCostEstimate(parsed.config)
    const machines = clouds.filter(isManagedCloud).map((cloud) => cloud.machines)
    assert.equal(
      machines.slice(0, 12).reduce((sum, count) => sum + count),
      24_000,
    )
    assert.equal(
      machines.slice(12).reduce((sum, count) => sum + count),
      18_000,
    )
    assert.ok(usdPerHour > 2_650 && usdPerHour < 2_750, `${usdPerHour}`)
  })
})
