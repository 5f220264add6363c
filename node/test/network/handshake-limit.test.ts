import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ConnectionEncrypter, MultiaddrConnection } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { withHandshakeLimit } from '../../src/host/network/handshake-limit.ts'

const VALIDATORS = 4

/** The part of a connection that turns are given by. */
function connectionFrom(host: string): MultiaddrConnection {
  const remoteAddr = multiaddr(`/ip4/${host}/tcp/1`)
  return { remoteAddr, status: 'open' } as MultiaddrConnection
}

test('handshakes are limited for each host, so that those of another one start promptly', async () => {
  const begun: unknown[] = []
  const encrypter = {
    protocol: '/test',
    secureInbound: (connection: unknown) => {
      begun.push(connection)
      return Promise.reject(new Error('nobody is there'))
    },
  } as unknown as ConnectionEncrypter
  const limited = withHandshakeLimit(() => encrypter, VALIDATORS)({})
  const flood = Array.from({ length: 500 }, () =>
    assert.rejects(limited.secureInbound(connectionFrom('10.0.0.1'))),
  )
  const validator = connectionFrom('10.0.0.2')
  await assert.rejects(limited.secureInbound(validator), /nobody is there/)
  assert.ok(begun.includes(validator))
  assert.ok(begun.length <= VALIDATORS + 3, `${begun.length} began before it`)
  await Promise.race(flood)
})
