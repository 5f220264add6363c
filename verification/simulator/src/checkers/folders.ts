import { splitLogPosition } from '@shardnet/protocol/log'
import { must } from '@shardnet/protocol/primitives'
import type { FolderEvent } from '../world/machine-watch.ts'
import type { Machine } from '../world/machine.ts'
import type { EpochOrder } from './epoch-order.ts'
import type { Verdict } from './verdict.ts'

/** What happened to one data folder. */
class History {
  /** The shard's epoch at the last wipe; null once the validator votes again. */
  wipedIn: number | null = null
  /** The last epoch of a restored copy, and whether its validator has yet to notice. */
  copy: { readonly epoch: number; isUnnoticed: boolean } | null = null
  /** Both last from a fault until the next snapshot. */
  isDamaged = false
  mayBeWithoutState: boolean
  /** Snapshots since the last fault or join. */
  written = 0
  /** A fault may have cost the snapshots up to this epoch. */
  excusedThrough = 0
  readonly rotten = new Set<number>()

  /** The folder of a successor's validator begins without a state. */
  constructor(isSuccessor: boolean) {
    this.mayBeWithoutState = isSuccessor
  }
}

/**
 * I19: a folder always has a state that fits its log, gets the snapshot of its newest epoch end,
 * and keeps no more than it needs. I20: a wiped or restored validator votes only in epochs that
 * began later.
 */
export class Folders {
  readonly #verdict: Verdict
  readonly #epochs: readonly EpochOrder[]
  readonly #histories = new Map<Machine, History>()

  constructor(verdict: Verdict, epochs: readonly EpochOrder[]) {
    this.#verdict = verdict
    this.#epochs = epochs
  }

  /** True while a machine has not got over a fault of its folder: it counts in f. */
  isImpaired(machine: Machine): boolean {
    const { wipedIn, isDamaged } = this.#historyOf(machine)
    return wipedIn !== null || isDamaged
  }

  onWiped(machine: Machine): void {
    const { epoch } = this.#epochsOf(machine)
    if (this.#historyOf(machine).wipedIn === epoch)
      machine.world.counts.add('wipe: again in one epoch')
    this.#histories.delete(machine)
    this.#historyOf(machine).wipedIn = epoch
  }

  /** Epochs are counted anew, and I31 says in which of them it may vote. */
  onMoved(machine: Machine): void {
    const history = this.#historyOf(machine)
    if (history.wipedIn !== null) history.wipedIn = -1
    if (history.copy !== null) history.copy = { ...history.copy, epoch: -1 }
    history.mayBeWithoutState = true
    history.written = history.excusedThrough = 0
  }

  /** The function returned says that the folder is again as it is now, in this epoch. */
  onCopied(machine: Machine, epoch: number): () => void {
    const history = structuredClone(this.#historyOf(machine))
    return () => {
      history.copy = { epoch, isUnnoticed: true }
      history.wipedIn = this.#epochsOf(machine).epoch
      this.#histories.set(machine, history)
    }
  }

  /** True until the log of a restored folder says that it is old. */
  isRestored(machine: Machine): boolean {
    return this.#historyOf(machine).copy?.isUnnoticed === true
  }

  onDeactivation(machine: Machine, epoch: number): void {
    const { copy, wipedIn } = this.#historyOf(machine)
    // A start after a restore reads the records of earlier epochs as new ones.
    if (copy !== null && epoch < copy.epoch) return
    this.#verdict.check(wipedIn !== null, 'I20 wiped', () => {
      return `${machine.name} stops signing in epoch ${epoch}, although its log is whole`
    })
    if (copy?.isUnnoticed === true) machine.world.counts.add('restored folder: noticed')
    if (copy !== null) copy.isUnnoticed = false
  }

  /** A vote that the running process has logged. */
  onVote(machine: Machine): void {
    this.#verdict.check(!this.isRestored(machine), 'I20 wiped', () => {
      return `${machine.name} votes with a folder that was restored from an older copy`
    })
  }

  /** The snapshot of an epoch rots, or all of them are lost. */
  onDamaged(machine: Machine, epoch: number | 'all'): void {
    const history = this.#historyOf(machine)
    if (epoch !== 'all') history.rotten.add(epoch)
    history.isDamaged = true
    history.mayBeWithoutState = epoch === 'all' || history.written < 2
    history.written = 0
    history.excusedThrough = this.#epochsOf(machine).epoch
  }

  onActivation(machine: Machine, epoch: number): void {
    const history = this.#historyOf(machine)
    if (history.wipedIn === null || epoch <= (history.copy?.epoch ?? -1)) return
    // An old copy enters another committee before its check ends; `onVote` watches it there.
    if (machine.world.plan.reconfigureEveryMs !== undefined && this.isRestored(machine)) return
    this.#verdict.check(epoch > history.wipedIn, 'I20 wiped', () => {
      return `${machine.name} may vote in epoch ${epoch}, and was wiped in ${history.wipedIn}`
    })
    machine.world.counts.add('wipe: votes again')
    history.wipedIn = null
  }

  onBoot(machine: Machine, hasState: boolean): void {
    if (!hasState && !this.#historyOf(machine).mayBeWithoutState)
      this.#report(machine, 'has no state that fits its log')
  }

  take(
    machine: Machine,
    event: Exclude<FolderEvent, { kind: 'inherited' | 'wrongCopy' | 'joining' | 'fetched' }>,
  ): void {
    const history = this.#historyOf(machine)
    const { counts } = machine.world
    switch (event.kind) {
      case 'saved':
        counts.add('snapshot')
        history.written++
        history.isDamaged = history.mayBeWithoutState = false
        if (machine.folder.snapshots.syncedOf(event.epoch) === event.bytes) return
        return this.#report(machine, `relies on snapshot ${event.epoch}, which is not durable`)
      case 'leftOut':
        history.excusedThrough = this.#epochsOf(machine).epoch
        return counts.add('no space for a snapshot')
      case 'unreadable':
        if (history.rotten.has(event.epoch)) return counts.add('rotten snapshot met')
        return this.#report(machine, `cannot read snapshot ${event.epoch}: ${event.message}`)
      case 'joined':
        history.written = 0
        return
      case 'checkpoint':
        return this.#mustHaveSnapshot(machine, event.height, 'saves a checkpoint')
      case 'idle':
        return this.#onIdle(machine)
    }
  }

  #onIdle(machine: Machine): void {
    if (machine.process === null) return
    const { index, ledger } = machine.process
    if (index.partOf(this.#epochsOf(machine).epochAfter(ledger.height)))
      this.#mustHaveSnapshot(machine, ledger.height, 'rests')
    const files = machine.folder.files()
    if (files.length > 2) this.#report(machine, `keeps ${files.length} snapshots`)
    const { epoch, position } = index.first
    const isNeeded = epoch >= (files.at(-2)?.epoch ?? 0)
    if (!isNeeded && index.parts.length > machine.world.plan.epochs.partsMax)
      this.#report(machine, `keeps ${index.parts.length} parts of its log`)
    if (machine.disk.places().some(({ number }) => number < splitLogPosition(position).segment))
      this.#report(machine, 'keeps a segment in front of its first part')
  }

  #mustHaveSnapshot(machine: Machine, height: number, act: string): void {
    const epoch = this.#epochsOf(machine).epochAfter(height)
    const newest = machine.folder.files().at(-1)?.epoch ?? 0
    if (epoch > Math.max(newest, this.#historyOf(machine).excusedThrough))
      this.#report(machine, `${act} at height ${height} without snapshot ${epoch}`)
  }

  #report({ name }: Machine, fault: string): void {
    this.#verdict.report('I19 folder', `${name} ${fault}`)
  }

  #epochsOf({ seat }: Machine): EpochOrder {
    return must(this.#epochs[seat.shard], 'a seat is in a shard')
  }

  #historyOf(machine: Machine): History {
    return this.#histories.getOrInsertComputed(
      machine,
      () => new History(machine.world.genesis.isSuccessor),
    )
  }
}
