import type { LoadResult } from '../result/result.ts'
import { countText } from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { pairTable, section } from './tables.ts'

/** The invariant of a story and what became of it; empty for other loads. */
export function storySection({ story }: LoadResult): Markup {
  if (story === null) return markup``
  const example = story.example === null ? markup`` : markup`<p>First ${story.example}.</p>`
  return section(
    'story',
    'Invariant',
    markup`<p>${story.invariant}</p>`,
    pairTable(`Invariant of ${story.name}`, [
      ['Outcome', story.outcome],
      ['Items for which it holds', countText(story.held)],
      ['Items that break it', countText(story.broken)],
      ['Undecided items', countText(story.undecided)],
      ['Contention: races lost (CAS_MISMATCH)', countText(story.contention)],
    ]),
    example,
  )
}
