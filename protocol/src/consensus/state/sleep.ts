/** Whether the replica has slept in a view or stays awake in it, and who waits for a block. */
export class Sleep {
  #decided: { readonly view: number; readonly isAsleep: boolean } | null = null
  #awaitedThrough = 0

  /** Null while nothing is decided for the view. */
  stateIn(view: number): 'asleep' | 'awake' | null {
    if (this.#decided?.view !== view) return null
    return this.#decided.isAsleep ? 'asleep' : 'awake'
  }

  decide(view: number, state: 'asleep' | 'awake'): void {
    this.#decided = { view, isAsleep: state === 'asleep' }
  }

  /** Somebody waits for the blocks up to this view. */
  awaitThrough(view: number): void {
    this.#awaitedThrough = Math.max(this.#awaitedThrough, view)
  }

  isAwaited(view: number): boolean {
    return view <= this.#awaitedThrough
  }
}
