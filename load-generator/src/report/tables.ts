import { areKindsNamed, type KindPercentiles } from '../result/latency-shape.ts'
import { timeText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'

/** A name and what it is, as a row of a table. */
export type Row = readonly [name: string, value: string]

/** Names on the left, values on the right. */
export function pairTable(label: string, rows: readonly Row[]): Markup {
  const body = rows.map(
    ([name, value]) =>
      markup`<tr>
        <th scope="row">${name}</th>
        <td>${value}</td>
      </tr>`,
  )
  return scrolling(
    label,
    markup`<table class="pairs">
      <tbody>
        ${body}
      </tbody>
    </table>`,
  )
}

/** The heading of a column of text, which is aligned to the left. */
export interface WordsHead {
  readonly words: string
}

/**
 * A table of figures: the first cell of each row names it. A cell may be markup of its own; columns
 * of figures are set to the right, those with a `WordsHead` to the left.
 */
export function figureTable(
  label: string,
  heads: readonly (string | WordsHead)[],
  rows: readonly (readonly (string | Markup)[])[],
): Markup {
  const kindOf = (column: number): string =>
    typeof heads[column] === 'object' ? 'words' : 'number'
  const names = heads.map((each) => (typeof each === 'object' ? each.words : each))
  const body = rows.map(
    ([name = '', ...cells]) =>
      markup`<tr>
        <th scope="row">${name}</th>
        ${cells.map((cell, i) => markup`<td class="${kindOf(i + 1)}" data-head="${names[i + 1] ?? ''}">${cell}</td>`)}
      </tr>`,
  )
  const head = names.map((name, i) => markup`<th scope="col" class="${kindOf(i)}">${name}</th>`)
  return scrolling(
    label,
    markup`<table class="numbers">
      <thead>
        <tr>
          ${head}
        </tr>
      </thead>
      <tbody>
        ${body}
      </tbody>
    </table>`,
  )
}

/** A part of the page with a heading. */
export function section(id: string, title: string, ...content: readonly Markup[]): Markup {
  return markup`<section id="${id}" aria-labelledby="${id}-title">
    <h2 id="${id}-title">${title}</h2>
    ${content}
  </section>`
}

/** A part of the page of which only the title and the gist show, unless it is open. */
export function fold(
  { id, title, gist = '' }: { readonly id: string; readonly title: string; readonly gist?: string },
  isOpen: boolean,
  ...content: readonly Markup[]
): Markup {
  return markup`<details class="fold" id="${id}"${isOpen ? ' open' : ''}>
    <summary><h2>${title}</h2> <span class="quiet">${gist}</span></summary>
    ${content}
  </details>`
}

/**
 * A share from 0 to 1 as a bar beside its text; hidden from screen readers, because the text has
 * the value too.
 */
export function bar(share: number, kind = ''): Markup {
  const percent = Math.round(1_000 * Math.min(1, Math.max(0, share))) / 10
  return markup`<span class="bar ${kind}" aria-hidden="true"><span style="width: ${percent}%"></span></span>`
}

/** Wraps a wide table in a region that scrolls, also by keyboard. */
function scrolling(label: string, table: Markup): Markup {
  return markup`<div class="scroll" tabindex="0" role="region" aria-label="${label}">
    ${table}
  </div>`
}

/** Two table cells, for p50 and p99 latency, each with a line for each kind of transaction. */
export function latencyCells(kinds: readonly KindPercentiles[]): readonly Markup[] {
  return (['p50Ms', 'p99Ms'] as const).map((name) =>
    kinds.length === 0
      ? markup`–`
      : markup`${kinds.map((each) => markup`<div>${timeText(each[name])}${areKindsNamed(kinds) ? ` ${each.kind}` : ''}</div>`)}`,
  )
}
