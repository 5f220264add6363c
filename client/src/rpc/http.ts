/** What every HTTP client needs that may reach a node through a proxy or a provider. */

/** The shortest part of a URL or header that is treated as a secret; `rpc`, for example, is not. */
const TOKEN_LENGTH_MIN = 6

/** HTTP headers by name. */
export type HeaderValues = Readonly<Record<string, string>>

/** The delay that a `Retry-After` header asks for, in seconds or as a date; null without one. */
export function retryAfterMsOf(header: string | null | undefined): number | null {
  const text = header?.trim() ?? ''
  const ms = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.now()
  return Number.isNaN(ms) ? null : Math.max(0, ms)
}

/** The headers of a request: the URL's user as basic authentication, and `own` in lower case. */
export function headersOf({ username, password }: URL, own: HeaderValues = {}): HeaderValues {
  const bytes = new TextEncoder().encode(`${decoded(username)}:${decoded(password)}`)
  const basic = `Basic ${btoa(String.fromCodePoint(...bytes))}`
  return {
    ...(username === '' && password === '' ? {} : { authorization: basic }),
    ...Object.fromEntries(Object.entries(own).map(([name, value]) => [name.toLowerCase(), value])),
  }
}

/** Makes a function that removes from a text what may be secret in a URL or in header values. */
export function redactorOf(url: URL, headers: HeaderValues): (text: string) => string {
  const { username, password, pathname, search } = url
  const values = search.replaceAll(/[?&][\w-]+=(?=[^=&])/g, '&')
  const parts = [
    ...`${username}/${pathname}/${values}`.split(/[/?&=]/),
    ...Object.values(headers).flatMap((value) => [...value.split(' '), ...value.split(/[ ;=]/)]),
  ]
  // The longest come first, since one may contain another.
  const secrets = [password, ...parts.filter(({ length }) => length >= TOKEN_LENGTH_MIN)]
    .flatMap((part) => (part === '' ? [] : [part, decoded(part), encodeURIComponent(part)]))
    .sort((a, b) => b.length - a.length)
  return (text) => secrets.reduce((rest, secret) => rest.replaceAll(secret, '…'), text)
}

const CAUSES: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  UND_ERR_SOCKET: 'connection closed',
  ENOTFOUND: 'host name not found',
  EAI_AGAIN: 'host name not resolved',
  EPROTO: 'the port does not speak TLS',
  ERR_SSL_WRONG_VERSION_NUMBER: 'the port does not speak TLS',
}

/** Why a connection failed, by the code of a system error or of its cause; null without a code. */
export function connectionProblemOf(error: unknown): string | null {
  const code = [error, Reflect.get(Object(error), 'cause')]
    .map((each): unknown => Reflect.get(Object(each), 'code'))
    .find((each) => typeof each === 'string')
  return code === undefined ? null : (CAUSES[code] ?? code)
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
