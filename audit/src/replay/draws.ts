import { bytesOfHash, hashOfBytes, must, ZERO_HASH, type Hash } from '@shardnet/protocol/primitives'
import {
  faultyMaxOf,
  type BlockHeader,
  type Configuration,
  type DrawStep,
} from '@shardnet/protocol/wire'
import { hashMessageLeaf } from '../formats/message-tree.ts'
import type { ShardRules } from '../formats/network.ts'
import { hashInDomain, encodeU32 } from '../formats/own-hash.ts'
import { verifyRevealedSeed } from '../formats/own-sharing.ts'
import type { ReplayCells } from './cells.ts'
import type { Channel } from './channel.ts'
import { MESSAGE_BYTES, messageKinds } from '../formats/message.ts'
import { ReplayRegistrations } from './registrations.ts'
import { encodeSystemCellKey } from '../formats/system-cells.ts'

/** The rules that draws depend on. `networkId` is needed only with `reconfiguration`. */
export type DrawRules = Pick<ShardRules, 'shard' | 'shards' | 'slotFirst' | 'reconfiguration'> &
  Partial<Pick<ShardRules, 'networkId'>>

/**
 * The parts of a block that reconfiguration reads. A network without reconfiguration needs none of
 * them.
 */
export interface DrawInput {
  readonly header?: BlockHeader
  readonly draw?: DrawStep | undefined
  /** The next configuration, if a block carries its proof. */
  readonly next?: Configuration | undefined
}

interface DrawParts {
  readonly cells: ReplayCells
  readonly channels: readonly Channel[]
}

interface Schedule {
  readonly phase: number
  readonly dueAtMs: number
  readonly attempt?: number
  readonly contributions?: number
  readonly blocks?: number
}

const CELLS = { configuration: 1_024, schedule: 1_025, reports: 1_026, firstContribution: 1_027 }
const PHASES = { waiting: 0, drawing: 1, applying: 2 }
const REVEAL_BLOCKS_MAX = 3_600
/**
 * The offset of the flag in a contribution's cell, which has a u16 contributor, the root, and then
 * 0, or 1 and the seed.
 */
const SEED_FLAG_AT = 34

/**
 * Runs the draws and reports of protocol/docs/reconfiguration.md in the audit's own execution of
 * one shard. All its state is in system cells.
 */
export class ReplayDraws {
  readonly #rules: DrawRules
  readonly #parts: DrawParts
  readonly #registrations: ReplayRegistrations

  constructor(rules: DrawRules, parts: DrawParts) {
    this.#rules = rules
    this.#parts = parts
    this.#registrations = new ReplayRegistrations(rules, parts.cells)
  }

  /** The newest configuration that the shard knows; undefined while that is the genesis. */
  get next(): Configuration | undefined {
    const { number, randomness, applied } = this.#known()
    if (number === 0) return undefined
    const replacements = applied < number ? this.#registrations.listReplacements(number) : []
    return { number, randomness, ...(replacements.length > 0 && { replacements }) }
  }

  /**
   * Whether this is shard 0, and it waits for the shards to report that they run under the newest
   * configuration.
   */
  get isApplying(): boolean {
    return this.#read(CELLS.schedule)?.[0] === PHASES.applying
  }

  /**
   * Executes the owner's `register` transaction. During a draw, the key goes into the configuration
   * after the drawn one.
   */
  register(transaction: Buffer): ReturnType<ReplayRegistrations['request']> {
    const isDrawing = this.#schedule()?.phase === PHASES.drawing
    return this.#registrations.request(transaction, this.#known().number + (isDrawing ? 2 : 1))
  }

  /** Records a shard's report that it runs under configuration `number`. */
  takeReport(shard: number, number: number): void {
    if (!this.isApplying || number !== this.#known().number) return
    const bits = Buffer.from(must(this.#read(CELLS.reports), 'a configuration begins the reports'))
    bits.writeUInt8(bits.readUInt8(shard >> 3) | (1 << (shard % 8)), shard >> 3)
    this.#write(CELLS.reports, bits)
  }

  /**
   * Advances the draw and the reconfiguration after a block that neither closes nor ends an epoch.
   */
  advance({ header, draw, next }: DrawInput, isStopped: boolean): void {
    const { shard, reconfiguration } = this.#rules
    if (!reconfiguration) return
    const { everyMs, committeeSize } = reconfiguration
    const { timeMs, configuration, proposer } = must(header, 'a reconfiguration reads headers')
    if (configuration > this.#known().applied) {
      this.#storeKnown({ ...this.#known(), applied: configuration })
      if (shard === 0) this.takeReport(0, configuration)
      else this.#sendReport(configuration)
    }
    if (next !== undefined) this.#storeKnown({ ...next, applied: this.#known().applied })
    if (shard !== 0 || isStopped) return
    const schedule = this.#schedule()
    const isFree = this.isApplying ? this.#haveAllReported() : schedule?.phase !== PHASES.drawing
    if (isFree && this.#registrations.listReplacements(this.#known().number + 1).length > 0) {
      this.#beginApplying(this.#known().randomness)
      this.#storeSchedule({
        phase: PHASES.applying,
        dueAtMs: schedule?.dueAtMs ?? timeMs + everyMs,
      })
    } else if (schedule === null)
      this.#storeSchedule({ phase: PHASES.waiting, dueAtMs: timeMs + everyMs })
    else if (schedule.phase === PHASES.drawing) this.#draw(schedule, draw, proposer, committeeSize)
    else if (schedule.phase === PHASES.waiting && everyMs > 0 && timeMs >= schedule.dueAtMs)
      this.#storeSchedule({ phase: PHASES.drawing, dueAtMs: timeMs + everyMs })
    else if (this.isApplying && this.#haveAllReported()) {
      const dueAtMs = Math.max(schedule.dueAtMs, timeMs + Math.floor(everyMs / 2))
      this.#storeSchedule({ phase: PHASES.waiting, dueAtMs })
    }
  }

  #draw(
    schedule: Required<Schedule>,
    step: DrawStep | undefined,
    proposer: number,
    size: number,
  ): void {
    const { phase, dueAtMs, attempt } = schedule
    const previous = bytesOfHash(this.#known().randomness)
    const context = hashInDomain('shardnet/draw-context/v1', [previous, encodeU32(attempt)])
    let contributions = Array.from({ length: schedule.contributions }, (_, at) =>
      must(this.#read(CELLS.firstContribution + at), 'a contribution has a cell'),
    )
    if (step?.context === hashOfBytes(context)) {
      contributions = applyDrawStep(contributions, step, proposer, size)
      for (const [at, cell] of contributions.entries())
        this.#write(CELLS.firstContribution + at, cell)
    }
    const isFixed = contributions.length > faultyMaxOf(size)
    const blocks = isFixed ? schedule.blocks + 1 : 0
    if (isFixed && contributions.every((cell) => cell[SEED_FLAG_AT] === 1)) {
      const seeds = contributions.flatMap((cell) => [cell.subarray(0, 2), cell.subarray(-32)])
      this.#beginApplying(hashOfBytes(hashInDomain('shardnet/randomness/v1', [context, ...seeds])))
      this.#storeSchedule({ phase: PHASES.applying, dueAtMs })
    } else if (blocks >= REVEAL_BLOCKS_MAX)
      this.#storeSchedule({ phase, dueAtMs, attempt: attempt + 1 })
    else this.#storeSchedule({ ...schedule, contributions: contributions.length, blocks })
  }

  #beginApplying(randomness: Hash): void {
    const { shards } = this.#rules
    const { number, applied } = this.#known()
    this.#storeKnown({ number: number + 1, randomness, applied })
    this.#write(CELLS.reports, Buffer.alloc(Math.ceil(shards / 8)))
  }

  #haveAllReported(): boolean {
    const bits = this.#read(CELLS.reports)
    return this.#parts.channels.every((_, shard) => ((bits?.[shard >> 3] ?? 0) >> (shard % 8)) & 1)
  }

  #sendReport(number: number): void {
    const bytes = Buffer.alloc(MESSAGE_BYTES)
    bytes.writeUInt8(messageKinds.report, 0)
    bytes.writeUInt16BE(this.#rules.shard, 2)
    bytes.writeUInt32BE(number, 4)
    const channel = must(this.#parts.channels[0], 'a channel to each shard')
    channel.sent.append(hashMessageLeaf(bytes))
    channel.amounts.push(0)
  }

  #known(): Configuration & { readonly applied: number } {
    const cell = this.#read(CELLS.configuration)
    if (cell?.length !== 40)
      return { number: 0, randomness: this.#rules.networkId ?? ZERO_HASH, applied: 0 }
    const randomness = cell.toString('hex', 4, 36) as Hash
    return { number: cell.readUInt32BE(0), randomness, applied: cell.readUInt32BE(36) }
  }

  #storeKnown({ number, randomness, applied }: Configuration & { readonly applied: number }): void {
    const parts = [encodeU32(number), bytesOfHash(randomness), encodeU32(applied)]
    this.#write(CELLS.configuration, Buffer.concat(parts))
  }

  #schedule(): Required<Schedule> | null {
    const cell = this.#read(CELLS.schedule)
    if (cell?.length !== 17) return null
    return {
      phase: cell.readUInt8(0),
      dueAtMs: Number(cell.readBigUInt64BE(1)),
      attempt: cell.readUInt32BE(9),
      contributions: cell.readUInt16BE(13),
      blocks: cell.readUInt16BE(15),
    }
  }

  #storeSchedule({ phase, dueAtMs, attempt = 0, contributions = 0, blocks = 0 }: Schedule): void {
    const cell = Buffer.alloc(17)
    cell.writeUInt8(phase, 0)
    cell.writeBigUInt64BE(BigInt(dueAtMs), 1)
    cell.writeUInt32BE(attempt, 9)
    cell.writeUInt16BE(contributions, 13)
    cell.writeUInt16BE(blocks, 15)
    this.#write(CELLS.schedule, cell)
  }

  #read(about: number): Buffer | undefined {
    return this.#parts.cells.find(
      encodeSystemCellKey(this.#rules.slotFirst, about).toString('latin1'),
    )
  }

  #write(about: number, value: Buffer): void {
    this.#parts.cells.write(encodeSystemCellKey(this.#rules.slotFirst, about), value)
  }
}

/**
 * Applies a step of the draw to the contributions' cells. Seeds are revealed only after f + 1
 * different members have contributed.
 */
function applyDrawStep(cells: Buffer[], step: DrawStep, proposer: number, size: number): Buffer[] {
  if (cells.length <= faultyMaxOf(size)) {
    if (step.kind !== 'contribution' || cells.some((cell) => cell.readUInt16BE(0) === proposer))
      return cells
    return [...cells, Buffer.of(proposer >> 8, proposer, ...bytesOfHash(step.root), 0)]
  }
  return cells.map((cell) => {
    if (cell[SEED_FLAG_AT] === 1) return cell
    const root = cell.toString('hex', 2, SEED_FLAG_AT) as Hash
    const seed = verifyRevealedSeed(step, {
      context: step.context,
      size,
      contributor: cell.readUInt16BE(0),
      root,
    })
    return seed === null
      ? cell
      : Buffer.of(...cell.subarray(0, SEED_FLAG_AT), 1, ...bytesOfHash(seed))
  })
}
