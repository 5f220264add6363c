import type { Replay } from '@shardnet/audit'
import type { Ledger } from '@shardnet/protocol/ledger'
import { hexOf } from '@shardnet/protocol/primitives'
import { shardOfKey, type Roots } from '@shardnet/protocol/wire'
import { isSameExecution } from './agreement.ts'

/**
 * I23: how an inherited ledger differs from what the predecessor's shards had in its slots, address
 * by address and cell by cell; null if it does not. `roots`, of the audit's own cut, show that it
 * has nothing else.
 */
export function inheritedFault(
  ledger: Ledger,
  predecessor: readonly Replay[],
  roots: Roots,
): string | null {
  const { shard, shards } = ledger.parameters
  const ownOf = (keys: Iterable<string>) =>
    [...keys]
      .map((name) => ({ name, key: Buffer.from(name, 'latin1') }))
      .filter(({ key }) => shardOfKey(key, shards) === shard)
  for (const { accounts, cells } of predecessor) {
    for (const { name, key } of ownOf(accounts.keys())) {
      const [had, has] = [accounts.find(name), ledger.accountOf(key)].map((account) =>
        account
          ? `${account.balance}, nonces ${account.nonceBase} + ${account.nonceBitmap}`
          : 'none',
      )
      if (had !== has) return `${has} for the account ${hexOf(key)}, which had ${had}`
    }
    for (const { name, key } of ownOf(cells.clientKeys())) {
      const [had, has] = [cells.find(name), ledger.cellOf(key)].map((one) => one && hexOf(one))
      if (had !== has) return `[${has}] for the cell ${hexOf(key)}, which had [${had}]`
    }
  }
  return isSameExecution(ledger.roots, roots) ? null : 'more than the accounts and cells of clients'
}
