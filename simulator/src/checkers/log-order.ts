import type { Hash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  importDigestOf,
  type Certificate,
  type LogRecord,
  type Proposal,
  type Vote,
} from '@shardnet/protocol/wire'
import type { Machine } from '../world/machine.ts'
import type { CommitteeFacts } from './committee-facts.ts'
import { LawfulVotes } from './lawful-votes.ts'
import type { Verdict } from './verdict.ts'

/** What a log holds so far. */
class Shelf {
  count = 0
  readonly blocks = new Map<Hash, Proposal>()
  readonly names = new Set<Hash>()
  /** Bundles that the blocks here name. */
  readonly imports = new Set<Hash>()
  readonly prepared = new Map<number, Hash>()
  readonly committed = new Map<number, Hash>()
  readonly skipped = new Set<number>()
}

/**
 * I4 and I3 at the disk: whatever a validator's vote or proposal rests on lies before it in its
 * log, so that after `kill -9` of all everything that somebody once relied on can be shown again;
 * and every certificate there proves what it says.
 */
export class LogOrder {
  /** By shard. */
  readonly votes: readonly LawfulVotes[]
  readonly #verdict: Verdict
  readonly #facts: readonly CommitteeFacts[]
  readonly #accused: (machine: Machine, validator: number) => void
  readonly #shelves = new Map<string, Shelf>()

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

  /**
   * All that a restarted machine read from its disk; records known before are not looked at again.
   */
  onRecovered(machine: Machine, records: readonly LogRecord[]): void {
    const { count } = this.#shelfOf(machine)
    this.#verdict.check(records.length >= count, 'I4 log', () => {
      return `${machine.name} finds ${records.length} records on its disk, ${count} were durable`
    })
    this.onDurable(machine, records.slice(count))
  }

  onDurable(machine: Machine, records: readonly LogRecord[]): void {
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
        return void shelf.names.add(batchDigestOf(record.signed.header))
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
      case 'birth':
        return
    }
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
    if (proposal.header.proposer === machine.seat.validator)
      this.#mustBeJustified(machine, shelf, proposal)
  }

  #takeCertificate(machine: Machine, shelf: Shelf, certificate: Certificate): void {
    const fault = this.#facts[machine.seat.shard]?.faultOf(certificate) ?? null
    const { kind, view, value } = certificate
    this.#verdict.check(fault === null, 'I3 certified', () => {
      return `${machine.name} takes a ${kind} certificate of view ${view} with ${fault}`
    })
    if (kind === 'prepare') shelf.prepared.set(view, value)
    if (kind === 'commit') shelf.committed.set(view, value)
    if (kind === 'skip') shelf.skipped.add(view)
  }

  #mustHoldBody(machine: Machine, shelf: Shelf, { kind, value }: Vote): void {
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
      parentView === 0 ||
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
    let shelf = this.#shelves.get(machine.name)
    if (shelf === undefined) this.#shelves.set(machine.name, (shelf = new Shelf()))
    return shelf
  }
}
