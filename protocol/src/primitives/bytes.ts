/** Value of a hexadecimal digit by its character code; 255 for every other character. */
const HEX_VALUES = Uint8Array.from({ length: 128 }, (_, code) => {
  const value = '0123456789abcdef'.indexOf(String.fromCharCode(code).toLowerCase())
  return value < 0 ? 255 : value
})

/** Lower-case hexadecimal text of the bytes. */
export function hexOf(bytes: Uint8Array): string {
  return bytes.toHex()
}

/**
 * Decodes hexadecimal text of even length into bytes.
 * @throws RangeError when the text is anything else.
 */
export function bytesOfHex(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length / 2)
  writeHex(text, bytes, 0)
  return bytes
}

/**
 * Decodes hexadecimal text of even length into `to`, from `offset` on. For a hash this loop is
 * faster than `setFromHex`, and several times as fast as `Uint8Array.fromHex`.
 * @throws RangeError when the text is anything else.
 */
export function writeHex(text: string, to: Uint8Array, offset: number): void {
  const length = text.length >> 1
  let isHex = text.length % 2 === 0
  for (let i = 0; i < length; i++) {
    const high = HEX_VALUES[text.charCodeAt(2 * i)] ?? 255
    const low = HEX_VALUES[text.charCodeAt(2 * i + 1)] ?? 255
    isHex &&= (high | low) < 16
    to[offset + i] = (high << 4) | low
  }
  if (!isHex) throw new RangeError('expected hexadecimal text of even length')
}

/** Concatenates the parts into a new array. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0
  for (const part of parts) length += part.length
  const joined = new Uint8Array(length)
  let offset = 0
  for (const part of parts) {
    joined.set(part, offset)
    offset += part.length
  }
  return joined
}

/** Whether two byte arrays have the same length and content. Not constant-time. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

/** The bytes of an ASCII text. */
export function asciiBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length)
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i) & 0x7f
  return bytes
}
