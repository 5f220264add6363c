import type { Trace } from '@shardnet/model/parts'
import type { ExecutedRoots, ServeRequest } from '@shardnet/protocol/consensus'
import type { CommittedBlock, ExecutedBlock, Ledger } from '@shardnet/protocol/ledger'
import type { LogError } from '@shardnet/protocol/log'
import type {
  ConfigurationProof,
  LogRecord,
  Moved,
  PeerMessage,
  Seat,
  ValidatorId,
} from '@shardnet/protocol/wire'
import type { CommitEffect, CommitNotice, SubmitAnswer } from '@shardnet/node/runtime'
import type { FaultCounts } from '../faults/fault-counts.ts'
import type { Step } from '../meters/step.ts'
import type { ClientTransfer } from './client-transfer.ts'
import type { Disk } from './disk.ts'
import type { EventQueue } from '@shardnet/protocol/memory'
import type { Frame } from './frame.ts'
import type { SimulatedGenesis, SimulatedKeys } from './genesis.ts'
import type { MachineLogOptions } from './machine-log.ts'
import type { StateFolder } from './state-folder.ts'
import type { WorldPlan } from './world-plan.ts'

/** Why a process ended by itself. */
export type StopReason =
  | { readonly kind: 'disk'; readonly code: string; readonly message: string }
  /** The replica found an invariant violated. */
  | { readonly kind: 'halt'; readonly reason: string }
  /** An assertion of our own code failed. */
  | { readonly kind: 'defect'; readonly error: Error }

/** A block that one machine executed. */
export interface MachineExecution {
  readonly block: CommittedBlock
  readonly effect: CommitEffect
  readonly executed: ExecutedBlock
  readonly notice: CommitNotice
}

/** A submission that a process has just answered. */
export interface Submitted {
  readonly count: number
  readonly answer: SubmitAnswer
  /** Transactions of other connections that the process took and has not answered. */
  readonly unansweredOfOthers: number
}

/** What a process starts with. */
export interface Restored {
  /** What the log holds durably, in order, from its first whole part on. */
  readonly records: readonly LogRecord[]
  /** False when the state has to come from peers. */
  readonly hasState: boolean
  readonly ledger: ExecutedRoots
  /** Roots of the last heights up to the ledger's, as a checkpoint has them. */
  readonly roots: readonly ExecutedRoots[]
}

/** What a process does with its snapshots and its checkpoint. */
export type FolderEvent =
  /** It counts on this snapshot from now on. */
  | { readonly kind: 'saved'; readonly epoch: number; readonly bytes: number }
  /** The disk refused a snapshot. */
  | { readonly kind: 'leftOut' }
  | { readonly kind: 'unreadable'; readonly epoch: number; readonly message: string }
  /** It begins to fetch a snapshot from peers, and has all of one. */
  | { readonly kind: 'joining' }
  | { readonly kind: 'fetched'; readonly epoch: number }
  /** It continues its log behind a snapshot from peers. */
  | { readonly kind: 'joined' }
  | { readonly kind: 'checkpoint'; readonly height: number }
  /** It has cut its state at height 0 from a copy or the snapshots of the predecessor. */
  | { readonly kind: 'inherited'; readonly ledger: Ledger }
  /** It has thrown its early copy away, to which a Byzantine validator may have given a page. */
  | { readonly kind: 'wrongCopy'; readonly isLiedTo: boolean }
  /** It has nothing more to write or to prune. */
  | { readonly kind: 'idle' }

/** What a process does in a world that reconfigures. */
export type MembershipEvent =
  | { readonly kind: 'configured'; readonly proof: ConfigurationProof }
  /** It starts with a log that ends with this record, perhaps not for the first time. */
  | { readonly kind: 'moved'; readonly record: Moved }
  /** It takes a frame as one of the seat `from`. */
  | { readonly kind: 'routed'; readonly from: Seat; readonly sender: Seat }

/** What machines share: the plan, the facts, time, and the trace. */
export interface MachineWorld {
  readonly plan: WorldPlan
  readonly genesis: SimulatedGenesis
  readonly queue: EventQueue
  readonly trace: Trace
  readonly counts: FaultCounts
  send(from: ValidatorId, to: ValidatorId, frame: Frame): void
  /** The process in a seat was killed, which closes its connections. */
  onKilled(seat: Seat): void
  /** A machine has another seat than before. */
  onReseated(): void
  /** What a validator of the predecessor answers to a standby, and when; null if nothing. */
  askPredecessor(
    asker: string,
    to: Seat,
    request: Uint8Array,
    about: 'copy' | 'snapshot',
  ): { readonly bytes: Uint8Array; readonly isByzantine: boolean; readonly delayMs: number } | null
}

/** What is around one machine; an adversary that runs machines of its own puts itself there. */
export interface MachinePorts {
  send(to: Seat, frame: Frame): void
  readonly watch: MachineWatch
}

/** A machine as its process finds it. */
export interface MachineHost {
  readonly id: ValidatorId
  readonly seat: Seat
  readonly keys: SimulatedKeys
  readonly name: string
  readonly world: MachineWorld
  readonly ports: MachinePorts
  readonly disk: Disk
  readonly random: MachineLogOptions['random']
  readonly folder: StateFolder
  /** Monotonic milliseconds of the machine per true one. */
  readonly drift: number
  readonly isLogChecked: boolean
  /** Factor on the durations of everything that the processor does. */
  readonly slowness: number
  /** What runs: another one after a restart. */
  readonly process: object | null
  /** True milliseconds for which the thread is still computing. */
  readonly busyMs: number
  monotonicMs(): number
  wallMs(): number
  logOptions(): MachineLogOptions
  /**
   * Later in this incarnation of the machine's process; while it is paused or computes, after that.
   */
  later(delayMs: number, run: () => void): void
  /** The processor is at work: nothing else of the process runs meanwhile. */
  compute(durationMs: number): void
  /** A point between two acts of the process; true when it died there. */
  edge(name: string): boolean
  /** The process ends by itself. */
  stop(reason: StopReason): void
  restart(): void
  reseat(seat: Seat): void
  /** An error of the disk or of our own code stops the process; the result is null then. */
  guarded<Result>(run: () => Result): Result | null
}

/**
 * Observes an honest machine from outside: what it sends, persists, commits, executes and
 * acknowledges, and why it stops.
 */
export interface MachineWatch {
  /** A process is up. */
  onBoot(machine: MachineHost, restored: Restored): void
  /** Bytes leave the machine; once per message, whoever it goes to. */
  onSent(machine: MachineHost, frame: Frame): void
  /** What the machine's log answers to a request; null: it does not have that. */
  onServed(machine: MachineHost, request: ServeRequest, answer: PeerMessage | null): void
  /** The machine found a record of its log damaged when somebody asked for it, and goes on. */
  onUnreadable(machine: MachineHost, error: LogError): void
  /** The process reads a message of a member of its shard. */
  onReceived(machine: MachineHost, from: number, message: PeerMessage): void
  /** The replica has taken a step, whose effects have not run yet. */
  onStepped(machine: MachineHost, step: Step): void
  /** Records that a sync has just made durable, in order. */
  onDurable(machine: MachineHost, records: readonly LogRecord[]): void
  onFolder(machine: MachineHost, event: FolderEvent): void
  onMembership(machine: MachineHost, event: MembershipEvent): void
  onCommit(machine: MachineHost, effect: CommitEffect): void
  onExecuted(machine: MachineHost, execution: MachineExecution): void
  onSubmitted(machine: MachineHost, submitted: Submitted): void
  /** The machine told its clients that it has these, durably. */
  onAcknowledged(machine: MachineHost, transfers: readonly ClientTransfer[], isFinal: boolean): void
  onStopped(machine: MachineHost, reason: StopReason): void
}
