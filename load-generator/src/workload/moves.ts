/**
 * The price of moving an account. A move is one real transfer across shards, from an address's old
 * account to its new one. No balance has to follow it, since the genesis funds both. The address's
 * later transfers wait until it is confirmed, and their latency includes that wait. A move is no
 * part of the load: it counts neither as offered nor as committed.
 *
 * The driver (`../drivers/shardnet/move-lane.ts`) and the model hold their transfers in the same
 * `MoveGate`. Locks, the transfer of a contract's state, and brokers are not modelled.
 */
import type { PlacedEpochs } from '../result/replay-shape.ts'
import type { PlacedTransfers } from './api/profile.ts'

/** The number of columns that `PlacedTransfers.moves` has for each move. */
const MOVE_COLUMNS = 3
/** The most epochs that a result lists. */
const EPOCHS_MAX = 10_000

/** A move or a transfer between two accounts of a replay. */
export interface GatedStep {
  readonly from: number
  readonly to: number
  readonly isMove: boolean
  readonly scheduledMs: number
}

/** Whether a replay moves accounts between shards. Its load then ends after its last transfer. */
export function hasAccountMoves<Placed extends PlacedTransfers>(
  replay: Placed | undefined,
): replay is Placed {
  return replay !== undefined && replay.moves.length > 0
}

/**
 * Follows the arrivals of a replay, and holds back each transfer or account move until the earlier
 * moves of its accounts are confirmed.
 */
export class MoveGate {
  readonly #replay: PlacedTransfers
  /** The transfers and moves that are held back, by the account whose move is not confirmed. */
  readonly #waiting = new Map<number, GatedStep[]>()
  #ready: GatedStep[] = []
  #transfers = 0
  #moves = 0

  constructor(replay: PlacedTransfers) {
    this.#replay = replay
  }

  /** The number of a replay's account moves that have been due so far. */
  get dueMoves(): number {
    return this.#moves
  }

  get isExhausted(): boolean {
    return 2 * this.#transfers >= this.#replay.pairs.length
  }

  /**
   * Takes a replay's next transfer, and queues the account moves that come before it. Returns that
   * transfer.
   */
  arrive(scheduledMs: number): GatedStep {
    const { pairs, moves } = this.#replay
    for (; moves[MOVE_COLUMNS * this.#moves] === this.#transfers; this.#moves++) {
      const from = moves[MOVE_COLUMNS * this.#moves + 1] ?? 0
      const to = moves[MOVE_COLUMNS * this.#moves + 2] ?? 0
      this.admit({ from, to, isMove: true, scheduledMs })
      this.#waiting.set(to, [])
    }
    const from = pairs[2 * this.#transfers] ?? 0
    const to = pairs[2 * this.#transfers + 1] ?? 0
    this.#transfers += 1
    const step = { from, to, isMove: false, scheduledMs }
    this.admit(step)
    return step
  }

  /**
   * Queues a transfer or an account move: as ready to send, or behind an unconfirmed move of its
   * accounts. A move that has failed is given here again.
   */
  admit(step: GatedStep): void {
    const ofPayee = step.isMove ? undefined : this.#waiting.get(step.to)
    const queue = this.#waiting.get(step.from) ?? ofPayee ?? this.#ready
    queue.push(step)
  }

  /**
   * Records that a move to a new account is confirmed, and releases the transfers and moves that
   * waited for it.
   */
  confirm(account: number): void {
    const steps = this.#waiting.get(account) ?? []
    this.#waiting.delete(account)
    for (const step of steps) this.admit(step)
  }

  /** Takes the transfers and account moves that may be sent now. */
  takeReady(): readonly GatedStep[] {
    const ready = this.#ready
    if (ready.length > 0) this.#ready = []
    return ready
  }

  /** Lists the transfers and account moves that have not been taken for sending. */
  listHeld(): readonly GatedStep[] {
    return [this.#ready, ...this.#waiting.values()].flat()
  }
}

/** Counts the crossings, moves and loads of each epoch among the first transfers of a replay. */
export function computeReplayEpochFigures(
  { pairs, homes, moves }: PlacedTransfers,
  { shards, epoch, sent }: Record<'shards' | 'epoch' | 'sent', number>,
): PlacedEpochs {
  const end = Math.min(sent, pairs.length / 2, epoch * EPOCHS_MAX)
  const epochs: PlacedEpochs = []
  let move = 0
  for (let first = 0; first < end; first += epoch) {
    const last = Math.min(end, first + epoch)
    const loads = new Float64Array(shards)
    const count = (from = 0, to = 0): number => {
      const touched = new Set([from, to].map((account) => (homes[account] ?? 0) % shards))
      for (const shard of touched) loads[shard] = (loads[shard] ?? 0) + 1
      return touched.size - 1
    }
    const counts = { transfers: last - first, crossing: 0, moves: 0 }
    for (let at = first; at < last; at++) counts.crossing += count(pairs[2 * at], pairs[2 * at + 1])
    for (; (moves[move] ?? Infinity) < last; move += MOVE_COLUMNS)
      counts.moves += count(moves[move + 1], moves[move + 2])
    const mean = loads.reduce((sum, load) => sum + load) / shards
    epochs.push({ ...counts, busiestShard: Math.max(...loads) / mean })
  }
  return epochs
}
