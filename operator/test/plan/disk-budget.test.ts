import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { launchTestnet } from '../../src/local/index.ts'
import { findDiskSizeProblem } from '../../src/plan/network/disk-budget.ts'
import { planSuccessorNetwork } from '../../src/plan/network/network-plan.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { planFreshNetwork, NOTHING_OBSERVED, planTestnet } from '../../src/plan/index.ts'
import { smallTestnet, createPlace } from '../local/local-fixture.ts'
import { clustersOf, hubSnapshot } from './hub-snapshot.ts'
import { carriedOut } from './model.ts'

const MEBIBYTE = 2 ** 20
const KEPT = { isEphemeral: false }
const sized = (size: string, spec: object = {}) =>
  smallTestnet('demo', { shards: 2, genesis: {}, storage: { size }, ...spec })

test('the default epochBytes fits the disks, from the smallest network to that of 2018', () => {
  assert.equal(planFreshNetwork(sized('10Gi'), 1).protocol.epochBytes, 512 * MEBIBYTE)
  assert.equal(planFreshNetwork(sized('600Mi'), 1).protocol.epochBytes, 80 * MEBIBYTE)
  const smallest = sized('64Mi', { protocol: { epochBlocks: 3_600, outboxWindow: 16_384 } })
  assert.equal(findDiskSizeProblem(planFreshNetwork(smallest, 1, 'local'), '64Mi', 'local'), null)
  // With one shard the default outbox window is at its largest, and the disk needs room for it.
  assert.equal(
    findDiskSizeProblem(planFreshNetwork(sized('160Mi'), 1, 'local'), '160Mi', 'local'),
    null,
  )
  for (const shards of [112, 592]) {
    const large = sized('10Gi', { shards, validatorsPerShard: 41_440 / shards })
    assert.equal(findDiskSizeProblem(planFreshNetwork(large, 1), '10Gi', 'pods'), null)
    assert.equal(planFreshNetwork(large, 1).protocol.epochBytes, 512 * MEBIBYTE)
  }
})

test('the default outboxWindow follows the shards through a resharding, and a named one stays', () => {
  const first = planFreshNetwork(sized('10Gi'), 1)
  const from = { network: first, networkId: 'ab'.repeat(32), accounts: 100 }
  const windowOf = (spec: object) =>
    planSuccessorNetwork(sized('10Gi', spec), 2, from, 'pods').protocol.outboxWindow
  assert.equal(first.protocol.outboxWindow, 245_760)
  assert.deepEqual(
    [4, 16, 112].map((shards) => windowOf({ shards })),
    [81_920, 16_384, 16_384],
  )
  assert.equal(windowOf({ shards: 4, protocol: { outboxWindow: 64 } }), 64)
})

test('growing the disks keeps the genesis; setting `epochBytes` changes it', () => {
  const first = planTestnet(sized('1Gi'), NOTHING_OBSERVED)
  const observed = carriedOut(first, NOTHING_OBSERVED)
  assert.deepEqual(planTestnet(sized('10Gi'), observed).network, first.network)
  const named = sized('1Gi', { protocol: { epochBytes: MEBIBYTE } })
  assert.equal(planTestnet(named, observed).network.generation, 2)
})

test('a hub makes nothing on disks that are too small, and both ways out that it names work', () => {
  const planOf = (size: string, epochBytes: number) => {
    const desired = sized(size, { protocol: { epochBytes } })
    return planHub(desired, hubSnapshot(NOTHING_OBSERVED, clustersOf(desired)))
  }
  const { actions, blockers } = planOf('1Gi', 512 * MEBIBYTE)
  assert.deepEqual([actions, blockers.map(({ reason }) => reason)], [[], ['DisksTooSmall']])
  const ways = /^spec.storage.size: expected at least (\d+Mi).*epochBytes to (\d+)/
  const [, size = '', epochBytes] = ways.exec(blockers[0]?.message ?? '') ?? []
  assert.deepEqual(planOf(size, 512 * MEBIBYTE).blockers, [])
  assert.deepEqual(planOf('1Gi', Number(epochBytes)).blockers, [])
})

test('a local testnet with too small disks is refused before a folder is made', async (context) => {
  const place = await createPlace(context)
  const document = sized('64Mi', { validatorsPerShard: 7 })
  const refusal = { code: 'unsupported', message: /^spec.storage.size.*batchBytesMax/ }
  assert.throws(() => launchTestnet(place, { document, ...KEPT }), refusal)
  assert.equal(existsSync(place.home), false)
})
