/**
 * The checkers test invariants of verification/docs/testing.md while a world runs. They observe the
 * honest machines through `MachineWatch`, for example when one boots, writes its log or commits a
 * block. A check that used the replica's own code would share its bugs. So they count quorums
 * themselves (`committee-facts.ts`), and execute blocks again with the audit's executor
 * (`re-execution.ts`).
 *
 * This file hands each observation to the checkers that need it. `agreement.ts` compares the
 * validators' chains, `signature-tap.ts` and `vote-rules.ts` check what a key signs, `log-order.ts`
 * and `folders.ts` check the disk, and `client-history.ts` checks what clients were promised.
 * Epochs, deals, drains, draws, moves and Ethereum chains have `epoch-order.ts`,
 * `deal-outcomes.ts`, `drains.ts`, `draws.ts`, `moves.ts` and `chains.ts`. The limits of resources
 * are measured in `../meters`. Progress cannot be seen in a single event, so `liveness.ts`,
 * `block-gaps.ts`, `budgets.ts` and `full-tables.ts` hold checks for the time after the faults.
 *
 * A violation is reported to the `Verdict`, and is not thrown. It is also a violation if an honest
 * validator fails or stops itself, unless an injected fault of its disk explains that. A new
 * invariant needs a row in the table of testing.md, and a seeded bug in `../mutants` which shows
 * that its checker can fail.
 */

import type { Effect, ServeRequest } from '@shardnet/protocol/consensus'
import type { Ledger } from '@shardnet/protocol/ledger'
import type { LogError } from '@shardnet/protocol/log'
import { Configurations } from '@shardnet/protocol/membership'
import { must } from '@shardnet/protocol/primitives'
import {
  encodePeerMessage,
  type LogRecord,
  type PeerMessage,
  type Seat,
} from '@shardnet/protocol/wire'
import type { CommitEffect } from '@shardnet/node/runtime'
import { Meters } from '../meters/meters.ts'
import type { Step } from '../meters/step.ts'
import type { ClientTransfer } from '../world/client-transfer.ts'
import type { Frame } from '../world/frame.ts'
import type { Machine } from '../world/machine.ts'
import type {
  FolderEvent,
  MachineExecution,
  MachineWatch,
  MachineWorld,
  MembershipEvent,
  Restored,
  StopReason,
  Submitted,
} from '../world/machine-watch.ts'
import type { Predecessor } from '../world/predecessor.ts'
import { Admission } from './admission.ts'
import { Agreement } from './agreement.ts'
import { answerFault } from './answer-fault.ts'
import { Blame } from './blame.ts'
import { Chains } from './chains.ts'
import { ClientHistory } from './client-history.ts'
import { CommitteeFacts } from './committee-facts.ts'
import { DealOutcomes } from './deal-outcomes.ts'
import { Drains } from './drains.ts'
import { Draws } from './draws.ts'
import { EpochOrder } from './epoch-order.ts'
import { Folders } from './folders.ts'
import { inheritedFault } from './inherited-fault.ts'
import { LogOrder } from './log-order.ts'
import { splitByEpoch, type PartRecords } from './log-parts.ts'
import { Moves } from './moves.ts'
import { ProvableOutboxes } from './provable-outboxes.ts'
import { ReExecution } from './re-execution.ts'
import { SignatureTap } from './signature-tap.ts'
import type { Verdict } from './verdict.ts'

/** Milliseconds of a slow core that one step may take for signatures. */
const STEP_MS_MAX = 50

export class Checkers implements MachineWatch {
  readonly verdict: Verdict
  readonly agreement: Agreement
  readonly reExecution: ReExecution
  readonly clients: ClientHistory
  readonly chains: Chains
  readonly deals: DealOutcomes
  readonly drains: Drains
  readonly moves: Moves
  readonly meters: Meters
  /** By shard and epoch: every snapshot that a world which reshards ever had. */
  readonly archive: readonly Map<number, Uint8Array>[]
  readonly #predecessor: Predecessor | null
  readonly #facts: readonly CommitteeFacts[]
  readonly #admission: Admission
  readonly #draws: Draws
  readonly #outboxes: ProvableOutboxes
  readonly #tap: SignatureTap
  readonly logs: LogOrder
  readonly folders: Folders
  readonly #epochs: readonly EpochOrder[]
  readonly #isHonest: (seat: Seat, configuration: number) => boolean
  /** Honest machines whose disk was made to rot: they may find out and stop. */
  readonly rotten = new Set<Machine>()
  readonly blame: Blame
  /** Sees each execution of a block by an honest machine. */
  overhear: ((shard: number, execution: MachineExecution) => void) | null = null

  constructor(
    verdict: Verdict,
    world: MachineWorld,
    isHonestId: (id: Seat) => boolean,
    predecessor: Predecessor | null,
  ) {
    const { genesis, plan, counts } = world
    const shards = genesis.committees.length
    this.verdict = verdict
    const configurations = new Configurations(genesis)
    const isHonest = (seat: Seat, number: number) =>
      isHonestId(configurations.idAt(seat, Math.min(number, configurations.newest)))
    this.#isHonest = isHonest
    this.#facts = genesis.committees.map(
      (_, shard) => new CommitteeFacts(genesis, shard, configurations),
    )
    this.moves = new Moves(verdict, world, this.#facts, configurations)
    this.#epochs = this.#facts.map((facts) => new EpochOrder(verdict, facts, plan.epochs, counts))
    this.folders = new Folders(verdict, this.#epochs)
    this.archive = this.#facts.map(() => new Map())
    this.#predecessor = predecessor
    this.agreement = new Agreement(verdict, shards)
    this.reExecution = new ReExecution(verdict, this.#facts, genesis, predecessor?.replays)
    this.drains = new Drains(verdict, world, this.reExecution.replays, predecessor)
    this.chains = new Chains(verdict, world, this.reExecution.replays, predecessor)
    this.meters = new Meters(verdict, plan, isHonest)
    this.blame = new Blame(verdict, shards)
    this.clients = new ClientHistory(verdict, shards)
    this.#admission = new Admission(verdict)
    this.deals = new DealOutcomes(verdict, world)
    this.#outboxes = new ProvableOutboxes(verdict)
    this.#draws = new Draws(verdict, world)
    this.#tap = new SignatureTap(verdict, this.#facts, isHonest)
    this.logs = new LogOrder(verdict, this.#facts, (machine, validator) =>
      this.#onAccused(machine, validator),
    )
  }

  /** True for an honest machine that counts in f, because of what happened to its disk. */
  isImpaired(machine: Machine): boolean {
    if (this.moves.hasLostKeySeated(machine)) return true
    return machine.state === 'lost' || this.rotten.has(machine) || this.folders.isImpaired(machine)
  }

  /** What its key signed is not forgotten. */
  onWiped(machine: Machine): void {
    machine.reseat(machine.id)
    this.moves.onWiped(machine)
    this.logs.onWiped(machine)
    this.clients.onWiped(machine)
    this.folders.onWiped(machine)
  }

  /** The function returned says that the folder is again as it is now. */
  onCopied(machine: Machine): () => void {
    const epoch = this.logs.epochOf(machine)
    const restoreFolder = this.folders.onCopied(machine, epoch)
    const restoreStay = this.moves.onCopied(machine)
    return () => {
      restoreStay()
      this.logs.onRestored(machine, epoch)
      this.clients.onWiped(machine)
      restoreFolder()
    }
  }

  onBoot(machine: Machine, restored: Restored): void {
    this.agreement.onBoot(machine)
    this.#draws.onBoot(machine, restored.records)
    this.#outboxes.onBoot(machine, restored)
    this.meters.onBoot(machine, restored.records)
    for (const part of this.logs.onRecovered(machine, restored.records)) this.#take(machine, part)
    this.folders.onBoot(machine, restored.hasState)
    if (restored.hasState) this.reExecution.onRestored(machine, restored)
  }

  onFolder(machine: Machine, event: FolderEvent): void {
    if (!this.verdict.isClean) return
    const { world, seat, folder } = machine
    if (event.kind === 'inherited') return this.#onInherited(machine, event.ledger)
    if (event.kind === 'wrongCopy') return this.#onWrongCopy(machine, event.isLiedTo)
    this.meters.onFolder(machine, event)
    if (event.kind === 'fetched') this.moves.onFetched(machine, event.epoch)
    if (event.kind === 'joining' || event.kind === 'fetched') return
    this.folders.take(machine, event)
    if (event.kind === 'saved' && world.plan.reshard && !this.archive[seat.shard]?.has(event.epoch))
      this.archive[seat.shard]?.set(
        event.epoch,
        folder.snapshots.read(event.epoch, 0, Infinity).slice(),
      )
  }

  onMembership(machine: Machine, event: MembershipEvent): void {
    if (event.kind === 'configured') return this.moves.onConfigured(machine, event.proof)
    if (event.kind === 'routed') return this.moves.onRouted(machine, event.from, event.sender)
    if (!this.moves.onMoved(machine, event.record)) return
    this.logs.onWiped(machine)
    this.clients.onWiped(machine)
    this.folders.onMoved(machine)
  }

  #onInherited({ name, id, world }: Machine, ledger: Ledger): void {
    const { genesisRoots } = world.genesis.replicaOptionsOf(id)
    const fault = inheritedFault(ledger, this.#predecessor?.replays ?? [], genesisRoots)
    this.verdict.check(fault === null, 'I23 inheritance', () => `${name} inherits ${fault}`)
  }

  /** Whole snapshots would hide a bug of the copy, at the price of a long pause. */
  #onWrongCopy({ name }: Machine, isLiedTo: boolean): void {
    this.verdict.check(isLiedTo, 'I23 inheritance', () => `honest pages give ${name} a wrong copy`)
  }

  onServed(machine: Machine, request: ServeRequest, answer: PeerMessage | null): void {
    const fault = answer === null ? null : answerFault(request, answer)
    this.verdict.check(fault === null, 'I13 reads', () => `${machine.name} answers ${fault}`)
  }

  onUnreadable(machine: Machine, { message }: LogError): void {
    machine.world.counts.add('bit flip met by a peer')
    this.verdict.check(this.rotten.has(machine), 'I4 log', () => `${machine.name}: ${message}`)
  }

  onReceived(machine: Machine, from: number, message: PeerMessage): void {
    this.meters.onReceived(machine, from, message)
  }

  /** I15: votes wait for the thread, so no input of anybody may take it for long. */
  onStepped(machine: Machine, step: Step): void {
    const { input, costMs } = step
    this.meters.onStepped(machine, step)
    if (input.kind === 'start') this.#outboxes.onStarted(machine)
    if (step.effects.some(beginsEpoch)) this.#onHandover(machine)
    this.verdict.check(costMs <= STEP_MS_MAX, 'I15 step', () => {
      const what = input.kind === 'message' ? `${input.message.kind} of ${input.from}` : input.kind
      return `${machine.name} checks and signs for ${Math.round(costMs)} ms in one step: ${what}`
    })
  }

  #onHandover(machine: Machine): void {
    const { canVote, logCheck } = must(machine.process, 'a process steps').replica
    if (logCheck.isPending) {
      machine.world.counts.add('reconfigure: handovers before the check of the log')
      this.logs.onUnconfirmed(machine)
      this.clients.onWiped(machine)
    } else if (canVote && machine.configuration > 0 && this.folders.isRestored(machine))
      this.verdict.report(
        'I20 wiped',
        `${machine.name} takes an old copy into a new committee unchecked`,
      )
  }

  onSent(machine: Machine, frame: Frame): void {
    const decoded = frame.decode()
    if (decoded.kind === 'malformed') {
      const fault = `${machine.name} sends bytes that do not decode: ${decoded.reason}`
      return this.verdict.report('I14 codec', fault)
    }
    if (!frame.isDecodedOnce) this.#checkCodec(machine, frame.bytes, decoded.value)
    this.#draws.onSent(machine, decoded.value)
    this.#tap.onSent(machine, decoded.value)
  }

  /**
   * One value, one encoding: where a world has the time for it, what was read is written once more.
   */
  #checkCodec(machine: Machine, bytes: Uint8Array, message: PeerMessage): void {
    const isSame = Buffer.compare(encodePeerMessage(message), bytes) === 0
    this.verdict.check(isSame, 'I14 codec', () => {
      return `${machine.name} sends a ${message.kind} that becomes other bytes when it is written again`
    })
  }

  onDurable(machine: Machine, records: readonly LogRecord[]): void {
    if (records.some(({ kind }) => kind === 'vote')) this.folders.onVote(machine)
    const [first] = records
    this.#draws.onDurable(machine, records)
    this.meters.onDurable(machine, records)
    if (first?.kind === 'epochStart') this.logs.onHandover(machine, first.link.header, records)
    for (const part of splitByEpoch(records, this.logs.epochOf(machine))) this.#take(machine, part)
  }

  #take(machine: Machine, part: PartRecords): void {
    const { shard } = machine.seat
    const [first] = part.records
    if (first?.kind === 'epochStart') this.#facts[shard]?.onEnd(first.link.header)
    this.moves.onDurable(machine, part)
    this.#tap.onDurable(machine, part)
    this.logs.onDurable(machine, part)
    this.blame.onDurable(shard, part)
    for (const record of part.records) {
      if (record.kind === 'epochStart') this.#epochs[shard]?.onStart(machine.name, record)
      if (record.kind === 'deactivation') this.folders.onDeactivation(machine, part.epoch)
      if (record.kind === 'activation') this.folders.onActivation(machine, record.epoch)
    }
  }

  onCommit(machine: Machine, effect: CommitEffect): void {
    const { shard } = machine.seat
    const isNew = this.agreement.onCommit(machine, effect)
    this.meters.onCommit(machine, effect)
    // Behind a fork the new heights are of two chains.
    if (isNew && this.verdict.isClean) this.#epochs[shard]?.onFinal(effect)
    for (const validator of machine.process?.replica.votes.suspects ?? []) {
      this.verdict.check(
        !this.#isHonest({ shard, validator }, machine.configuration),
        'I10 blame',
        () => {
          return `${machine.name} suspects ${shard}/${validator}, which is honest`
        },
      )
    }
    const { certificate, hash } = effect
    if (certificate === null) return
    const isProof = this.#facts[shard]?.isProofOf(certificate, effect.proposal.header) === true
    this.verdict.check(isProof, 'I3 certified', () => {
      return `${machine.name} commits ${hash} with a certificate that does not prove it`
    })
  }

  onExecuted(machine: Machine, execution: MachineExecution): void {
    this.agreement.onExecuted(machine, execution)
    if (!this.verdict.isClean) return
    const { shard } = machine.seat
    this.#draws.onExecuted(execution)
    this.deals.take(shard, execution)
    this.drains.take(shard, execution, () => this.reExecution.take(shard, execution))
    this.moves.onExecuted(execution, must(this.reExecution.replays[shard], 'the shard exists'))
    if (this.verdict.isClean) this.chains.take(shard, execution)
    this.clients.take(shard, execution)
    this.overhear?.(shard, execution)
  }

  onSubmitted(machine: Machine, submitted: Submitted): void {
    this.#admission.onSubmitted(machine, submitted)
    this.clients.onSubmitted(machine)
  }

  onAcknowledged(machine: Machine, transfers: readonly ClientTransfer[], isFinal: boolean): void {
    this.clients.onAcknowledged(machine, transfers, isFinal)
  }

  onStopped(machine: Machine, reason: StopReason): void {
    if (reason.kind === 'disk') {
      const invariant = reason.code === 'damaged' ? 'I4 log' : 'I25 disk'
      const message = () => `${machine.name} stops: ${reason.message}`
      return this.verdict.check(this.#isInjected(machine, reason.code), invariant, message)
    }
    if (reason.kind === 'halt')
      return this.verdict.report('I10 halt', `${machine.name} halts: ${reason.reason}`)
    const where = reason.error.stack
      ?.split('\n')
      .slice(1, 4)
      .map((line) => line.trim())
      .join(' ')
    this.verdict.report(
      'own assertion',
      `${machine.name}: ${reason.error.message} (${where ?? ''})`,
    )
  }

  /** Only a fault of its disk excuses a stop. A budget that the product accepted does not. */
  #isInjected(machine: Machine, code: string): boolean {
    if (code === 'damaged') return this.rotten.has(machine)
    if (code === 'diskFull') return machine.disk.isFull || machine.folder.snapshots.isFull
    return code === 'sync'
  }

  #onAccused(machine: Machine, validator: number): void {
    const { shard } = machine.seat
    const configuration = this.#facts[shard]?.configurationOf(this.logs.epochOf(machine)) ?? 0
    this.verdict.check(!this.#isHonest({ shard, validator }, configuration), 'I10 blame', () => {
      return `${machine.name} has evidence against ${shard}/${validator}, which is honest`
    })
  }
}

function beginsEpoch(effect: Effect): boolean {
  return effect.kind === 'persist' && effect.records[0]?.kind === 'epochStart'
}
