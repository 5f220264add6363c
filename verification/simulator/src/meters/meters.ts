/**
 * The meters measure what honest validators spend, and compare it with the documented limits (I12
 * and I25 to I29 in verification/docs/testing.md). A replica whose accounting is wrong would report
 * that all is well, so the meters look at its log records, effects, frames and heap.
 *
 * This file takes the observations of the honest machines, and keeps the meters of each process:
 * `disk-meter.ts` for the bytes of an epoch's log, `work-meter.ts` for the checks that faulty
 * members cause, `parcel-meter.ts` for the direct path, and `traffic-meter.ts` for what honest
 * members send each other. `heap-meter.ts` walks through a replica's objects (`heap-walk.ts`), so a
 * table in a new field counts without a change to the meter. Walks are expensive, so there is a
 * pause after each. `peaks.ts` keeps how near a meter came to its limit, for a run's summary.
 */

import { must, type Hash } from '@shardnet/protocol/primitives'
import { seatName, type LogRecord, type PeerMessage, type Seat } from '@shardnet/protocol/wire'
import type { CommitEffect } from '@shardnet/node/runtime'
import type { Verdict } from '../checkers/verdict.ts'
import type { Frame } from '../world/frame.ts'
import type { Machine } from '../world/machine.ts'
import type { FolderEvent } from '../world/machine-watch.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import { digestsOf, DiskMeter, lossExcessOf } from './disk-meter.ts'
import { heapExcessOf } from './heap-meter.ts'
import { ParcelMeter } from './parcel-meter.ts'
import { Peaks } from './peaks.ts'
import type { Step } from './step.ts'
import { TrafficMeter } from './traffic-meter.ts'
import { WorkMeter } from './work-meter.ts'

/** Of verification/docs/bounds.md#joins. */
const USELESS_JOINS_MAX = 2
/** Walks are expensive, so the machines take turns. */
const WALK_PAUSE_MS = 25_000
const WALK_PAUSE_UNDER_ATTACK_MS = 2_000

/** The meters of one process. That of the disk reads the log anew at each start. */
interface Metered {
  disk: DiskMeter
  work: WorkMeter | null
  parcels?: ParcelMeter
  readonly traffic: TrafficMeter
  /** The members that a validator has sent `fetchBlocks` to since its last start, by index. */
  readonly askedForBlocks: Set<number>
  /** While it joins: the oldest epoch that an honest log had at the beginning. */
  usefulEpoch: number
}

interface Shard {
  readonly machines: Set<Machine>
  readonly ordered: Set<Hash>
  /** By epoch: the view of the end before it. */
  readonly baseViews: number[]
  /** By proposer: the view of its newest final block. */
  readonly lastTurns: number[]
  view: number
  height: number
  snapshotBytes: number
}

export class Meters {
  readonly peaks = new Peaks()
  readonly #verdict: Verdict
  readonly #plan: WorldPlan
  readonly #isHonestUnder: (seat: Seat, configuration: number) => boolean
  readonly #shards: readonly Shard[]
  readonly #metered = new Map<Machine, Metered>()
  readonly #uselessJoins = new Map<Machine, number>()
  #walks = 0
  #walkedAtMs = 0

  constructor(
    verdict: Verdict,
    plan: WorldPlan,
    isHonest: (seat: Seat, configuration: number) => boolean,
  ) {
    this.#verdict = verdict
    this.#plan = plan
    this.#isHonestUnder = isHonest
    this.#shards = Array.from({ length: plan.shards }, () => {
      return {
        machines: new Set(),
        ordered: new Set(),
        baseViews: [],
        lastTurns: [],
        view: 0,
        height: 0,
        snapshotBytes: 0,
      }
    })
  }

  onBoot(machine: Machine, records: readonly LogRecord[]): void {
    for (const { machines } of this.#shards) machines.delete(machine)
    this.#shardOf(machine).machines.add(machine)
    const traffic = new TrafficMeter(this.#plan, machine.seat.validator, this.peaks)
    this.#metered.set(machine, {
      disk: this.#diskOf(machine),
      work: null,
      traffic,
      askedForBlocks: new Set(),
      usefulEpoch: 0,
    })
    const start = records.findLastIndex(({ kind }) => kind === 'epochStart')
    this.onDurable(machine, records.slice(Math.max(0, start)))
  }

  onDurable(machine: Machine, records: readonly LogRecord[]): void {
    const metered = this.#of(machine)
    for (const record of records) {
      if (record.kind === 'epochStart') metered.disk = this.#diskOf(machine)
      metered.disk.take(record)
    }
    this.#report('I25 disk', machine, 'logs in one epoch', metered.disk.excess(this.peaks))
  }

  onStepped(machine: Machine, step: Step): void {
    const metered = this.#of(machine)
    const { replica } = must(machine.process, 'a process steps')
    const { input, effects } = step
    metered.work ??= new WorkMeter(
      replica,
      (seat) => this.#isHonest(machine, seat),
      this.#shardOf(machine).ordered,
      this.peaks,
    )
    this.#report('I26 work', machine, 'checks', metered.work.take(step))
    metered.parcels ??= new ParcelMeter(replica, this.peaks)
    this.#report('I26 work', machine, 'on the direct path', metered.parcels.take(step))
    if (input.kind === 'batchChecked' && input.verdict === 'unchecked')
      metered.traffic.onUnchecked(input.digest)
    for (const effect of effects) {
      if (effect.kind !== 'note') continue
      const { note } = effect
      if (note.kind === 'enteredView') metered.traffic.onView(machine.monotonicMs())
      if (note.kind !== 'refused' || note.code !== 'overBudget') continue
      // A range that was meant for an earlier process has no credit. A real budget holds one.
      const isUnasked = note.message === 'blocks' && !metered.askedForBlocks.has(note.from)
      if (isUnasked && this.#plan.budgetShare !== undefined) continue
      const sender = { shard: machine.seat.shard, validator: note.from }
      const excess = `a ${note.message} of ${seatName(sender)}, which is honest`
      if (this.#isHonest(machine, sender)) this.#report('I28 throttled', machine, 'ignores', excess)
    }
  }

  onReceived(machine: Machine, from: number, message: PeerMessage): void {
    if (this.#isHonest(machine, { shard: machine.seat.shard, validator: from }))
      this.#of(machine).traffic.onReceived(from, message)
  }

  onSent(machine: Machine, to: Seat, frame: Frame): void {
    if (to.shard !== machine.seat.shard || !this.#isHonest(machine, to)) return
    const decoded = frame.decode()
    if (decoded.kind === 'malformed') return
    const { traffic, askedForBlocks } = this.#of(machine)
    if (decoded.value.kind === 'fetchBlocks') askedForBlocks.add(to.validator)
    const nowMs = machine.monotonicMs()
    const excess = traffic.onSent(to.validator, decoded.value, frame.bytes.length, nowMs)
    if (excess !== null) this.#verdict.report('I27 traffic', `${machine.name} ${excess}`)
  }

  onCommit(machine: Machine, { proposal }: CommitEffect): void {
    const { header, body } = proposal
    const shard = this.#shardOf(machine)
    if (body.mark?.kind === 'end') shard.baseViews[header.epoch + 1] = header.view
    if (body.lostBytes !== undefined) machine.world.counts.add('loss stated')
    const excess = lossExcessOf(
      proposal,
      shard.baseViews[header.epoch] ?? 0,
      shard.lastTurns[header.proposer],
      this.#plan,
    )
    if (header.height > shard.height) shard.lastTurns[header.proposer] = header.view
    this.#report('I25 disk', machine, 'commits', excess)
    shard.view = Math.max(shard.view, header.view)
    shard.height = Math.max(shard.height, header.height)
    for (const digest of digestsOf(body)) {
      shard.ordered.add(digest)
      this.#of(machine).work?.onOrdered(digest)
    }
    this.#uselessJoins.delete(machine)
  }

  onFolder(machine: Machine, event: FolderEvent): void {
    const shard = this.#shardOf(machine)
    if (event.kind === 'saved') shard.snapshotBytes = Math.max(shard.snapshotBytes, event.bytes)
    if (event.kind === 'joining') {
      const peers = [...shard.machines].filter((other) => other !== machine)
      const epochs = peers.map(({ process }) => process?.index.first.epoch ?? 0)
      this.#of(machine).usefulEpoch = Math.min(...epochs)
    }
    if (event.kind !== 'fetched' || event.epoch >= this.#of(machine).usefulEpoch) return
    const joins = (this.#uselessJoins.get(machine) ?? 0) + 1
    this.#uselessJoins.set(machine, joins)
    const excess = `${joins} snapshots in a row whose epochs honest members had pruned`
    if (this.peaks.exceeds('joins: useless ones in a row', joins, USELESS_JOINS_MAX))
      this.#report('I29 joins', machine, 'fetches', excess)
  }

  /** Walks the heap of the next machine when that is due; one that joins goes first. */
  onTime(nowMs: number): void {
    const pauseMs = this.#plan.byzantine === 'none' ? WALK_PAUSE_MS : WALK_PAUSE_UNDER_ATTACK_MS
    if (nowMs < this.#walkedAtMs + pauseMs) return
    const up = [...this.#metered.keys()].filter(({ isUp }) => isUp)
    const machine = up.find(({ process }) => process?.join) ?? up[this.#walks++ % up.length]
    if (!machine?.process) return
    this.#walkedAtMs = nowMs
    const excess = heapExcessOf(machine.process, this.#shardOf(machine), this.peaks)
    this.#report('I12 bounded', machine, 'keeps', excess)
  }

  /** The formulas promise nothing beside more than f Byzantine validators. */
  #report(invariant: string, { name }: Machine, verb: string, excess: string | null): void {
    if (excess !== null && this.#plan.kind !== 'fork')
      this.#verdict.report(invariant, `${name} ${verb} ${excess}`)
  }

  #isHonest({ configuration }: Machine, seat: Seat): boolean {
    return this.#isHonestUnder(seat, configuration)
  }

  #diskOf(machine: Machine): DiskMeter {
    return new DiskMeter(this.#plan, this.#shardOf(machine).ordered)
  }

  #of(machine: Machine): Metered {
    return must(this.#metered.get(machine), 'the machine has started')
  }

  #shardOf({ seat }: Machine): Shard {
    return must(this.#shards[seat.shard], 'the shard exists')
  }
}
