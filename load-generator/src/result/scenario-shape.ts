import { z } from 'zod'
import type { Findings } from '../workload/applications/application.ts'
import { count } from './shapes.ts'

/**
 * What became of the invariant of a scenario. An item is a sale, a collectible, a round or a visit.
 */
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
  undecided: count.describe('Items that did not reach their last step.'),
  contention: count.describe('Transactions that ended as CAS_MISMATCH: the losers of races.'),
  refusedOnPurpose: count.describe('Deals that were meant to end as REFUSED, and did.'),
  example: z
    .string()
    .nullable()
    .describe('The first broken item, or else the first undecided one.'),
})
export type ScenarioResult = z.infer<typeof ScenarioResult>

/** Sums up what the check of an application has found. */
export function scenarioOf(name: string, invariant: string, findings: Findings): ScenarioResult {
  const { held, broken, undecided = [] } = findings
  const counts = { held: Math.max(0, held), broken: broken.length, undecided: undecided.length }
  const example = [...broken, ...undecided].map(String)[0] ?? null
  return {
    name,
    invariant,
    outcome: outcomeOf(counts),
    ...counts,
    contention: 0,
    refusedOnPurpose: 0,
    example,
  }
}

function outcomeOf(counts: Pick<ScenarioResult, 'held' | 'broken' | 'undecided'>) {
  if (counts.broken > 0) return 'broken'
  return counts.held > 0 && counts.undecided === 0 ? 'holds' : 'undecided'
}

/** Summarises a scenario's invariant checks in one line: `12 held, 0 broken, 0 undecided`. */
export function scenarioText({ held, broken, undecided, example }: ScenarioResult): string {
  const counts = `${held} held, ${broken} broken, ${undecided} undecided`
  return example === null ? counts : `${counts}; first ${example}`
}
