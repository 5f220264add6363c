import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { must } from '../../src/primitives/index.ts'
import { buildCutLedger, readConsistentCut, SnapshotError } from '../../src/snapshot/index.ts'
import { shardOfKey } from '../../src/wire/committee.ts'
import { contextOf } from '../crossshard/support.ts'
import { lockOf, Shards } from '../ledger/support/shards.ts'
import { parametersOf, TABLE_HASH, termsOf, testAccount, flipped } from '../ledger/support/world.ts'
import { fileOf, snapshotContextOf } from './support.ts'

const accountOf = (shard: number, index = 0) => testAccount(shard, 3, index)

function fileIn(network: Shards, shard: number): Uint8Array {
  return fileOf(network.at(shard), snapshotContextOf(network.at(shard)))
}

function filesOf(network: Shards): Uint8Array[] {
  return [0, 1, 2].map((shard) => fileIn(network, shard))
}

function seeded(files: readonly Uint8Array[], shards: number, accountsMax = 10_000) {
  const contextAt = (shard: number) => ({
    parameters: parametersOf(shard, shards, { accountsMax }),
    predecessor: contextOf(),
    checksum: crc32,
  })
  const cut = readConsistentCut(files, contextAt(0))
  const ledgers = Array.from({ length: shards }, (_, at) =>
    buildCutLedger(cut, contextAt(at), TABLE_HASH),
  )
  const find = ({ address }: { address: Uint8Array }) =>
    must(ledgers[shardOfKey(address, shards)], 'a shard').accountOf(address)
  const supply = ledgers.reduce((sum, ledger) => sum + ledger.supplyParts().balances, 0n)
  return { find, supply }
}

function pay(network: Shards, from: number, to = accountOf((from + 1) % 3), nonce = 0): void {
  const transfer = { from: accountOf(from), nonce, fee: 1, to: [{ ...to, amount: 7 }] }
  network.submit(transfer)
}

for (const shards of [1, 2, 3, 7]) {
  test(`in ${shards} shards what was under way arrives once, and only settled deals take effect`, () => {
    const network = new Shards()
    const ann = accountOf(0)
    const bob = accountOf(1)
    const stranger = accountOf(2, 99)
    // One credit is taken and not acknowledged, and two are under way.
    pay(network, 0)
    network.deliver(0, 1)
    pay(network, 0, bob, 1)
    pay(network, 0, stranger, 2)
    const dealOf = (index: number, deadline = 900) => {
      const parties = [accountOf(0, index), accountOf(1, index), accountOf(2, index)] as const
      const terms = termsOf(parties.slice(0, 2), parties.slice(2), { deadline })
      return { parties, first: lockOf(parties[0], terms), second: lockOf(parties[1], terms) }
    }
    const settled = dealOf(1)
    const late = dealOf(2, 2)
    const open = dealOf(3)
    network.submit(settled.first, open.first)
    network.submit(settled.second, late.second)
    network.deliver(1, 0)
    network.submit(open.second)
    assert.deepEqual([network.decisions, network.escrows], [['SETTLED'], 1])
    const { find, supply } = seeded(filesOf(network), shards)
    const balancesOf = (accounts: readonly { address: Uint8Array }[]) =>
      accounts.map((account) => Number(find(account)?.balance))
    assert.deepEqual(balancesOf([ann, bob, stranger]), [1000 - 3 * 8, 1014, 7])
    assert.deepEqual(balancesOf(settled.parties), [890, 890, 1020])
    assert.deepEqual(balancesOf(late.parties), [1000, 900, 1000])
    assert.deepEqual(balancesOf(open.parties), [900, 900, 1000])
    assert.deepEqual([find(ann)?.nonceBase, supply], [3, network.supply])
  })
}

test('snapshots between which money crossed are refused, whichever is the older', () => {
  const network = new Shards()
  const before = filesOf(network)
  pay(network, 0)
  network.exchange()
  const after = filesOf(network)
  const mixed = (older: number) => after.with(older, must(before[older], 'a file'))
  const message = (older: number) =>
    `the snapshot of shard ${1 - older} shows what shard ${older} did after its own`
  for (const older of [0, 1])
    assert.throws(() => seeded(mixed(older), 3), { code: 'inconsistent', message: message(older) })
  assert.equal(seeded(mixed(2), 3).supply, network.supply)
})

test('a missing, misplaced or changed file is refused, as is a shard without room', () => {
  const network = new Shards()
  pay(network, 0, accountOf(1, 99))
  const files = filesOf(network)
  assert.throws(() => seeded(files.slice(0, 2), 1), { code: 'damaged' })
  assert.throws(() => seeded(files.toReversed(), 1), { code: 'otherShard' })
  const changed = files.with(2, flipped(must(files[2], 'a file'), 110))
  assert.throws(() => seeded(changed, 1), { code: 'damaged' })
  // The funded accounts, that for the fees of shard 0, and the payee.
  assert.equal(seeded(files, 1, 26).supply, network.supply)
  assert.throws(() => seeded(files, 1, 25), { code: 'overfull' })
})

test('snapshots from any moments are refused, or have exactly the supply; those of one moment fit', async () => {
  const shard = fc.nat(2)
  const action = fc.tuple(fc.constantFrom('pay', 'deal', 'deliver', 'deliver'), shard, fc.nat(1))
  const actions = fc.array(action, { minLength: 12, maxLength: 12 })
  const moments = fc.tuple(fc.nat(11), fc.nat(11), fc.nat(11))
  const property = fc.property(actions, moments, (steps, taken) => {
    const network = new Shards({ count: 1, balance: 10_000 })
    const files: Uint8Array[] = []
    for (const [nonce, [kind, from, away]] of steps.entries()) {
      const to = (from + 1 + away) % 3
      const parties = [accountOf(from), accountOf(to)]
      const terms = termsOf(parties, parties, { firstNonce: nonce, deadline: 5 })
      if (kind === 'pay') pay(network, from, accountOf(to), nonce)
      else if (kind === 'deliver') network.deliver(from, to)
      else for (const party of parties) network.submit(lockOf(party, terms, nonce))
      for (const [at, moment] of taken.entries())
        if (moment === nonce) files[at] = fileIn(network, at)
    }
    assert.equal(seeded(filesOf(network), 2).supply, 30_000n)
    try {
      assert.equal(seeded(files, 2).supply, 30_000n)
    } catch (error) {
      if (!(error instanceof SnapshotError) || error.code !== 'inconsistent') throw error
    }
  })
  await fc.assert(property, {
    numRuns: process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 15 : 1_000,
  })
})
