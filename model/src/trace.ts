/**
 * A running hash over all events, by which two runs of a seed are compared, and the lines of
 * `--trace`. Lines are built only when they are printed, so building one must have no side effect.
 */
export class Trace {
  readonly #print: ((line: string) => void) | null
  #high = 0x6a09_e667
  #low = 0xbb67_ae85

  constructor(print: ((line: string) => void) | null = null) {
    this.#print = print
  }

  get isPrinting(): boolean {
    return this.#print !== null
  }

  /**
   * Mixes a number into the running hash of a simulation's events: its low 32 bits and its
   * magnitude.
   */
  mix(value: number): void {
    this.#high = Math.imul(this.#high ^ value, 0x85eb_ca6b)
    this.#low = Math.imul(this.#low ^ (value / 4096) ^ (this.#high >>> 15), 0xc2b2_ae35)
    this.#high ^= this.#low >>> 13
  }

  line(make: () => string): void {
    this.#print?.(make())
  }

  /** The running hash over a simulation's events so far, as 16 hexadecimal characters. */
  get hash(): string {
    const hex = (word: number) => (word >>> 0).toString(16).padStart(8, '0')
    return hex(this.#high) + hex(this.#low)
  }
}
