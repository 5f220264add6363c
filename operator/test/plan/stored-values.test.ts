/**
 * An earlier release is played by its stored data: a network whose chosen values are not today's
 * defaults, and a document with a value that today's rules refuse.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseServedDocument } from '../../src/api/cluster-object.ts'
import { buildEvmParameters, resolveRegions, type Testnet } from '../../src/api/index.ts'
import { migrateTestnetState } from '../../src/local/state/state-migration.ts'
import { NOTHING_OBSERVED, type ObservedTestnet, planTestnet } from '../../src/plan/index.ts'
import { listOverriddenFields } from '../../src/plan/network/network-plan.ts'
import { carriedOut, testnetWith } from './model.ts'

const EARLIER_DEFAULTS = { outboxWindow: 4_096, viewTimeoutMs: 3_000, networkDelayMs: 150 }

/** Runs a Testnet's first network, which gets the record that a backend writes for `stated`. */
function create(made: Testnet, stated = made): ObservedTestnet {
  const observed = carriedOut(planTestnet(made, NOTHING_OBSERVED), NOTHING_OBSERVED)
  const generations = observed.generations.map((each) => {
    const overridden = listOverriddenFields(stated, each.network)
    return { ...each, overridden, regions: resolveRegions(made.spec.placement) }
  })
  return { ...observed, generations }
}

function listCreated(desired: Testnet, observed: ObservedTestnet) {
  const { actions } = planTestnet(desired, observed)
  return actions.flatMap((action) => (action.kind === 'createNetwork' ? [action.network] : []))
}

for (const reshard of ['Live', 'Recreate'])
  test(`a network keeps the defaults that it was created with, under ${reshard}`, () => {
    const desired = testnetWith({ reshard })
    const observed = create(testnetWith({ reshard, protocol: EARLIER_DEFAULTS }), desired)
    const unrecorded = observed.generations.map((each) => ({ ...each, overridden: undefined }))
    for (const backend of ['pods', 'local'] as const)
      for (const found of [observed, { ...observed, generations: unrecorded }])
        assert.deepEqual(planTestnet(desired, found, backend).actions, [])

    const edited = testnetWith({ reshard, shards: 4 })
    const [next] = listCreated(edited, observed)
    assert.deepEqual(next?.protocol, listCreated(edited, NOTHING_OBSERVED)[0]?.protocol)
  })

for (const [field, value] of Object.entries(EARLIER_DEFAULTS))
  test(`setting ${field} is an edit, and so is removing it again`, () => {
    const plain = testnetWith({})
    const stated = testnetWith({ protocol: { [field]: value } })
    assert.equal(listCreated(stated, create(plain)).length, 1)
    assert.equal(listCreated(stated, create(stated)).length, 0)
    assert.equal(listCreated(plain, create(stated)).length, 1)
  })

test('removing a field that was set to its default is no edit', () => {
  const stated = testnetWith({ protocol: { viewTimeoutMs: 2_000 } })
  assert.deepEqual(listCreated(testnetWith({}), create(stated)), [])
})

test('a network keeps the round trips of an earlier bundled table, but not of a removed one', () => {
  const regions = ['aws-us-east-1', 'aws-eu-west-1']
  const bundled = testnetWith({ placement: { regions } })
  const roundTrips = `a,b,roundTripMs\n${regions.join()},300`
  const own = testnetWith({ placement: { regions, roundTrips } })
  assert.equal(listCreated(bundled, create(own, bundled)).length, 0)
  assert.equal(listCreated(bundled, create(own)).length, 1)
  assert.equal(listCreated(own, create(bundled)).length, 1)
})

test('a testnet of 0.5.0 keeps the round trips that its table was read as', () => {
  const listed = 'a,b,roundTripMs\nx,y,36'
  const made = testnetWith({ placement: { regions: ['x', 'y'], roundTrips: listed } })
  const observed = create(made)
  const generations = observed.generations.map(({ network: planned, regions }) => {
    const { testnet: _, ...network } = planned
    return { network, regions, accountsFile: '' }
  })
  const migrate = (roundTrips: string): Testnet => {
    const spec = { ...made.spec, placement: { ...made.spec.placement, roundTrips } }
    const state = migrateTestnetState({ format: 1, document: { ...made, spec }, generations })
    return (state as { document: Testnet }).document
  }
  assert.equal(migrate(listed).spec.placement.roundTrips, listed)
  for (const table of ['a,b,rtt\nx,y,72\nx,y,0', 'From/to,x,y\nx,0,36', 'x.dat:1/36/99/1:y'])
    assert.deepEqual(listCreated(migrate(table), observed), [], table)
})

test('the operator goes on with a Testnet that breaks a later rule, and refuses a new one', () => {
  const { spec, ...header } = testnetWith({})
  // Release 0.4.0 read this slot as 0x10.
  const address = `0x${'ab'.repeat(20)}`
  const evm = { alloc: { [address]: { nonce: 1, storage: { 10: '07' } } } }
  const changed = { genesis: { ...spec.genesis, evm }, corsOrigins: ['no origin'] }
  const object = { ...header, metadata: { name: 'demo' }, spec: { ...spec, ...changed } }
  assert.equal(parseServedDocument(object), null)

  const status = { conditions: [{ type: 'Ready', status: 'True' }] }
  const stored = parseServedDocument({ ...object, status })
  assert.ok(stored?.kind === 'Testnet')
  assert.partialDeepStrictEqual(stored.spec, changed)
  assert.deepEqual(planTestnet(stored, create(stored)).actions, [])
  const settings = { chains: 1, chainId: 1, gasLimit: 20_000_000, cellsMax: 1_024 }
  const { alloc } = buildEvmParameters(settings, stored.spec.genesis.evm?.alloc)
  const word = (digits: string) => `0x${digits.padStart(64, '0')}`
  assert.deepEqual(alloc[address]?.storage, { [word('10')]: word('07') })
  assert.equal(parseServedDocument({ ...object, status, spec: { shards: 'two' } }), null)
})
