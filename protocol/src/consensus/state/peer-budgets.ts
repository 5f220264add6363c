import type { PeerMessage } from '../../wire/peer-message.ts'

/**
 * What the refused messages of all members together may cost in a second, in checks of an ed25519
 * signature: about a quarter of a slow core, of which each member has the same part.
 */
const COST_PER_SECOND = 800
/** Bytes that are read in the time of one such check. */
export const BYTES_PER_COST = 8_192
/** Batches and imports of a block that are read and hashed in the time of one such check. */
const REFERENCES_PER_COST = 128
/** More than the cost of the most expensive message that an honest member may send too late. */
const BUDGET = 200

/**
 * What it takes to read and hash a message before it can be refused, where that is much more than
 * it takes to send it.
 */
export function readingCostOf(message: PeerMessage): number {
  if (message.kind === 'partial') return 1
  if (message.kind === 'blocks') return message.proposals.length
  if (message.kind === 'import') return message.bundle.messages.length / BYTES_PER_COST
  if (message.kind !== 'proposal' && message.kind !== 'acks') return 0
  const { batches, imports } = message.kind === 'acks' ? message : message.proposal.body
  return (batches.length + imports.length) / REFERENCES_PER_COST
}

/**
 * A leaky bucket for each member, which its refused and useless messages fill. A member over its
 * budget is ignored until enough time has passed. The unit is the CPU time of one ed25519 check.
 */
export class PeerBudgets {
  readonly #spent = new Map<number, { cost: number; atMs: number }>()
  readonly #refillPerMs: number

  constructor(members: number) {
    this.#refillPerMs = COST_PER_SECOND / members / 1000
  }

  isOver(member: number, nowMs: number): boolean {
    return this.#spentAt(member, nowMs) > BUDGET
  }

  add(member: number, cost: number, nowMs: number): void {
    if (cost > 0)
      this.#spent.set(member, { cost: this.#spentAt(member, nowMs) + cost, atMs: nowMs })
  }

  #spentAt(member: number, nowMs: number): number {
    const spent = this.#spent.get(member)
    return spent === undefined
      ? 0
      : Math.max(0, spent.cost - (nowMs - spent.atMs) * this.#refillPerMs)
  }
}
