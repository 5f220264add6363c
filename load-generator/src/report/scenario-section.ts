import type { LoadResult } from '../result/result.ts'
import { countText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { fold, pairTable } from './tables.ts'

/** The invariant of an application and what became of it; empty for other loads. */
export function scenarioSection({ scenario }: LoadResult): Markup {
  if (scenario === null) return markup``
  const example = scenario.example === null ? markup`` : markup`<p>First: ${scenario.example}.</p>`
  return fold(
    { id: 'scenario', title: 'Invariant', gist: scenario.invariant },
    scenario.broken + scenario.undecided > 0,
    pairTable(`Invariant of ${scenario.name}`, [
      ['Outcome', scenario.outcome],
      ['Items for which it holds', countText(scenario.held)],
      ['Items that break it', countText(scenario.broken)],
      ['Undecided items', countText(scenario.undecided)],
      ['Contention: races lost', countText(scenario.contention)],
    ]),
    example,
  )
}
