/**
 * Creates the decoder for a user's text file from its first bytes: UTF-16 after its byte order
 * mark, as PowerShell and Excel write it, and otherwise UTF-8. The decoder drops the mark.
 * @param isStrict whether it throws a TypeError for bytes that are not of that encoding.
 */
export function createTextDecoder(head: Uint8Array, isStrict = false) {
  const mark = Buffer.from(head.subarray(0, 2)).toString('hex')
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[mark] ?? 'utf-8'
  return new TextDecoder(encoding, { fatal: isStrict })
}
