/**
 * The faults of a simulation. The threads meet at the simulated time at which a fault begins, and
 * the operator's own planner chooses its targets in the main thread. So a fault can ask for the
 * proposers of all shards, with any number of threads. Each validator then applies its part: a real
 * validator's code delays or drops frames, a paused validator puts its work off, and a killed one
 * also loses the frames that reach it. A killed validator returns with its memory, where a real one
 * would read its log.
 */
import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import { combineLinkRules, decideFrameDropOrDelay, FRESH_LINK } from '@shardnet/node/parts'
import type { Purpose } from '@shardnet/node/peers'
import type { FaultPlan } from '@shardnet/operator/api'
import {
  type FaultStep,
  planFault,
  listPlannedFaultEvents,
  targetName,
  parseFaultWindow,
} from '@shardnet/operator/plan'
import type { EventQueue } from '@shardnet/protocol/memory'
import type { Random } from '@shardnet/protocol/primitives'
import { proposerOf, type Seat, seatName } from '@shardnet/protocol/wire'
import type { LargeScalePlan } from './plan.ts'

/** The fault actions that the model supports. */
export const MODELLED_FAULTS: readonly FaultPlan['action'][] = [
  'kill',
  'pause',
  'partition',
  'delay',
]
/** The time from a validator's process start until it takes part, on the calibration machine. */
const RESTART_MS = 1_500

/** The record of a planned fault that the simulation has injected. */
export interface InjectedFault {
  /** The fault's index in the plan's `faults`. */
  readonly index: number
  readonly atMs: number
  readonly forMs: number
  readonly steps: readonly FaultStep[]
  readonly warnings: readonly string[]
}

/** Returns the start time of the next fault after `nowMs`; infinity if there is none. */
export function nextFaultMs({ faults }: LargeScalePlan, nowMs: number): number {
  return Math.min(
    ...faults.map((fault) => parseFaultWindow(fault).atMs).filter((atMs) => atMs > nowMs),
  )
}

/** Chooses the targets of the faults that begin at `nowMs`, given the newest view of each shard. */
export function planDueFaults(
  plan: LargeScalePlan,
  nowMs: number,
  views: ReadonlyMap<number, number>,
): InjectedFault[] {
  const { shards, size } = plan
  return plan.faults.flatMap((fault, index) => {
    const { atMs, forMs } = parseFaultWindow(fault)
    if (atMs !== nowMs) return []
    const committees = Array.from({ length: shards }, (_, shard) => {
      const validator = proposerOf(views.get(shard) ?? 1, size)
      return { shard, size, proposer: { shard, validator } }
    })
    const { steps, warnings } = planFault(`f${index + 1}`, fault, committees)
    return { index, atMs, forMs, steps, warnings }
  })
}

/** Builds the timeline of a run's faults, as a real backend reports it. */
export function buildFaultTimeline(
  { faults }: LargeScalePlan,
  hits: readonly InjectedFault[],
  figures: LoadFigures,
): readonly TestnetEvent[] {
  const zeroMs = Date.parse(figures.startedAt)
  const courses = faults.map((_, index) => {
    const hit = hits.find((each) => each.index === index)
    if (hit === undefined) return null
    const targets = hit.steps.map(({ target }) => targetName(target))
    const startMs = zeroMs + hit.atMs
    const whom = {
      selected: targets.length,
      hit: targets.length,
      targets,
      whom: targets.join(', '),
    }
    return { ...whom, startMs, endMs: startMs + hit.forMs, notes: hit.warnings }
  })
  const outages = hits.flatMap(({ index, atMs, forMs, steps }) =>
    steps
      .filter(({ kind }) => kind === 'kill')
      .map(({ target }): TestnetEvent => {
        const fault = `f${index + 1}`
        const from = new Date(zeroMs + atMs).toISOString()
        const until = new Date(zeroMs + atMs + forMs + RESTART_MS).toISOString()
        const text = `${targetName(target)} was killed, under Fault ${fault}`
        return { kind: 'outage', from, until, fault, text, stopped: [targetName(target)] }
      }),
  )
  return [...listPlannedFaultEvents(faults, courses, figures), ...outages]
}

type Rule = Parameters<typeof combineLinkRules>[0][number]

interface Link {
  readonly condition: ReturnType<typeof combineLinkRules>
  /**
   * The time at which the first of a link's fault rules ends. Frames waiting on the link then leave
   * at once.
   */
  readonly untilMs: number
  memory: typeof FRESH_LINK
}

/** The faults injected into one member, which pause or kill it and delay or drop its frames. */
export class MemberFaults {
  deadFromMs = 0
  deadUntilMs = 0
  readonly #queue: EventQueue
  readonly #random: Random
  readonly #links = new Map<string, Link>()
  #rules: readonly Rule[] = []
  /** The time at which the member's last fault ends. */
  #untilMs = 0
  #stoppedFromMs = 0
  #stoppedUntilMs = 0

  constructor(queue: EventQueue, random: Random) {
    this.#queue = queue
    this.#random = random
  }

  apply(step: FaultStep, forMs: number): void {
    const { nowMs } = this.#queue
    const untilMs = nowMs + forMs + (step.kind === 'kill' ? RESTART_MS : 0)
    this.#untilMs = Math.max(this.#untilMs, untilMs)
    if (step.kind === 'shape') {
      const rules = step.rules.map((rule) => ({ ...NO_EFFECT, ...rule, untilMs }) as Rule)
      this.#rules = [...this.#rules, ...rules]
      return this.#links.clear()
    }
    if (nowMs >= this.#stoppedUntilMs) this.#stoppedFromMs = nowMs
    this.#stoppedUntilMs = Math.max(this.#stoppedUntilMs, untilMs)
    if (step.kind === 'pause') return
    if (nowMs >= this.deadUntilMs) this.deadFromMs = nowMs
    this.deadUntilMs = Math.max(this.deadUntilMs, untilMs)
  }

  /** The time for which the member has been paused or dead; null while it runs. */
  measureStoppedMs(nowMs: number): number | null {
    return nowMs < this.#stoppedUntilMs ? nowMs - this.#stoppedFromMs : null
  }

  /** Does some work of the member now or, if it is paused or dead, when it runs again. */
  whenRunning(work: () => void): void {
    const waitMs = this.#stoppedUntilMs - this.#queue.nowMs
    if (waitMs > 0) this.#queue.at(waitMs, () => this.whenRunning(work))
    else work()
  }

  /**
   * Applies the faults to an incoming frame, and calls `handle` to deliver it unless it is lost.
   */
  receive(from: Seat, purpose: Purpose, handle: () => void): void {
    const { nowMs } = this.#queue
    const atMs = this.scheduleFrame('inbound', from, purpose, nowMs)
    if (atMs === null || nowMs < this.deadUntilMs) return
    this.#queue.at(atMs - nowMs, () => this.whenRunning(handle))
  }

  /**
   * Returns the time at which a frame that is ready at `nowMs` passes the member's link rules; null
   * if they drop it.
   */
  scheduleFrame(
    direction: 'inbound' | 'outbound',
    peer: Seat,
    purpose: Purpose,
    nowMs: number,
  ): number | null {
    if (nowMs >= this.#untilMs) return nowMs
    const link = this.#resolveLink(direction, peer, nowMs)
    if (link.condition === null) return nowMs
    const draws = { lossDraw: 0, jitterDraw: this.#random.float() }
    const frame = { purpose, nowMs, bytes: 0, capacityBytes: 0, ...draws }
    const { verdict, releaseMs, memory } = decideFrameDropOrDelay(
      link.condition,
      link.memory,
      frame,
    )
    link.memory = memory
    return verdict === 'drop' ? null : Math.min(releaseMs, link.untilMs)
  }

  #resolveLink(direction: 'inbound' | 'outbound', peer: Seat, nowMs: number): Link {
    const name = `${direction} ${seatName(peer)}`
    const known = this.#links.get(name)
    if (known !== undefined && nowMs < known.untilMs) return known
    const rules = this.#rules.filter(({ untilMs }) => untilMs > nowMs)
    const untilMs = Math.min(...rules.map((rule) => rule.untilMs))
    const link = {
      condition: combineLinkRules(rules, direction, peer),
      untilMs,
      memory: FRESH_LINK,
    }
    this.#links.set(name, link)
    return link
  }
}

const NO_EFFECT = {
  isPartitioned: false,
  latencyMs: 0,
  jitterMs: 0,
  reorders: false,
  loss: 0,
  bytesPerSecond: null,
}
