import { grown, type KeyTable, type Row } from './key-table.ts'

/** Rows of a table that changed since they were taken last, each once. */
export class DirtyRows {
  count = 0
  #isDirty = new Uint8Array(0)

  /** Takes over the rows that the block touched. */
  note({ touched, touchedCount, count }: KeyTable): void {
    if (this.#isDirty.length < count)
      this.#isDirty = grown(this.#isDirty, new Uint8Array(count * 2))
    // mutant: forgotten-account
    for (let i = 0; i < touchedCount; i++) {
      const row = touched[i] ?? 0
      if (this.#isDirty[row] === 1) continue
      this.#isDirty[row] = 1
      this.count += 1
    }
  }

  /** Ascending: so are the keys of the genesis, and a sorted store takes those at half the cost. */
  take(): readonly Row[] {
    const rows: Row[] = []
    for (let row = 0; row < this.#isDirty.length; row++) {
      if (this.#isDirty[row] === 1) rows.push(row)
    }
    this.#isDirty.fill(0)
    this.count = 0
    return rows
  }
}
