import { DEFAULT_PROTOCOL } from '@shardnet/node/config'
import { RelayPusher, rowHashing } from '@shardnet/node/parts'
import {
  type CommitEffect,
  isMachineCrowded,
  isBlockMessage,
  computeLightLoadCpuBudget,
  computeLoadCpuBudget,
  Pace,
} from '@shardnet/node/runtime'
import {
  type Effect,
  type Input,
  type Note,
  type Purpose,
  Recovery,
  type Replica,
  step,
  type Uplink,
} from '@shardnet/protocol/consensus'
import { chooseAppendMode } from '@shardnet/protocol/log'
import type { EventQueue } from '@shardnet/protocol/memory'
import { Random } from '@shardnet/protocol/primitives'
import { type ImportBundle, type PeerMessage, type Seat } from '@shardnet/protocol/wire'
import { createCpuChargedErasureCoder } from './charged-coder.ts'
import { ChargedCrypto } from './charged-crypto.ts'
import { COSTS, FACTORS } from './costs.ts'
import { Entry } from './entry.ts'
import { MemberFaults } from './faults.ts'
import { measureMessageBytes, estimateRecordBytes } from './lengths.ts'
import { lookUpClientDelayMs } from './plan.ts'
import { Disk, type Processor, Server } from './resources.ts'
import { InvariantViolation, WALL_MS } from './shard-chain.ts'
import type { CrossFrame, MemberTap, MemberFrame, ShardContext } from './shard-context.ts'
import { ForeignLinks, estimateUpkeepMs } from './upkeep.ts'

type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { kind: Kind }>

/**
 * The interval at which a simulated validator ticks its relay and is charged the CPU time of timers
 * and pings.
 */
const TICK_MS = 250
/** The idle time after which a thread pays the full wake-up cost. A shorter sleep pays a share. */
const COOLING_MS = 20
/** The bytes that the headers of TCP, IP, Ethernet, noise and yamux add to a frame. */
const FRAME_OVERHEAD_BYTES = 100

/** A member's seat, with the event queue and the processor that it owns or shares. */
interface Placement {
  readonly self: number
  /** Whether clients may send transactions to this validator. */
  readonly isEntry: boolean
  readonly queue: EventQueue
  readonly processor: Processor
}

/**
 * One validator: the real replica and relay on a machine whose parts take time. Its thread takes
 * inputs in the order in which they come, so an input is stepped when it comes, with the clock of
 * the moment at which the thread gets to it; its effects begin when the thread is done.
 */
export class Member {
  readonly replica: Replica
  readonly queue: EventQueue
  readonly processor: Processor
  readonly thread: Server
  readonly checker: Server
  readonly uplink = new Server()
  readonly disk = new Disk()
  readonly entry: Entry | null
  /** The faults injected into this member; null in a run without faults. */
  readonly faults: MemberFaults | null
  /** The validator's CPU time since the start. `sentBytes` is the bytes that it has sent. */
  spentMs = 0
  sentBytes = 0
  /**
   * The parts of a validator's CPU time (`spentMs`) that have a calibration factor, by the factor's
   * name.
   */
  readonly charged: Record<keyof typeof FACTORS, number> = {
    events: 0,
    wakeUps: 0,
    upkeep: 0,
    validators: 0,
    clients: 0,
  }
  tap: MemberTap | null = null
  readonly #context: ShardContext
  readonly #self: number
  readonly #crypto: ChargedCrypto
  readonly #relay: RelayPusher
  readonly #foreignLinks = new ForeignLinks()
  /**
   * By peer that has sent a frame, the time at which a simulated validator's busy thread will read
   * that peer's socket.
   */
  #readAtMs: Map<number, number> | null = null
  /**
   * The member to which a simulated validator last sent a frame while handling its current input.
   */
  #lastReceiver = -1
  /**
   * Computes a validator's pause between blocks from their CPU time. All simulated members are
   * honest, so costs are not tracked by sender.
   */
  readonly #pace: Pace
  /** The validator's total CPU time (`spentMs`) when it executed its latest block. */
  #spentAtBlockMs = 0
  /** The one-way delay between this validator and the clients, in milliseconds. */
  readonly clientDelayMs: number

  constructor(context: ShardContext, { self, isEntry, processor, queue }: Placement) {
    const { plan, genesis, shard, chain } = context
    const { networkId, committees, committeeSizes } = genesis
    this.#context = context
    this.#self = self
    this.#pace = new Pace(plan.timing.blockIntervalMs, 0)
    this.clientDelayMs = lookUpClientDelayMs(plan, { shard, validator: self })
    this.queue = queue
    this.faults =
      plan.faults.length === 0
        ? null
        : new MemberFaults(queue, new Random(plan.seed, `jitter ${shard} ${self}`))
    this.processor = processor
    this.thread = processor.createThread()
    this.checker = processor.createThread()
    this.#crypto = new ChargedCrypto(genesis.signer.cryptoOf({ shard, validator: self }))
    const options = {
      networkId,
      epoch: 0,
      shard,
      committees,
      self,
      genesisRoots: chain.ledger.roots,
      batchBytesMax: plan.batchBytesMax,
      timing: plan.timing,
      epochLimits: { epochBlocks: 0, epochBytes: DEFAULT_PROTOCOL.epochBytes },
      crypto: this.#crypto,
      coder: createCpuChargedErasureCoder(this.#crypto),
      hashRows: rowHashing.hashRows,
      testing: { isLean: true },
    }
    const recovery = new Recovery(options, [])
    recovery.take({ kind: 'activation', networkId, shard, validator: self, epoch: 0 })
    this.replica = recovery.finish()
    this.#relay = new RelayPusher(
      chain.ledger,
      { validator: self, committeeSizes },
      {
        nowMs: () => Math.floor(this.#threadNowMs),
        push: (to, validator, frame) => this.#push({ shard: to, validator }, frame),
      },
      plan.routing === 'xor'
        ? { networkId, committees, self: { shard, validator: self }, crypto: this.#crypto }
        : null,
    )
    this.entry = isEntry ? new Entry(context, this) : null
  }

  start(): void {
    const { size } = this.#context.plan
    this.feed({ kind: 'start', nonce: 1, isLogNewest: true }, 0)
    this.#tickIn((TICK_MS * (this.#self + 1)) / size)
    this.entry?.tryPack()
  }

  receive(frame: MemberFrame): void {
    const { input, bytes } = frame
    this.tap?.received(frame)
    const startMs = this.#threadNowMs
    const isProposal = input.message.kind === 'proposal'
    const frameMs = this.#chargeFrame(bytes, this.#isReadWithEarlier(input.from, startMs))
    const wakeUpMs = this.feed(input, frameMs + (isProposal ? COSTS.proposalMs : 0))
    // A real validator times only the replica's step, which begins after the frame was read.
    const steppedMs = this.thread.freeAtMs - startMs - wakeUpMs - frameMs
    if (isBlockMessage(input)) this.#pace.spend(0, steppedMs)
    if (isProposal) this.entry?.tryPack()
  }

  receiveAcross(frame: CrossFrame, bundle: ImportBundle): void {
    const { from, bytes } = frame
    this.tap?.receivedAcross(frame)
    if (this.#context.plan.routing === 'direct') this.#foreignLinks.use(from, this.queue.nowMs)
    this.#relay.onBundle(bundle)
    const costMs = this.#chargeFrame(bytes.length, false)
    this.feed({ kind: 'foreignImport', from: from.validator, bundle }, costMs)
  }

  /**
   * Handles a routed bundle. If its route ends here, returns the inner frame, which is charged for
   * the read; otherwise null.
   */
  receiveRoutedBundle(frame: CrossFrame): CrossFrame | null {
    this.#foreignLinks.use(frame.from, this.queue.nowMs)
    const outcome = this.#relay.onRoutedBundle(frame.from, frame.bytes)
    if (outcome.kind === 'arrived') return { ...frame, from: outcome.origin, bytes: outcome.frame }
    this.#compute(this.#chargeFrame(frame.bytes.length, false))
    if (outcome.kind === 'refused') this.#countRefusal(`routed bundle ${outcome.code}`)
    return null
  }

  /**
   * Steps the replica with an input, charges the CPU time, and runs the effects.
   * @param costMs the CPU time spent on the input before the replica gets it.
   * @returns the part of the charge that was for waking the process.
   */
  feed(input: Input, costMs: number): number {
    const { trace, activity } = this.#context
    const nowMs = this.#threadNowMs
    const monotonicMs = Math.floor(nowMs)
    const effects = step(this.replica, input, { monotonicMs, wallMs: WALL_MS + monotonicMs })
    this.#lastReceiver = -1
    activity.steps++
    trace.mix(Math.floor(nowMs * 1_000) + this.#self + effects.length)
    const signaturesMs = this.#charge('validators', this.#crypto.takeChargedMs())
    const cold = Math.min(1, (nowMs - this.thread.freeAtMs) / COOLING_MS)
    const wakeUpMs = this.#charge('wakeUps', cold * COSTS.wakeUpMs)
    this.#compute(costMs + wakeUpMs + this.#charge('events', COSTS.stepMs) + signaturesMs)
    for (const effect of effects) this.#run(effect)
    return wakeUpMs
  }

  /** Returns the uplink's bandwidth and backlog, which a real host has to measure. */
  readUplink(): Uplink | null {
    const bytesPerMs = this.#context.plan.uplinkMbit * 125
    const backlogMs = Math.max(0, this.uplink.freeAtMs - this.#threadNowMs)
    return { bytesPerMs, backlogBytes: backlogMs * bytesPerMs }
  }

  /** Simulates checking `count` client signatures, and returns the time in ms at which it ends. */
  check(count: number): number {
    const costMs = this.#charge('clients', count * COSTS.checkTransactionMs)
    this.spentMs += costMs
    return this.processor.runLong(this.checker, this.queue.nowMs, costMs)
  }

  /** Schedules work of this member at `atMs`. It is deferred while the member is paused or dead. */
  at(atMs: number, run: () => void): void {
    const { faults } = this
    this.queue.at(atMs - this.queue.nowMs, faults === null ? run : () => faults.whenRunning(run))
  }

  /**
   * Returns whether a frame shares a socket read with an earlier one. A busy thread gets everything
   * that a peer has sent meanwhile in one read.
   */
  #isReadWithEarlier(from: number, startMs: number): boolean {
    const { nowMs } = this.queue
    if (startMs === nowMs) {
      this.#readAtMs = null
      return false
    }
    this.#readAtMs ??= new Map()
    if ((this.#readAtMs.get(from) ?? 0) > nowMs) return true
    this.#readAtMs.set(from, startMs)
    return false
  }

  get #threadNowMs(): number {
    return Math.max(this.queue.nowMs, this.thread.freeAtMs)
  }

  #charge(group: keyof typeof FACTORS, costMs: number): number {
    this.charged[group] += FACTORS[group] * costMs
    return FACTORS[group] * costMs
  }

  #chargeFrame(bytes: number, isFollowing: boolean): number {
    const frameMs = isFollowing ? COSTS.followingFrameMs : COSTS.frameMs
    return this.#charge('events', frameMs) + (bytes / 1024) * COSTS.frameKibMs
  }

  #compute(costMs: number): number {
    this.spentMs += costMs
    return this.processor.runShort(this.thread, this.queue.nowMs, costMs)
  }

  #run(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        return this.#persist(effect)
      case 'send':
        return this.#send(effect.to, effect.purpose, effect.message)
      case 'checkBatch':
      case 'checkParcel':
        return this.#answerCheck(effect)
      case 'setTimer':
        return this.#setTimer(effect)
      case 'commit':
        return this.#commit(effect)
      case 'serve': {
        const { request } = effect
        // The shared log also has the blocks that a fault has kept from this member.
        if (request.kind === 'blocks' && request.fromHeight > this.replica.tip.height) return
        const message = this.#context.chain.log.answer(request)
        if (message !== null) this.#send([effect.to], 'sync', message)
        return
      }
      case 'note':
        return this.#note(effect.note)
      case 'halt':
        throw this.#violation(`halts: ${effect.reason}`)
      case 'needState':
      case 'needConfiguration':
      case 'leave':
        throw this.#violation('asks for a snapshot, though no epoch has ended')
      case 'batchLogged':
        return this.entry?.onBatchLogged(effect.digest)
      case 'parcelOrdered':
      case 'parcelReturned':
        return this.entry?.onParcelEnded(effect)
      case 'prepared':
        return
    }
  }

  #persist({ id, records }: EffectOf<'persist'>): void {
    let bytes = 0
    for (const record of records) {
      this.#context.chain.log.add(record)
      this.tap?.logged(record)
      bytes += estimateRecordBytes(record)
    }
    // These records share the next write, whose `persisted` covers them.
    if (chooseAppendMode(records) === 'deferred') return
    const durableMs = this.disk.write(this.#compute(this.#charge('events', COSTS.persistMs)), bytes)
    this.at(durableMs, () => this.feed({ kind: 'persisted', id }, 0))
  }

  #send(to: 'all' | readonly number[], purpose: Purpose, message: PeerMessage): void {
    const context = this.#context
    const from = this.#self
    const frame: MemberFrame = {
      input: { kind: 'message', from, message },
      purpose,
      bytes: measureMessageBytes(message),
    }
    const count = to === 'all' ? context.plan.size : to.length
    const isLost = this.tap?.loses(message) === true
    let sent = 0
    for (let i = 0; i < count; i++) {
      const other = to === 'all' ? i : (to[i] ?? from)
      if (other === from) continue
      const sentMs = this.#transmit(frame.bytes, other === this.#lastReceiver)
      const leftMs = this.#applyLinkFaults(context.shard, other, purpose, sentMs)
      if (!isLost && leftMs !== null) context.deliver(other, frame, leftMs)
      this.#lastReceiver = other
      sent++
    }
    const { frames } = context.activity
    frames[message.kind] = (frames[message.kind] ?? 0) + sent
  }

  #push(to: Seat, frame: Uint8Array): void {
    const { frames } = this.#context.activity
    this.tap?.pushed(to)
    this.#foreignLinks.use(to, this.queue.nowMs)
    frames.import = (frames.import ?? 0) + 1
    const sentMs = this.#transmit(frame.length, false)
    const leftMs = this.#applyLinkFaults(to.shard, to.validator, 'crossshard', sentMs)
    if (leftMs !== null) this.#context.deliverAcross(this.#self, to, frame, leftMs)
  }

  /**
   * Returns the time at which a sent frame passes this member's link faults; null if it is dropped.
   */
  #applyLinkFaults(
    shard: number,
    validator: number,
    purpose: Purpose | 'crossshard',
    sentMs: number,
  ): number | null {
    if (this.faults === null) return sentMs
    return this.faults.scheduleFrame('outbound', { shard, validator }, purpose, sentMs)
  }

  /**
   * Queues an outgoing frame on a simulated validator's thread and then on its uplink. Returns the
   * time at which the frame has left.
   */
  #transmit(length: number, isFollowing: boolean): number {
    const readyMs = this.#compute(this.#chargeFrame(length, isFollowing))
    const bytes = length + FRAME_OVERHEAD_BYTES
    this.sentBytes += bytes
    return this.uplink.take(readyMs, (bytes * 8) / (this.#context.plan.uplinkMbit * 1_000))
  }

  /** Simulates verifying a batch or a parcel. It always passes, since everyone is honest. */
  #answerCheck(effect: EffectOf<'checkBatch' | 'checkParcel'>): void {
    const isBatch = effect.kind === 'checkBatch'
    const count = isBatch ? effect.signed.header.count : effect.count
    const input: Input = isBatch
      ? { kind: 'batchChecked', digest: effect.digest, verdict: 'valid' }
      : { kind: 'parcelChecked', check: effect.check, from: effect.from, count, verdict: 'valid' }
    this.at(this.thread.freeAtMs, () => this.at(this.check(count), () => this.feed(input, 0)))
  }

  #setTimer({ name, sequence, delayMs }: EffectOf<'setTimer'>): void {
    this.at(this.thread.freeAtMs + delayMs, () => {
      if (this.replica.output.isCurrent(name, sequence))
        this.feed({ kind: 'timer', name, sequence }, 0)
    })
  }

  #commit(effect: CommitEffect): void {
    const execution = this.#context.chain.commit(effect)
    this.at(this.#compute(execution.costMs), () => {
      const { imports, batches } = execution.block
      execution.doneAtMs.push(this.queue.nowMs + this.clientDelayMs)
      this.#setPace()
      this.feed(execution.input, COSTS.blockMs)
      this.#relay.onExecuted({ ...effect, imports })
      this.entry?.onBatchesExecuted(batches)
    })
  }

  #setPace(): void {
    const { cores, size } = this.#context.plan
    const { direct, nowMs } = this.replica
    const ofLoad = computeLoadCpuBudget(direct.measureBytesPerSecond(nowMs), size)
    const budget = Math.min(computeLightLoadCpuBudget(cores), ofLoad)
    this.#pace.onBlock((this.spentMs - this.#spentAtBlockMs) / budget)
    this.#spentAtBlockMs = this.spentMs
    const stretch = direct.isLight(nowMs)
      ? this.#pace.lightStretch(this.#context.plan.sharedCores !== null && isMachineCrowded(cores))
      : this.#pace.stretch
    if (stretch !== this.replica.pacemaker.stretch) this.feed({ kind: 'paced', stretch }, 0)
  }

  #note(note: Note): void {
    const { activity } = this.#context
    if (note.kind === 'skipped' && this.#self === 0) activity.skippedViews++
    if (note.kind === 'evidence' || note.kind === 'signedElsewhere')
      throw this.#violation(`reports ${note.kind}, though all members are honest`)
    if (note.kind === 'refused') this.#countRefusal(`${note.message} ${note.code}`)
  }

  #countRefusal(name: string): void {
    const { refusals } = this.#context.activity
    refusals[name] = (refusals[name] ?? 0) + 1
  }

  #violation(what: string): InvariantViolation {
    return new InvariantViolation(`validator ${this.#self} of shard ${this.#context.shard} ${what}`)
  }

  #tickIn(delayMs: number): void {
    this.at(this.queue.nowMs + delayMs, () => {
      this.#relay.tick()
      const connections =
        this.#context.plan.size - 1 + this.#foreignLinks.countOpen(this.queue.nowMs)
      this.#compute(this.#charge('upkeep', (estimateUpkeepMs(connections) * TICK_MS) / 1_000))
      this.#tickIn(TICK_MS)
    })
  }
}
