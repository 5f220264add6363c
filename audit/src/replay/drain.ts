import { must, ZERO_HASH, type Hash } from '@shardnet/protocol/primitives'
import type { Drain } from '@shardnet/protocol/wire'
import { hashMessageLeaf } from '../formats/message-tree.ts'
import type { ShardRules } from '../formats/network.ts'
import type { ReplayAccounts } from './accounts.ts'
import { computeCellLimit, type ReplayCells } from './cells.ts'
import type { Channel } from './channel.ts'
import { MESSAGE_BYTES, shardOf, shardOfSlot } from '../formats/message.ts'
import { buildFeeAddress } from './payments.ts'
import {
  encodeDrain,
  encodeMarker,
  firstSlotOf,
  readDrain,
  readMarker,
  rounds,
  encodeSystemCellKey,
  type Marker,
  type Share,
} from '../formats/system-cells.ts'
import { transactionLayout } from '../formats/transaction-form.ts'

type DrainRules = Pick<ShardRules, 'shard' | 'shards' | 'slotFirst' | 'accountsMax' | 'evm'>

interface DrainedParts {
  readonly accounts: ReplayAccounts
  readonly cells: ReplayCells
  readonly channels: readonly Channel[]
}

const FRESH = { escrows: 0, overfullShard: null } as const

/**
 * Runs the drain's rounds (protocol/docs/resharding.md) in the audit's own execution of one
 * shard. All its state is in system cells, so it can continue from a snapshot in any round.
 */
export class ReplayDrain {
  readonly #rules: DrainRules
  readonly #parts: DrainedParts
  #current: Drain | undefined
  /**
   * The money that arrived after the shard had finished its drain, which is allowed only if that
   * attempt was cancelled.
   */
  lateAmount = 0n

  /** Reads the shard's drain from its system cells, which must have been restored. */
  constructor(rules: DrainRules, parts: DrainedParts) {
    this.#rules = rules
    this.#parts = parts
    const stored = this.#cellAbout(rules.shard)
    this.#current = stored === undefined ? undefined : readDrain(stored)
  }

  /** The shard's drain; undefined before the first attempt. */
  get current(): Drain | undefined {
    return this.#current
  }

  get round(): number {
    return this.#current?.round ?? rounds.open
  }

  get isStopped(): boolean {
    return this.round !== rounds.open
  }

  /** Executes a transaction by which the testnet's owner requests or cancels a resharding. */
  request(transaction: Buffer, isReconfiguring: boolean): 'OK' | 'STALE' | 'AHEAD' | 'BUSY' {
    const { nonce, successor: at, successorShards } = transactionLayout
    const attempt = Number(transaction.readBigUInt64BE(nonce))
    const successor = transaction.toString('hex', at, successorShards) as Hash
    const shards = transaction.readUInt16BE(successorShards)
    const isCancel = successor === ZERO_HASH
    const running = this.#current
    const latest = running?.attempt ?? 0
    if (attempt <= latest) {
      const canEnd = this.isStopped && this.round !== rounds.decided
      if (running === undefined || attempt < latest || !isCancel || !canEnd) return 'STALE'
      this.#announce({ ...running, ...FRESH, round: rounds.open })
      return 'OK'
    }
    if (attempt > latest + 1 || this.isStopped) return 'AHEAD'
    if (isReconfiguring && !isCancel) return 'BUSY'
    const begun = { attempt, successor, shards, ...FRESH }
    if (isCancel) this.#store({ ...begun, round: rounds.open })
    else this.#announce({ ...begun, round: rounds.stopped })
    return 'OK'
  }

  /** Records the amount of each message that the shard takes, to find money that arrives late. */
  noteArrival(amount: bigint): void {
    if (this.round >= rounds.drained) this.lateAmount += amount
  }

  /** Stores another shard's 96-byte marker, and follows shard 0 when it stops or reopens. */
  takeMarker(bytes: Buffer): void {
    const { round, source, attempt, successor, shards } = readMarker(bytes)
    this.#parts.cells.write(encodeSystemCellKey(this.#rules.slotFirst, source), Buffer.from(bytes))
    if (source !== 0) return
    const named = { attempt, successor, shards, ...FRESH }
    if (round === rounds.open) this.#store({ ...named, round })
    else if (round === rounds.stopped) this.#announce({ ...named, round })
  }

  /**
   * Advances the drain's rounds after a block that neither closes nor ends an epoch, given the
   * number of escrows that are still open after the block's timeouts.
   */
  advance(escrows: number): void {
    if (this.#current === undefined || !this.isStopped) return
    const drain = { ...this.#current, escrows }
    this.#store(drain)
    if (escrows === 0 && this.#haveAllReached(rounds.stopped))
      this.#announce({ ...drain, round: rounds.flushed })
    if (this.#haveAllReached(rounds.flushed)) this.#announce({ ...drain, round: rounds.drained })
    if (this.#rules.shard !== 0 || !this.#haveAllReached(rounds.drained)) return
    const overfullShard = this.#findOverfullShard(drain.shards)
    if (overfullShard === null) this.#store({ ...drain, round: rounds.decided })
    else this.#announce({ ...drain, round: rounds.open, escrows: 0, overfullShard })
  }

  /**
   * Whether this shard is in the given round of the drain, and all others are known to have come at
   * least as far.
   */
  #haveAllReached(round: number): boolean {
    if (this.round !== round) return false
    return this.#others().every((other) => {
      const marker = this.#loadMarker(other)
      return marker !== null && marker.attempt === this.#current?.attempt && marker.round >= round
    })
  }

  #store(drain: Drain): void {
    this.#current = drain
    const { slotFirst, shard } = this.#rules
    this.#parts.cells.write(encodeSystemCellKey(slotFirst, shard), encodeDrain(drain))
  }

  /**
   * Stores the drain and sends its marker to the other shards, in round 3 only to shard 0. The
   * outbox window never holds a marker back.
   */
  #announce(drain: Drain): void {
    this.#store(drain)
    this.lateAmount = 0n
    const isDrained = drain.round === rounds.drained
    for (const other of this.#others().filter((one) => one === 0 || !isDrained)) {
      const shares = isDrained ? this.#ownShares(drain.shards) : []
      const marker = { ...drain, source: this.#rules.shard, shares }
      const channel = must(this.#parts.channels[other], 'a channel to each shard')
      const slot = firstSlotOf(other, this.#rules.shards)
      channel.sent.append(hashMessageLeaf(encodeMarker(marker, slot)))
      channel.amounts.push(0)
    }
  }

  /**
   * Returns the first shard of a successor that would exceed its limit of accounts or cells, or
   * null. Each reserves one place for its fee account, whether that exists or not.
   */
  #findOverfullShard(shards: number): number | null {
    const sums = Array.from({ length: shards }, () => ({ accounts: 0, cells: 0 }))
    for (let source = 0; source < this.#rules.shards; source++) {
      const shares = source === 0 ? this.#ownShares(shards) : this.#loadMarker(source)?.shares
      for (const [at, heir] of [...new Set(this.#findBoundaryShards(source, shards))].entries()) {
        const sum = must(sums[heir], 'a new shard')
        const share = must(shares?.[at], 'a drained shard has told its shares')
        sum.accounts += share.accounts
        sum.cells += share.cells
      }
    }
    const accountsMax = this.#rules.accountsMax - 1
    const cellsMax = computeCellLimit(this.#rules)
    const full = sums.findIndex((sum) => sum.accounts > accountsMax || sum.cells > cellsMax)
    return full < 0 ? null : full
  }

  #ownShares(shards: number): Share[] {
    const { accounts, cells } = this.#parts
    return this.#findBoundaryShards(this.#rules.shard, shards).map((heir) => {
      const fees = buildFeeAddress(firstSlotOf(heir, shards))
      const count = (keys: Iterable<string>) =>
        [...keys].filter((key) => shardOf(key, shards) === heir).length
      return {
        accounts: count(accounts.keys()) - (accounts.find(fees) === undefined ? 0 : 1),
        cells: count(cells.clientKeys()),
      }
    })
  }

  /** Finds the successor's shards that get the first and the last slot of a predecessor's shard. */
  #findBoundaryShards(source: number, shards: number): number[] {
    const old = this.#rules.shards
    const slots = [firstSlotOf(source, old), firstSlotOf(source + 1, old) - 1]
    return slots.map((slot) => shardOfSlot(slot, shards))
  }

  #others(): number[] {
    return [...this.#parts.channels.keys()].filter((other) => other !== this.#rules.shard)
  }

  #loadMarker(source: number): Marker | null {
    const stored = this.#cellAbout(source)
    return stored?.length === MESSAGE_BYTES ? readMarker(stored) : null
  }

  #cellAbout(shard: number): Buffer | undefined {
    return this.#parts.cells.find(
      encodeSystemCellKey(this.#rules.slotFirst, shard).toString('latin1'),
    )
  }
}
