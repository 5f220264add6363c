const SLAB_BYTES = 8_192
/** The longest value that is cut from a shared slab; longer ones get memory of their own. */
const SMALL_BYTES_MAX = 1_024
/** Up to here copying byte by byte costs less than a view of what is to be copied. */
const STEPS_MAX = 128

let slab = new Uint8Array(SLAB_BYTES)
let usedBytes = 0

/**
 * The bytes from `first` up to `end` as an array that nobody else writes. Small ones share memory
 * with their neighbours in time, because memory of its own costs a value six times as much as its
 * bytes: `buffer` of the result is of no use, and what keeps one of them keeps up to 8 KiB.
 */
export function smallCopyOf(bytes: Uint8Array, first = 0, end = bytes.length): Uint8Array {
  const length = end - first
  if (length > SMALL_BYTES_MAX) return bytes.slice(first, end)
  const copy = smallBytes(length)
  if (length > STEPS_MAX) copy.set(bytes.subarray(first, end))
  else for (let i = 0; i < length; i++) copy[i] = bytes[first + i] ?? 0
  return copy
}

/**
 * A zeroed array of at most 1,024 bytes, cut from a shared slab: cheaper than an allocation, but
 * its `buffer` holds other values too.
 */
export function smallBytes(length: number): Uint8Array {
  if (usedBytes + length > SLAB_BYTES) {
    slab = new Uint8Array(SLAB_BYTES)
    usedBytes = 0
  }
  usedBytes += length
  return slab.subarray(usedBytes - length, usedBytes)
}
