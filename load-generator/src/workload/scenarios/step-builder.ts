import { Random } from '@shardnet/protocol/primitives'
import {
  draftKind,
  type AccountSpace,
  type Draft,
  type SourceContext,
} from '../profiles/profile.ts'
import type { Step, Steps } from './scenario.ts'

/** An account of the genesis. */
export interface Party {
  readonly shard: number
  readonly index: number
}

/** A cell by its number among those of a shard. */
export interface Cell {
  readonly shard: number
  readonly cell: number
}

/** Cells of each shard that sales take in turn; more sales than that are not open at once. */
const CELLS_PER_SHARD = 4_096
/** Draws of a free place before an arrival gives up. */
const DRAWS_MAX = 8
const BLANK = { amount: 0, cell: 0, value: 0, expected: 0, payloadBytes: 0 }

/**
 * Builds the steps of a scenario from seeded randomness, and reserves places for running scripts.
 */
export class StepBuilder {
  readonly space: AccountSpace
  readonly random: Random
  readonly #taken = new Set<number>()

  constructor(name: string, { seed, space }: SourceContext) {
    this.space = space
    this.random = new Random(seed, name)
  }

  /** Any account of a shard; of any shard, if none is named. */
  party(shard = this.random.below(this.space.shards)): Party {
    return { shard, index: this.random.below(this.space.accountsPerShard) }
  }

  /** A number below `count` that no running script has; null when none is found. */
  freePlace(count: number): number | null {
    for (let draw = 0; draw < DRAWS_MAX; draw++) {
      const place = this.random.below(count)
      if (!this.#taken.has(place)) return place
    }
    return null
  }

  /** A free place that is a cell in any shard. */
  freeCell(): (Cell & { readonly place: number }) | null {
    const { shards } = this.space
    const place = this.freePlace(shards * CELLS_PER_SHARD)
    return place === null
      ? null
      : { place, shard: place % shards, cell: Math.floor(place / shards) }
  }

  /** The same steps, with the place taken until they end or are given up. */
  *holding(place: number, steps: Steps): Steps {
    this.#taken.add(place)
    try {
      yield* steps
    } finally {
      this.#taken.delete(place)
    }
  }

  put(role: string, cell: Cell, value: number, payloadBytes = 0): Step {
    return this.#onCell(role, cell, { kind: draftKind.put, value, payloadBytes })
  }

  compareAndSet(role: string, cell: Cell, expected: number, value: number): Step {
    return this.#onCell(role, cell, { kind: draftKind.compareAndSet, expected, value })
  }

  get(role: string, cell: Cell): Step {
    return this.#onCell(role, cell, { kind: draftKind.get })
  }

  /** A read of any shard's first cell, for an arrival that has nothing else to send. */
  idle(): Draft {
    return this.get('look', { shard: this.random.below(this.space.shards), cell: 0 }).draft
  }

  /** A transfer of 1 that carries data. */
  message(role: string, from: Party, to: Party, payloadBytes: number): Step {
    return this.#step(role, from, to, { kind: draftKind.transfer, amount: 1, payloadBytes })
  }

  /** The buyer pays the price. The seller consents with a lock of 1, which goes to the buyer. */
  deal(role: string, buyer: Party, seller: Party, price: number): Step {
    return this.#step(role, buyer, seller, { kind: draftKind.deal, amount: price, value: 1 })
  }

  /** Cells have no owners: any account of their shard sends the transaction. */
  #onCell(role: string, { shard, cell }: Cell, fields: Fields): Step {
    const payer = this.party(shard)
    return this.#step(role, payer, payer, { ...fields, cell })
  }

  #step(role: string, payer: Party, payee: Party, fields: Fields): Step {
    const draft = {
      ...BLANK,
      payerShard: payer.shard,
      payerIndex: payer.index,
      payeeShard: payee.shard,
      payeeIndex: payee.index,
      salt: this.random.uint32(),
      ...fields,
    }
    return { role, draft }
  }
}

type Fields = Pick<Draft, 'kind'> & Partial<typeof BLANK>
