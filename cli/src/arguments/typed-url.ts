/** Parses URL arguments with the client's parser of addresses. */

import { httpUrlOf } from '@shardnet/client/rpc'
import { flagProblem } from '../process/input-error.ts'

/**
 * The address of a URL in one form: `host:port` for plain HTTP, as statuses have it, and else the
 * whole URL. Null when the text is none.
 */
export function normalisedAddress(typed: string): string | null {
  const url = httpUrlOf(typed)
  if (url === null) return null
  const { href, host, hostname, port } = url
  return href === `http://${host}/` ? `${hostname}:${port === '' ? '80' : port}` : href
}

/** A typed address without its user, path and query, which may hold a token. */
export function withoutSecrets(typed: string): string {
  const [, scheme = '', user, host = '', rest = ''] =
    /^(\w+:\/\/)?([^/]*@)?([^/?#]*)(.*)$/s.exec(typed) ?? []
  // The host is unknown if a password with a slash may have been taken for a path.
  if (rest.includes('@')) return `${scheme}…`
  return `${scheme}${user === undefined ? '' : '…@'}${host}${rest.length > 1 ? '/…' : rest}`
}

/** The addresses of `--target`, which may be repeated or have commas. Adds to `problems`. */
export function parseTargets(typed: readonly string[], problems: string[]): readonly string[] {
  const addresses = typed
    // A comma before an @ is part of a password.
    .flatMap((text) => text.split(/,(?![^/]*@)/))
    .flatMap((text) => {
      const address = normalisedAddress(text)
      if (address !== null) return address
      const expected = 'an address such as http://10.0.0.7:8545 or https://host/path'
      problems.push(flagProblem('--target', expected, JSON.stringify(withoutSecrets(text))))
      return []
    })
  const repeated = addresses.filter((address, index) => addresses.indexOf(address) !== index)
  for (const address of new Set(repeated))
    problems.push(flagProblem('--target', 'each address once', `${withoutSecrets(address)} again`))
  return addresses
}
