import assert from 'node:assert/strict'
import { test } from 'node:test'
import { referenceOf } from '../../src/consensus/state/import-pool.ts'
import type { ImportBundle } from '../../src/wire/import-bundle.ts'
import { Cluster } from './cluster.ts'
import { type BundleChoice, NEIGHBOUR, Neighbour } from './neighbour.ts'

const [HONEST, BYZANTINE] = [0, 3]

function start(sent: number, size = 4) {
  const cluster = new Cluster(size, 81, [NEIGHBOUR])
  const neighbour = new Neighbour(cluster.optionsOf(0).networkId, sent)
  return {
    cluster,
    bundleOf: (choice: BundleChoice) => neighbour.bundle(choice),
    push: (from: number, to: number, bundle: ImportBundle) =>
      cluster.feed(to, { kind: 'foreignImport', from, bundle }),
    offer: (from: number, to: number, bundle: ImportBundle) => {
      const message = { kind: 'importAck', reference: referenceOf(bundle) } as const
      cluster.feed(to, { kind: 'message', from, message })
    },
    taken: () => cluster.machine(0).replica.finalOrdering.inNext[1],
  }
}

test("a relay over its budget cannot hold up an honest relay's bundle by sending it first", () => {
  const { cluster, bundleOf, push, taken } = start(100)
  for (let first = 50; first < 90; first++) push(BYZANTINE, 1, bundleOf({ first, count: 1 }))
  for (const relay of [BYZANTINE, HONEST, BYZANTINE]) push(relay, 1, bundleOf({ count: 10 }))
  cluster.run(200)
  assert.equal(taken(), 10)
})

test('a member that has lost a bundle which it offered is asked for it three times', () => {
  const { cluster, bundleOf, offer } = start(100)
  const asked: number[] = []
  cluster.tamper = (_, to, message) => {
    if (message.kind === 'fetchImport') asked.push(to)
    return [message]
  }
  // A relay can displace its own bundles at any time, and this one is never overtaken.
  for (const from of [1, 2]) offer(from, 0, bundleOf({ first: 50, count: 1 }))
  cluster.run(15_000)
  assert.deepEqual(asked, [1, 2, 1, 2, 1, 2])
  assert.equal(cluster.machine(0).replica.hints.size, 0)
})

test('silent members that offer a bundle first delay it by one pause in a large committee', () => {
  const { cluster, bundleOf, offer } = start(100, 19)
  const asked: number[] = []
  cluster.tamper = (_, to, message) => {
    if (message.kind === 'fetchImport') asked.push(to)
    return []
  }
  for (const from of [1, 2, 3, 4, 5, 6, 7]) offer(from, 0, bundleOf({ count: 100 }))
  assert.deepEqual(asked, [1])
  cluster.run(500)
  assert.deepEqual(asked, [1, 2, 3, 4, 5, 6, 7])
})

for (const sender of ['relay', 'member'] as const)
  test(`the member that was asked for a bundle gets the refund, also if a ${sender} is faster`, () => {
    const { cluster, bundleOf, push, offer, taken } = start(4_096)
    const bundle = bundleOf({ count: 4_096 })
    const { importCosts } = cluster.machine(0).replica
    // Its whole burst is used, so this bundle puts it over its budget for 180 ms.
    importCosts.chargeFetched({ ...referenceOf(bundle), count: 74_500 }, 'member 1', 0)
    offer(1, 0, bundle)
    if (sender === 'relay') push(BYZANTINE, 0, bundle)
    else cluster.feed(0, { kind: 'message', from: BYZANTINE, message: { kind: 'import', bundle } })
    push(HONEST, 1, bundle)
    cluster.run(120)
    assert.equal(taken(), 4_096)
    assert(!importCosts.isOver(1, 'member 1', cluster.nowMs))
  })
