/**
 * The encryption of a copy of a validator's files, which may cross the internet between clusters.
 * The connection to the HTTP port is upgraded to TLS 1.3 (RFC 2817) before the token is sent. The
 * pre-shared key is the token's hash, which both ends have, so no certificate is needed. The
 * handshake adds an ephemeral key exchange, so even the hash decrypts no recorded traffic.
 */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import type { Socket } from 'node:net'
import { connect, type SecureContextOptions, type TLSSocket } from 'node:tls'
import { systemCodeOf } from '../config/files.ts'
import { hashToken } from '../config/tokens.ts'

/** The protocol that the header `Upgrade` names. */
export const TLS_UPGRADE = 'TLS/1.3'
/** The TLS options of both ends. Neither trusts any certificate. */
export const TLS_OPTIONS: SecureContextOptions = {
  minVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256',
  ca: [],
}

/** All headers of the 404 with which a validator of 0.5.0 refuses the upgrade. */
const OLD_REFUSAL = ['Connection', 'close', 'Content-Length', '0'].join()

/**
 * Opens an encrypted connection to the validator that has this data token. Returns null for the
 * answer of a validator of 0.5.0, which has no TLS.
 * @throws Error if anything else answers, or the signal aborts.
 */
export async function connectWithTls(
  url: string,
  token: string,
  signal: AbortSignal,
): Promise<TLSSocket | null> {
  const socket = await requestUpgrade(url, signal)
  if (socket === null) return null
  const secure = connect({
    ...TLS_OPTIONS,
    socket,
    pskCallback: () => ({ identity: 'data', psk: Buffer.from(hashToken(token), 'hex') }),
    // It is asked only about a certificate, which is no proof of the key.
    checkServerIdentity: () => new Error('it is no validator'),
  }).on('error', () => undefined)
  try {
    await once(secure, 'secureConnect', { signal })
    return secure
  } catch (cause) {
    secure.destroy()
    throw new Error(`no TLS handshake with its token: ${systemCodeOf(cause)}`, { cause })
  }
}

function requestUpgrade(url: string, signal: AbortSignal): Promise<Socket | null> {
  return new Promise((resolve, reject) => {
    const headers = { connection: 'upgrade', upgrade: TLS_UPGRADE }
    const onRefusal = ({ statusCode, rawHeaders, socket }: IncomingMessage): void => {
      socket.destroy()
      if (statusCode === 404 && rawHeaders.join() === OLD_REFUSAL) resolve(null)
      else reject(new Error(`HTTP status ${statusCode}`))
    }
    request(url, { headers, agent: false, signal })
      .on('upgrade', (_response, socket) => resolve(socket))
      .on('response', onRefusal)
      .on('error', reject)
      .end()
  })
}
