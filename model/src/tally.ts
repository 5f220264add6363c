import { type LoadResult, Tally, sumCountsByCode } from '@shardnet/load-generator/counting'
import {
  arenaOf,
  type CommitEvent,
  resultCode,
  resultNameOf,
  TAG_BYTES,
} from '@shardnet/protocol/wire'
import { Draws, MOVE_MS_MIN } from './draws.ts'
import { type LargeScalePlan, findSimulatedReceiverShard } from './plan.ts'

const COMMITTED = { kind: 'committed' } as const

/**
 * Writes a transfer's tag: its scheduled time, negated if it crosses shards. Commit events name a
 * transfer by this start of its signature, so the shard that credits it can count it in any thread.
 */
export function writeSendTimeTag(
  view: DataView,
  at: number,
  sentMs: number,
  isCross: boolean,
): void {
  // A time of zero would have no sign.
  view.setFloat64(at, isCross ? -Math.max(Number.MIN_VALUE, sentMs) : sentMs)
}

/** Changes the tag of a cross-shard transfer as if it had been sent `laterMs` later. */
export function delaySendTimeTag(view: DataView, at: number, laterMs: number): void {
  writeSendTimeTag(view, at, laterMs - view.getFloat64(at), true)
}

/** Creates an empty tally with the plan's measured window. */
export function createTally({ wholeShards, warmUpMs, loadMs }: LargeScalePlan): Tally {
  return new Tally(wholeShards, { fromMs: warmUpMs, toMs: loadMs })
}

/** Counts the transfers that were sent and have not ended. */
export function countOpenTransfers({ sent, committed, failedByCode }: Tally): number {
  return sent - committed - sumCountsByCode(failedByCode)
}

/** Counts the transfers and account moves that were sent and have not ended. */
export function countOpenTransfersAndMoves(tally: Tally): number {
  return countOpenTransfers(tally) + tally.movesSent - tally.movesConfirmed
}

/** The tally and the source of transfers that the shards of one worker thread share. */
export interface SharedLoad {
  readonly tally: Tally
  readonly draws: Draws
}

/** Creates an empty tally and the source of transfers for the shards of one worker thread. */
export function createThreadTallyAndDraws(
  plan: LargeScalePlan,
  shards: readonly number[],
): SharedLoad {
  const tally = createTally(plan)
  return { tally, draws: new Draws(plan, shards, tally) }
}

/** A block that f + 1 members have executed. */
export interface ReportedBlock {
  readonly atMs: number
  /** The number of the block's transactions and credits. */
  readonly entries: number
  /** The time from the block's proposal until f + 1 members had executed it (`atMs`). */
  readonly busyMs: number
}

/**
 * The summed durations of the payer's side of the cross-shard transfers that were sent after the
 * warm-up. The crediting shard may run in another thread, and does not know these times.
 */
export interface DebitSums {
  count: number
  /** The sum of the times from sending to the timestamp of the payer's block. */
  proposedMs: number
  /** The sum of the times from sending until f + 1 members had reported the payer's block. */
  executedMs: number
}

/**
 * Reports one shard's results to the load generator's tally, as clients would see them. A transfer
 * counts once, when the last shard that it touches has reported it.
 */
export class ShardTally {
  /** A shard's blocks that f + 1 members have executed, in order from height 1. */
  readonly blocks: ReportedBlock[] = []
  readonly debits: DebitSums = { count: 0, proposedMs: 0, executedMs: 0 }
  readonly #plan: LargeScalePlan
  readonly #tally: Tally
  readonly #draws: Draws
  readonly #shard: number

  constructor(plan: LargeScalePlan, { tally, draws }: SharedLoad, shard: number) {
    this.#plan = plan
    this.#tally = tally
    this.#draws = draws
    this.#shard = shard
  }

  onResent(count: number): void {
    this.#tally.resent += count
  }

  /**
   * Counts the transfers of a block that f + 1 members have executed. A credit is always the last
   * report of its transfer: its bundle needs a header whose voters, a quorum of the payer's shard,
   * had executed the debit.
   */
  onReported(event: Pick<CommitEvent, 'batches' | 'credits'>, nowMs: number, busyMs: number): void {
    const blockMs = nowMs - busyMs
    const legEnds = { proposedMs: blockMs, executedMs: nowMs, relayedMs: nowMs }
    let entries = 0
    for (const { count, tags, results } of event.batches) {
      const { view } = arenaOf(tags)
      for (let i = 0; i < count; i++) {
        const tag = view.getFloat64(i * TAG_BYTES)
        const code = results[i] ?? resultCode.ok
        // A transfer that was sent to several validators can be ordered twice; the second copy is
        // `stale`.
        if (code === resultCode.stale) continue
        if (-tag >= MOVE_MS_MIN) {
          if (code !== resultCode.ok) this.#draws.endMove(-tag, false)
          continue
        }
        if (code === resultCode.ok && tag < 0) {
          this.#onDebited(-tag, blockMs, nowMs)
          continue
        }
        this.#tally.onFinalStatus({
          status: code === resultCode.ok ? COMMITTED : { kind: 'failed', code: resultNameOf(code) },
          payerShard: this.#shard,
          crossShard: tag < 0,
          scheduledMs: Math.abs(tag),
          nowMs,
          legEnds,
        })
      }
      entries += count
    }
    for (const { source, count, tags } of event.credits) {
      const payerShard = findSimulatedReceiverShard(this.#plan, this.#shard, source)
      const { view } = arenaOf(tags)
      for (let i = 0; i < count; i++) {
        const scheduledMs = -view.getFloat64(i * TAG_BYTES)
        if (scheduledMs >= MOVE_MS_MIN) {
          this.#draws.endMove(scheduledMs, true)
          continue
        }
        this.#tally.onFinalStatus({
          status: COMMITTED,
          payerShard,
          payeeShard: this.#shard,
          crossShard: true,
          scheduledMs,
          nowMs,
          // The first two legs are unknown here; `addPayerShardLatencies` later splits them off the
          // third.
          legEnds: { proposedMs: scheduledMs, executedMs: scheduledMs, relayedMs: blockMs },
        })
      }
      entries += count
    }
    this.blocks.push({ atMs: nowMs, entries, busyMs: Math.max(1, busyMs) })
  }

  #onDebited(sentMs: number, blockMs: number, nowMs: number): void {
    if (sentMs < this.#plan.warmUpMs) return
    this.debits.count++
    this.debits.proposedMs += Math.max(0, blockMs - sentMs)
    this.debits.executedMs += nowMs - sentMs
  }
}

/**
 * Adds the mean times until the payer's block was proposed and executed to the breakdown of
 * cross-shard latency, and subtracts them from its `relayed` leg.
 */
export function addPayerShardLatencies(
  latency: LoadResult['latency'],
  debits: readonly DebitSums[],
): LoadResult['latency'] {
  const sum = (name: keyof DebitSums) => debits.reduce((all, each) => all + each[name], 0)
  const proposedMs = sum('proposedMs') / Math.max(1, sum('count'))
  const executedMs = sum('executedMs') / Math.max(1, sum('count'))
  const addedMs = {
    proposed: proposedMs,
    executed: executedMs - proposedMs,
    relayed: -executedMs,
    credited: 0,
  }
  const byKind = latency.byKind.map((each) => {
    if (each.kind !== 'across' || each.legs === null) return each
    const means = each.legs.means.map(({ leg, meanMs }) => ({
      leg,
      meanMs: Math.max(0, meanMs + addedMs[leg]),
    }))
    return { ...each, legs: { ...each.legs, means } }
  })
  return { ...latency, byKind }
}
