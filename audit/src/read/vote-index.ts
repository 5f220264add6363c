import blst, { type PublicKey, type SignatureSet } from '@chainsafe/blst'
import { must, hexOf, type Hash } from '@shardnet/protocol/primitives'
import {
  decodeSignerBitmap,
  votePreimage,
  type Certificate,
  type ValidatorId,
  type VoteKind,
  type Vote,
} from '@shardnet/protocol/wire'
import type { FindingSink } from '../findings/finding-log.ts'
import type { ShardRules } from '../formats/network.ts'
import {
  areVoteListsSigned,
  hasValidVoteSignature,
  type Signed,
} from '../formats/vote-signatures.ts'

/**
 * The validator in whose log a signature was first found. For an import, it sits in another shard.
 */
interface Holder {
  readonly shard: number
  readonly validator: number
  /**
   * The id of the validator whose log holds a signature, needed if its seat is of another
   * configuration than the signers'.
   */
  readonly id?: ValidatorId
}

/** A signature, single or aggregate, on one message; each distinct one is checked once. */
interface SignatureEntry extends Signed {
  readonly role: 'certificate' | 'vote'
  readonly holder: Holder
}

/** A message that votes sign (kind, view and block hash), with all signatures found on it. */
interface Message {
  readonly kind: VoteKind
  readonly view: number
  readonly value: Hash
  readonly entries: Map<string, SignatureEntry>
  isCertified: boolean
}

/** The number of messages whose BLS signatures are checked at once, by one multi-pairing. */
const MESSAGES_PER_CHECK = 64

/**
 * All certificates and votes of one committee that the folders hold. `settle` verifies their
 * signatures in bulk; nothing counts as certified before that.
 */
export class VoteIndex {
  readonly #rules: ShardRules
  readonly #findings: FindingSink
  readonly #messages = new Map<string, Message>()
  readonly #keyOfSigners = new Map<string, PublicKey>()
  readonly #values = new Map<string, Set<Hash>>()

  constructor(rules: ShardRules, findings: FindingSink) {
    this.#rules = rules
    this.#findings = findings
  }

  /**
   * Adds a certificate for later verification. Returns false if it is malformed or has too few
   * signers.
   */
  addCertificate(
    certificate: Certificate,
    validator: number,
    elsewhere: Partial<Holder> = {},
  ): boolean {
    const holder = { shard: this.#rules.shard, validator, ...elsewhere }
    const { signers: bitmap, signature } = certificate
    const signers = decodeSignerBitmap(bitmap)
    const message = this.#findOrAddMessage(certificate)
    const key = `c${hexOf(bitmap)}${hexOf(signature)}`
    if (message.entries.has(key)) return true
    const problem = this.#signersProblem(bitmap, signers)
    if (problem !== null) {
      this.#report(problem.code, holder, `${describe(message)}: ${problem.message}`)
      return false
    }
    message.entries.set(key, { role: 'certificate', holder, signers, signature })
    this.#findings.checked.certificates += 1
    return true
  }

  /** Adds a vote from the voter's own log for later verification. */
  addVote(vote: Vote, validator: number): void {
    const message = this.#findOrAddMessage(vote)
    const entry: SignatureEntry = {
      role: 'vote',
      holder: { shard: this.#rules.shard, validator },
      signers: [validator],
      signature: vote.signature,
    }
    message.entries.set(`v${validator}${hexOf(vote.signature)}`, entry)
    this.#findings.checked.votes += 1
  }

  /**
   * Verifies the signatures of all collected votes and certificates. Reports the forged ones, and
   * the pairs of certificates that exclude each other.
   */
  async settle(): Promise<void> {
    const messages = [...this.#messages.values()].filter((message) => message.entries.size > 0)
    if (this.#rules.certificates === 'bls') await this.#checkAggregates(messages)
    else this.#checkLists(messages)
    for (const message of messages) this.#settleMessage(message)
    this.#checkExclusion()
  }

  /**
   * Whether a block hash has a verified certificate in a given view, of any of the given vote
   * kinds.
   */
  isCertified(kinds: readonly VoteKind[], view: number, value: Hash): boolean {
    return kinds.some(
      (kind) => this.#messages.get(messageKey(kind, view, value))?.isCertified === true,
    )
  }

  /** Lists the signers of all verified certificates on one message; none if it is not certified. */
  listSigners(kind: VoteKind, view: number, value: Hash): number[] {
    const message = this.#messages.get(messageKey(kind, view, value))
    return message?.isCertified === true ? [...collectSigners(message)] : []
  }

  /**
   * Lists the block hashes that have a verified certificate of a given vote kind in a given view.
   */
  listCertifiedValues(kind: VoteKind, view: number): readonly Hash[] {
    return [...(this.#values.get(`${kind} ${view}`) ?? [])]
  }

  /**
   * Yields the vote kind, view and block hash of each verified certificate once, with the signers
   * of all such certificates.
   */
  *signed(): Generator<{
    readonly kind: VoteKind
    readonly view: number
    readonly value: Hash
    readonly signers: ReadonlySet<number>
  }> {
    for (const message of this.#messages.values()) {
      const { kind, view, value } = message
      const signers = collectSigners(message)
      if (signers.size > 0) yield { kind, view, value, signers }
    }
  }

  /**
   * Lists the view and block hash of every verified certificate of a vote kind, ascending by view.
   */
  certified(kind: VoteKind): { readonly view: number; readonly value: Hash }[] {
    return [...this.#messages.values()]
      .filter((message) => message.kind === kind && message.isCertified)
      .map(({ view, value }) => ({ view, value }))
      .toSorted((a, b) => a.view - b.view || (a.value < b.value ? -1 : 1))
  }

  #findOrAddMessage(named: {
    readonly kind: VoteKind
    readonly view: number
    readonly value: Hash
  }): Message {
    const { kind, view, value } = named
    const key = messageKey(kind, view, value)
    const known = this.#messages.get(key)
    if (known !== undefined) return known
    const message: Message = { kind, view, value, entries: new Map(), isCertified: false }
    this.#messages.set(key, message)
    return message
  }

  #signersProblem(
    bitmap: Uint8Array,
    signers: readonly number[],
  ): { code: 'certificateMalformed' | 'certificateBelowQuorum'; message: string } | null {
    const { size, quorum } = this.#rules
    if (bitmap.length !== Math.ceil(size / 8) || signers.some((signer) => signer >= size)) {
      return {
        code: 'certificateMalformed',
        message: `signer bitmap ${hexOf(bitmap)} does not fit ${size} validators`,
      }
    }
    if (signers.length < quorum) {
      return {
        code: 'certificateBelowQuorum',
        message: `the certificate has ${signers.length} signers, but a quorum is ${quorum}`,
      }
    }
    return null
  }

  async #checkAggregates(messages: readonly Message[]): Promise<void> {
    // The next combinations are made on other threads while this one pairs.
    let combining = this.#combine(messages.slice(0, MESSAGES_PER_CHECK))
    for (let at = 0; at < messages.length; at += MESSAGES_PER_CHECK) {
      const next = at + MESSAGES_PER_CHECK
      const sets = await combining
      combining = this.#combine(messages.slice(next, next + MESSAGES_PER_CHECK))
      if (verifyCombined(sets)) continue
      for (const message of messages.slice(at, next))
        if (!verifyCombined(await this.#combine([message]))) this.#dropForged(message)
    }
  }

  #checkLists(messages: readonly Message[]): void {
    for (const one of messages) {
      const isSigned = areVoteListsSigned(this.#rules, this.#preimageOf(one), one.entries.values())
      if (!isSigned) this.#dropForged(one)
    }
  }

  /**
   * Verifies the signatures on one vote message one by one, and reports and removes the forged
   * ones. It runs only after a bulk check has failed.
   */
  #dropForged(message: Message): void {
    for (const [key, entry] of message.entries) {
      if (hasValidVoteSignature(this.#rules, this.#preimageOf(message), entry)) continue
      message.entries.delete(key)
      const code = entry.role === 'vote' ? 'voteForged' : 'certificateForged'
      const text = `${describe(message)}: the signature of ${entry.signers.join(', ')} is invalid`
      this.#report(code, entry.holder, text)
    }
  }

  /**
   * Aggregates the BLS signatures on each vote message with random factors, for batch verification;
   * null if a signature is not a point of the group.
   */
  async #combine(messages: readonly Message[]): Promise<SignatureSet[] | null> {
    try {
      return await Promise.all(
        messages.map(async (message) => {
          const entries = Array.from(message.entries.values(), ({ signers, signature }) => {
            return { pk: this.#aggregateKeys(signers), sig: signature }
          })
          const sum = await blst.asyncAggregateWithRandomness(entries)
          return { msg: this.#preimageOf(message), ...sum }
        }),
      )
    } catch {
      // The individual checks find the invalid signature.
      return null
    }
  }

  #aggregateKeys(signers: readonly number[]): PublicKey {
    const key = signers.join(' ')
    const known = this.#keyOfSigners.get(key)
    if (known !== undefined) return known
    const sum = blst.aggregatePublicKeys(
      signers.map((signer) => must(this.#rules.blsKeys[signer], 'a signer has a key')),
    )
    this.#keyOfSigners.set(key, sum)
    return sum
  }

  #preimageOf(message: Message): Uint8Array {
    return votePreimage(this.#rules.context, message.kind, message.view, message.value)
  }

  #settleMessage(message: Message): void {
    message.isCertified = message.entries.values().some(({ role }) => role === 'certificate')
    if (!message.isCertified) return
    const key = `${message.kind} ${message.view}`
    const values = this.#values.get(key) ?? new Set<Hash>()
    values.add(message.value)
    this.#values.set(key, values)
  }

  /**
   * Reports two prepared blocks in one view, or both a commit and a skip certificate. Either needs
   * more than f double voters.
   */
  #checkExclusion(): void {
    const views = new Set([...this.#messages.values()].map((message) => message.view))
    for (const view of views) {
      const prepared = new Set([
        ...this.listCertifiedValues('prepare', view),
        ...this.listCertifiedValues('commit', view),
      ])
      if (prepared.size > 1)
        this.#report(
          'twoPrepared',
          undefined,
          `view ${view}: ${[...prepared].toSorted().join(', ')}`,
        )
      if (
        this.listCertifiedValues('commit', view).length > 0 &&
        this.listCertifiedValues('skip', view).length > 0
      ) {
        this.#report('commitAndSkip', undefined, `view ${view} has a commit and a skip certificate`)
      }
    }
  }

  #report(
    code:
      | 'certificateMalformed'
      | 'certificateBelowQuorum'
      | 'certificateForged'
      | 'voteForged'
      | 'twoPrepared'
      | 'commitAndSkip',
    holder: Holder | undefined,
    message: string,
  ): void {
    const { shard } = this.#rules
    const of = holder === undefined || holder.shard === shard ? '' : `of shard ${shard}, `
    this.#findings.add({ code, shard, ...holder, message: `${of}${message}` })
  }
}

/** Verifies the aggregated BLS signatures of many vote messages by one multi-pairing. */
function verifyCombined(sets: SignatureSet[] | null): boolean {
  return sets !== null && (sets.length === 0 || blst.verifyMultipleAggregateSignatures(sets))
}

function collectSigners({ entries }: Message): Set<number> {
  const certificates = entries.values().filter(({ role }) => role === 'certificate')
  return new Set(certificates.flatMap(({ signers }) => signers))
}

function messageKey(kind: VoteKind, view: number, value: Hash): string {
  return `${kind} ${view} ${value}`
}

function describe(message: Message): string {
  return `${message.kind} in view ${message.view} on ${message.value.slice(0, 16)}`
}
