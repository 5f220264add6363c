import { accountSlot } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { ownerOfSlot } from '@shardnet/protocol/wire'
import type { NetworkFacts } from '../common/network.ts'
import { draftKind, type AccountSpace, type Draft } from './api/profile.ts'
import { owns, type Share } from './share.ts'

/**
 * Which accounts of the genesis lie in which shard of a network. An account has a number, its row
 * in the account table, for good; its shard and its index there change with a resharding. Shards
 * may then have unequal numbers of accounts, or none.
 */
export class AccountLayout {
  /** What a workload draws from: the shards that have accounts, each as large as the largest. */
  readonly space: AccountSpace
  /** The shards that have accounts. */
  readonly populated: readonly number[]
  /** Accounts of all shards together. */
  readonly count: number
  readonly #perShard: number
  /** By shard; null where the accounts lie as in the first generation. */
  readonly #groups: readonly (readonly number[])[] | null

  constructor(network: Pick<NetworkFacts, 'shards' | 'accounts'>) {
    const { shards, accounts } = network
    this.count = accounts.shards * accounts.perShard
    this.#perShard = accounts.perShard
    this.#groups = shards === accounts.shards ? null : groupsOf(network)
    const counts = Array.from({ length: shards }, (_, shard) => this.countIn(shard))
    this.populated = counts.flatMap((count, shard) => (count > 0 ? [shard] : []))
    this.space = { shards: this.populated.length, accountsPerShard: Math.max(2, ...counts) }
  }

  countIn(shard: number): number {
    return this.#groups === null ? this.#perShard : (this.#groups[shard]?.length ?? 0)
  }

  /** The number of a shard's account. */
  accountOf(shard: number, index: number): number {
    if (this.#groups === null) return shard * this.#perShard + index
    return must(this.#groups[shard]?.[index], 'an account of the shard')
  }

  /** Whether a shard's account is one generator's. That does not depend on the layout. */
  isOwned(share: Share, shard: number, index: number): boolean {
    const account = this.accountOf(shard, index)
    return owns(share, Math.floor(account / this.#perShard), account % this.#perShard)
  }

  /**
   * What was drawn from `space`, with accounts that exist. An account that is alone pays itself.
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
function groupsOf({ shards, accounts }: Pick<NetworkFacts, 'shards' | 'accounts'>): number[][] {
  const groups = Array.from({ length: shards }, (): number[] => [])
  for (let index = 0; index < accounts.perShard; index++) {
    for (let first = 0; first < accounts.shards; first++) {
      const owner = ownerOfSlot(accountSlot(first, accounts.shards, index), shards)
      must(groups[owner], 'a slot has an owner').push(first * accounts.perShard + index)
    }
  }
  return groups
}
