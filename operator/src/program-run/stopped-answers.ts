/**
 * Notices a height that comes from a validator whose script is stopped. Then its node has escaped
 * the script's signals, as a container does, or a driver has asked another node in its place.
 * Either way a validator could be gone and count as recovered. Pure.
 */
import type { ScriptRun } from '../program/validator-script.ts'

/** The most by which the start of a script in a pod is dated too late. */
const CLOCK_MS = 1_000

export class StoppedAnswers {
  /** The first answer after each stop, by the validator and the start of the stopped run. */
  readonly #answers = new Map<string, { readonly run: ScriptRun; readonly atMs: number }>()

  /**
   * @param run the validator's latest run as far as is known, which a newer one may have followed.
   */
  onHead(run: ScriptRun | undefined, head: number, askedMs: number, atMs: number): void {
    // A driver may give 0 for a node that does not answer.
    if (!run?.stop || run.exit === null || askedMs <= run.exit.atMs || head === 0) return
    this.#answers.getOrInsert(`${run.name} ${run.startedMs}`, { run, atMs })
  }

  /** Lists the validators that answered well before their scripts started again, as sentences. */
  listDeviations(runs: readonly ScriptRun[]): string[] {
    const early = [...this.#answers.values()].filter(({ run, atMs }) => {
      const next = runs.find((each) => each.name === run.name && each.startedMs > run.startedMs)
      return next !== undefined && atMs + CLOCK_MS < next.startedMs
    })
    return [...new Set(early.map(({ run }) => run.name))].map(
      (name) =>
        `Validator ${name} gave its height while its script was stopped. Either its node outlives the script, or the driver asks another node than the one at its url`,
    )
  }
}
