import { asBuffer, prefixHex } from './answers.ts'

/**
 * Reads RLP that the EVM has made, item by item, after the type byte of EIP-2718 if there is one.
 * A general decoder makes a view of every item, which takes most of the time of a search for logs.
 */
export class RlpCursor {
  readonly #bytes: Buffer
  #position: number

  constructor(bytes: Uint8Array) {
    this.#bytes = asBuffer(bytes)
    this.#position = (bytes[0] ?? 0) < 0x80 ? 1 : 0
  }

  get position(): number {
    return this.#position
  }

  /** Moves to the first item of a list, and returns the position of the list's end. */
  enterList(): number {
    return this.#readPrefix()
  }

  skip(items: number): void {
    for (let i = 0; i < items; i++) this.#position = this.#readPrefix()
  }

  /** Reads an integer below 2^53. */
  readNumber(): number {
    return this.#readNumberUntil(this.#readPrefix())
  }

  /** Reads bytes as JSON-RPC's DATA. */
  readData(): string {
    const end = this.#readPrefix()
    const digits = this.#bytes.toString('hex', this.#position, end)
    this.#position = end
    return prefixHex(digits)
  }

  /** Reads bytes as a view. */
  readBytes(): Uint8Array {
    const end = this.#readPrefix()
    const start = this.#position
    this.#position = end
    return new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset + start, end - start)
  }

  /** Moves to the content of the next item, and returns the position of its end. */
  #readPrefix(): number {
    const prefix = this.#bytes[this.#position] ?? 0
    if (prefix < 0x80) return this.#position + 1
    this.#position++
    const short = prefix & 0x3f
    const length = short < 56 ? short : this.#readNumberUntil(this.#position + short - 55)
    return this.#position + length
  }

  #readNumberUntil(end: number): number {
    let value = 0
    while (this.#position < end) value = 256 * value + (this.#bytes[this.#position++] ?? 0)
    return value
  }
}
