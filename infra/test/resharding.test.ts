import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { record, refusalOf } from './asked.ts'
import { threeClouds } from './example-config.ts'
import type { MockFaults, MockRun } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
after(() => runner.close())

type Config = Readonly<Record<string, unknown>>
const TESTNET = 'kubernetes:shardnet.dev/v1alpha1:Testnet'
const [aws, gcp, azure] = threeClouds.clouds
const AWS = 'aws-us-east-1'
const GCP = 'gcp-europe-west4'
const AZURE = 'azure-westeurope'

/** The example has 4 shards of 7 on three clusters, with room for 48, 48 and 64 validators. */
const stack = (testnet: object, clouds: readonly unknown[] = threeClouds.clouds): Config => ({
  ...threeClouds,
  testnet: { ...threeClouds.testnet, ...testnet },
  clouds,
})
/** Three shards with committees of that size. */
const of = (validatorsPerShard: number, clouds: readonly unknown[], more: object = {}): Config =>
  stack({ shards: 3, validatorsPerShard, ...more }, clouds)
const statusWith = (type: string, reason: string) => ({
  conditions: [{ type, status: 'True', reason, message: 'Words of the operator.' }],
})
const READY = statusWith('Ready', 'AllReady')
const STALLED = statusWith('Stalled', 'DrainTimedOut')

/** The state that the engine keeps of a run; `testnet` changes the entry of the Testnet. */
function stateOf(
  { asked }: MockRun,
  testnet: object = {},
  pending: readonly object[] = [],
): string {
  const resources = asked.map(({ type, inputs }) => ({
    type,
    inputs,
    ...(type === TESTNET ? { outputs: { status: READY }, ...testnet } : {}),
  }))
  return JSON.stringify({ deployment: { resources, pending_operations: pending } })
}

/** Runs `up` with each configuration in turn. All but the last must succeed. */
async function ups(...configs: readonly Config[]): Promise<MockRun> {
  const runs: MockRun[] = []
  for (const config of configs) {
    const last = runs.at(-1)
    assert.equal(last?.error ?? null, null)
    const found: MockFaults = last === undefined ? {} : { state: stateOf(last) }
    runs.push(await runner.run(config, { ...found, status: READY }))
  }
  return runs.at(-1) ?? assert.fail('no configuration')
}

function refuses(run: MockRun, key: string, text: RegExp): void {
  assert.match(refusalOf(run, key), text)
}

const testnetOf = ({ asked }: MockRun) =>
  asked.find(({ type }) => type === TESTNET)?.inputs as {
    readonly metadata: { readonly annotations: Readonly<Record<string, string>> }
    readonly spec: { readonly placement: { readonly clusters: readonly { name: string }[] } }
  }

/** The inputs of a resource, without the value by which the monitoring chart sizes Prometheus. */
const withoutSize = (inputs: Config): Config =>
  inputs['name'] === 'shardnet-monitoring'
    ? { ...inputs, values: { ...record(inputs['values']), testnet: null } }
    : inputs

describe('a change of the network', () => {
  for (const change of [{ validatorsPerShard: 4 }, { spread: 'Validators' }])
    test(`${JSON.stringify(change)} changes the spec of the same Testnet, and neither machines nor price`, async () => {
      const before = await ups(threeClouds)
      const run = await runner.run(stack(change), { state: stateOf(before), status: READY })
      assert.equal(run.error, null)
      const others = ({ asked }: MockRun) =>
        asked
          .filter(({ type }) => type !== TESTNET && !type.startsWith('shardnet:'))
          .map(({ type, name, inputs }) => JSON.stringify([type, name, withoutSize(inputs)]))
          .toSorted()
      assert.deepEqual(others(run), others(before))
      assert.deepEqual(testnetOf(run).metadata, testnetOf(before).metadata)
      assert.notDeepEqual(testnetOf(run).spec, testnetOf(before).spec)
      assert.equal(run.outputs['usdPerHour'], before.outputs['usdPerHour'])
    })

  test('needs room for both generations in each cluster, and may bring its machines along', async () => {
    const small = of(4, [aws])
    const large = of(13, [aws])
    assert.equal((await ups(large)).error, null)
    refuses(await ups(small, large), 'clouds[0].machines', /room for 48 .* needs 51: 39 new .* 12/)
    const protocol = { viewTimeoutMs: 9_000 }
    refuses(await ups(large, of(13, [aws], { protocol })), 'clouds[0].machines', /78/)
    const grown = {
      ...of(13, [{ ...aws, machines: 4 }]),
      quotas: { 'aws/us-east-1': { vcpus: 64 } },
    }
    assert.equal((await ups(small, grown, large)).error, null)
  })

  test('that the API server would refuse is refused before a machine is bought', async () => {
    refuses(
      await ups(threeClouds, stack({ validatorsPerShard: 4, reshard: 'Never' })),
      'testnet.validatorsPerShard',
      /Never/,
    )
  })
})

describe('the number of shards', () => {
  test('counts at creation, and a later setting is only mentioned', async () => {
    const first = await ups(threeClouds)
    assert.deepEqual(first.asked.find(({ type }) => type === TESTNET)?.ignoredChanges, [
      'spec.shards',
      'spec.suspend',
      'spec.paused',
    ])
    const state = stateOf(first)
    const same = await runner.run(threeClouds, { state, status: READY })
    assert.doesNotMatch(same.said, /testnet.shards/)
    const other = await runner.run(stack({ shards: 64 }), { state, status: READY })
    assert.deepEqual(testnetOf(other), testnetOf(first))
    assert.match(other.said, /shards is 64, and the testnet keeps its 4.* demo --replicas=64/)
  })

  test('that kubectl has set decides which machines may go', async () => {
    const state = stateOf(await ups(stack({ shards: 2 }, [aws])))
    const shrunk = stack({ shards: 2 }, [{ ...aws, machines: 1 }])
    const scaled = await runner.run(shrunk, { state, served: { spec: { shards: 4 } } })
    refuses(scaled, 'clouds', /capacity for 16 validators .* has 28/)
    assert.match(scaled.said, /keeps its 4/)
    const served = { spec: { shards: 1 }, status: statusWith('Progressing', 'Resharding') }
    refuses(await runner.run(shrunk, { state, served }), 'clouds[0].machines', /not known to have/)
  })

  test('may have put validators into any cluster of the placement', async () => {
    const all = stack({ shards: 1 })
    const two = stack({ shards: 1 }, [aws, { ...azure, network: 2 }])
    refuses(await ups(all, two), 'clouds', new RegExp(`${GCP} would be removed`))
  })
})

describe('scaling down', () => {
  const fewer = { ...aws, machines: 1 }

  test('takes machines away after the resharding, and not with it', async () => {
    const before = of(7, [aws])
    const resharded = of(4, [aws])
    const shrunk = of(4, [fewer])
    refuses(await ups(before, shrunk), 'clouds[0].machines', /would lose machines/)
    assert.equal((await ups(before, resharded, shrunk)).error, null)
    const retyped = of(4, [
      { ...aws, machineType: 'm7i.2xlarge', pricePerHour: 0.4, vcpus: 8, spotMachines: 0 },
    ])
    refuses(await ups(before, retyped), 'clouds[0].machineType', /would lose machines/)
    assert.equal((await ups(resharded, retyped)).error, null)
  })

  test('of one cluster requires explicit weights, and must leave room for its validators', async () => {
    const run = await ups(threeClouds, stack({}, [fewer, gcp, azure]))
    refuses(run, 'clouds[0].machines', new RegExp(`weights .*${AWS}: 75, ${GCP}: 75`))
    const kept = [{ ...fewer, weight: 75 }, gcp, azure]
    assert.equal((await ups(threeClouds, stack({}, kept))).error, null)
    const tooFew = await ups(stack({ shards: 9 }), stack({ shards: 9 }, kept))
    refuses(tooFew, 'clouds[0].machines', /room for 16 validators, and 21 are placed/)
  })

  test('also applies when more machines split a pool, which is refused during a resharding', async () => {
    const on = (machines: number, size: number): Config => ({
      ...of(size, [{ ...azure, machines }]),
      budget: { ...threeClouds.budget, usd: 5_000 },
    })
    refuses(await ups(on(16, 4), on(17, 7)), 'clouds[0].machines', /would lose machines/)
    assert.equal((await ups(on(16, 4), on(17, 4), on(17, 7))).error, null)
  })

  test('removes a cluster once its validators have moved, and replaces no other', async () => {
    const without = stack({}, [aws, { ...azure, network: 2 }])
    refuses(
      await ups(threeClouds, without),
      'clouds',
      new RegExp(`${GCP} would be removed.*weight: 0`),
    )
    const emptied = stack({}, [aws, { ...gcp, weight: 0 }, azure])
    const moved = await ups(threeClouds, emptied)
    const names = testnetOf(moved).spec.placement.clusters.map(({ name }) => name)
    assert.deepEqual(names, [AWS, AZURE])
    refuses(await ups(emptied, stack({}, [aws, azure])), 'clouds[1].network', /set it to 2/)
    const removed = await ups(emptied, without)
    assert.equal(removed.error, null)
    assert.deepEqual(testnetOf(removed), testnetOf(moved))
    assert.ok(JSON.stringify(removed.asked).includes('10.18.0.0/16'))
  })
})

describe('what would replace the ledger’s place is refused, unless the ledger is given up', () => {
  const others = [{ ...aws, spotMachines: 0 }, gcp, azure]
  const cases: readonly (readonly [key: string, testnet: object, more: Config])[] = [
    ['testnet.name', { name: 'other' }, {}],
    ['hub', {}, { hub: GCP, clouds: others }],
    ['clouds[1]', {}, { clouds: [aws, { ...gcp, project: 'lab-4712' }, azure] }],
  ]
  for (const [key, testnet, more] of cases)
    test(key, async () => {
      refuses(await ups(threeClouds, { ...stack(testnet), ...more }), key, /replace/)
      const anew = { ...stack({ ...testnet, reshard: 'Recreate' }), ...more }
      assert.equal((await ups(threeClouds, anew)).error, null)
    })

  test('estimateOnly is refused for a deployed stack, because Pulumi would delete everything', async () => {
    refuses(
      await ups(threeClouds, { ...threeClouds, estimateOnly: true }),
      'estimateOnly',
      /delete/,
    )
  })
})

describe('a resharding that does not succeed', () => {
  const load = { arrivals: { schedule: [{ rate: 20, for: '20s' }] } }

  for (const [type, reason] of [
    ['Stalled', 'TooManyAccounts'],
    ['Degraded', 'InsufficientCapacity'],
  ] as const)
    test(`fails the \`up\` with ${reason}, and starts no load`, async () => {
      const status = statusWith(type, reason)
      const { asked, error } = await runner.run({ ...stack({}, [aws]), load }, { status })
      assert.match(
        error ?? '',
        new RegExp(`demo is ${type} \\(${reason}\\): Words of the operator`),
      )
      assert.ok(!asked.some((each) => each.type.endsWith(':LoadTest')))
    })

  const endings = {
    stalled: [{ outputs: { status: STALLED } }, []],
    'timed out': [{ initErrors: ['timed out waiting for the condition'] }, []],
    killed: [{}, [{ type: 'updating', resource: { type: TESTNET } }]],
    'seen under way': [{ outputs: { status: statusWith('Progressing', 'Resharding') } }, []],
  } as const
  for (const [how, [testnet, pending]] of Object.entries(endings))
    test(`(${how}) is waited for again, and keeps its machines meanwhile`, async () => {
      const config = stack({ shards: 2 }, [aws])
      const first = await ups(config)
      const found = { state: stateOf(first, testnet, pending), status: READY }
      const shrunk = stack({ shards: 2 }, [{ ...aws, machines: 1 }])
      refuses(await runner.run(shrunk, found), 'clouds[0].machines', /not known to have finished/)
      const again = await runner.run(config, found)
      assert.equal(again.error, null)
      assert.notDeepEqual(testnetOf(again).metadata, testnetOf(first).metadata)
      const later = await runner.run(shrunk, { state: stateOf(again), status: READY })
      assert.deepEqual(testnetOf(later), testnetOf(again))
    })

  test('does not block changes to a testnet whose ttl has expired', async () => {
    const status = { ...statusWith('Stalled', 'TakenDown'), ended: 'its ttl is over' }
    const state = stateOf(await ups(threeClouds), { outputs: { status } })
    assert.equal((await runner.run(stack({ shards: 1 }, [aws]), { state, status })).error, null)
  })
})
