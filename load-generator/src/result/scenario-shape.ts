import { z } from 'zod'
import { count } from './shapes.ts'

/** What became of an application's invariant. An item is what it counts, such as a transfer. */
export const ScenarioResult = z.strictObject({
  name: z.string().describe('The profile.'),
  invariant: z.string(),
  outcome: z
    .enum(['holds', 'broken', 'undecided'])
    .describe(
      'broken: at least one item violates the invariant. holds: it holds for every item, and ' +
        'there was at least one.',
    ),
  held: count.describe('Number of items for which the invariant holds.'),
  broken: count,
  undecided: count.describe('Items about which too little is known; 1 without a check.'),
  contention: count.describe('Transactions that reverted because they lost a race.'),
  example: z
    .string()
    .nullable()
    .describe('The first broken item, or else the first undecided one.'),
})
export type ScenarioResult = z.infer<typeof ScenarioResult>

/** Sums up what the check of an application has found. */
export function scenarioOf(
  name: string,
  invariant: string,
  findings: { held: number; broken: readonly string[]; undecided?: readonly string[] },
): ScenarioResult {
  const { held, broken, undecided = [] } = findings
  const counts = { held: Math.max(0, held), broken: broken.length, undecided: undecided.length }
  const example = [...broken, ...undecided].map(String)[0] ?? null
  return {
    name,
    invariant,
    outcome: outcomeOf(counts),
    ...counts,
    contention: 0,
    example,
  }
}

/** Adds up the results of two generators, each of which has an instance of its own. */
export function mergeScenarios(one: ScenarioResult, other: ScenarioResult): ScenarioResult {
  const counts = {
    held: one.held + other.held,
    broken: one.broken + other.broken,
    undecided: one.undecided + other.undecided,
    contention: one.contention + other.contention,
  }
  const { example } = one.broken > 0 || (other.broken === 0 && one.example !== null) ? one : other
  return { ...one, ...counts, outcome: outcomeOf(counts), example }
}

function outcomeOf(counts: Pick<ScenarioResult, 'held' | 'broken' | 'undecided'>) {
  if (counts.broken > 0) return 'broken'
  return counts.held > 0 && counts.undecided === 0 ? 'holds' : 'undecided'
}

/** Summarises a scenario's invariant checks in one line: `12 held, 0 broken, 0 undecided`. */
export function scenarioText({ held, broken, undecided, example }: ScenarioResult): string {
  const counts = `${held} held, ${broken} broken, ${undecided} undecided`
  if (held + broken + undecided === 0) return 'the check found nothing to check'
  return example === null ? counts : `${counts}; first: ${example}`
}
