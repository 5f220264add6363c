import {
  type CommitEvent,
  type Decision,
  type DecisionName,
  decisionNameOf,
} from '@shardnet/protocol/wire'

/** Two generations of so many decisions are kept, in about 5 MB. */
const GENERATION_DECISIONS = 32_768
/** An entry is one number, height x CODES + code: no object for each deal. */
const CODES = 4

/** How a deal ended, and at which height of the deciding shard. */
export interface KnownDecision {
  readonly decision: DecisionName
  readonly height: number
}

/**
 * The latest decisions of this shard, by the whole id of their deal: a payer who writes the terms
 * could find two deals that share a part of it.
 */
export class DecisionBook {
  readonly #generationSize: number
  #newer = new Map<string, number>()
  #older = new Map<string, number>()

  constructor(generationSize = GENERATION_DECISIONS) {
    this.#generationSize = generationSize
  }

  add({ height, decisions }: Pick<CommitEvent, 'height' | 'decisions'>): void {
    for (const { deal, code } of decisions) {
      if (this.#newer.size === this.#generationSize)
        [this.#older, this.#newer] = [this.#newer, new Map()]
      this.#newer.set(keyOf(deal), height * CODES + code)
    }
  }

  /** Null when the deal is open, unknown or forgotten. */
  find(deal: Uint8Array): KnownDecision | null {
    const key = keyOf(deal)
    const entry = this.#newer.get(key) ?? this.#older.get(key)
    if (entry === undefined) return null
    // Codes come from our own ledger.
    const decision = decisionNameOf((entry % CODES) as Decision['code'])
    return { decision, height: Math.floor(entry / CODES) }
  }
}

function keyOf(deal: Uint8Array): string {
  return Buffer.from(deal).toString('latin1')
}
