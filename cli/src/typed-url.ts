/** Parses URL arguments, accepting whatever the client accepts. */

import { rpcUrlOf } from '@shardnet/client/rpc'
import { flagProblem } from './input-error.ts'

/**
 * The address of a URL in one form: `host:port` for plain HTTP, as statuses have it, and else the
 * whole URL. Null when the text is none.
 */
export function normalisedAddress(typed: string): string | null {
  const text = rpcUrlOf(typed)
  if (text === null) return null
  const { href, host, hostname, port } = new URL(text)
  return href === `http://${host}/` ? `${hostname}:${port === '' ? '80' : port}` : href
}

/** Replaces the user, path and query of a text that may be a URL, since each may hold a token. */
function withoutSecrets(text: string): string {
  return text.replace(/[^/]*@/, '…@').replace(/(?<![:/])[/?#].+/s, '/…')
}

/** The addresses of `--target`, which may be repeated or have commas. Adds to `problems`. */
export function parseTargets(typed: readonly string[], problems: string[]): readonly string[] {
  const addresses = typed
    .flatMap((text) => text.split(','))
    .flatMap((text) => {
      const address = normalisedAddress(text)
      if (address !== null) return address
      const expected =
        'an address such as http://10.0.0.7:8545 or https://host/path, without a user'
      problems.push(flagProblem('--target', expected, JSON.stringify(withoutSecrets(text))))
      return []
    })
  const repeated = addresses.filter((address, index) => addresses.indexOf(address) !== index)
  for (const address of new Set(repeated))
    problems.push(flagProblem('--target', 'each address once', `${withoutSecrets(address)} again`))
  return addresses
}
