import { buildReplicaTrust } from '@shardnet/protocol/consensus'
import { checkImportBundle } from '@shardnet/protocol/crossshard'
import { must } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  type BlockHeader,
  type Certificate,
  type LogRecord,
} from '@shardnet/protocol/wire'
import type { Restored } from '../world/machine-watch.ts'
import type { Machine } from '../world/machine.ts'
import type { Verdict } from './verdict.ts'

/**
 * I33: after every start, a validator can prove its unacknowledged messages to their destination,
 * as far as the header of its last executed block shows them. It needs no further block for that.
 */
export class ProvableOutboxes {
  readonly #verdict: Verdict
  /** The logs of the processes that have a state and have yet to start their replica. */
  readonly #logs = new Map<Machine, readonly LogRecord[]>()

  constructor(verdict: Verdict) {
    this.#verdict = verdict
  }

  onBoot(machine: Machine, { records, hasState }: Restored): void {
    this.#logs.set(machine, hasState ? records : [])
  }

  /** The process has executed its log, and has started its relay. */
  onStarted(machine: Machine): void {
    const { name, seat, world } = machine
    const { ledger, relay, replica, index } = must(machine.process, 'a process starts')
    const records = this.#logs.get(machine) ?? []
    this.#logs.delete(machine)
    const shown = certifiedAt(records, ledger.height)?.executed
    if (shown === undefined || shown.height === 0 || index.moved !== null) return
    // Not the replica's own checks, whose cost the meters count.
    const trust = buildReplicaTrust({ ...replica.parameters, crypto: machine.keys.crypto })
    for (let destination = 0; destination < world.plan.shards; destination++) {
      if (destination === seat.shard || ledger.unacknowledgedOf(destination) === 0) continue
      world.counts.add('start with unacknowledged messages')
      const range = { destination, first: ledger.acknowledgedOf(destination), countMax: Infinity }
      const bundle = relay.proof && relay.buildBundle({ ...relay.proof, ...range })
      const isProved =
        bundle !== null &&
        (bundle.header.executed.height >= shown.height ||
          bundle.header.executed.roots.outbox === shown.roots.outbox) &&
        checkImportBundle(bundle, { ...trust, ourShard: destination }).kind === 'valid'
      this.#verdict.check(isProved, 'I33 relay', () => {
        return `${name} starts at height ${ledger.height}, and cannot prove its messages of height ${shown.height} to shard ${destination}`
      })
    }
  }
}

/**
 * The header of this height, if the log has its link, or a commit certificate that the replica
 * kept. It drops one that a newer certificate overtakes before the block arrives. Without one, the
 * validator still lacks the bodies of the later block that made this one final.
 */
function certifiedAt(records: readonly LogRecord[], height: number): BlockHeader | undefined {
  const arrival = records.findLastIndex(
    (record) => record.kind === 'proposal' && record.proposal.header.height <= height,
  )
  const newestView = listCommitCertificates(records.slice(0, arrival)).reduce(
    (newest, { view }) => Math.max(newest, view),
    0,
  )
  const committed = new Set(
    listCommitCertificates(records)
      .filter(({ view }) => view >= newestView)
      .map(({ value }) => value),
  )
  return records
    .flatMap((record) => {
      if (record.kind === 'link' || record.kind === 'epochStart') return [record.link.header]
      if (record.kind !== 'proposal' || record.proposal.header.height !== height) return []
      return committed.has(blockHashOf(record.proposal.header)) ? [record.proposal.header] : []
    })
    .find((header) => header.height === height)
}

function listCommitCertificates(records: readonly LogRecord[]): readonly Certificate[] {
  return records.flatMap((record) =>
    record.kind === 'certificate' && record.certificate.kind === 'commit' ? record.certificate : [],
  )
}
