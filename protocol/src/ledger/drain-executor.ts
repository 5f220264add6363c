/**
 * Before a resharding hands the accounts and cells to a successor, no money may be under way
 * between shards or in an escrow. Stopping transactions is not enough, because messages that were
 * already sent still cause credits and returns. So the shards drain in rounds, and announce them by
 * markers in their outboxes. Outboxes are ordered, so a shard that has imported a marker has
 * imported everything that was sent before it (Chandy and Lamport, 1985).
 *
 * Shard 0 stops at the owner's request, and the others at its marker. A shard has flushed when it
 * knows that all have stopped and has no escrow left, so it has no more money to send. It has
 * drained when it has imported the others' markers of that round, and so their last credits and
 * returns. When all have drained, shard 0 decides for the successor, or resumes if a new shard
 * would have too many accounts or cells. Shard 0 also executes a request to cancel, so a cancel and
 * the decision cannot both win. There is no timeout here, because a proposer chooses the block
 * time; an attempt that takes too long has to be cancelled.
 *
 * The state lies in system cells, so checkpoints and snapshots carry it: the cell of the shard's
 * own number holds its `Drain`, and that of each other shard the latest marker from there.
 * `transaction-executor.ts` passes in requests, `execute-import.ts` passes in markers, and `Ledger`
 * calls `advance`. See protocol/docs/resharding.md.
 */
import { ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { must } from '../primitives/errors.ts'
import { ZERO_HASH } from '../primitives/hash.ts'
import { isSystemKey } from '../wire/cell-form.ts'
import { findOverlappingShards, ownerOfSlot, computeSlotRange } from '../wire/committee.ts'
import {
  drainRound,
  isStopped,
  readDrain,
  writeDrain,
  type Drain,
  type DrainRound,
} from '../wire/drain.ts'
import { decodeMarker, encodeMarker, type Marker, type Share } from '../wire/marker.ts'
import type { ReshardRequest } from '../wire/reshard-request.ts'
import { resultCode, type ResultCode } from '../wire/result-code.ts'
import { arenaOf } from '../wire/transaction.ts'
import { computeCellsMax } from './cell-limits.ts'
import type { ExecutedState } from './executed-state.ts'
import { NO_ROW } from './key-table.ts'
import { feeAddressOf, type LedgerParameters } from './ledger-parameters.ts'
import { SystemCells } from './system-cells.ts'

const NO_SHARES = { first: { accounts: 0, cells: 0 }, last: { accounts: 0, cells: 0 } } as const

/**
 * Shard 0's result for a request to begin or cancel a resharding: OK, STALE or AHEAD. Cancelling
 * the next attempt uses up its number, so that a request still in flight becomes STALE.
 */
export function checkReshardRequest(drain: Drain | undefined, request: ReshardRequest): ResultCode {
  // mutant: replayed-request
  const latest = drain?.attempt ?? 0
  if (request.attempt > latest)
    return request.attempt === latest + 1 && !isStopped(drain) ? resultCode.ok : resultCode.ahead
  // mutant: late-cancel
  const isRunning = isStopped(drain) && drain?.round !== drainRound.decided
  const isCancel = request.attempt === latest && request.successor === null
  return isCancel && isRunning ? resultCode.ok : resultCode.stale
}

export class DrainExecutor {
  readonly #parameters: LedgerParameters
  readonly #state: ExecutedState
  readonly #cells: SystemCells
  #drain: Drain | undefined
  #isStopped = false

  constructor(parameters: LedgerParameters, state: ExecutedState) {
    this.#parameters = parameters
    this.#state = state
    this.#cells = new SystemCells(parameters, state.cells)
    const stored = this.#cells.read(parameters.shard)
    this.#drain = stored === null ? undefined : readDrain(new ByteReader(stored)).drain
    this.#isStopped = isStopped(this.#drain)
  }

  get drain(): Drain | undefined {
    return this.#drain
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /**
   * The shards whose marker the drain's next round waits for; shard 0 if only its decision is left.
   */
  waitsFor(): number[] {
    const drain = this.#drain
    if (drain === undefined || drain.round === drainRound.open) return []
    if (drain.round === drainRound.decided) return []
    if (drain.round === drainRound.drained && this.#parameters.shard !== 0) return [0]
    return this.#others().filter((other) => !this.#hasReached(other, drain))
  }

  /**
   * Executes a request to begin or cancel a resharding's drain, which only shard 0 can order. A
   * successor needs all shards under one configuration, so no attempt begins while they are
   * changing to the next.
   */
  onRequest(request: ReshardRequest, isReconfiguring: boolean): ResultCode {
    const result = checkReshardRequest(this.#drain, request)
    if (result !== resultCode.ok) return result
    const { attempt, successor } = request
    // mutant: never-busy
    if (successor !== null && isReconfiguring) return resultCode.busy
    const begun = { attempt, escrows: 0, overfullShard: null }
    // mutant: cancel-keeps-attempt
    if (successor !== null) {
      const target = { successor: successor.networkId, shards: successor.shards }
      this.#enter({ ...begun, ...target, round: drainRound.stopped })
    } else if (this.#isStopped) this.#resume(null)
    else this.#set({ ...begun, successor: ZERO_HASH, shards: 0, round: drainRound.open })
    return result
  }

  /** Stores another shard's 96-byte marker. Only those of shard 0 begin or end an attempt. */
  onMarker(bytes: Uint8Array): void {
    const { round, source, attempt, successor, shards } = decodeMarker(bytes)
    // mutant: marker-in-memory-1
    this.#cells.write(source, bytes)
    if (source !== 0) return
    const drain = { attempt, round, successor, shards, escrows: 0, overfullShard: null }
    if (round === drainRound.stopped) this.#enter(drain)
    if (round === drainRound.open) this.#set(drain)
  }

  /**
   * Advances a resharding's drain through each round whose condition holds. Called after the
   * imports, batches and timeouts of a block.
   */
  advance(): void {
    if (!this.#isStopped) return
    const { count } = this.#state.escrows
    if (count !== this.#current().escrows) this.#set({ ...this.#current(), escrows: count })
    // mutant: escrows-ignored
    if (this.#haveAllReached(drainRound.stopped) && count === 0) this.#goTo(drainRound.flushed)
    // mutant: one-round
    if (this.#haveAllReached(drainRound.flushed)) this.#goTo(drainRound.drained)
    // mutant: no-third-round
    if (this.#parameters.shard !== 0 || !this.#haveAllReached(drainRound.drained)) return
    // mutant: no-limit
    const overfullShard = this.#findOverfullShard()
    if (overfullShard === null) this.#set({ ...this.#current(), round: drainRound.decided })
    else this.#resume(overfullShard)
  }

  #current(): Drain {
    return must(this.#drain, 'a stopped shard has a drain')
  }

  #haveAllReached(round: DrainRound): boolean {
    const drain = this.#current()
    return drain.round === round && this.#others().every((other) => this.#hasReached(other, drain))
  }

  #hasReached(other: number, { attempt, round }: Drain): boolean {
    const marker = this.#markerOf(other)
    // mutant: marker-of-any-attempt
    return marker !== null && marker.attempt === attempt && marker.round >= round
  }

  #goTo(round: DrainRound): void {
    this.#enter({ ...this.#current(), round })
  }

  #resume(overfullShard: number | null): void {
    // mutant: no-resume
    this.#enter({ ...this.#current(), round: drainRound.open, escrows: 0, overfullShard })
  }

  /**
   * Enters a round of the drain and sends its markers. They ignore the outbox window, since a full
   * outbox must drain too.
   */
  #enter(drain: Drain): void {
    const { shard: source, shards } = this.#parameters
    this.#set(drain)
    const isDrained = drain.round === drainRound.drained
    if (isDrained && source === 0) return
    const marker = { ...drain, source, ...(isDrained ? this.#shares() : NO_SHARES) }
    for (const destination of isDrained ? [0] : this.#others()) {
      const outbox = this.#state.pairs.outboxOf(destination)
      // mutant: marker-needs-window
      const at = outbox.extend()
      outbox.bytes.set(encodeMarker(marker, computeSlotRange(destination, shards).first), at)
    }
  }

  /**
   * Finds the first shard of the successor that has no room for its inherited state; null if all
   * have room.
   */
  #findOverfullShard(): number | null {
    const { shards, accountsMax, evm } = this.#parameters
    const cellsMax = computeCellsMax(evm?.parameters)
    const next = this.#current().shards
    const sums = Array.from({ length: next }, () => ({ accounts: 0, cells: 0 }))
    const add = (to: number, share: Share): void => {
      const sum = must(sums[to], 'a shard of the successor')
      sum.accounts += share.accounts
      sum.cells += share.cells
    }
    for (let source = 0; source < shards; source++) {
      const shares = source === 0 ? this.#shares() : must(this.#markerOf(source), 'all drained')
      const { first, last } = findOverlappingShards(source, shards, next)
      add(first, shares.first)
      if (last !== first) add(last, shares.last)
    }
    const at = sums.findIndex(({ accounts, cells }) => accounts >= accountsMax || cells > cellsMax)
    return at === -1 ? null : at
  }

  #shares(): Pick<Marker, 'first' | 'last'> {
    const { shard, shards } = this.#parameters
    const { first, last } = findOverlappingShards(shard, shards, this.#current().shards)
    return { first: this.#countShare(first), last: this.#countShare(last) }
  }

  #countShare(target: number): Share {
    const { accounts, cells } = this.#state
    const { shards } = this.#current()
    const share = { accounts: 0, cells: 0 }
    for (let row = 0; row < accounts.count; row++)
      if (ownerOfSlot(accounts.slotOf(row), shards) === target) share.accounts += 1
    if (accounts.find(arenaOf(feeAddressOf(target, shards)).view, 0) !== NO_ROW) share.accounts -= 1
    const keys = new DataView(cells.keyWords.buffer)
    for (let row = 0; row < cells.count; row++)
      if (ownerOfSlot(cells.slotOf(row), shards) === target && !isSystemKey(keys, row * 32))
        share.cells += 1
    return share
  }

  #set(drain: Drain): void {
    const writer = new ByteWriter()
    writeDrain(writer, drain)
    this.#cells.write(this.#parameters.shard, writer.finish())
    this.#drain = drain
    this.#isStopped = isStopped(drain)
  }

  #others(): number[] {
    const { shard, shards } = this.#parameters
    return Array.from({ length: shards - 1 }, (_, i) => (i < shard ? i : i + 1))
  }

  #markerOf(source: number): Marker | null {
    // mutant: marker-in-memory-2
    const stored = this.#cells.read(source)
    return stored === null ? null : decodeMarker(stored)
  }
}
