import type { LoadResult } from '../result/result.ts'
import { markup, type Markup } from './markup.ts'
import { renderCollapsible } from './tables.ts'

/** Renders the ends of the pods' logs that a result keeps; empty without any. */
export function renderLogsSection({ logs = [] }: LoadResult): Markup {
  if (logs.length === 0) return markup``
  const parts = logs.map(
    ({ name, lines }) =>
      markup`<h3>${name}</h3><pre class="log" tabindex="0">${lines.join('\n') || 'Empty.'}</pre>`,
  )
  const gist = `The last lines of ${logs.length} pods, the likeliest cause first.`
  return renderCollapsible({ id: 'logs', title: 'Logs', gist }, false, ...parts)
}
