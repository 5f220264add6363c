import { hash as hashOf } from 'node:crypto'
import { must, type Hash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  importDigestOf,
  type BatchHeader,
  type BlockHeader,
  type Certificate,
  type LogRecord,
  type Proposal,
  type Vote,
} from '@shardnet/protocol/wire'
import type { Machine } from '../world/machine.ts'
import type { CommitteeFacts } from './committee-facts.ts'
import { ShardVoteRules } from './vote-rules.ts'
import { splitByEpoch, type PartRecords } from './log-parts.ts'
import type { Verdict } from './verdict.ts'

/** What one part of a log holds so far. */
class LoggedPart {
  readonly epoch: number
  count = 0
  base = { view: 0, height: 0 }
  isActivated = false
  mayDropBatches = false
  readonly ownBatches: BatchHeader[] = []
  readonly blocks = new Map<Hash, Proposal>()
  readonly names = new Set<Hash>()
  /** Bundles that the blocks here name. */
  readonly imports = new Set<Hash>()
  readonly prepared = new Map<number, Hash>()
  readonly committed = new Map<number, Hash>()
  readonly skipped = new Set<number>()

  constructor(epoch: number) {
    this.epoch = epoch
  }
}

/**
 * I3 and I4 on disk: everything that a vote or proposal depends on precedes it in the validator's
 * log, so that it survives `kill -9` of all processes, and every logged certificate is valid. Both
 * hold within each part (epoch) of the log.
 */
export class LogOrder {
  /** By shard. */
  readonly votes: readonly ShardVoteRules[]
  readonly #verdict: Verdict
  readonly #facts: readonly CommitteeFacts[]
  readonly #accused: (machine: Machine, validator: number) => void
  /** By machine, ascending. */
  readonly #loggedParts = new Map<string, LoggedPart[]>()

  /** By machine: the last epoch of the copy that its folder was restored from. */
  readonly #restoredIn = new Map<string, number>()

  constructor(
    verdict: Verdict,
    facts: readonly CommitteeFacts[],
    accused: (machine: Machine, validator: number) => void,
  ) {
    this.#verdict = verdict
    this.#facts = facts
    this.votes = facts.map(({ genesisHash }) => new ShardVoteRules(verdict, genesisHash))
    this.#accused = accused
  }

  /** The epoch that a machine's log has reached. */
  epochOf(machine: Machine): number {
    return this.#currentPartOf(machine).epoch
  }

  onWiped({ name }: Machine): void {
    this.#loggedParts.delete(name)
    for (const votes of this.votes) votes.onWiped(name)
  }

  /** It changes its committee before its log is confirmed, and so signs no batch anew. */
  onUnconfirmed(machine: Machine): void {
    this.#currentPartOf(machine).mayDropBatches = true
  }

  onRestored(machine: Machine, epoch: number): void {
    this.onWiped(machine)
    this.#restoredIn.set(machine.name, epoch)
  }

  /** Takes all that a restarted machine read, and returns the records that were not known. */
  onRecovered(machine: Machine, records: readonly LogRecord[]): PartRecords[] {
    const parts = splitByEpoch(records, 0)
    const loggedParts = this.#partsOf(machine)
    const first = Math.min(parts[0]?.epoch ?? 0, this.epochOf(machine))
    for (const { epoch, count } of loggedParts) {
      const found = parts.find((part) => part.epoch === epoch)?.records.length ?? 0
      this.#verdict.check(epoch < first || found >= count, 'I4 log', () => {
        return `${machine.name} finds ${found} records of epoch ${epoch}, ${count} were durable`
      })
    }
    return parts.flatMap(({ epoch, records: all }) => {
      const count = loggedParts.find((logged) => logged.epoch === epoch)?.count ?? 0
      return all.length > count ? [{ epoch, records: all.slice(count) }] : []
    })
  }

  /**
   * Before the group that follows an epoch end: the old part has its whole chain, and the group has
   * the own batches that this chain left out.
   */
  onHandover(machine: Machine, end: BlockHeader, group: readonly LogRecord[]): void {
    const { blocks, names, base, ownBatches, epoch, mayDropBatches } = this.#currentPartOf(machine)
    const report = (fault: string) =>
      this.#verdict.report('I4 parts', `${machine.name} leaves epoch ${epoch} without ${fault}`)
    const ordered = new Set<Hash>()
    for (let { height } = end, hash = blockHashOf(end); height > base.height; height--) {
      const block = blocks.get(hash)
      if (block === undefined) return report(`block ${height}`)
      for (const { digest } of [...block.body.batches, ...block.body.imports]) ordered.add(digest)
      hash = block.header.parentHash
    }
    if (![...ordered].every((digest) => names.has(digest))) report('all that its blocks name')
    const left = ownBatches.filter((header) => !ordered.has(batchDigestOf(header)))
    const renewed = group.flatMap((one) => (one.kind === 'batch' ? one.signed.header.bodyHash : []))
    // The next proposer may propose in the same step, and then makes one new batch of its parcels.
    const isLastNew = ownBatches.every(({ bodyHash }) => bodyHash !== renewed.at(-1))
    if (isLastNew && group.some(({ kind }) => kind === 'proposal')) renewed.pop()
    if (mayDropBatches && renewed.length === 0) return
    if (left.map(({ bodyHash }) => bodyHash).join() !== renewed.join())
      report('exactly its own unordered batches')
  }

  onDurable(machine: Machine, { epoch, records }: PartRecords): void {
    if (records[0]?.kind === 'epochStart') {
      this.#verdict.check(epoch > this.epochOf(machine), 'I4 parts', () => {
        return `${machine.name} begins epoch ${epoch} again`
      })
      this.#partsOf(machine).push(new LoggedPart(epoch))
    }
    const logged = this.#currentPartOf(machine)
    logged.count += records.length
    this.votes[machine.seat.shard]?.onDurable(machine.name, records)
    for (const record of records) this.#take(machine, logged, record)
    for (const record of records) {
      if (record.kind !== 'import') continue
      const digest = importDigestOf(record.bundle)
      this.#verdict.check(logged.imports.has(digest), 'I12 bounded', () => {
        return `${machine.name} writes down the bundle ${digest}, which no block there names`
      })
    }
  }

  #take(machine: Machine, logged: LoggedPart, record: LogRecord): void {
    switch (record.kind) {
      case 'batch':
        return this.#takeBatch(machine, logged, record.signed.header, record.body)
      case 'import':
        return this.#takeImport(machine, logged, importDigestOf(record.bundle))
      case 'proposal':
        return this.#takeProposal(machine, logged, record.proposal)
      case 'certificate':
        return this.#takeCertificate(machine, logged, record.certificate)
      case 'vote':
        return this.#mustHoldBody(machine, logged, record.vote)
      case 'share':
        return
      case 'evidence':
        return this.#accused(machine, record.validator)
      case 'epochStart':
        logged.base = record.link.header
        return
      case 'link':
        return this.#mustBeOfEpoch(machine, logged, record.link.header)
      case 'deactivation':
      case 'moved':
        logged.isActivated = false
        logged.ownBatches.length = 0
        return
      case 'activation':
        logged.isActivated = true
        return this.#mustBeOfEpoch(machine, logged, record)
    }
  }

  #mustBeOfEpoch(
    machine: Machine,
    logged: LoggedPart,
    { epoch }: { readonly epoch: number },
  ): void {
    this.#verdict.check(epoch === logged.epoch, 'I4 parts', () => {
      return `${machine.name} writes a record of epoch ${epoch} into the part of ${logged.epoch}`
    })
  }

  #takeBatch(machine: Machine, logged: LoggedPart, header: BatchHeader, body: Uint8Array): void {
    this.#verdict.check(hashOf('sha256', body, 'hex') === header.bodyHash, 'I4 log', () => {
      return `${machine.name} writes down a wrong body of batch ${header.author}/${header.sequence}`
    })
    this.#mustBeOfEpoch(machine, logged, header)
    logged.names.add(batchDigestOf(header))
    if (logged.isActivated && header.author === machine.seat.validator)
      logged.ownBatches.push(header)
  }

  #takeImport(machine: Machine, logged: LoggedPart, digest: Hash): void {
    this.#verdict.check(!logged.names.has(digest), 'I12 bounded', () => {
      return `${machine.name} writes down the bundle ${digest} twice`
    })
    logged.names.add(digest)
  }

  #takeProposal(machine: Machine, logged: LoggedPart, proposal: Proposal): void {
    for (const { digest } of proposal.body.imports) logged.imports.add(digest)
    logged.blocks.set(blockHashOf(proposal.header), proposal)
    this.#mustBeOfEpoch(machine, logged, proposal.header)
    // A wiped or restored validator fetches its old blocks like those of others.
    const isWhole = logged.isActivated && logged.epoch > (this.#restoredIn.get(machine.name) ?? -1)
    if (isWhole && proposal.header.proposer === machine.seat.validator)
      this.#mustBeJustified(machine, logged, proposal)
  }

  #takeCertificate(machine: Machine, logged: LoggedPart, certificate: Certificate): void {
    const fault = this.#facts[machine.seat.shard]?.faultOf(certificate, logged.epoch) ?? null
    const { kind, view, value } = certificate
    this.#verdict.check(fault === null, 'I3 certified', () => {
      return `${machine.name} takes a ${kind} certificate of view ${view} with ${fault}`
    })
    if (kind === 'prepare') logged.prepared.set(view, value)
    if (kind === 'commit') logged.committed.set(view, value)
    if (kind === 'skip') logged.skipped.add(view)
  }

  #mustHoldBody(machine: Machine, logged: LoggedPart, { kind, value }: Vote): void {
    this.#verdict.check(logged.isActivated, 'I4 what votes rest on', () => {
      return `${machine.name} votes in epoch ${logged.epoch} without an activation record`
    })
    const proposal = logged.blocks.get(value)
    if (proposal === undefined) return
    const { header, body } = proposal
    for (const { digest } of [...body.batches, ...body.imports]) {
      this.#verdict.check(logged.names.has(digest), 'I4 what votes rest on', () => {
        return `${machine.name}: ${kind} of view ${header.view} comes before ${digest}, which its block names`
      })
    }
  }

  /** The parent is certified, and every view between is skipped. */
  #mustBeJustified(machine: Machine, logged: LoggedPart, { header }: Proposal): void {
    const { parentView, parentHash, view } = header
    const isCertified =
      parentView === logged.base.view ||
      logged.prepared.get(parentView) === parentHash ||
      logged.committed.get(parentView) === parentHash
    this.#verdict.check(isCertified, 'I4 what votes rest on', () => {
      return `${machine.name}: proposal of view ${view} comes before the certificate of its parent (view ${parentView})`
    })
    for (let at = parentView + 1; at < view; at++) {
      this.#verdict.check(logged.skipped.has(at), 'I4 what votes rest on', () => {
        return `${machine.name}: proposal of view ${view} on view ${parentView} comes before a skip certificate of view ${at}`
      })
    }
  }

  #currentPartOf(machine: Machine): LoggedPart {
    return must(this.#partsOf(machine).at(-1), 'a log has a part')
  }

  #partsOf({ name }: Machine): LoggedPart[] {
    let loggedParts = this.#loggedParts.get(name)
    if (loggedParts === undefined) this.#loggedParts.set(name, (loggedParts = [new LoggedPart(0)]))
    return loggedParts
  }
}
