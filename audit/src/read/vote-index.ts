import blst, { type PublicKey, type SignatureSet } from '@chainsafe/blst'
import { must, hexOf, type Hash } from '@shardnet/protocol/primitives'
import {
  signersOf,
  votePreimage,
  type Certificate,
  type ValidatorId,
  type VoteKind,
  type Vote,
} from '@shardnet/protocol/wire'
import type { FindingSink } from '../findings/finding-log.ts'
import type { ShardRules } from '../formats/network.ts'
import { areListsSigned, isSigned, type Signed } from '../formats/vote-signatures.ts'

/** Whose log showed a signature first: with an import, that of another shard's validator. */
interface Holder {
  readonly shard: number
  readonly validator: number
  /** Where the seat is of another configuration than the signers'. */
  readonly id?: ValidatorId
}

/** A signature, single or aggregate, on one message; each distinct one is checked once. */
interface SignatureEntry extends Signed {
  readonly role: 'certificate' | 'vote'
  readonly holder: Holder
}

/** All that was signed on one (kind, view, value). */
interface Message {
  readonly kind: VoteKind
  readonly view: number
  readonly value: Hash
  readonly entries: Map<string, SignatureEntry>
  isCertified: boolean
}

/** Messages whose signatures are checked at once, with BLS by one multi-pairing. */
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

  /** Takes a certificate; false when its form or its number of signers rules it out already. */
  addCertificate(
    certificate: Certificate,
    validator: number,
    elsewhere: Partial<Holder> = {},
  ): boolean {
    const holder = { shard: this.#rules.shard, validator, ...elsewhere }
    const { signers: bitmap, signature } = certificate
    const signers = signersOf(bitmap)
    const message = this.#messageOf(certificate)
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

  /** Takes a vote from the log of its own author. */
  addVote(vote: Vote, validator: number): void {
    const message = this.#messageOf(vote)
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
   * Checks all signatures; reports the forged ones and the pairs of certificates that exclude each
   * other.
   */
  async settle(): Promise<void> {
    const messages = [...this.#messages.values()].filter((message) => message.entries.size > 0)
    await (this.#rules.certificates === 'bls'
      ? this.#checkSums(messages)
      : this.#checkLists(messages))
    for (const message of messages) this.#settleMessage(message)
    this.#checkExclusion()
  }

  /** True when a verified certificate of one of the kinds names the value in the view. */
  isCertified(kinds: readonly VoteKind[], view: number, value: Hash): boolean {
    return kinds.some(
      (kind) => this.#messages.get(messageKey(kind, view, value))?.isCertified === true,
    )
  }

  /** Values with a verified certificate of a kind in a view. */
  certifiedIn(kind: VoteKind, view: number): readonly Hash[] {
    return [...(this.#values.get(`${kind} ${view}`) ?? [])]
  }

  /** Everybody whose signature is in a verified certificate, with what was signed. */
  *signed(): Generator<{
    readonly kind: VoteKind
    readonly view: number
    readonly value: Hash
    readonly signers: ReadonlySet<number>
  }> {
    for (const { kind, view, value, entries } of this.#messages.values()) {
      const certificates = [...entries.values()].filter(({ role }) => role === 'certificate')
      if (certificates.length === 0) continue
      yield { kind, view, value, signers: new Set(certificates.flatMap(({ signers }) => signers)) }
    }
  }

  /** Every verified (view, value) of a kind, ascending by view. */
  certified(kind: VoteKind): { readonly view: number; readonly value: Hash }[] {
    return [...this.#messages.values()]
      .filter((message) => message.kind === kind && message.isCertified)
      .map(({ view, value }) => ({ view, value }))
      .toSorted((a, b) => a.view - b.view || (a.value < b.value ? -1 : 1))
  }

  #messageOf(named: {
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

  async #checkSums(messages: readonly Message[]): Promise<void> {
    // The next combinations are made on other threads while this one pairs.
    let combining = this.#combine(messages.slice(0, MESSAGES_PER_CHECK))
    for (let at = 0; at < messages.length; at += MESSAGES_PER_CHECK) {
      const next = at + MESSAGES_PER_CHECK
      const sets = await combining
      combining = this.#combine(messages.slice(next, next + MESSAGES_PER_CHECK))
      if (holdTogether(sets)) continue
      for (const message of messages.slice(at, next))
        if (!holdTogether(await this.#combine([message]))) this.#dropForged(message)
    }
  }

  async #checkLists(messages: readonly Message[]): Promise<void> {
    for (let at = 0; at < messages.length; at += MESSAGES_PER_CHECK) {
      const some = messages.slice(at, at + MESSAGES_PER_CHECK)
      const verdicts = await Promise.all(
        some.map((one) => areListsSigned(this.#rules, this.#preimageOf(one), one.entries.values())),
      )
      for (const [i, message] of some.entries()) if (!verdicts[i]) this.#dropForged(message)
    }
  }

  /** Verifies signatures one by one. It runs only after a check of all has failed. */
  #dropForged(message: Message): void {
    for (const [key, entry] of message.entries) {
      if (isSigned(this.#rules, this.#preimageOf(message), entry)) continue
      message.entries.delete(key)
      const code = entry.role === 'vote' ? 'voteForged' : 'certificateForged'
      const text = `${describe(message)}: the signature of ${entry.signers.join(', ')} is invalid`
      this.#report(code, entry.holder, text)
    }
  }

  /**
   * One random combination of each message's signatures; null when some signature is no point of
   * the group.
   */
  async #combine(messages: readonly Message[]): Promise<SignatureSet[] | null> {
    try {
      return await Promise.all(
        messages.map(async (message) => {
          const entries = Array.from(message.entries.values(), ({ signers, signature }) => {
            return { pk: this.#keyOf(signers), sig: signature }
          })
          const sum = await blst.asyncAggregateWithRandomness(entries)
          return { msg: this.#preimageOf(message), ...sum }
        }),
      )
    } catch {
      // The single checks say whose signature it is.
      return null
    }
  }

  #keyOf(signers: readonly number[]): PublicKey {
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
   * Two prepare certificates in a view, or a commit and a skip certificate, need more than f double
   * voters.
   */
  #checkExclusion(): void {
    const views = new Set([...this.#messages.values()].map((message) => message.view))
    for (const view of views) {
      const prepared = new Set([
        ...this.certifiedIn('prepare', view),
        ...this.certifiedIn('commit', view),
      ])
      if (prepared.size > 1)
        this.#report(
          'twoPrepared',
          undefined,
          `view ${view}: ${[...prepared].toSorted().join(', ')}`,
        )
      if (
        this.certifiedIn('commit', view).length > 0 &&
        this.certifiedIn('skip', view).length > 0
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

/** One multi-pairing over the combinations of many messages. */
function holdTogether(sets: SignatureSet[] | null): boolean {
  return sets !== null && (sets.length === 0 || blst.verifyMultipleAggregateSignatures(sets))
}

function messageKey(kind: VoteKind, view: number, value: Hash): string {
  return `${kind} ${view} ${value}`
}

function describe(message: Message): string {
  return `${message.kind} in view ${message.view} on ${message.value.slice(0, 16)}`
}
