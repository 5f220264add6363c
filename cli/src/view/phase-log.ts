import type { ReshardingStatus } from '@shardnet/operator/local'
import { formatReshardingPhase } from './resharding-text.ts'
import { splitSentences, buildTitledRows, formatWrappedTable } from './wrap.ts'

/** Minimum time after the last line before the supervisor's own message is printed. */
const LONG_WAIT_MS = 10_000
/** The width of the printed column with a resharding's phase, which fits `cancelling 128/128`. */
const PHASE_COLUMNS = 18

/**
 * A sentence that describes each usual phase of a resharding. The others are described by the
 * supervisor's message.
 */
const PHASE_SENTENCES: Partial<Record<ReshardingStatus['phase'], string>> = {
  standby: 'The new validators start, while the old ones serve.',
  draining: 'Transactions pause, and the old shards finish those in flight.',
  starting: 'The new shards take over the ledger.',
  removing: 'The new shards serve, and the old validators stop.',
}

/**
 * Prints a line for each phase of a resharding, and how far a long phase is or why it waits.
 */
export class PhaseLog {
  readonly #say: (text: string) => void
  readonly #startMs: number
  #last: ReshardingStatus | null = null
  #explained = ''
  #elapsedMs = 0
  readonly #outages = new Set<string>()

  /**
   * Creates a log that prints the phases of a resharding through a callback.
   * @param startMs the Unix time from which the printed seconds count.
   */
  constructor(say: (text: string) => void, startMs: number) {
    this.#say = say
    this.#startMs = startMs
  }

  /** Takes the next step of the resharding, and prints it if it begins a phase. */
  reportStep(step: ReshardingStatus, atMs: number): void {
    const isNewPhase = step.phase !== this.#last?.phase
    this.#last = step
    if (!isNewPhase || step.message === step.problem) return
    const sentence = PHASE_SENTENCES[step.phase]
    this.#explained = sentence === undefined ? step.message : ''
    this.#print(atMs, step.phase, sentence ?? step.message)
  }

  /**
   * Prints the supervisor's message for the latest resharding step once, if nothing was printed for
   * long.
   */
  explainWait(nowMs: number): void {
    const step = this.#last
    if (step === null || nowMs - this.#startMs - this.#elapsedMs < LONG_WAIT_MS) return
    if (step.message === this.#explained) return
    this.#explained = step.message
    this.#print(nowMs, formatReshardingPhase(step), step.message)
  }

  /**
   * Prints each kind of a testnet's outage once, because on a busy machine they alternate for
   * minutes.
   */
  reportOutage(kind: string, text: string): void {
    if (!this.#outages.has(kind)) this.#say(text)
    this.#outages.add(kind)
  }

  #print(atMs: number, phase: string, message: string): void {
    // A step has the supervisor's time, and may arrive after a later line was printed.
    this.#elapsedMs = Math.max(this.#elapsedMs, atMs - this.#startMs)
    const seconds = (this.#elapsedMs / 1_000).toFixed(1)
    const title = `${seconds.padStart(6)} s  ${phase.padEnd(PHASE_COLUMNS)}`
    this.#say(formatWrappedTable(buildTitledRows(title, splitSentences(message))))
  }
}
