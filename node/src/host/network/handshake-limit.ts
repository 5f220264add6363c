import type { ConnectionEncrypter, MessageStream } from '@libp2p/interface'
import { FairScheduler } from '../common/fair-scheduler.ts'
import { deriveRateLimitKey } from '../common/connection-limit.ts'
import { readRemoteHost } from './connection-gater.ts'

/** CPU time that is charged for one handshake, as measured on a slow core. */
const HANDSHAKE_MS = 8
const SHARE = 0.25
const HOSTS_MAX = 1_024

/**
 * Bounds inbound handshakes to a quarter of the thread's time. Hosts that had few handshakes come
 * first, and the burst allows one for each of `validators`.
 */
export function withHandshakeLimit<Components>(
  create: (components: Components) => ConnectionEncrypter,
  validators: number,
): (components: Components) => ConnectionEncrypter {
  const turns = new FairScheduler({
    share: { least: SHARE, most: SHARE },
    burstMs: validators * HANDSHAKE_MS,
  })
  const hosts = new Map<string, object>()
  const awaitTurn = (connection: MessageStream): Promise<void> => {
    const name = deriveRateLimitKey(readRemoteHost(connection))
    if (hosts.size >= HOSTS_MAX) hosts.clear()
    const host = hosts.getOrInsertComputed(name, () => ({}))
    // Connections that closed meanwhile cost nothing.
    const begin = (): void =>
      connection.status === 'open' ? turns.timed(host, () => undefined, HANDSHAKE_MS) : undefined
    return turns.run(host, begin, 0)
  }
  return (components) => {
    const encrypter = create(components)
    const secure = encrypter.secureInbound.bind(encrypter)
    encrypter.secureInbound = async (connection, options) => {
      await awaitTurn(connection)
      return secure(connection, options)
    }
    return encrypter
  }
}
