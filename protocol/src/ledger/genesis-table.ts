import { mustHold } from '../primitives/errors.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'
import { ownerOfSlot } from '../wire/committee.ts'
import { arenaOf } from '../wire/transaction.ts'
import { AccountTable } from './account-table.ts'
import type { LedgerParameters } from './ledger-parameters.ts'

const GENESIS_ROW_BYTES = 64

/** The accounts at height 0, all touched, from rows of 64 bytes (key, address). */
export function genesisTableOf(
  parameters: LedgerParameters,
  accounts: Uint8Array,
  balance: number,
  hash: KeyedHash,
): AccountTable {
  mustHold(accounts.length % GENESIS_ROW_BYTES === 0, 'genesis rows are whole')
  mustHold(Number.isSafeInteger(balance) && balance >= 0, 'genesis balance is a safe integer')
  const table = new AccountTable(hash, parameters.accountsMax)
  const { view } = arenaOf(accounts)
  for (let offset = 32; offset < accounts.length; offset += GENESIS_ROW_BYTES) {
    mustHold(
      ownerOfSlot(view.getUint16(offset), parameters.shards) === parameters.shard,
      'genesis account is of the shard',
    )
    const row = table.findOrAdd(view, offset)
    table.balances[row] = balance
    table.touch(row)
  }
  mustHold(table.count * GENESIS_ROW_BYTES === accounts.length, 'genesis accounts are different')
  return table
}
