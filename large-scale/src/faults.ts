/**
 * The faults of a simulation. The threads meet at the simulated time at which a fault begins, and
 * the operator's own planner chooses its targets in the main thread. So a fault can ask for the
 * proposers of all shards, with any number of threads. Each validator then applies its part: a real
 * validator's code delays or drops frames, a paused validator puts its work off, and a killed one
 * also loses the frames that reach it. A killed validator returns with its memory, where a real one
 * would read its log.
 */
import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import { conditionOf, decideFrame, FRESH_LINK } from '@shardnet/node/parts'
import type { Purpose } from '@shardnet/node/peers'
import type { FaultPlan } from '@shardnet/operator/api'
import {
  type FaultStep,
  planFault,
  plannedFaultEvents,
  targetName,
  windowOf,
} from '@shardnet/operator/plan'
import type { EventQueue } from '@shardnet/protocol/memory'
import type { Random } from '@shardnet/protocol/primitives'
import { proposerOf, type Seat, seatName } from '@shardnet/protocol/wire'
import type { LargeScalePlan } from './plan.ts'

/** The actions that the model has. */
export const MODELLED_FAULTS: readonly FaultPlan['action'][] = [
  'kill',
  'pause',
  'partition',
  'delay',
]
/** From the start of a validator's process until it takes part, on the calibration's machine. */
const RESTART_MS = 1_500

/** The record of a planned fault that the simulation has injected. */
export interface Hit {
  /** Its place in the plan's `faults`. */
  readonly index: number
  readonly atMs: number
  readonly forMs: number
  readonly steps: readonly FaultStep[]
  readonly warnings: readonly string[]
}

/** When the next fault after `nowMs` begins; infinity if there is none. */
export function nextFaultMs({ faults }: LargeScalePlan, nowMs: number): number {
  return Math.min(...faults.map((fault) => windowOf(fault).atMs).filter((atMs) => atMs > nowMs))
}

/** The faults that begin at `nowMs`, given the newest view of each shard. */
export function hitsAt(
  plan: LargeScalePlan,
  nowMs: number,
  views: ReadonlyMap<number, number>,
): Hit[] {
  const { shards, size } = plan
  return plan.faults.flatMap((fault, index) => {
    const { atMs, forMs } = windowOf(fault)
    if (atMs !== nowMs) return []
    const committees = Array.from({ length: shards }, (_, shard) => {
      const validator = proposerOf(views.get(shard) ?? 1, size)
      return { shard, size, proposer: { shard, validator } }
    })
    const { steps, warnings } = planFault(`f${index + 1}`, fault, committees)
    return { index, atMs, forMs, steps, warnings }
  })
}

/** The timeline of a run's faults, as a real backend reports it. */
export function eventsOfHits(
  { faults }: LargeScalePlan,
  hits: readonly Hit[],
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
  return [...plannedFaultEvents(faults, courses, figures), ...outages]
}

type Rule = Parameters<typeof conditionOf>[0][number]

interface Link {
  readonly condition: ReturnType<typeof conditionOf>
  /** When the first of the rules ends. What waits on the link then leaves at once. */
  readonly untilMs: number
  memory: typeof FRESH_LINK
}

/** The faults that have hit one member. */
export class MemberFaults {
  deadFromMs = 0
  deadUntilMs = 0
  readonly #queue: EventQueue
  readonly #random: Random
  readonly #links = new Map<string, Link>()
  #rules: readonly Rule[] = []
  /** When the last of its faults ends. */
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

  /** A frame has arrived, which `handle` gives to the member unless it is lost. */
  receive(from: Seat, purpose: Purpose, handle: () => void): void {
    const { nowMs } = this.#queue
    const atMs = this.releaseMsOf('inbound', from, purpose, nowMs)
    if (atMs === null || nowMs < this.deadUntilMs) return
    this.#queue.at(atMs - nowMs, () => this.whenRunning(handle))
  }

  /** When a frame that is ready at `nowMs` passes the member's rules; null if they drop it. */
  releaseMsOf(
    direction: 'inbound' | 'outbound',
    peer: Seat,
    purpose: Purpose,
    nowMs: number,
  ): number | null {
    if (nowMs >= this.#untilMs) return nowMs
    const link = this.#linkOf(direction, peer, nowMs)
    if (link.condition === null) return nowMs
    const draws = { lossDraw: 0, jitterDraw: this.#random.float() }
    const frame = { purpose, nowMs, bytes: 0, capacityBytes: 0, ...draws }
    const { verdict, releaseMs, memory } = decideFrame(link.condition, link.memory, frame)
    link.memory = memory
    return verdict === 'drop' ? null : Math.min(releaseMs, link.untilMs)
  }

  #linkOf(direction: 'inbound' | 'outbound', peer: Seat, nowMs: number): Link {
    const name = `${direction} ${seatName(peer)}`
    const known = this.#links.get(name)
    if (known !== undefined && nowMs < known.untilMs) return known
    const rules = this.#rules.filter(({ untilMs }) => untilMs > nowMs)
    const untilMs = Math.min(...rules.map((rule) => rule.untilMs))
    const link = { condition: conditionOf(rules, direction, peer), untilMs, memory: FRESH_LINK }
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
