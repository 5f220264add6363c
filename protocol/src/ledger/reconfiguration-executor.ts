/**
 * The ledger's part in changing committees. Shard 0 makes each new configuration. It waits until a
 * draw is due by block time or registered keys are waiting (`registrations.ts`). For a draw, it
 * applies the steps that blocks carry (`../membership/draw.ts`) until they give a randomness; new
 * keys need no draw. Then it shows the configuration as `next` in its roots, and waits until every
 * shard has reported that it runs under it. So at most two configurations are in force at a time.
 *
 * Another shard takes the configuration from a block, and reports through its outbox once it runs
 * under it. A stop for a resharding pauses a draw, and new keys wait for a running draw to end, so
 * the owner cannot discard a draw by a cancelled resharding or by registering a key.
 *
 * The state lies in system cells, so checkpoints and snapshots carry it. `Ledger.executeBlock`
 * calls `advance`. See protocol/docs/reconfiguration.md.
 */
import {
  applyDrawStep,
  type Draw,
  hashDrawContext,
  type DrawProgress,
  isDrawFixed,
  computeDrawRandomness,
  REVEAL_BLOCKS_MAX,
} from '../membership/draw.ts'
import { ByteReader } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { must } from '../primitives/errors.ts'
import type { Configuration } from '../wire/configuration.ts'
import { outboxMessageKind } from '../wire/outbox-message.ts'
import type { RegisterRequest } from '../wire/register-request.ts'
import { resultCode, type ResultCode } from '../wire/result-code.ts'
import { systemCell } from './cell-limits.ts'
import type { CommittedBlock } from './executed-block.ts'
import type { ExecutedState } from './executed-state.ts'
import type { LedgerParameters, ReconfigurationRules } from './ledger-parameters.ts'
import type { PairTable } from './pair-table.ts'
import { Registrations } from './registrations.ts'
import { SystemCells } from './system-cells.ts'

const PHASES = ['waiting', 'drawing', 'applying'] as const

/**
 * The phase and timing of shard 0's next reconfiguration, as its system cell `schedule` stores
 * them.
 */
interface Schedule {
  readonly phase: DrawProgress['kind']
  /** The block time before which no further randomness draw begins. */
  readonly dueAtMs: number
  /** The number of abandoned draws for the next configuration. */
  readonly attempt: number
  readonly contributions: number
  /** The number of blocks since the contributions of the randomness draw were fixed. */
  readonly blocks: number
}

const NO_DRAW = { attempt: 0, contributions: 0, blocks: 0 } as const

export class ReconfigurationExecutor {
  readonly registrations: Registrations
  readonly #parameters: LedgerParameters
  readonly #rules: ReconfigurationRules
  readonly #cells: SystemCells
  readonly #pairs: PairTable
  #newest: Configuration
  /** The number of the configuration that this shard has reported it runs under. */
  #applied = 0

  constructor(parameters: LedgerParameters, state: ExecutedState) {
    this.#parameters = parameters
    this.#rules = parameters.reconfiguration ?? { everyMs: 0, committeeSize: 0 }
    this.#cells = new SystemCells(parameters, state.cells)
    this.#pairs = state.pairs
    this.registrations = new Registrations(parameters, this.#cells)
    this.#newest = { number: 0, randomness: parameters.networkId }
    const stored = this.#openCell(systemCell.configuration)
    if (stored === null) return
    this.#newest = { number: stored.u32(), randomness: stored.hash() }
    this.#applied = stored.u32()
  }

  /** The newest configuration that the shard knows, unless it is that of the genesis. */
  get next(): Configuration | undefined {
    if (this.#newest.number === 0) return undefined
    const replacements = this.registrations.of(this.#newest.number)
    // Only the headers that can prove the configuration carry its keys.
    const isShown = replacements !== undefined && this.#applied < this.#newest.number
    return isShown ? { ...this.#newest, replacements } : this.#newest
  }

  /**
   * Whether this is shard 0, and it still waits for shards to report that they run under the newest
   * configuration.
   */
  get isApplying(): boolean {
    return this.#schedule()?.phase === 'applying'
  }

  /**
   * Returns the progress towards the next configuration; null outside of shard 0, and before its
   * first block.
   */
  progress(): DrawProgress | null {
    const schedule = this.#schedule()
    if (schedule === null) return null
    const { phase: kind, dueAtMs } = schedule
    if (kind === 'waiting') return { kind, dueAtMs: this.#rules.everyMs ? dueAtMs : Infinity }
    if (kind === 'drawing') return { kind, draw: this.#loadDraw(schedule) }
    return { kind, waitsFor: this.#unreported() }
  }

  /**
   * Executes the owner's `register` transaction. A running draw ends first, so the owner cannot
   * replace it.
   */
  onRegister(request: RegisterRequest): ResultCode {
    const result = this.registrations.check(request)
    if (result !== resultCode.ok) return result
    // mutant: joins-running-draw
    const isDrawing = this.#schedule()?.phase === 'drawing'
    this.registrations.add(request, this.#newest.number + (isDrawing ? 2 : 1))
    return result
  }

  /**
   * Records a shard's report that it runs under a configuration. A report out of turn is ignored.
   */
  onReport(source: number, configuration: number): void {
    if (!this.isApplying || configuration !== this.#newest.number) return
    const reports = this.#reports().slice()
    reports[source >> 3] = (reports[source >> 3] ?? 0) | (1 << (source & 7))
    this.#cells.write(systemCell.reports, reports)
  }

  /**
   * Advances the reconfiguration at the end of a block that is not a closing block. A resharding's
   * stop only pauses a draw, so cancelling the resharding cannot replace the draw.
   */
  advance(block: CommittedBlock, isStopped: boolean): void {
    if (this.#parameters.reconfiguration === undefined) return
    const { shard } = this.#parameters
    const { configuration = 0 } = block
    if (configuration > this.#applied) {
      this.#setConfiguration(this.#newest, configuration)
      if (shard === 0) this.onReport(shard, configuration)
      else this.#report(configuration)
    }
    if (block.next !== undefined) this.#setConfiguration(block.next, this.#applied)
    // mutant: draws-while-stopped
    if (shard !== 0 || isStopped) return
    const before = this.#schedule()
    const after = this.#advanceSchedule(before, block)
    if (after === before) return
    const writer = new ByteWriter().u8(PHASES.indexOf(after.phase)).u64(after.dueAtMs)
    writer.u32(after.attempt).u16(after.contributions).u16(after.blocks)
    this.#cells.write(systemCell.schedule, writer.finish())
  }

  #advanceSchedule(schedule: Schedule | null, block: CommittedBlock): Schedule {
    const { everyMs } = this.#rules
    const waiting = { ...NO_DRAW, phase: 'waiting', dueAtMs: block.timeMs + everyMs } as const
    if (schedule?.phase === 'drawing') return this.#continueDraw(schedule, block)
    // mutant: no-reports
    if (schedule?.phase === 'applying' && this.#unreported().length > 0) return schedule
    const number = this.#newest.number + 1
    // Until a registered key joins, a committee lacks a member, so keys go before any draw.
    if (this.registrations.of(number)) {
      this.#beginApplying({ ...this.#newest, number })
      return { ...(schedule ?? waiting), phase: 'applying' }
    }
    if (schedule === null) return waiting
    if (schedule.phase === 'waiting') {
      const isDue = everyMs > 0 && block.timeMs >= schedule.dueAtMs
      return isDue ? { ...waiting, phase: 'drawing' } : schedule
    }
    // However long it took, newcomers get time to fetch their state, and a resharding to begin.
    const restedAtMs = block.timeMs + Math.floor(everyMs / 2)
    return { ...NO_DRAW, phase: 'waiting', dueAtMs: Math.max(schedule.dueAtMs, restedAtMs) }
  }

  #continueDraw(schedule: Schedule, { draw: proposed }: CommittedBlock): Schedule {
    const before = this.#loadDraw(schedule)
    const draw = proposed ? applyDrawStep(before, proposed.step, proposed.proposer) : before
    for (const [at, { contributor, root, seed }] of draw.contributions.entries()) {
      if (seed === before.contributions[at]?.seed) continue
      const writer = new ByteWriter().u16(contributor).hash(root)
      writer.optional(seed, (to, revealed) => to.hash(revealed))
      this.#cells.write(systemCell.firstContribution + at, writer.finish())
    }
    const randomness = computeDrawRandomness(draw)
    if (randomness !== null) {
      this.#beginApplying({ number: this.#newest.number + 1, randomness })
      return { ...schedule, ...NO_DRAW, phase: 'applying' }
    }
    const blocks = isDrawFixed(draw) ? schedule.blocks + 1 : 0
    if (blocks < REVEAL_BLOCKS_MAX)
      return { ...schedule, contributions: draw.contributions.length, blocks }
    return { ...schedule, ...NO_DRAW, attempt: schedule.attempt + 1 }
  }

  #beginApplying(configuration: Configuration): void {
    const { shards } = this.#parameters
    this.#setConfiguration(configuration, this.#applied)
    this.#cells.write(systemCell.reports, new Uint8Array(Math.ceil(shards / 8)))
  }

  #unreported(): number[] {
    const reports = this.#reports()
    const shards = Array.from({ length: this.#parameters.shards }, (_, shard) => shard)
    return shards.filter((shard) => ((reports[shard >> 3] ?? 0) & (1 << (shard & 7))) === 0)
  }

  #reports(): Uint8Array {
    return must(this.#cells.read(systemCell.reports), 'a new configuration begins the reports')
  }

  /**
   * Reports to shard 0 that this shard runs under a configuration, even if the outbox is full:
   * shard 0 takes each report before another is due.
   */
  #report(configuration: number): void {
    const writer = new ByteWriter().u8(outboxMessageKind.report).u8(0).u16(this.#parameters.shard)
    writer.u32(configuration).raw(new Uint8Array(88))
    const outbox = this.#pairs.outboxOf(0)
    const at = outbox.extend()
    outbox.bytes.set(writer.finish(), at)
  }

  /** Stores the newest configuration without its keys, which follow from the registrations. */
  #setConfiguration({ number, randomness }: Configuration, applied: number): void {
    const writer = new ByteWriter().u32(number).hash(randomness).u32(applied)
    this.#cells.write(systemCell.configuration, writer.finish())
    this.#newest = { number, randomness }
    this.#applied = applied
  }

  #schedule(): Schedule | null {
    const stored = this.#parameters.reconfiguration ? this.#openCell(systemCell.schedule) : null
    if (stored === null) return null
    const phase = must(PHASES[stored.u8()], 'a phase')
    const dueAtMs = stored.u64()
    return {
      phase,
      dueAtMs,
      attempt: stored.u32(),
      contributions: stored.u16(),
      blocks: stored.u16(),
    }
  }

  #loadDraw(schedule: Schedule): Draw {
    const contributions = Array.from({ length: schedule.contributions }, (_, at) => {
      const stored = must(
        this.#openCell(systemCell.firstContribution + at),
        'a contribution has a cell',
      )
      return {
        contributor: stored.u16(),
        root: stored.hash(),
        seed: stored.optional((it) => it.hash()),
      }
    })
    const context = hashDrawContext(this.#newest.randomness, schedule.attempt)
    return { context, size: this.#rules.committeeSize, contributions }
  }

  #openCell(about: number): ByteReader | null {
    const stored = this.#cells.read(about)
    return stored === null ? null : new ByteReader(stored)
  }
}
