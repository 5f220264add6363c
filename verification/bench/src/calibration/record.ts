import {
  type LargeScalePlan,
  type Member,
  type MemberTap,
  ShardRun,
  computeSyncWindowMs,
} from '@shardnet/model/parts'
import type { Purpose } from '@shardnet/node/peers'
import { MemoryLog } from '@shardnet/protocol/memory'
import { must } from '@shardnet/protocol/primitives'
import { encodePeerMessage, type Seat, seatName } from '@shardnet/protocol/wire'
import { BenchError } from '../bench-error.ts'
import { type RealNetwork, RealSigner, simulatedGenesisOf } from './real-keys.ts'

/** A frame that reached the recorded member. */
interface RecordedFrame {
  readonly atMs: number
  readonly from: Seat
  readonly purpose: Purpose
  readonly bytes: Uint8Array
}

/** The member at one end of the window. Times are sums since the start, in milliseconds of CPU. */
export interface Reading {
  readonly atMs: number
  /** That it has executed. */
  readonly height: number
  /** What the model has charged it: in all, and in the groups that have a factor. */
  readonly charged: Member['charged'] & { readonly all: number }
  /** What its calls for validators' signatures really took. */
  readonly signaturesMs: number
}

/** All that one member of a simulation was sent, with real signatures. */
export interface Recording {
  readonly seat: Seat
  /** In the order of arrival. Batches and bundles that it asked for are in `log` instead. */
  readonly frames: readonly RecordedFrame[]
  readonly log: MemoryLog
  /** Validators of other shards that it exchanged frames with. */
  readonly foreign: readonly Seat[]
  readonly first: Reading
  readonly last: Reading
}

/**
 * Simulates shard 0 among stand-ins, and records its last seat, whose turn to propose comes last.
 * @throws {BenchError} when that turn comes: a real validator would propose another block.
 */
export function record(asked: LargeScalePlan, network: RealNetwork): Recording {
  const plan = { ...asked, wholeShards: 1 }
  const seat = { shard: 0, validator: plan.size - 1 }
  const signer = new RealSigner(network, seat)
  const run = new ShardRun(plan, simulatedGenesisOf(network, signer), 0)
  const member = must(run.members[seat.validator], 'a seat has a member')
  const recorder = new Recorder(member)
  let nowMs = 0
  const readAt = (atMs: number): Reading => {
    while (nowMs < atMs) {
      nowMs = Math.min(atMs, nowMs + computeSyncWindowMs(plan))
      for (const frame of run.runUntil(nowMs)) run.accept(frame)
      if (member.replica.view >= seat.validator - 1)
        throw new BenchError(
          `the recorded member would propose after ${Math.floor(nowMs / 1_000)} s`,
        )
    }
    const charged = { ...member.charged, all: member.spentMs }
    return { atMs, height: member.replica.execution.height, charged, signaturesMs: signer.spentMs }
  }
  const first = readAt(plan.warmUpMs)
  const last = readAt(plan.loadMs)
  const { frames, log, foreign } = recorder
  log.final.push(...run.chain.log.final.slice(0, last.height))
  return { seat, frames, log, foreign: [...foreign.values()], first, last }
}

class Recorder implements MemberTap {
  readonly frames: RecordedFrame[] = []
  readonly log = new MemoryLog()
  readonly foreign = new Map<string, Seat>()
  readonly #member: Member

  constructor(member: Member) {
    this.#member = member
    member.tap = this
  }

  received: MemberTap['received'] = ({ input: { from, message }, purpose }) => {
    // The real validator asks at moments of its own, and takes no answer before it has asked.
    if (purpose === 'sync' && (message.kind === 'batch' || message.kind === 'import'))
      return this.log.add(message)
    this.#add({ shard: 0, validator: from }, purpose, encodePeerMessage(message))
  }

  receivedAcross: MemberTap['receivedAcross'] = ({ from, bytes }) => {
    this.pushed(from)
    this.#add(from, 'crossshard', bytes)
  }

  pushed: MemberTap['pushed'] = (to) => void this.foreign.set(seatName(to), to)

  logged: MemberTap['logged'] = (logged) => this.log.add(logged)

  /** A validator stops signing when a certificate has a vote of its that it has not cast yet. */
  loses: MemberTap['loses'] = ({ kind }) => kind === 'vote' || kind === 'partial'

  #add(from: Seat, purpose: Purpose, bytes: Uint8Array): void {
    this.frames.push({ atMs: this.#member.queue.nowMs, from, purpose, bytes })
  }
}
