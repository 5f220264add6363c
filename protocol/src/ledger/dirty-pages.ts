import { grown, type KeyTable } from './key-table.ts'

/** Pages of a table in which a row changed since they were taken last, each once. */
export class DirtyPages {
  readonly #pageRows: number
  #isDirty = new Uint8Array(0)

  /** @param pageRows neighbouring rows that are one page. */
  constructor(pageRows: number) {
    this.#pageRows = pageRows
  }

  /** Takes over the rows that the block touched. */
  note({ touched, touchedCount, count }: KeyTable): void {
    const pages = Math.ceil(count / this.#pageRows)
    if (this.#isDirty.length < pages)
      this.#isDirty = grown(this.#isDirty, new Uint8Array(pages * 2))
    // mutant: forgotten-account
    for (let i = 0; i < touchedCount; i++)
      this.#isDirty[Math.floor((touched[i] ?? 0) / this.#pageRows)] = 1
  }

  /** Returns and clears the dirty pages, ascending, which a sorted store writes faster. */
  take(): readonly number[] {
    const pages: number[] = []
    for (let page = 0; page < this.#isDirty.length; page++) {
      if (this.#isDirty[page] === 1) pages.push(page)
    }
    this.#isDirty.fill(0)
    return pages
  }
}
