import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Ledger } from '../../src/ledger/ledger.ts'
import { executeTransfers, parametersOf, TABLE_HASH, testAccount } from './support/world.ts'

const alice = testAccount(0, 2, 0)

/** An address in Alice's slot, so that the trie of that slot has branches. */
function beside(index: number): Uint8Array {
  const address = alice.address.slice()
  address[31] = (address[31] ?? 0) ^ index
  return address
}

function genesisOf(): Parameters<typeof Ledger.genesis> {
  const rows = new Uint8Array(100 * 64)
  for (let index = 0; index < 100; index++)
    rows.set(index < 50 ? beside(index) : testAccount(0, 2, index).address, 64 * index + 32)
  return [parametersOf(0, 2), rows, 1_000_000, TABLE_HASH]
}

/** Pays old and new accounts, and returns all that the ledger then says. */
function historyOf(ledger: Ledger, amount: number): unknown[] {
  const said: unknown[] = [ledger.roots, [...ledger.takeDirty().puts]]
  for (let nonce = 0; nonce < 3; nonce++) {
    const to = [nonce + 1, 50 + amount + nonce].map((at) => ({ address: beside(at), amount }))
    executeTransfers(ledger, [{ from: alice, nonce, to }])
    said.push(ledger.roots, ledger.accountCount, [...ledger.takeDirty().puts])
  }
  assert.equal(ledger.accountCount, 103)
  return said
}

test('each copy of a genesis ledger behaves as a new one, whatever another copy has executed', () => {
  const copy = Ledger.genesisCopies(...genesisOf())
  for (const amount of [1, 9, 20])
    assert.deepEqual(historyOf(copy(), amount), historyOf(Ledger.genesis(...genesisOf()), amount))
})
