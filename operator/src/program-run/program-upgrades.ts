/**
 * Carries out the upgrades of a program, and so knows which ends of its processes were asked for.
 *
 * An upgrade at a time stops its validators then. One at a height treats each validator by itself.
 * A node shows a block before its application has run it, and a release may have work to do at its
 * halt. So a process at that height is left alone until it ends by itself, goes on to another
 * block, or has stood there for `HALT_MS`.
 *
 * A process may end with any exit code, and only the height tells such an end from a crash. It can
 * end sooner than its last block is seen. So one that was seen just below is upgraded too, and so
 * is one that may have synced up to there. Its first answer afterwards has to show the height.
 * Until that answer its links are cut, so that it shows what it had stored.
 */
import type { ProgramResult } from '@shardnet/load-generator'
import { durationMs } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import type { Program } from '../api/program.ts'
import type { ScriptRun } from '../program/validator-script.ts'
import type { ProgramNodes } from './nodes.ts'

const TICK_MS = 100
/** The time for which a process stands at the height of its upgrade before it counts as halted. */
const HALT_MS = 10_000
/** The most by which a block is seen later than a node had it. */
const SEEN_LATE_MS = 500
/**
 * The longest time for which an upgraded validator of another chain stays cut off from its peers
 * while its first reported height is awaited.
 */
const CUT_MS_MAX = 30_000

/** A planned upgrade of another chain's validators: an item of `spec.program.upgrades`. */
export type Upgrade = NonNullable<Program['upgrades']>[number]

type UpgradedNodes = Pick<ProgramNodes, 'listRuns' | 'upgrade' | 'cut'>

/** The upgrade of one validator. Times are Unix milliseconds. */
export interface UpgradeStep {
  readonly upgrade: Upgrade
  readonly validator: number
  /** The time at which the validator was first seen at the height of the upgrade. */
  reachedMs?: number
  /** The time at which any validator was first seen at the height of the upgrade. */
  chainReachedMs?: number
  /**
   * The time at which the validator stopped for its upgrade; absent until the upgrade has begun.
   */
  fromMs?: number
  /** The time at which the validator was running again after its upgrade. */
  untilMs?: number
  /** The last block of the process that the upgrade replaced. */
  lastBlock?: number
  /**
   * The validator process that may exit by itself at its upgrade's height, identified by its start
   * time. Its field `hadReached` is absent until it is known whether it reached that height.
   */
  ownEnd?: { readonly startedMs: number; hadReached?: boolean }
}

/**
 * Upgrades the validators of another chain during a run, each at its planned time or height. The
 * caller must call `close` or `finish`.
 */
export class Upgrades {
  readonly steps: readonly UpgradeStep[]
  readonly #nodes: UpgradedNodes
  /** Each validator's highest reported block height, and its rise over the previous one. */
  readonly #heads = new Map<number, { readonly head: number; readonly rise: number }>()
  readonly #underWay: Promise<unknown>[] = []
  #runs: readonly ScriptRun[] = []
  #loadStartMs = Infinity
  #isClosed = false

  constructor(upgrades: readonly Upgrade[], nodes: UpgradedNodes) {
    this.#nodes = nodes
    this.steps = upgrades.flatMap((upgrade) =>
      [...new Set(upgrade.validators)].map((validator) => ({ upgrade, validator })),
    )
    // The end of the host is reported by the run's own next call.
    this.#follow().catch(() => undefined)
  }

  beginLoad(startMs: number): void {
    this.#loadStartMs = startMs
  }

  /**
   * Records the block height that a validator reported in answer to a request sent at `askedMs`.
   */
  onHead(validator: number, head: number, askedMs: number): void {
    const before = this.#heads.get(validator)?.head ?? 0
    if (head > before) this.#heads.set(validator, { head, rise: before === 0 ? 1 : head - before })
    for (const step of this.steps) {
      const hasReached = head >= (step.upgrade.atHeight ?? Infinity)
      if (hasReached) step.chainReachedMs ??= Date.now()
      if (step.validator !== validator) continue
      if (hasReached) step.reachedMs ??= Date.now()
      // A node shows no block until it has loaded its files.
      if (!isInDoubt(step) || askedMs < (step.fromMs ?? 0) || head === 0) continue
      must(step.ownEnd, 'a doubt is about a process').hadReached = hasReached
      step.lastBlock = head
    }
  }

  /** Returns the highest block height that a validator has reported; 0 before the first. */
  findHead(validator: number): number {
    return this.#heads.get(validator)?.head ?? 0
  }

  /**
   * Whether a validator's process exited by itself at the block height of its upgrade, as far as
   * that is known.
   */
  isAtHeight({ name, startedMs }: ScriptRun): boolean {
    return this.steps.some(
      ({ validator, ownEnd }) =>
        name === String(validator) &&
        ownEnd?.startedMs === startedMs &&
        ownEnd.hadReached !== false,
    )
  }

  /**
   * Lists the processes of another chain's validators that have exited without being stopped or
   * reaching an upgrade's height.
   */
  listUnexpectedExits(): readonly ScriptRun[] {
    return this.#runs.filter(
      (run) => run.exit !== null && run.stop === null && !this.isAtHeight(run),
    )
  }

  /** Lists where and how the processes have stopped whose upgrades were planned at a height. */
  listStops(runs: readonly ScriptRun[]): NonNullable<ProgramResult['stops']> {
    return this.steps.flatMap(({ upgrade: { atHeight }, validator, ownEnd, lastBlock }) => {
      if (atHeight === undefined || lastBlock === undefined) return []
      const run = runs.find(
        ({ name, startedMs }) => name === String(validator) && startedMs === ownEnd?.startedMs,
      )
      return { validator, atHeight, lastBlock, hasEnded: run?.stop === null }
    })
  }

  /** Whether the latest process of a validator has exited unexpectedly. */
  isGone(validator: number): boolean {
    const run = this.findRun(validator)
    return run !== undefined && this.listUnexpectedExits().includes(run)
  }

  /** Stops starting further upgrades of the chain's validators. */
  close(): void {
    this.#isClosed = true
  }

  /**
   * Stops starting further upgrades of the chain's validators, and waits for those that have begun.
   */
  async finish(): Promise<void> {
    this.close()
    await Promise.all(this.#underWay)
  }

  /** Finds the latest process of a validator, as of a moment ago. */
  findRun(validator: number): ScriptRun | undefined {
    return this.#runs.findLast(({ name }) => name === String(validator))
  }

  async #follow(): Promise<void> {
    for (; !this.#isClosed; await delay(TICK_MS)) {
      const busy = this.steps.filter(
        (step) => step.fromMs !== undefined && step.untilMs === undefined,
      )
      const isBusy = new Set(busy.map(({ validator }) => validator))
      this.#runs = await this.#nodes.listRuns()
      for (const step of this.steps) {
        const isWaiting = step.fromMs === undefined && !isBusy.has(step.validator)
        if (this.#isClosed || !isWaiting || !this.#isDue(step)) continue
        isBusy.add(step.validator)
        this.#begin(step)
      }
    }
  }

  #isDue(step: UpgradeStep): boolean {
    const { upgrade, validator, reachedMs = Infinity, chainReachedMs = Infinity } = step
    const { at, atHeight = Infinity } = upgrade
    if (at !== undefined) return Date.now() >= this.#loadStartMs + durationMs(at)
    const { head = 0, rise = 0 } = this.#heads.get(validator) ?? {}
    const run = this.findRun(validator)
    if (run?.exit && run.stop === null)
      return head + rise >= atHeight || chainReachedMs <= run.exit.atMs + SEEN_LATE_MS
    return head > atHeight || Date.now() >= reachedMs + HALT_MS
  }

  #begin(step: UpgradeStep): void {
    const { upgrade, validator } = step
    const run = this.findRun(validator)
    step.fromMs = Date.now()
    if (upgrade.atHeight !== undefined && run !== undefined)
      step.ownEnd = { startedMs: run.startedMs, ...(step.reachedMs && { hadReached: true }) }
    this.#underWay.push(this.#carryOut(step).catch(() => undefined))
  }

  async #carryOut(step: UpgradeStep): Promise<void> {
    const { upgrade, validator } = step
    const isCut = isInDoubt(step)
    if (isCut) await this.#nodes.cut(validator, true)
    await this.#nodes.upgrade(validator, upgrade.env)
    step.lastBlock ??= this.findHead(validator)
    const untilMs = Date.now() + CUT_MS_MAX
    while (isInDoubt(step) && !this.#isClosed && Date.now() < untilMs) await delay(TICK_MS)
    if (isCut) await this.#nodes.cut(validator, false)
    step.untilMs = Date.now()
  }
}

/** Whether a process has ended, and it is not yet known whether it had reached its upgrade. */
function isInDoubt({ ownEnd }: UpgradeStep): boolean {
  return ownEnd !== undefined && ownEnd.hadReached === undefined
}
