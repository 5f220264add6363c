/** Helpers for HTTP clients that may reach a node through a proxy or a provider. */

/**
 * Parts of a URL or header that are shorter than this, such as `rpc`, are not treated as secrets.
 */
const TOKEN_LENGTH_MIN = 6

/** HTTP headers by name. */
export type HeaderValues = Readonly<Record<string, string>>

/**
 * Parses a `Retry-After` header, which holds seconds or a date, into a delay in milliseconds.
 * Returns null if the header is missing or invalid.
 */
export function parseRetryAfterMs(header: string | null | undefined): number | null {
  const text = header?.trim() ?? ''
  const ms = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.now()
  return Number.isNaN(ms) ? null : Math.max(0, ms)
}

/**
 * Builds a request's headers: basic authentication from the URL's user and password, and the
 * caller's own headers with their names in lower case.
 */
export function buildRequestHeaders(
  { username, password }: URL,
  own: HeaderValues = {},
): HeaderValues {
  const bytes = new TextEncoder().encode(`${percentDecode(username)}:${percentDecode(password)}`)
  const basic = `Basic ${bytes.toBase64()}`
  return {
    ...(username === '' && password === '' ? {} : { authorization: basic }),
    ...Object.fromEntries(Object.entries(own).map(([name, value]) => [name.toLowerCase(), value])),
  }
}

/**
 * Returns a function that replaces by `…` every possible secret in a text: the URL's password, and
 * the longer parts of its user, path and query values and of the header values.
 */
export function createRedactor(url: URL, headers: HeaderValues): (text: string) => string {
  const { username, password, pathname, search } = url
  const values = search.replaceAll(/[?&][\w-]+=(?=[^=&])/g, '&')
  const parts = [
    ...`${username}/${pathname}/${values}`.split(/[/?&=]/),
    ...Object.values(headers).flatMap((value) => [...value.split(' '), ...value.split(/[ ;=]/)]),
  ]
  // Longer secrets are replaced first, since one secret may contain another.
  const secrets = [password, ...parts.filter(({ length }) => length >= TOKEN_LENGTH_MIN)]
    .flatMap((part) => (part === '' ? [] : [part, percentDecode(part), encodeURIComponent(part)]))
    .sort((a, b) => b.length - a.length)
  return (text) => secrets.reduce((rest, secret) => rest.replaceAll(secret, '…'), text)
}

const CAUSES: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EPIPE: 'connection reset',
  UND_ERR_SOCKET: 'connection closed',
  ENOTFOUND: 'host name not found',
  EAI_AGAIN: 'host name not resolved',
  EPROTO: 'the port does not speak TLS',
  ERR_SSL_WRONG_VERSION_NUMBER: 'the port does not speak TLS',
}

/**
 * Describes why a connection failed, from the system error code of `error` or of its cause. Returns
 * null if neither has a code.
 */
export function describeConnectionError(error: unknown): string | null {
  const code = [error, Reflect.get(Object(error), 'cause')]
    .map((each): unknown => Reflect.get(Object(each), 'code'))
    .find((each) => typeof each === 'string')
  return code === undefined ? null : (CAUSES[code] ?? code)
}

function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
