import { FairSlots } from '@shardnet/node/rpc'
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { readTransactionTagAsNumber } from '../follow/activity.ts'
import type { Clock } from '../ports.ts'
import { Allowance } from './allowance.ts'
import { type TransactionFields, parseTransactionFields } from './transaction-fields.ts'

const SUBMISSIONS_MAX = 4_096
/** The fraction of the indexer's allowance to which each client IP address is entitled. */
const SENDER_SHARE = 0.1

/** A transaction that a client sent through the RPC node. Its signature is not checked. */
export interface Submission extends TransactionFields {
  readonly networkId: string
  /**
   * The IP address of the client that sent a transaction, and the indexing rate limit that its
   * transactions share.
   */
  readonly owner: string
  readonly allowance: Allowance
  /** The time at which the transaction first arrived, in Unix milliseconds. */
  readonly receivedAtMs: number
  /**
   * The code with which the last validator asked refused a forwarded transaction; null if that one
   * did not.
   */
  refusal: string | null
  /** By their ids, the validators that refused it for a reason that no later state changes. */
  readonly refusers: Map<string, string>
  /** The height of a confirmed block that has the transaction's tag; null while there is none. */
  taggedAtHeight: number | null
  /** Whether the indexer has skipped the batch that contains the transaction. */
  isLeftOut: boolean
}

/**
 * Remembers the most recently forwarded transactions. The page can show one before any block has
 * it, and the indexer prefers them under heavy load. The client that has sent most loses its oldest
 * first.
 */
export class Submissions {
  readonly #clock: Clock
  readonly #byId = new Map<string, Submission>()
  readonly #byTag = new Map<number, Submission>()
  readonly #allowances = new Map<string, Allowance>()
  readonly #slots: FairSlots<Submission> = new FairSlots<Submission>(SUBMISSIONS_MAX, (old) => {
    for (const id of listTransactionSearchIds(old))
      if (this.#byId.get(id) === old) this.#byId.delete(id)
    if (this.#byTag.get(computeTagKey(old)) === old) this.#byTag.delete(computeTagKey(old))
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
    const fields = parseTransactionFields(networkId, bytes)
    if (fields === null) return null
    const known = this.#byId.get(fields.id)
    if (known?.tag === fields.tag) return known
    const allowance = this.#allowances.get(owner) ?? new Allowance(this.#clock, SENDER_SHARE)
    this.#allowances.set(owner, allowance)
    const submission = {
      ...fields,
      networkId,
      owner,
      allowance,
      receivedAtMs: this.#clock.wallMs(),
      refusal: null,
      refusers: new Map<string, string>(),
      taggedAtHeight: null,
      isLeftOut: false,
    }
    for (const id of listTransactionSearchIds(submission))
      if (!this.#byId.has(id)) this.#byId.set(id, submission)
    if (!this.#byTag.has(computeTagKey(fields))) this.#byTag.set(computeTagKey(fields), submission)
    this.#slots.take(submission, owner)
    return submission
  }

  /** The submission with this id, or the first lock of the deal with this id. */
  get(id: string): Submission | undefined {
    return this.#byId.get(id)
  }

  /** Finds the forwarded transactions whose tags are among those listed in a commit event. */
  findMatchingTags(tags: Uint8Array, count: number): Submission[] {
    const found: Submission[] = []
    for (let at = 0; at < count && this.#byTag.size > 0; at++) {
      const submission = this.#byTag.get(readTransactionTagAsNumber(tags, at))
      if (submission !== undefined) found.push(submission)
    }
    return found
  }
}

/**
 * Lists the ids by which a transaction is found: its own, and for a first lock that of its deal.
 */
export function listTransactionSearchIds({ id, deal }: TransactionFields): string[] {
  return deal?.isFirst === true ? [id, deal.id] : [id]
}

function computeTagKey({ tag }: TransactionFields): number {
  return readTransactionTagAsNumber(bytesOfHex(tag), 0)
}
