import type { Violation } from '../checkers/verdict.ts'

/** What is compared of two runs. */
interface Outcome {
  readonly events: number
  readonly violation: Violation | null
}

/** A failure with as few faults as it could be had with. */
export interface Shrunk<Result> {
  readonly without: readonly string[]
  readonly result: Result
  readonly runs: number
}

/**
 * Minimises a failure greedily: leaves out each candidate if the same invariant is still violated
 * and the run takes no more events. Null when the violation cannot be reproduced at all.
 */
export async function shrink<Result extends Outcome>(
  start: { readonly invariant: string; readonly without: readonly string[] },
  candidates: readonly string[],
  run: (without: readonly string[]) => Result | Promise<Result>,
): Promise<Shrunk<Result> | null> {
  let { without } = start
  let result = await run(without)
  let runs = 1
  if (result.violation?.invariant !== start.invariant) return null
  for (const candidate of candidates) {
    if (without.includes(candidate)) continue
    const fewer = [...without, candidate]
    const attempt = await run(fewer)
    runs++
    if (attempt.violation?.invariant !== start.invariant || attempt.events > result.events) continue
    without = fewer
    result = attempt
  }
  return { without, result, runs }
}

/** How the command that repeats a failure says what was left out. */
export function wordsOf(without: readonly string[]): string {
  return without.length === 0 ? '' : ` --without "${without.join(',')}"`
}
