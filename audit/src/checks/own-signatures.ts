/**
 * Checks that a log has everything that its validator signed. A validator logs each signed message
 * before sending it, or it might sign something different after a restart. So its own log must have
 * its votes that are in verified certificates, its blocks that a quorum prepared, and its batches.
 * This is demanded only in epochs for which the log has an activation record, since a validator may
 * have lost its disk in another. The copy of a running validator's log may lack the newest
 * signatures.
 */
import { must } from '@shardnet/protocol/primitives'
import type { FindingSink } from '../findings/finding-log.ts'
import type { PartFacts } from '../read/log-part.ts'
import type { EpochRecords } from '../read/epoch-records.ts'

/** The view and the batch number up to which a log has everything that its validator signed. */
export interface SigningFloor {
  readonly view: number
  readonly batch: number
}

/** Reports votes, proposals and batches that a validator signed but that its own log lacks. */
export function checkSignaturesLogged(
  records: EpochRecords,
  facts: readonly (PartFacts & { readonly floor: SigningFloor })[],
  findings: FindingSink,
): void {
  const whole = new Map(facts.filter((one) => one.isWhole).map((one) => [one.validator, one]))
  const report = (validator: number, what: string, place: { view: number } | { batch: number }) => {
    const done = must(whole.get(validator), 'only a whole log lacks a signature').floor
    if ('view' in place ? place.view > done.view : place.batch > done.batch) return
    const message = `${what} has the validator's signature, but is not in its log`
    findings.add({ code: 'signatureUnwritten', shard: records.rules.shard, validator, message })
  }
  for (const { kind, view, value, signers } of records.votes.signed()) {
    for (const signer of signers) {
      const voted = whole.get(signer)?.voted
      if (voted !== undefined && voted.get(`${kind} ${view}`) !== value)
        report(signer, `${kind} in view ${view} on ${value}`, { view })
    }
    const proposer = kind === 'prepare' ? records.blocks.get(value)?.header.proposer : undefined
    if (proposer !== undefined && whole.get(proposer)?.blocks.has(value) === false)
      report(proposer, `the proposal of view ${view}`, { view })
  }
  for (const { digest, header, isSigned } of records.batches.values()) {
    if (isSigned && whole.get(header.author)?.batches.has(digest) === false)
      report(header.author, `batch ${header.sequence}`, { batch: header.sequence })
  }
}

/**
 * Finds the floor of a log. That of a growing log follows from what its validator signs no more: it
 * never votes at or below a view that it knows as committed, and it numbers its batches in order.
 * @param isGrowing whether the validator kept writing after its log was copied.
 */
export function findSigningFloor(
  { validator, history, batches }: PartFacts,
  records: EpochRecords,
  isGrowing: boolean,
): SigningFloor {
  if (!isGrowing) return { view: Number.MAX_SAFE_INTEGER, batch: Number.MAX_SAFE_INTEGER }
  let view = 0
  let batch = 0
  for (const one of history)
    if (one.record === 'certificate' && one.kind === 'commit') view = Math.max(view, one.view)
  for (const digest of batches) {
    const header = records.batches.get(digest)?.header
    if (header?.author === validator) batch = Math.max(batch, header.sequence)
  }
  return { view, batch }
}
