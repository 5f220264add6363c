import { AccountTable } from '../../../src/ledger/account-table.ts'
import { CellTable } from '../../../src/ledger/cell-table.ts'
import { EscrowTable } from '../../../src/ledger/escrow-table.ts'
import { ACCOUNT_ROW_BYTES, addAccountRows, KEY_BYTES } from '../../../src/ledger/frozen-state.ts'
import type { LedgerParameters } from '../../../src/ledger/ledger-parameters.ts'
import { Ledger } from '../../../src/ledger/ledger.ts'
import { PairTable } from '../../../src/ledger/pair-table.ts'
import { ZERO_HASH } from '../../../src/primitives/hash.ts'
import { KeyedHash } from '../../../src/primitives/keyed-hash.ts'
import { shardOfKey } from '../../../src/wire/committee.ts'
import { arenaOf } from '../../../src/wire/transaction.ts'

/** Builds a successor's ledger for tests from the accounts of drained ones, without their cells. */
export function ledgerAfter(drained: readonly Ledger[], parameters: LedgerParameters): Ledger {
  const hash = new KeyedHash(1, 2)
  const accounts = new AccountTable(hash, parameters.accountsMax)
  for (const table of drained.map((ledger) => ledger.freeze().accounts)) {
    for (let row = 0; row < table.count; row++) {
      const packed = arenaOf(new Uint8Array(ACCOUNT_ROW_BYTES))
      packed.bytes.set(table.keys.subarray(row * KEY_BYTES, (row + 1) * KEY_BYTES))
      table.writeValue(row, packed, KEY_BYTES)
      if (shardOfKey(packed.bytes, parameters.shards) === parameters.shard)
        addAccountRows(accounts, packed.bytes)
    }
  }
  return Ledger.ofStored(parameters, {
    accounts,
    cells: new CellTable(hash, {}),
    pairs: new PairTable(parameters),
    escrows: new EscrowTable(parameters.escrowsMax),
    height: 0,
    resultRoot: ZERO_HASH,
  })
}
