/** The parts of the report from which other pages in the same look are built. */
export { countText, rateText, timeText } from './figures.ts'
export { markup, type Markup, trusted } from './markup.ts'
export { pageOf } from './page.ts'
export { figureTable, section } from './tables.ts'
export { VERDICT_WORDS, verdictClass } from './verdict-words.ts'
