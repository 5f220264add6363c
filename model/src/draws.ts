import {
  AccountLayout,
  type Draft,
  draftKind,
  hasAccountMoves,
  MoveGate,
  ReplayAccounts,
  SchedulePart,
  type ScheduledDraft,
  type Tally,
  WHOLE,
} from '@shardnet/load-generator/counting'
import { WorkloadError } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import type { LargeScalePlan } from './plan.ts'

/**
 * The offset that marks an account move. A move's scheduled time is this number plus its new
 * account, so the transaction's tag identifies the move.
 */
export const MOVE_MS_MIN = 2 ** 40

/** A transfer or an account move, with the time at which its client sends it. */
export interface Sending {
  readonly scheduledMs: number
  readonly sentMs: number
  readonly draft: Draft
}

/**
 * The transfers of a simulation: those that the load generator would send to a real testnet, at the
 * same times. Like the generators of a real load, each thread draws them all and keeps its own. A
 * load that moves accounts has one thread, since a shard's transfers wait for another's blocks.
 */
export class Draws {
  readonly #file: string
  readonly #schedule: SchedulePart
  readonly #tally: Tally
  /** The transfers that were drawn and wait to be sent, by the shard of their payer. */
  readonly #drawn: Map<number, Sending[]>
  readonly #moves: { readonly gate: MoveGate; readonly accounts: ReplayAccounts } | null = null
  /** The old account of each move in progress, keyed by the new account. */
  readonly #origins = new Map<number, number>()
  #next: ScheduledDraft | null = null
  #drawnUntilMs = 0

  /**
   * Prepares the transfers whose payers are in `shards`.
   * @param tally counts the transfers of these shards as sent.
   */
  constructor(plan: LargeScalePlan, shards: readonly number[], tally: Tally) {
    const { workload, arrivals, accountsPerShard: perShard } = plan
    const { replay, seed } = workload
    const accounts = { shards: plan.shards, perShard }
    const layout = new AccountLayout({ shards: plan.shards, accounts })
    this.#file = workload.file ?? workload.profile
    this.#schedule = new SchedulePart(workload, arrivals, layout, WHOLE)
    this.#tally = tally
    this.#drawn = new Map(shards.map((shard) => [shard, []]))
    if (hasAccountMoves(replay))
      this.#moves = {
        gate: new MoveGate(replay),
        accounts: new ReplayAccounts(replay, layout.space, seed),
      }
  }

  /** Removes and returns the transfers that are sent to a shard up to `endMs`. */
  takeUntil(shard: number, endMs: number): readonly Sending[] {
    if (endMs > this.#drawnUntilMs) this.#drawUntil(endMs)
    const taken = must(this.#drawn.get(shard), 'its transfers are kept')
    this.#drawn.set(shard, [])
    return taken
  }

  /**
   * Handles the outcome of an account's move to another shard, identified by its scheduled time. A
   * failed move is sent again.
   */
  endMove(scheduledMs: number, isConfirmed: boolean): void {
    const { gate } = must(this.#moves, 'the load has moves')
    const to = scheduledMs - MOVE_MS_MIN
    const from = must(this.#origins.get(to), 'a move ends once')
    this.#origins.delete(to)
    if (!isConfirmed) return gate.admit({ from, to, isMove: true, scheduledMs })
    this.#tally.movesConfirmed += 1
    gate.confirm(to)
  }

  #drawUntil(endMs: number): void {
    const gate = this.#moves?.gate
    this.#release(this.#drawnUntilMs)
    this.#drawnUntilMs = endMs
    let next = this.#next ?? this.draw()
    for (; next !== null && next.scheduledMs <= endMs; next = this.draw()) {
      if (gate?.isExhausted === true) break
      const { scheduledMs, draft } = next
      const queue = this.#drawn.get(draft.payerShard)
      if (queue === undefined) continue
      this.#tally.onScheduled(scheduledMs)
      this.#tally.onSent(draft.payerShard, scheduledMs, scheduledMs)
      if (gate === undefined) queue.push({ scheduledMs, sentMs: scheduledMs, draft })
      else gate.arrive(scheduledMs)
      this.#release(scheduledMs)
    }
    this.#next = next
  }

  /**
   * Queues the due moves of accounts to other shards for sending, and the transfers that no longer
   * wait for a move.
   */
  #release(sentMs: number): void {
    if (this.#moves === null) return
    const { gate, accounts } = this.#moves
    this.#tally.movesSent = gate.dueMoves
    for (const { from, to, isMove, scheduledMs } of gate.takeReady()) {
      if (isMove) this.#origins.set(to, from)
      const draft = accounts.draft(from, to)
      const queue = must(this.#drawn.get(draft.payerShard), 'one thread has all shards')
      queue.push({ scheduledMs: isMove ? MOVE_MS_MIN + to : scheduledMs, sentMs, draft })
    }
  }

  /**
   * Draws the next transfer of any shard. Returns null when the schedule is over.
   * @throws {WorkloadError} if a user's profile fails, or draws anything but a transfer.
   */
  draw(): ScheduledDraft | null {
    const next = this.#schedule.next()
    if (next === null || next.draft.kind === draftKind.transfer) return next
    const [got = ''] = Object.entries(draftKind).find(([, kind]) => kind === next.draft.kind) ?? []
    const path = `${this.#file}: the draw at ${Math.round(next.scheduledMs)} ms`
    throw new WorkloadError([
      { path, expected: 'a transfer, since a simulation models no other kind', got },
    ])
  }
}
