import { FairSlots } from '@shardnet/node/rpc'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { tagKeyAt } from '../follow/activity.ts'
import type { Clock } from '../ports.ts'
import { Allowance } from './allowance.ts'
import { type TransactionFields, transactionFieldsOf } from './transaction-fields.ts'

const SUBMISSIONS_MAX = 4_096
/** The fraction of the indexer's allowance to which each client IP address is entitled. */
const SENDER_SHARE = 0.1

/** A transaction that a client sent through the RPC node. Its signature is not checked. */
export interface Submission extends TransactionFields {
  readonly networkId: string
  /** The client's IP address, and the indexing allowance that its transactions share. */
  readonly owner: string
  readonly allowance: Allowance
  /** When it first arrived, in Unix milliseconds. */
  readonly receivedAtMs: number
  /** The code with which the last validator refused it; null if that one did not. */
  refusal: string | null
  /** The height of a confirmed block that has its tag; null while there is none. */
  taggedAtHeight: number | null
  /** Whether the indexer has skipped the batch that contains the transaction. */
  isLeftOut: boolean
}

/**
 * The transactions that were last forwarded. The page can show one before any block has it, and the
 * indexer prefers them under heavy load. The client that has sent most loses its oldest first.
 */
export class Submissions {
  readonly #clock: Clock
  readonly #byId = new Map<string, Submission>()
  readonly #byTag = new Map<number, Submission>()
  readonly #allowances = new Map<string, Allowance>()
  readonly #slots: FairSlots<Submission> = new FairSlots<Submission>(SUBMISSIONS_MAX, (old) => {
    for (const id of idsOf(old)) if (this.#byId.get(id) === old) this.#byId.delete(id)
    if (this.#byTag.get(tagKeyOf(old)) === old) this.#byTag.delete(tagKeyOf(old))
    if (this.#slots.countOf(old.owner) === 0) this.#allowances.delete(old.owner)
  })

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Remembers a transaction, unless it is malformed.
   * @param owner the client's address.
   */
  add(networkId: string, bytes: Uint8Array, owner: string): Submission | null {
    const fields = transactionFieldsOf(networkId, bytes)
    if (fields === null) return null
    const known = this.#byId.get(fields.id)
    if (known?.tag === fields.tag) return known
    const allowance = this.#allowances.get(owner) ?? new Allowance(this.#clock, SENDER_SHARE)
    this.#allowances.set(owner, allowance)
    const submission = {
      ...{ ...fields, networkId, owner, allowance, receivedAtMs: this.#clock.wallMs() },
      ...{ refusal: null, taggedAtHeight: null, isLeftOut: false },
    }
    for (const id of idsOf(submission)) if (!this.#byId.has(id)) this.#byId.set(id, submission)
    if (!this.#byTag.has(tagKeyOf(fields))) this.#byTag.set(tagKeyOf(fields), submission)
    this.#slots.take(submission, owner)
    return submission
  }

  /** The submission with this id, or the first lock of the deal with this id. */
  get(id: string): Submission | undefined {
    return this.#byId.get(id)
  }

  /** The submissions that have one of these tags of a commit event. */
  among(tags: Uint8Array, count: number): Submission[] {
    const found: Submission[] = []
    for (let at = 0; at < count && this.#byTag.size > 0; at++) {
      const submission = this.#byTag.get(tagKeyAt(tags, at))
      if (submission !== undefined) found.push(submission)
    }
    return found
  }
}

/** The ids by which a transaction is found: its own, and for a first lock that of its deal. */
export function idsOf({ id, deal }: TransactionFields): string[] {
  return deal?.isFirst === true ? [id, deal.id] : [id]
}

function tagKeyOf({ tag }: TransactionFields): number {
  return tagKeyAt(bytesOfHex(tag), 0)
}
