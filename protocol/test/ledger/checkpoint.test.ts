import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ENTRY_KIND, StateStoreError, type StateEntry } from '../../src/ledger/state-entry.ts'
import { Ledger } from '../../src/ledger/ledger.ts'
import { hexOf } from '../../src/primitives/bytes.ts'
import {
  blockOf,
  bundleOf,
  executeTransfers,
  genesisLedger,
  parametersOf,
  testAccount,
  TABLE_HASH,
} from './support/world.ts'

const alice = testAccount(0, 2, 0)
const bob = testAccount(1, 2, 0)

/** A ledger with five unacknowledged messages of seven sent, and its stored entries. */
function stored(): { ledger: Ledger; entries: StateEntry[] } {
  const ledger = genesisLedger(0, 2)
  const other = genesisLedger(1, 2)
  const to = [{ address: bob.address, amount: 1 }]
  executeTransfers(
    ledger,
    Array.from({ length: 7 }, (_, nonce) => ({ from: alice, nonce, to })),
  )
  other.executeBlock(blockOf(other, { imports: [bundleOf(ledger, 1, 0, 2)] }))
  ledger.executeBlock(blockOf(ledger, { imports: [bundleOf(other, 0, 0)] }))
  return { ledger, entries: [...ledger.takeDirty().puts] }
}

test('a restored ledger has the roots, the outbox and the proofs of the old one', () => {
  const { ledger, entries } = stored()
  const restored = Ledger.restore(parametersOf(0, 2), entries, TABLE_HASH)
  assert.deepEqual(restored.roots, ledger.roots)
  assert.equal(restored.height, ledger.height)
  assert.equal(restored.acknowledgedOf(1), 2)
  assert.deepEqual(restored.bundleRange(2, 1, 3, 9), ledger.bundleRange(2, 1, 3, 9))
  assert.deepEqual(restored.supplyParts(), ledger.supplyParts())
  assert.deepEqual(
    [...restored.takeDirty().puts].map(({ key }) => key[0]),
    [0x68, 0x70],
    'nothing but head and pair is written again',
  )
})

test('a restored ledger proves the outbox that its last header shows, also after another restore', () => {
  const { ledger } = stored()
  const shown = ledger.roots.outbox
  const to = [{ address: bob.address, amount: 1 }]
  executeTransfers(ledger, [{ from: alice, nonce: 7, to }])
  ledger.executeBlock({ ...blockOf(ledger, {}), shownHeight: 2 })
  const restore = (from: Ledger) =>
    Ledger.restore(parametersOf(0, 2), [...from.allEntries()].flat(), TABLE_HASH)
  const restored = restore(restore(ledger))
  assert.equal(restored.heightOfOutbox(shown), 2)
  assert.equal(restored.bundleRange(2, 1, 2, 9)?.count, 5)
  assert.deepEqual(restored.bundleRange(2, 1, 2, 9), ledger.bundleRange(2, 1, 2, 9))
  assert.equal(restored.pairsAt(1), null)
})

test('a checkpoint writes what changed since the last one', () => {
  const { ledger } = stored()
  executeTransfers(ledger, [
    { from: alice, nonce: 7, to: [{ address: testAccount(0, 2, 1).address, amount: 1 }] },
  ])
  const { puts, deletes, height } = ledger.takeDirty()
  assert.equal(height, 3)
  assert.ok([1, 2].includes([...puts].filter(({ key }) => key[0] === 0x61).length))
  assert.equal([...puts].filter(({ key }) => key[0] === 0x62).length, 0, 'addresses stay')
  assert.deepEqual(deletes, [])
})

test('pages that grow fit the store after every restart, in whichever order it is read', () => {
  const store = new Map<string, StateEntry>()
  let ledger = genesisLedger(0, 2)
  for (let nonce = 0; nonce < 20; nonce++) {
    const to = [0, 1, 2].map((at) => ({
      address: testAccount(0, 2, 1_000 + 3 * nonce + at).address,
      amount: 1 + nonce,
    }))
    const { accountCount } = ledger
    executeTransfers(ledger, [{ from: alice, nonce, to }])
    assert.equal(ledger.accountCount, accountCount + 3)
    const puts = [...ledger.takeDirty().puts]
    for (const entry of puts) store.set(hexOf(entry.key), entry)
    if (nonce > 0) assert.ok(puts.length <= 7, 'head, pair, the payer, and two pages at the end')
    const restored = Ledger.restore(ledger.parameters, [...store.values()].toReversed(), TABLE_HASH)
    assert.deepEqual(restored.roots, ledger.roots)
    if (nonce % 3 === 0) ledger = restored
  }
})

test('the changes that were taken stay those of their height', () => {
  const { ledger } = stored()
  const to = [{ address: testAccount(0, 2, 1).address, amount: 1 }]
  executeTransfers(ledger, [{ from: alice, nonce: 7, to }])
  const { puts } = ledger.takeDirty()
  const texts = () => [...puts].map(({ key, value }) => hexOf(key) + hexOf(value))
  const before = texts()
  executeTransfers(ledger, [{ from: alice, nonce: 8, to }])
  ledger.takeDirty()
  assert.deepEqual(texts(), before)
})

test('a message that was sent and acknowledged between two checkpoints is never stored', () => {
  const { entries } = stored()
  assert.deepEqual(
    entries.filter(({ key }) => key[0] === 0x6d).map(({ key }) => hexOf(key.subarray(3))),
    [2, 3, 4, 5, 6].map((sequence) => sequence.toString(16).padStart(16, '0')),
  )
})

const damages: readonly {
  name: string
  damage: (entries: StateEntry[]) => readonly StateEntry[]
}[] = [
  { name: 'no entries', damage: () => [] },
  { name: 'no head', damage: (entries) => entries.filter(({ key }) => key[0] !== 0x68) },
  { name: 'lost balances', damage: (entries) => without(entries, ['6100000000']) },
  { name: 'lost addresses', damage: (entries) => without(entries, ['6200000000']) },
  { name: 'a lost page', damage: (entries) => without(entries, ['6100000000', '6200000000']) },
  {
    name: 'a page beyond the most accounts',
    damage: (entries) => [
      ...entries,
      { key: Uint8Array.of(0x61, 255, 0, 0, 0), value: new Uint8Array(24) },
    ],
  },
  {
    name: 'an account of format 3',
    damage: (entries) => [
      { key: Uint8Array.of(0x61, ...alice.address), value: new Uint8Array(24) },
      ...entries,
    ],
  },
  { name: 'a flipped bit in an address', damage: (entries) => flip(entries, 0x62, 20) },
  {
    name: 'a lost message',
    damage: (entries) => entries.filter(({ key }) => key[0] !== 0x6d || key[10] !== 4),
  },
  { name: 'a lost pair', damage: (entries) => entries.filter(({ key }) => key[0] !== 0x70) },
  {
    name: 'an unknown kind',
    damage: (entries) => [...entries, { key: Uint8Array.of(1), value: new Uint8Array(0) }],
  },
  {
    name: 'a cut value',
    damage: (entries) =>
      entries.map(({ key, value }) => ({
        key,
        value: key[0] === 0x61 ? value.subarray(1) : value,
      })),
  },
  { name: 'a flipped bit in a message', damage: (entries) => flip(entries, 0x6d, 95) },
  { name: 'a flipped bit in a balance', damage: (entries) => flip(entries, 0x61, 7) },
  { name: 'a flipped bit in what was acknowledged', damage: (entries) => flip(entries, 0x70, 7) },
  { name: 'a flipped bit in the frontier', damage: (entries) => flip(entries, 0x70, 45) },
  { name: 'another network', damage: (entries) => flip(entries, 0x68, 3) },
  { name: 'a newer format', damage: (entries) => flip(entries, 0x68, 0) },
]

function without(entries: readonly StateEntry[], keys: readonly string[]): StateEntry[] {
  return entries.filter(({ key }) => !keys.includes(hexOf(key)))
}

function flip(entries: readonly StateEntry[], kind: number, offset: number): StateEntry[] {
  return entries.map(({ key, value }) => {
    if (key[0] !== kind) return { key, value }
    const changed = value.slice()
    changed[offset] = (changed[offset] ?? 0) ^ 1
    return { key, value: changed }
  })
}

for (const { name, damage } of damages) {
  test(`a store with ${name} is refused`, () => {
    const { entries } = stored()
    assert.throws(
      () => Ledger.restore(parametersOf(0, 2), damage(entries), TABLE_HASH),
      StateStoreError,
    )
  })
}

test('a store of another shard is refused', () => {
  assert.throws(
    () => Ledger.restore(parametersOf(1, 2), stored().entries, TABLE_HASH),
    StateStoreError,
  )
})

test('rows that are stored while blocks execute are whole with the next changes', () => {
  const before = stored()
  const ledger = Ledger.restore(parametersOf(0, 2), before.entries, TABLE_HASH)
  const store = new Map<string, StateEntry>()
  const put = (entries: Iterable<StateEntry>): void => {
    for (const entry of entries) store.set(hexOf(entry.key), entry)
  }
  const pay = (nonce: number) => {
    const to = [{ address: testAccount(0, 2, 100 + nonce).address, amount: 1 }]
    executeTransfers(ledger, [{ from: alice, nonce, to }])
  }
  // An inherited ledger has no messages, so `rowEntries` leaves them out.
  put(before.entries.filter(({ key }) => key[0] === ENTRY_KIND.message))
  pay(7)
  for (const slice of ledger.rowEntries()) put(slice)
  pay(8)
  put(ledger.takeDirty().puts)
  const restored = Ledger.restore(parametersOf(0, 2), store.values(), TABLE_HASH)
  assert.deepEqual(
    [restored.roots, restored.accountCount],
    [ledger.roots, before.ledger.accountCount + 2],
  )
})
