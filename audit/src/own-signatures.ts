import type { FindingLog } from './finding-log.ts'
import type { PartFacts } from './log-part.ts'
import type { EpochRecords } from './epoch-records.ts'

/**
 * A validator writes down what it signs before it sends it. So whoever signed a vote that is in a
 * verified certificate, a block that a quorum prepared, or a batch, has it in its own log, in every
 * part that is whole. What is missing there was signed behind the log's back or is lost, and
 * after the next start it might be signed differently. A validator that lost its disk has no
 * activation record in any epoch in which it signed before.
 */
export function checkWritten(
  records: EpochRecords,
  facts: readonly PartFacts[],
  findings: FindingLog,
): void {
  const whole = new Map(facts.filter((one) => one.isWhole).map((one) => [one.validator, one]))
  const report = (validator: number, what: string) => {
    const message = `${what} has its signature, and is not in its log`
    findings.add({ code: 'signatureUnwritten', shard: records.rules.shard, validator, message })
  }
  for (const { kind, view, value, signers } of records.votes.signed()) {
    for (const signer of signers) {
      const voted = whole.get(signer)?.voted
      if (voted !== undefined && voted.get(`${kind} ${view}`) !== value)
        report(signer, `${kind} in view ${view} on ${value}`)
    }
    const proposer = kind === 'prepare' ? records.blocks.get(value)?.header.proposer : undefined
    if (proposer !== undefined && whole.get(proposer)?.blocks.has(value) === false)
      report(proposer, `the proposal of view ${view}`)
  }
  for (const { digest, header, isSigned } of records.batches.values()) {
    if (isSigned && whole.get(header.author)?.batches.has(digest) === false)
      report(header.author, `batch ${header.sequence}`)
  }
}
