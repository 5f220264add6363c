import { must } from '@shardnet/protocol/primitives'
import type { FinalStatus } from '../../counting/final-status.ts'
import { CELL_VALUE_BYTES, draftKind, type Draft, type DraftSource } from '../profiles/profile.ts'
import type { ScenarioResult } from '../../result/scenario-shape.ts'
import { stepEndOf, type Outcome, type Script, type Step, type Scenario } from './scenario.ts'

/**
 * How often a step on a cell is sent, if it fails without effect, before its script is given up.
 */
const TRIES_MAX = 3

interface Running {
  readonly script: Script
  readonly history: Outcome[]
  /** The outcomes of the steps that were yielded last, in their order. */
  outcomes: Outcome[]
  waiting: number
  /** Why the script cannot go on; null while it can. */
  givenUp: string | null
}

interface Attempt {
  readonly running: Running
  readonly step: Step
  readonly place: number
  readonly tries: number
  read: number
}

/**
 * Runs the scripts of a scenario. Each arrival of the schedule takes the step that has been due for
 * longest, or begins a new script, so the rate stays that of the schedule. Pure: a function of the
 * seed and of the outcomes that it is told.
 */
export class ScenarioRun implements DraftSource {
  readonly #scenario: Scenario
  readonly #running = new Set<Running>()
  /** In the order in which they became due. */
  readonly #due = new Set<Attempt>()
  /** By `Draft.step`. */
  readonly #sent = new Map<number, Attempt>()
  readonly #counts = { held: 0, broken: 0, undecided: 0, contention: 0, refusedOnPurpose: 0 }
  #firstBroken: string | null = null
  #firstUndecided: string | null = null
  #lastStep = 0
  #phase: 'open' | 'closing' | 'last' | 'stopped' = 'open'

  constructor(scenario: Scenario) {
    this.#scenario = scenario
  }

  /** The schedule is over: only `followUp` gives out transactions. */
  get isClosing(): boolean {
    return this.#phase !== 'open'
  }

  /** Every script has ended, the last one too. */
  get isOver(): boolean {
    return this.#phase === 'last' && this.#running.size === 0
  }

  next(): Draft {
    const script = this.#due.size === 0 ? this.#scenario.open() : null
    if (script !== null) this.#begin(script)
    return this.followUp() ?? this.#scenario.idle()
  }

  /** The step that has been due for longest; null when there is none. */
  followUp(): Draft | null {
    const [attempt] = this.#due
    if (attempt === undefined) return null
    this.#due.delete(attempt)
    this.#sent.set(++this.#lastStep, attempt)
    return { ...attempt.step.draft, step: this.#lastStep }
  }

  /** No further script begins but the scenario's last one. */
  close(): void {
    this.#phase = 'closing'
    this.#beginLast()
  }

  /** Records the value that a `get` read, before its final status. */
  onRead(step: number, value: Uint8Array): void {
    const attempt = this.#sent.get(step)
    if (attempt !== undefined) attempt.read = numberOf(value)
  }

  /** Takes a step's final status. Call `stop` before any is given up as lost. */
  onFinalStatus(step: number, status: FinalStatus): void {
    const attempt = this.#sent.get(step)
    if (attempt === undefined) return
    this.#sent.delete(step)
    const { running, tries, read } = attempt
    const outcome = { ...attempt.step, end: stepEndOf(status), read }
    running.history.push(outcome)
    if (outcome.end === 'mismatch') this.#counts.contention += 1
    const isUnpaid = status.kind === 'failed' && status.code === 'REFUSED' && !status.foundNoRoom
    if (outcome.isUnpayable === true && isUnpaid) this.#counts.refusedOnPurpose += 1
    if (outcome.end === 'failed' && isOnCell(outcome.draft)) {
      if (tries < TRIES_MAX) return void this.#due.add({ ...attempt, tries: tries + 1 })
      running.givenUp = `its step "${outcome.role}" ended as ${'code' in status ? status.code : status.kind} ${tries} times`
    }
    running.outcomes[attempt.place] = outcome
    running.waiting -= 1
    if (running.waiting === 0) this.#advance(running)
  }

  /** The run is over: scripts that have not ended are undecided, unless they are broken already. */
  stop(): void {
    this.#phase = 'stopped'
    this.#sent.clear()
    this.#due.clear()
    for (const running of this.#running) this.#end(running, 'the run ended before its last step')
  }

  result(): ScenarioResult {
    const { name, invariant } = this.#scenario
    const { held, broken, undecided } = this.#counts
    const outcome = broken > 0 ? 'broken' : undecided > 0 || held === 0 ? 'undecided' : 'holds'
    const example = this.#firstBroken ?? this.#firstUndecided
    return { name, invariant, outcome, ...this.#counts, example }
  }

  #begin(script: Script): void {
    const running = { script, history: [], outcomes: [], waiting: 0, givenUp: null }
    this.#running.add(running)
    this.#advance(running)
  }

  #beginLast(): void {
    if (this.#phase !== 'closing' || this.#running.size > 0) return
    this.#phase = 'last'
    const script = this.#scenario.last?.()
    if (script !== undefined) this.#begin(script)
  }

  #advance(running: Running): void {
    const { script, outcomes, givenUp } = running
    const next = givenUp === null ? script.steps.next(outcomes) : script.steps.return()
    if (next.done === true) {
      this.#end(running, givenUp)
      return this.#beginLast()
    }
    must(next.value[0], 'a script yields at least one step')
    running.outcomes = []
    running.waiting = next.value.length
    for (const [place, step] of next.value.entries())
      this.#due.add({ running, step, place, tries: 1, read: 0 })
  }

  /** `gap`: why the script did not finish; null when it did. */
  #end(running: Running, gap: string | null): void {
    this.#running.delete(running)
    const { script, history } = running
    const finding = script.check(history)
    if (finding?.kind === 'broken') {
      this.#counts.broken += 1
      this.#firstBroken ??= `${script.label}: ${finding.why}`
    } else if (gap !== null) {
      this.#counts.undecided += 1
      this.#firstUndecided ??= `${script.label}: ${gap}`
    } else if (finding !== null) this.#counts.held += 1
  }
}

function isOnCell({ kind }: Draft): boolean {
  return kind !== draftKind.transfer && kind !== draftKind.deal
}

function numberOf(value: Uint8Array): number {
  if (value.length === 0) return 0
  return value.length === CELL_VALUE_BYTES
    ? Number(Buffer.from(value).readBigUInt64BE())
    : Number.NaN
}
