/** Smaller arrays are not worth the call. */
const BYTES_MIN = 16_384

/**
 * Frees the memory of a large array now; the array and every other view of it are empty afterwards.
 * Only for the one holder of the array. A part of a buffer stays, as those of Node's pool are. V8
 * counts such memory apart from its heap, so a thread that makes few objects collects it only when
 * tens of megabytes have gathered.
 */
export function releaseBytes({ buffer, byteLength }: ArrayBufferView): void {
  const isWhole = buffer instanceof ArrayBuffer && buffer.byteLength === byteLength
  if (isWhole && byteLength >= BYTES_MIN) buffer.transfer(0)
}
