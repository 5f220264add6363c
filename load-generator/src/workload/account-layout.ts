import { accountSlot } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { ownerOfSlot } from '@shardnet/protocol/wire'
import type { NetworkFacts } from '../common/network.ts'
import { draftKind, type AccountSpace, type Draft, type Replay } from './api/profile.ts'
import { locateReplayAccounts } from './profiles/replay.ts'
import { ownsAccount, type Share } from './share.ts'

/**
 * Maps the accounts of the genesis to the shards of a network. An account has a number, its row in
 * the account table, for good; its shard and its index there change with a resharding. Shards may
 * then have unequal numbers of accounts, or none.
 */
export class AccountLayout {
  /**
   * The accounts that a workload draws from: the shards that have accounts, each taken to be as
   * large as the largest.
   */
  readonly space: AccountSpace
  /** The shards that have accounts. */
  readonly populated: readonly number[]
  /** The number of accounts in all shards together. */
  readonly count: number
  readonly #perShard: number
  /** The account numbers of each shard; null where the accounts lie as in the first generation. */
  readonly #groups: readonly (readonly number[])[] | null

  constructor(network: Pick<NetworkFacts, 'shards' | 'accounts'>) {
    const { shards, accounts } = network
    this.count = accounts.shards * accounts.perShard
    this.#perShard = accounts.perShard
    this.#groups = shards === accounts.shards ? null : groupAccountsByShard(network)
    const counts = Array.from({ length: shards }, (_, shard) => this.countIn(shard))
    this.populated = counts.flatMap((count, shard) => (count > 0 ? [shard] : []))
    this.space = { shards: this.populated.length, accountsPerShard: Math.max(2, ...counts) }
  }

  countIn(shard: number): number {
    return this.#groups === null ? this.#perShard : (this.#groups[shard]?.length ?? 0)
  }

  /** The row in the account table of a shard's account with this index. */
  accountOf(shard: number, index: number): number {
    if (this.#groups === null) return shard * this.#perShard + index
    return must(this.#groups[shard]?.[index], 'an account of the shard')
  }

  /**
   * Whether an account, given by shard and index, sends through the given generator. A resharding
   * does not change that.
   */
  isOwned(share: Share, shard: number, index: number): boolean {
    const account = this.accountOf(shard, index)
    return ownsAccount(share, Math.floor(account / this.#perShard), account % this.#perShard)
  }

  /**
   * Maps the randomly drawn payer and payee of a transaction to accounts that exist in this
   * network. An account that is alone in its shard pays itself.
   */
  place(draft: Draft): Draft {
    if (this.#groups === null && this.#perShard > 1) return draft
    const payerShard = must(this.populated[draft.payerShard], 'a shard of the space')
    const payeeShard = must(this.populated[draft.payeeShard], 'a shard of the space')
    const payerIndex = draft.payerIndex % this.countIn(payerShard)
    const drawn = draft.payeeIndex % this.countIn(payeeShard)
    const isSelf =
      draft.kind === draftKind.transfer && payerShard === payeeShard && drawn === payerIndex
    const payeeIndex = isSelf ? (drawn + 1) % this.countIn(payeeShard) : drawn
    return { ...draft, payerShard, payerIndex, payeeShard, payeeIndex }
  }
}

/** The accounts of each shard, ordered by their genesis index so that the popular ones stay so. */
function groupAccountsByShard({
  shards,
  accounts,
}: Pick<NetworkFacts, 'shards' | 'accounts'>): number[][] {
  const groups = Array.from({ length: shards }, (): number[] => [])
  for (let index = 0; index < accounts.perShard; index++) {
    for (let first = 0; first < accounts.shards; first++) {
      const owner = ownerOfSlot(accountSlot(first, accounts.shards, index), shards)
      must(groups[owner], 'a slot has an owner').push(first * accounts.perShard + index)
    }
  }
  return groups
}

/**
 * Returns a replay whose addresses have the same accounts in the layout `after` a resharding as in
 * the `first` one. So its transfers do not depend on when the resharding came.
 */
export function keepReplayAccounts(
  replay: Replay,
  first: AccountLayout,
  after: AccountLayout,
): Replay {
  const now = { shards: new Uint32Array(after.count), indexes: new Uint32Array(after.count) }
  for (const [position, shard] of after.populated.entries()) {
    for (let index = 0; index < after.countIn(shard); index++) {
      now.shards[after.accountOf(shard, index)] = position
      now.indexes[after.accountOf(shard, index)] = index
    }
  }
  const { shards, indexes } = locateReplayAccounts(replay.homes, first.space.shards)
  const accounts = shards.map((position, account) => {
    const shard = first.populated[position] ?? 0
    return first.accountOf(shard, (indexes[account] ?? 0) % first.countIn(shard))
  })
  const pick = (column: Uint32Array) => accounts.map((account) => column[account] ?? 0)
  return { ...replay, places: { shards: pick(now.shards), indexes: pick(now.indexes) } }
}
