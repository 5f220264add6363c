import { seatName, type ValidatorId } from '@shardnet/protocol/wire'

/** Which validators are in this one's committee: at first those of its shard in the genesis. */
export class OwnCommittee {
  readonly #firstShard: number
  #names: ReadonlySet<string> | null = null

  constructor(self: ValidatorId) {
    this.#firstShard = self.shard
  }

  has(id: ValidatorId): boolean {
    return this.#names?.has(seatName(id)) ?? id.shard === this.#firstShard
  }

  replace(ids: readonly ValidatorId[]): void {
    this.#names = new Set(ids.map(seatName))
  }
}
