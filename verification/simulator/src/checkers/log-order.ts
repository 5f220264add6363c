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
import { LawfulVotes } from './lawful-votes.ts'
import { splitByEpoch, type PartRecords } from './log-parts.ts'
import type { Verdict } from './verdict.ts'

/** What one part of a log holds so far. */
class Shelf {
  readonly epoch: number
  count = 0
  base = { view: 0, height: 0 }
  isActivated = false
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
 * I4 and I3 at the disk: whatever a validator's vote or proposal rests on lies before it in its
 * log, so that after `kill -9` of all everything that somebody once relied on can be shown again;
 * and every certificate there proves what it says. All of it holds in each part by itself.
 */
export class LogOrder {
  /** By shard. */
  readonly votes: readonly LawfulVotes[]
  readonly #verdict: Verdict
  readonly #facts: readonly CommitteeFacts[]
  readonly #accused: (machine: Machine, validator: number) => void
  /** By machine, ascending. */
  readonly #shelves = new Map<string, Shelf[]>()

  constructor(
    verdict: Verdict,
    facts: readonly CommitteeFacts[],
    accused: (machine: Machine, validator: number) => void,
  ) {
    this.#verdict = verdict
    this.#facts = facts
    this.votes = facts.map(({ genesisHash }) => new LawfulVotes(verdict, genesisHash))
    this.#accused = accused
  }

  /** The epoch that a machine's log has reached. */
  epochOf(machine: Machine): number {
    return this.#shelfOf(machine).epoch
  }

  onWiped({ name, seat }: Machine): void {
    this.#shelves.delete(name)
    this.votes[seat.shard]?.onWiped(name)
  }

  /** Takes all that a restarted machine read, and returns the records that were not known. */
  onRecovered(machine: Machine, records: readonly LogRecord[]): PartRecords[] {
    const parts = splitByEpoch(records, 0)
    const shelves = this.#shelvesOf(machine)
    const first = Math.min(parts[0]?.epoch ?? 0, this.epochOf(machine))
    for (const { epoch, count } of shelves) {
      const found = parts.find((part) => part.epoch === epoch)?.records.length ?? 0
      this.#verdict.check(epoch < first || found >= count, 'I4 log', () => {
        return `${machine.name} finds ${found} records of epoch ${epoch}, ${count} were durable`
      })
    }
    return parts.flatMap(({ epoch, records: all }) => {
      const count = shelves.find((shelf) => shelf.epoch === epoch)?.count ?? 0
      return all.length > count ? [{ epoch, records: all.slice(count) }] : []
    })
  }

  /**
   * Before the group that follows an epoch end: the old part has its whole chain, and the group has
   * the own batches that this chain left out.
   */
  onHandover(machine: Machine, end: BlockHeader, group: readonly LogRecord[]): void {
    const { blocks, names, base, ownBatches, epoch } = this.#shelfOf(machine)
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
    if (left.map(({ bodyHash }) => bodyHash).join() !== renewed.join())
      report('exactly its own unordered batches')
  }

  onDurable(machine: Machine, { epoch, records }: PartRecords): void {
    if (records[0]?.kind === 'epochStart') {
      this.#verdict.check(epoch > this.epochOf(machine), 'I4 parts', () => {
        return `${machine.name} begins epoch ${epoch} again`
      })
      this.#shelvesOf(machine).push(new Shelf(epoch))
    }
    const shelf = this.#shelfOf(machine)
    shelf.count += records.length
    this.votes[machine.seat.shard]?.onDurable(machine.name, records)
    for (const record of records) this.#take(machine, shelf, record)
    for (const record of records) {
      if (record.kind !== 'import') continue
      const digest = importDigestOf(record.bundle)
      this.#verdict.check(shelf.imports.has(digest), 'I12 bounded', () => {
        return `${machine.name} writes down the bundle ${digest}, which no block there names`
      })
    }
  }

  #take(machine: Machine, shelf: Shelf, record: LogRecord): void {
    switch (record.kind) {
      case 'batch':
        return this.#takeBatch(machine, shelf, record.signed.header, record.body)
      case 'import':
        return this.#takeImport(machine, shelf, importDigestOf(record.bundle))
      case 'proposal':
        return this.#takeProposal(machine, shelf, record.proposal)
      case 'certificate':
        return this.#takeCertificate(machine, shelf, record.certificate)
      case 'vote':
        return this.#mustHoldBody(machine, shelf, record.vote)
      case 'evidence':
        return this.#accused(machine, record.validator)
      case 'epochStart':
        shelf.base = record.link.header
        return
      case 'link':
        return this.#mustBeOfEpoch(machine, shelf, record.link.header)
      case 'activation':
        shelf.isActivated = true
        return this.#mustBeOfEpoch(machine, shelf, record)
    }
  }

  #mustBeOfEpoch(machine: Machine, shelf: Shelf, { epoch }: { readonly epoch: number }): void {
    this.#verdict.check(epoch === shelf.epoch, 'I4 parts', () => {
      return `${machine.name} writes a record of epoch ${epoch} into the part of ${shelf.epoch}`
    })
  }

  #takeBatch(machine: Machine, shelf: Shelf, header: BatchHeader, body: Uint8Array): void {
    this.#verdict.check(hashOf('sha256', body, 'hex') === header.bodyHash, 'I4 log', () => {
      return `${machine.name} writes down a wrong body of batch ${header.author}/${header.sequence}`
    })
    this.#mustBeOfEpoch(machine, shelf, header)
    shelf.names.add(batchDigestOf(header))
    if (shelf.isActivated && header.author === machine.seat.validator) shelf.ownBatches.push(header)
  }

  #takeImport(machine: Machine, shelf: Shelf, digest: Hash): void {
    this.#verdict.check(!shelf.names.has(digest), 'I12 bounded', () => {
      return `${machine.name} writes down the bundle ${digest} twice`
    })
    shelf.names.add(digest)
  }

  #takeProposal(machine: Machine, shelf: Shelf, proposal: Proposal): void {
    for (const { digest } of proposal.body.imports) shelf.imports.add(digest)
    shelf.blocks.set(blockHashOf(proposal.header), proposal)
    this.#mustBeOfEpoch(machine, shelf, proposal.header)
    // A wiped validator fetches its old blocks like those of others.
    if (shelf.isActivated && proposal.header.proposer === machine.seat.validator)
      this.#mustBeJustified(machine, shelf, proposal)
  }

  #takeCertificate(machine: Machine, shelf: Shelf, certificate: Certificate): void {
    const fault = this.#facts[machine.seat.shard]?.faultOf(certificate, shelf.epoch) ?? null
    const { kind, view, value } = certificate
    this.#verdict.check(fault === null, 'I3 certified', () => {
      return `${machine.name} takes a ${kind} certificate of view ${view} with ${fault}`
    })
    if (kind === 'prepare') shelf.prepared.set(view, value)
    if (kind === 'commit') shelf.committed.set(view, value)
    if (kind === 'skip') shelf.skipped.add(view)
  }

  #mustHoldBody(machine: Machine, shelf: Shelf, { kind, value }: Vote): void {
    this.#verdict.check(shelf.isActivated, 'I4 what votes rest on', () => {
      return `${machine.name} votes in epoch ${shelf.epoch} without an activation record`
    })
    const proposal = shelf.blocks.get(value)
    if (proposal === undefined) return
    const { header, body } = proposal
    for (const { digest } of [...body.batches, ...body.imports]) {
      this.#verdict.check(shelf.names.has(digest), 'I4 what votes rest on', () => {
        return `${machine.name}: ${kind} of view ${header.view} lies before ${digest}, which its block names`
      })
    }
  }

  /** The parent is certified, and every view between is skipped. */
  #mustBeJustified(machine: Machine, shelf: Shelf, { header }: Proposal): void {
    const { parentView, parentHash, view } = header
    const isCertified =
      parentView === shelf.base.view ||
      shelf.prepared.get(parentView) === parentHash ||
      shelf.committed.get(parentView) === parentHash
    this.#verdict.check(isCertified, 'I4 what votes rest on', () => {
      return `${machine.name}: proposal of view ${view} lies before the certificate of its parent (view ${parentView})`
    })
    for (let at = parentView + 1; at < view; at++) {
      this.#verdict.check(shelf.skipped.has(at), 'I4 what votes rest on', () => {
        return `${machine.name}: proposal of view ${view} on view ${parentView} lies before a skip certificate of view ${at}`
      })
    }
  }

  #shelfOf(machine: Machine): Shelf {
    return must(this.#shelvesOf(machine).at(-1), 'a log has a part')
  }

  #shelvesOf({ name }: Machine): Shelf[] {
    let shelves = this.#shelves.get(name)
    if (shelves === undefined) this.#shelves.set(name, (shelves = [new Shelf(0)]))
    return shelves
  }
}
