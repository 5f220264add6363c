import type { Hash } from '@shardnet/protocol/primitives'
import { blockHashOf, type LogRecord, type PeerMessage } from '@shardnet/protocol/wire'
import type { Machine } from '../world/machine.ts'
import type { MachineExecution, MachineWorld } from '../world/machine-watch.ts'
import type { Verdict } from './verdict.ts'

const INVARIANT = 'I30 randomness'

/** Of the newest part of a log. */
class LoggedShares {
  /** The roots of contributions, by their block. */
  readonly contributions = new Map<Hash, Hash>()
  /** By root: the highest block for which the share was logged. */
  roots = new Map<Hash, number>()
}

/**
 * I30: honest members keep the shares that their votes promise, and keep them secret until f + 1
 * contributions are final. The re-execution checks what the ledger makes of them.
 */
export class Draws {
  readonly #verdict: Verdict
  readonly #world: MachineWorld
  readonly #logs = new Map<string, LoggedShares>()
  /** By root: all final contributors of its draw. */
  readonly #contributorsBeside = new Map<Hash, Set<number>>()
  readonly #contributorsByContext = new Map<Hash, Set<number>>()
  /** Roots that the running draw has yet to reveal, with the height at which each counted. */
  #needed = new Map<Hash, number>()
  #height = 0

  constructor(verdict: Verdict, world: MachineWorld) {
    this.#verdict = verdict
    this.#world = world
  }

  onExecuted({ effect, executed }: MachineExecution): void {
    const { header, body } = effect.proposal
    if (header.shard !== 0 || header.height <= this.#height) return
    this.#height = header.height
    const { drawProgress } = executed
    const contributions = drawProgress?.kind === 'drawing' ? drawProgress.draw.contributions : []
    const open = contributions.filter(({ seed }) => seed === null)
    this.#needed = new Map(open.map(({ root }) => [root, this.#needed.get(root) ?? header.height]))
    if (body.draw) this.#world.counts.add(`draw: ${body.draw.kind}`)
    if (body.draw?.kind !== 'contribution') return
    const contributors = this.#contributorsByContext.get(body.draw.context) ?? new Set()
    this.#contributorsByContext.set(body.draw.context, contributors.add(header.proposer))
    this.#contributorsBeside.set(body.draw.root, contributors)
  }

  onSent({ name }: Machine, message: PeerMessage): void {
    if (message.kind !== 'revealedShares') return
    for (const { root } of message.shares) {
      const contributors = this.#contributorsBeside.get(root)?.size ?? 0
      this.#verdict.check(3 * contributors >= this.#world.plan.size, INVARIANT, () => {
        return `${name} reveals a share when ${contributors} members have contributed`
      })
    }
  }

  /** A log may be lost or an old copy, and then promises only what it has. */
  onBoot({ name }: Machine, records: readonly LogRecord[]): void {
    this.#logs.delete(name)
    this.#take(name, records)
  }

  onDurable({ name }: Machine, records: readonly LogRecord[]): void {
    const before = this.#logs.get(name)?.roots
    const { roots } = this.#take(name, records)
    // A contribution that met a stopped shard is proposed again, and only the new votes promise it.
    const lost = this.#needed
      .entries()
      .find(([root, height]) => (before?.get(root) ?? 0) >= height && !roots.has(root))?.[0]
    this.#verdict.check(lost === undefined, INVARIANT, () => {
      return `${name} begins a part of its log without its share of ${lost}`
    })
  }

  #take(name: string, records: readonly LogRecord[]): LoggedShares {
    const log = this.#logs.getOrInsertComputed(name, () => new LoggedShares())
    for (const record of records) {
      if (record.kind === 'epochStart') log.roots = new Map()
      if (record.kind === 'share') {
        const { root } = record.share
        log.roots.set(root, Math.max(record.height, log.roots.get(root) ?? 0))
      }
      if (record.kind === 'proposal' && record.proposal.body.draw?.kind === 'contribution')
        log.contributions.set(blockHashOf(record.proposal.header), record.proposal.body.draw.root)
      if (record.kind !== 'vote' || record.vote.kind !== 'prepare') continue
      const root = log.contributions.get(record.vote.value)
      this.#verdict.check(root === undefined || log.roots.has(root), INVARIANT, () => {
        return `${name} votes for the contribution of view ${record.vote.view} without its share on disk`
      })
    }
    return log
  }
}
