/** A violated invariant. */
export interface Violation {
  /** Id and name, as in verification/docs/testing.md. */
  readonly invariant: string
  readonly message: string
  readonly atMs: number
}

/** Collects violations. A world stops at the first, because later ones may be its consequences. */
export class Verdict {
  readonly violations: Violation[] = []
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  get isClean(): boolean {
    return this.violations.length === 0
  }

  report(invariant: string, message: string): void {
    this.violations.push({ invariant, message, atMs: this.#nowMs() })
  }

  check(condition: boolean, invariant: string, message: () => string): void {
    if (!condition) this.report(invariant, message())
  }
}
