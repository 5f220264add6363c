import { number } from './report.ts'

const LINES_SHOWN = 40

/** Keeps the last lines of a trace: where the invariant is violated. */
export class TraceEnd {
  readonly #lines: string[] = []
  #count = 0

  readonly add = (line: string): void => {
    this.#count++
    this.#lines.push(line)
    if (this.#lines.length > LINES_SHOWN) this.#lines.shift()
  }

  /** The lines, below how many there were. */
  text(): string {
    const { length } = this.#lines
    const title = `the last ${length} of ${number(this.#count)} lines of its trace:`
    return [title, ...this.#lines.map((line) => `  ${line}`)].join('\n')
  }
}
