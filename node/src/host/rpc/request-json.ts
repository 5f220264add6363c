/** The result of parsing a request's JSON: its value, or the reason for rejecting it. */
export type RequestJson =
  | { readonly kind: 'value'; readonly value: unknown }
  | { readonly kind: 'malformed' }
  /** The JSON of an RPC request is nested too deeply, or has too many values. */
  | { readonly kind: 'excessive' }

/** Maximum nesting of a request: a batch, a call, its parameters in a list, and one level more. */
export const REQUEST_DEPTH_MAX = 5
/** Maximum number of JSON values in a request: a third more than the largest signed one has. */
export const REQUEST_VALUES_MAX = 512

const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const OPEN_LIST = 0x5b
const CLOSE_LIST = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Parses the JSON of a request. Its depth and its number of values are bounded before parsing. */
export function parseRpcRequestJson(bytes: Uint8Array): RequestJson {
  if (!isJsonWithin(bytes, REQUEST_DEPTH_MAX, REQUEST_VALUES_MAX)) return { kind: 'excessive' }
  try {
    // The request's schema checks it before anything uses it.
    return { kind: 'value', value: JSON.parse(decoder.decode(bytes)) as unknown }
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError) return { kind: 'malformed' }
    throw error
  }
}

/**
 * Whether JSON text has at most so many levels and values, which bounds the time to parse it. It
 * counts brackets and commas outside of strings.
 */
export function isJsonWithin(bytes: Uint8Array, depthMax: number, valuesMax: number): boolean {
  let depth = 0
  let values = 1
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0
    if (byte === QUOTE) at = findStringEnd(bytes, at)
    else if (byte === COMMA) values++
    else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
      depth++
      values++
    } else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) depth--
    if (depth > depthMax || values > valuesMax) return false
  }
  return true
}

/**
 * Returns the index of the quote that ends the string which begins at `start`; the end of the bytes
 * or beyond if there is none.
 */
function findStringEnd(bytes: Uint8Array, start: number): number {
  const first = bytes.indexOf(QUOTE, start + 1)
  if (first === -1) return bytes.length
  if (bytes[first - 1] !== BACKSLASH) return first
  // A search for each escaped quote would take ten times as long as this loop.
  let at = start + 1
  while (at < bytes.length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1
  return at
}
