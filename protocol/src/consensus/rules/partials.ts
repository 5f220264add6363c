/**
 * The tree of votes, at its root: a collector adds the heads' partial aggregates and single votes
 * up to a certificate, like the leader in ByzCoinX of OmniLedger (Kokoris-Kogias et al., S&P 2018).
 * Unlike CoSi, BLS needs no second round and no restart when a member is missing. See
 * docs/explanation/large-committees.md.
 */
import { type Certificate, signersOf } from '../../wire/certificate.ts'
import type { Replica } from '../replica.ts'
import { NOTHING_NEW, type NothingNew, type PartialViolation } from '../violation.ts'
import { headOf } from '../vote-tree.ts'
import { adoptCertificate, badSignersOf, refuseVote, type Summand, sumOf } from './certificate.ts'
import { isCertificateValid, isSumValid } from './check-signature.ts'

type Statement = Pick<Certificate, 'kind' | 'view' | 'value'>

/**
 * A head's sum of its group, at a collector. Each head has one place in a round and speaks for its
 * own group only, so the partials that are kept never overlap. Returns why it is refused,
 * NOTHING_NEW, or null.
 */
export function onPartial(
  replica: Replica,
  from: number,
  partial: Certificate,
): PartialViolation | NothingNew | null {
  const { self, size, hasTree } = replica.parameters
  const { kind, view } = partial
  if (!hasTree || kind === 'skip' || headOf(self, view, size) !== null) return 'notAsked'
  if (view > replica.view + 4 * size) return 'viewTooHigh'
  if (partial.signers.length !== Math.ceil(size / 8)) return 'notOfGroup'
  const signers = signersOf(partial.signers)
  const isOfGroup = (signer: number) => signer < size && headOf(signer, view, size) === from
  if (!signers.includes(from) || !signers.every(isOfGroup)) return 'notOfGroup'
  if (view <= replica.committedView || replica.certificates.of(kind).has(view)) return null
  const known = replica.partials.of(partial).get(from)
  if (known !== undefined && signersOf(known.signers).length >= signers.length) return NOTHING_NEW
  if (replica.votes.suspects.has(from) && !isSumValid(replica, partial)) return 'badSignature'
  replica.partials.set(from, partial)
  tryCertifyPartials(replica, partial)
  return null
}

/**
 * Adds up partials and the single votes that are in none of them as soon as they make a quorum,
 * and verifies once. On failure the bad ones go, and their senders become suspects.
 */
export function tryCertifyPartials(replica: Replica, statement: Statement): void {
  const { kind, view, value } = statement
  if (view <= replica.committedView || replica.certificates.of(kind).has(view)) return
  const partials = [...replica.partials.of(statement)].filter(([, sum]) => sum.value === value)
  if (partials.length === 0) return
  const summed = new Set(partials.flatMap(([, partial]) => signersOf(partial.signers)))
  const votes = [...replica.votes.of(view, kind)].filter(([, vote]) => vote.value === value)
  // mutant: overlapping-partials-1
  const singles = votes.filter(([signer]) => !summed.has(signer))
  if (summed.size + singles.length < replica.parameters.quorum) return
  const summands = [...partials, ...singles]
  const certificate = sumOf(replica, summands)
  // mutant: overlapping-partials-2
  if (certificate !== null && isCertificateValid(replica, certificate))
    return adoptCertificate(replica, certificate)
  if (refuseBad(replica, statement, summands)) tryCertifyPartials(replica, statement)
}

/** Drops invalid votes and partials, and charges the search to their senders. False if none. */
function refuseBad(replica: Replica, statement: Statement, summands: readonly Summand[]): boolean {
  const bad = [...badSignersOf(replica, summands)]
  replica.budgets.chargeChecks(bad, 'partial', replica.nowMs)
  for (const sender of bad) {
    // A head is in its own partial, so no sender has two summands.
    const message = replica.partials.refuse(sender, statement) ? 'partial' : 'vote'
    refuseVote(replica, sender, statement, message)
  }
  return bad.length > 0
}
