import { AccountLayout } from '../src/workload/account-layout.ts'
import type { AccountSpace } from '../src/workload/api/profile.ts'

/** The layout of a first generation. */
export function layoutOf({ shards, accountsPerShard }: AccountSpace): AccountLayout {
  return new AccountLayout({ shards, accounts: { shards, perShard: accountsPerShard } })
}
