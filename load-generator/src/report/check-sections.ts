import type { LoadResult } from '../result/result.ts'
import { labelOf } from '../verdict/table.ts'
import { markup, type Markup } from './markup.ts'
import { renderFigureTable, renderCollapsible, renderKeyValueTable, type Row } from './tables.ts'

/**
 * Renders the report's table of criteria, with expected and measured values; expanded unless the
 * run passed.
 */
export function renderCriteriaSection({ verdict: { kind, criteria } }: LoadResult): Markup {
  const rows = criteria.map(({ name, expected, measured, outcome }) => [
    labelOf(name),
    markup`<span class="outcome ${outcome}">${outcome}</span>`,
    expected,
    measured,
  ])
  const heads = ['Criterion', ...['Outcome', 'Expected', 'Measured'].map((words) => ({ words }))]
  const met = criteria.filter(({ outcome }) => outcome === 'met').length
  return renderCollapsible(
    { id: 'criteria', title: 'Criteria', gist: `${met} of ${criteria.length} are met.` },
    kind !== 'passed',
    renderFigureTable('Criteria', heads, rows),
  )
}

const SAFETY_WORDS = {
  passed: 'It found no violation in the validators’ files that it read.',
  failed: 'It found violations in the validators’ files.',
  notChecked: 'The validators’ files were not checked in this run.',
} as const

/**
 * Renders the report's section on the safety check of the validators' files; expanded if the check
 * failed or gave no result.
 */
export function renderSafetySection({ safety, simulated }: LoadResult): Markup {
  const { kind, findings, facts, reason, advice = '' } = safety
  const words = simulated && kind === 'notChecked' ? 'Not modelled.' : SAFETY_WORDS[kind]
  const gist = reason === undefined ? words : 'It gave no result.'
  const rows = facts.map(({ name, value }): Row => [name, value])
  const counted = markup`${renderKeyValueTable('Safety check', rows)}
    <p class="quiet">The check counts what the blocks hold, which can be more than this load sent:
      duplicates, which have no effect, both locks of a deal, and other clients’ transactions.</p>`
  return renderCollapsible(
    { id: 'safety', title: 'Safety check', gist },
    kind === 'failed' || reason !== undefined,
    markup`<p>${reason ?? advice}</p>
      <ul class="findings">${findings.map((finding) => markup`<li>${finding}</li>`)}</ul>`,
    rows.length > 0 ? counted : markup``,
  )
}
