import { ownBatchCapacity, parcelCapacity, step } from '@shardnet/protocol/consensus'
import type { Effect, Input, Replica, ServeRequest, TimerName } from '@shardnet/protocol/consensus'
import type { Ledger } from '@shardnet/protocol/ledger'
import { LogError } from '@shardnet/protocol/log'
import { must, Random } from '@shardnet/protocol/primitives'
import { isForwardFrame } from '@shardnet/protocol/routing'
import type { Join } from '@shardnet/protocol/snapshot'
import {
  encodeLogRecord,
  encodePeerMessage,
  batchDigestOf,
  importDigestOf,
  type ImportBundle,
  type LogRecord,
  type PeerMessage,
  type Seat,
} from '@shardnet/protocol/wire'
import {
  BodyCache,
  type ChainIndex,
  type DiskGuard,
  findAnswer,
  RelayPusher,
  type RootsHistory,
  type Lookup,
} from '@shardnet/node/parts'
import { MachineChecker } from './batch-check.ts'
import { BlockQueue } from './block-queue.ts'
import { ClientApi } from './client-api.ts'
import { Frame } from './frame.ts'
import { startDiskGuard } from './machine-guard.ts'
import { MachineInheritance } from './machine-inheritance.ts'
import { MachineJoin } from './machine-join.ts'
import { MachineMembership } from './machine-membership.ts'
import { MachineSnapshots } from './machine-snapshots.ts'
import type { MachineHost } from './machine-watch.ts'
import type { OpenedFolder } from './open-folder.ts'

type EffectOf<K extends Effect['kind']> = Extract<Effect, { kind: K }>

const BODY_BYTES_MAX = 65_536
const RELAY_TICK_MS = 250
const SERVE_MEAN_MS = 0.5
const NOTHING = new Uint8Array(0)
/** The longest rest between blocks, as `pace.ts` of the host allows it, in those of the genesis. */
const STRETCH_MAX = 6

/**
 * One incarnation of a validator's process: the node's own replica, ledger, relay and log, driven
 * as `host` drives them.
 */
export class ValidatorProcess {
  readonly machine: MachineHost
  readonly replica: Replica
  readonly ledger: Ledger
  readonly index: ChainIndex
  readonly roots: RootsHistory
  readonly api: ClientApi
  readonly relay: RelayPusher
  readonly bodies = new BodyCache<Uint8Array>(BODY_BYTES_MAX)
  readonly bundles = new BodyCache<ImportBundle>(BODY_BYTES_MAX)
  readonly snapshots: MachineSnapshots
  readonly membership: MachineMembership | null
  diskGuard: DiskGuard | null = null
  readonly #opened: OpenedFolder
  readonly #blocks: BlockQueue
  readonly #checker: MachineChecker
  readonly #timers = new Map<TimerName, number>()
  #inputs: Input[] = []
  #isStepping = false
  /** Batches and parcels among the inputs that wait: the replica does not count them yet. */
  #packed = 0
  /** The replica rests while the state is fetched. */
  #join: MachineJoin | null = null

  /** Executes what the log has above the ledger. @throws LogError `damaged`. */
  constructor(machine: MachineHost, opened: OpenedFolder) {
    const { plan } = machine.world
    this.machine = machine
    this.#opened = opened
    this.replica = opened.recovery.finish()
    this.snapshots = new MachineSnapshots(machine, opened)
    this.ledger = opened.ledger
    this.index = opened.index
    this.roots = opened.roots
    const { configurations } = this.replica.parameters
    this.membership = configurations ? new MachineMembership(this, opened, configurations) : null
    this.#blocks = new BlockQueue(this)
    this.#checker = new MachineChecker(machine, (input) => this.feed(input))
    this.api = new ClientApi(
      {
        capacity: () => (this.#join === null ? ownBatchCapacity(this.replica) - this.#packed : 0),
        pack: (input) => this.feed({ ...input, uplink: plan.uplink ?? null }),
        parcelCapacity: () =>
          plan.isDirect && this.#packed === 0
            ? parcelCapacity(this.replica, Math.floor(machine.monotonicMs()))
            : 0,
        sendParcel: (input) => this.feed(input),
        acknowledged: (...answer) => machine.ports.watch.onAcknowledged(machine, ...answer),
      },
      plan.batchBytesMax,
    )
    const committeeSizes = Array.from({ length: plan.shards }, () => plan.size)
    const { validator } = machine.seat
    const { networkId, committees } = machine.world.genesis
    const xor = { networkId, committees, self: machine.seat, crypto: opened.crypto }
    this.relay = new RelayPusher(
      opened.ledger,
      { validator, committeeSizes },
      {
        nowMs: () => machine.monotonicMs(),
        push: (shard, to, bytes) => this.#pushAcross({ shard, validator: to }, bytes),
      },
      plan.isForwarding === true && plan.shards > 2 ? xor : null,
    )
    if (opened.source !== 'peers') this.#blocks.catchUp(opened.recovery)
  }

  /** Whether it is of a successor, and has no state to begin with. */
  get isStandby(): boolean {
    const { isSuccessor } = this.machine.world.genesis
    const { source, index } = this.#opened
    return isSuccessor && source === 'peers' && index.first.epoch === 0 && index.moved === null
  }

  /** Null unless it fetches a state. */
  get join(): Join | null {
    return this.#join?.join ?? null
  }

  /** Calls back when the log proves durably what is executed now. */
  whenLogged(done: () => void): void {
    this.#opened.log.synced(done)
  }

  begin(): void {
    const { shards } = this.machine.world.plan
    // Reading the log is part of the start, and delays nobody.
    this.#opened.crypto.takeChargedMs()
    this.snapshots.work()
    if (this.#opened.source === 'peers') return this.#findState()
    this.relay.start()
    if (this.machine.process !== this) return
    if (shards > 1) this.#tickRelay()
    const { random, isLogChecked } = this.machine
    this.feed({ kind: 'start', nonce: random.uint32(), isLogNewest: !isLogChecked })
    // How long a validator rests between blocks follows from what they cost it: no two agree.
    const pace = new Random(this.machine.world.plan.seed, `pace of ${this.machine.name}`)
    this.feed({ kind: 'paced', stretch: pace.between(1, STRETCH_MAX) })
    const join = () => this.#join ?? this.#fetchState(this.replica.parameters.epoch + 1)
    this.diskGuard = startDiskGuard(this, this.#opened.log, join)
  }

  onFrame(sender: Seat, frame: Frame): void {
    const from = this.membership === null ? sender : this.membership.route(sender, frame)
    if (from === null) return
    if (isForwardFrame(frame.bytes)) return this.#onEnvelope(from, frame)
    const decoded = frame.decode()
    if (decoded.kind === 'malformed') return
    const message = decoded.value
    const { shard } = this.machine.seat
    if (from.shard === shard) return this.#onMessage(from.validator, message)
    if (message.kind !== 'import' || message.bundle.header.shard !== from.shard) return
    this.relay.onBundle(message.bundle)
    if (this.diskGuard?.state === 'exhausted') return
    this.feed({ kind: 'foreignImport', from: from.validator, bundle: message.bundle })
  }

  /** Takes an input; inputs that arise while one is stepped wait their turn. */
  feed(input: Input): void {
    this.#inputs.push(input)
    if (input.kind === 'packed' || input.kind === 'parcel') this.#packed++
    if (this.#isStepping) return
    this.#isStepping = true
    try {
      // The list grows while it is read.
      for (const next of this.#inputs) {
        if (this.machine.process !== this || this.#join !== null || this.membership?.isLeaving)
          return
        if (next.kind === 'packed' || next.kind === 'parcel') this.#packed--
        this.#step(next)
      }
    } catch (error) {
      if (!(error instanceof Error)) throw error
      this.machine.stop({ kind: 'defect', error })
    } finally {
      this.#inputs = []
      this.#isStepping = false
    }
  }

  /** Gives a search in the log its bytes. @throws LogError `damaged`. */
  lookUp<Result>(lookup: Lookup<Result>): Result {
    let found = lookup.next(NOTHING)
    while (found.done !== true) found = lookup.next(this.#opened.log.read(found.value))
    return found.value
  }

  #onEnvelope(from: Seat, frame: Frame): void {
    const outcome = this.relay.onEnvelope(from, frame.bytes)
    this.machine.world.counts.add(
      `envelope: ${outcome.kind === 'refused' ? outcome.code : outcome.kind}`,
    )
    if (outcome.kind === 'arrived') this.onFrame(outcome.origin, this.#frameOf(outcome.frame))
  }

  #onMessage(from: number, message: PeerMessage): void {
    this.machine.ports.watch.onReceived(this.machine, from, message)
    if (message.kind === 'fetchState') this.#reply(from, () => this.snapshots.answer(message.bytes))
    else if (message.kind === 'state')
      this.machine.guarded(() => this.#join?.onAnswer(from, message.bytes))
    else if (this.diskGuard?.admits(from, message) !== false)
      this.feed({ kind: 'message', from, message })
  }

  /** A young successor has no snapshot yet, and an older one may have no predecessor any more. */
  #findState(): void {
    this.#fetchState(this.index.first.epoch)
    if (this.isStandby) new MachineInheritance(this.machine).start()
  }

  /** A join only leaves a snapshot: the next start goes on from there. */
  #fetchState(epochMin: number): void {
    const { machine } = this
    const restart = (): void => {
      if (machine.process !== this) return
      machine.world.counts.add('join')
      machine.folder.pieces = []
      machine.restart()
    }
    this.#join = new MachineJoin(machine, {
      context: this.#opened.context,
      epochMin,
      configuration: this.membership?.assignment.configuration ?? 0,
      send: (to, message) => this.#send({ to: [to], message }),
      save: (draft) => this.snapshots.save(draft, () => this.whenLogged(restart)),
    })
    this.membership?.mover.advance()
  }

  #step(input: Input): void {
    const { machine } = this
    const clock = { monotonicMs: Math.floor(machine.monotonicMs()), wallMs: machine.wallMs() }
    const { crypto } = this.#opened
    const before = crypto.checks
    const effects = step(this.replica, input, clock)
    // What was signed and checked keeps the thread: votes need it again, when they are on disk.
    const costMs = crypto.takeChargedMs()
    if (costMs > 0) machine.compute(costMs)
    const checks = crypto.checks - before
    machine.ports.watch.onStepped(machine, { input, effects, checks, costMs })
    for (const effect of effects) {
      if (machine.process !== this || this.membership?.isLeaving || machine.edge(effect.kind))
        return
      this.#run(effect)
    }
  }

  #run(effect: Effect): void {
    const { machine } = this
    switch (effect.kind) {
      case 'persist':
        return this.#persist(effect)
      case 'send':
        return this.#send(effect)
      case 'checkBatch':
      case 'checkParcel':
        return this.#checker.check(effect)
      case 'parcelOrdered':
      case 'parcelReturned':
        machine.world.counts.add(
          effect.kind === 'parcelOrdered' ? 'parcel ordered' : 'parcel returned',
        )
        return this.api.onParcelEnded(effect)
      case 'setTimer':
        return this.#setTimer(effect)
      case 'commit':
        this.index.addFinal({ height: effect.proposal.header.height, hash: effect.hash })
        machine.ports.watch.onCommit(machine, effect)
        this.#blocks.enqueue(effect)
        return this.api.tryPack()
      case 'serve':
        return this.#reply(effect.to, () => this.#answerTo(effect.request))
      case 'batchLogged':
        if (effect.replaces !== null) return machine.world.counts.add('batch signed anew')
        return this.api.onBatchLogged()
      case 'needState':
        return this.#fetchState(this.replica.parameters.epoch + 1)
      case 'needConfiguration':
      case 'leave':
        return this.membership?.mover.onEffect(effect)
      case 'halt':
        return machine.stop({ kind: 'halt', reason: effect.reason })
      case 'note':
        if (effect.note.kind === 'coded') machine.world.counts.add(`chunks: ${effect.note.outcome}`)
        return
      case 'prepared':
        return
    }
  }

  #persist({ id, records }: EffectOf<'persist'>): void {
    const { machine } = this
    const isStart = records[0]?.kind === 'epochStart'
    const encoded = records.map(encodeLogRecord)
    this.#opened.log.append(encoded, isStart, (positions) => {
      if (machine.process !== this) return
      for (const [at, record] of records.entries())
        this.#onLogged(record, must(positions[at], 'a record has a position'))
      machine.ports.watch.onDurable(machine, records)
      if (isStart && machine.edge('epoch start logged')) return
      if (isStart) machine.guarded(() => this.snapshots.work())
      if (records[0]?.kind === 'epochStart') this.membership?.mover.onEpochStart(records[0].link)
      this.feed({ kind: 'persisted', id })
    })
    this.diskGuard?.onAppended(encoded)
  }

  /** What is on disk can be served, and will be executed soon. */
  #onLogged(record: LogRecord, position: number): void {
    this.index.add(record, position)
    if (record.kind === 'batch')
      this.bodies.put(batchDigestOf(record.signed.header), record.body, record.body.length)
    if (record.kind === 'import')
      this.bundles.put(importDigestOf(record.bundle), record.bundle, record.bundle.messages.length)
  }

  #send({ to, message }: Pick<EffectOf<'send'>, 'to' | 'message'>): void {
    const { machine } = this
    const frame = this.#frameOf(encodePeerMessage(message))
    machine.ports.watch.onSent(machine, frame)
    const { shard, validator } = machine.seat
    if (to === 'all') {
      for (let other = 0; other < this.replica.parameters.size; other++)
        if (other !== validator) machine.ports.send({ shard, validator: other }, frame)
      return
    }
    for (const other of to)
      if (other !== validator) machine.ports.send({ shard, validator: other }, frame)
  }

  #pushAcross(to: Seat, bytes: Uint8Array): void {
    const { machine } = this
    if ((this.membership && machine.process !== this) || machine.edge('push')) return
    const frame = this.#frameOf(bytes)
    // What an envelope holds may be a Byzantine validator's.
    if (!isForwardFrame(bytes)) machine.ports.watch.onSent(machine, frame)
    machine.ports.send(to, frame)
  }

  #frameOf(bytes: Uint8Array): Frame {
    return new Frame(bytes, !this.machine.world.plan.isDecodingApart)
  }

  #setTimer({ name, sequence, delayMs }: EffectOf<'setTimer'>): void {
    this.#timers.set(name, sequence)
    // A rounding error would never move the clock. Node waits a millisecond for it too.
    const waitMs = delayMs > 0 && delayMs < 1e-6 ? 1 : delayMs
    this.machine.later(waitMs / this.machine.drift, () => {
      if (this.#timers.get(name) === sequence) this.feed({ kind: 'timer', name, sequence })
    })
  }

  #reply(to: number, read: () => PeerMessage | null): void {
    const { machine } = this
    machine.later(machine.random.exponential(SERVE_MEAN_MS) * machine.slowness, () => {
      const message = machine.guarded(read)
      if (message !== null) this.#send({ to: [to], message })
    })
  }

  /** What is damaged here others get from each other, so it ends nothing. */
  #answerTo(request: ServeRequest): PeerMessage | null {
    try {
      const answer = this.lookUp(findAnswer(this.index, request))
      this.machine.ports.watch.onServed(this.machine, request, answer)
      return answer
    } catch (error) {
      if (!(error instanceof LogError)) throw error
      this.machine.ports.watch.onUnreadable(this.machine, error)
      return null
    }
  }

  #tickRelay(): void {
    this.machine.later(RELAY_TICK_MS / this.machine.drift, () => {
      this.machine.guarded(() => this.relay.tick())
      this.#tickRelay()
    })
  }
}
