import type { EpochLink } from '@shardnet/protocol/wire'
import { EpochRecords } from './epoch-records.ts'
import { linkProblem } from './epoch-rules.ts'
import type { FindingLog } from './finding-log.ts'
import { rulesInEpoch, type ShardRules } from './network.ts'
import { SnapshotCheck } from './snapshot-check.ts'

/** What is known of one shard, by epoch: nothing that is signed in one counts in another. */
export class ShardRecords {
  /** Of epoch 0. */
  readonly rules: ShardRules
  readonly snapshots: SnapshotCheck
  /** The folders are copies of running validators: each may lack the newest of the others. */
  readonly isRunning: boolean
  readonly #findings: FindingLog
  readonly #epochs = new Map<number, EpochRecords>()

  constructor(rules: ShardRules, findings: FindingLog, isRunning: boolean) {
    this.rules = rules
    this.isRunning = isRunning
    this.#findings = findings
    this.snapshots = new SnapshotCheck(rules, findings)
    this.at(0)
  }

  /** Ascending. Of a pruned epoch there may be only a link, or the certificate of a bundle. */
  get epochs(): readonly EpochRecords[] {
    return [...this.#epochs.values()].toSorted((a, b) => a.rules.epoch - b.rules.epoch)
  }

  /** The records of an epoch; empty ones are created on first use. */
  at(epoch: number): EpochRecords {
    const records =
      this.#epochs.get(epoch) ?? new EpochRecords(rulesInEpoch(this.rules, epoch), this.#findings)
    this.#epochs.set(epoch, records)
    return records
  }

  /** Takes a link from a validator's log or snapshot. */
  addLink(link: EpochLink, validator: number): void {
    const { rules, votes, links } = this.at(link.header.epoch)
    const problem = linkProblem(link, rules)
    if (problem !== null) {
      const message = `link of epoch ${rules.epoch}: ${problem}`
      this.#findings.add({ code: 'linkWrong', shard: rules.shard, validator, message })
    } else if (votes.addCertificate(link.certificate, validator))
      links.set(link.certificate.value, link)
  }
}
