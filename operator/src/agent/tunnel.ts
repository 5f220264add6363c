/**
 * The connections between the pods of a program. Each is TLS 1.3 with a pre-shared key, so both
 * ends prove that they belong to the network, and nobody between two clouds reads or changes a
 * byte. The key's identity says who calls and which service it wants. The key itself is derived
 * from that identity and from the callee, so a connection to a stale address reaches nobody else.
 */
import { FairSlots } from '@shardnet/node/rpc'
import { createHmac } from 'node:crypto'
import type { Socket } from 'node:net'
import { connect, createServer, type Server } from 'node:tls'

/** The secret of a testnet's tunnels in hexadecimal, and the generation that they belong to. */
export interface TunnelKey {
  readonly key: string
  readonly generation: number
}

/** The purpose of a connection to an agent. */
export type Service =
  | { readonly kind: 'rpc' | 'control' }
  | { readonly kind: 'peer'; readonly from: number; readonly port: number }

const TLS = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const
const HANDSHAKE_MS = 10_000
/** The most callers that have yet to prove the key. Beyond it, the busiest address loses one. */
const HANDSHAKES_MAX = 512
/** The silence after which TCP probes a connection, whose other machine may be gone. */
const KEEP_ALIVE_MS = 10_000

function formatIdentity(service: Service): string {
  return service.kind === 'peer' ? `peer/${service.from}/${service.port}` : service.kind
}

function parseIdentity(identity: string): Service | null {
  if (identity === 'rpc' || identity === 'control') return { kind: identity }
  const [, from, port] = /^peer\/(\d{1,4})\/(\d{1,5})$/.exec(identity) ?? []
  return port === undefined ? null : { kind: 'peer', from: Number(from), port: Number(port) }
}

function derivePsk({ key, generation }: TunnelKey, callee: number, identity: string): Buffer {
  const purpose = `shardnet/tunnel/${generation}/${callee}/${identity}`
  return createHmac('sha256', key).update(purpose).digest()
}

/** Creates the server of a validator's agent. `serve` gets only callers that have the key. */
export function createTunnelServer(
  key: TunnelKey,
  validator: number,
  serve: (socket: Socket, service: Service) => void,
): Server {
  const identities = new WeakMap<Socket, string>()
  const pskCallback = (socket: Socket, identity: string) => {
    // Only the first identity of a handshake is tried, so it is the one that was proven.
    if (identities.getOrInsert(socket, identity) !== identity) return null
    return derivePsk(key, validator, identity)
  }
  const options = { ...TLS, pskCallback, handshakeTimeout: HANDSHAKE_MS, allowHalfOpen: true }
  const tcp = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS }
  // A TLS socket does not tell its TCP socket, but has the same address and port.
  const nameOf = ({ remoteAddress, remotePort }: Socket) => `${remoteAddress} ${remotePort}`
  const unproven = new Map<string, Socket>()
  const slots = new FairSlots<Socket>(HANDSHAKES_MAX, (raw) => raw.destroy())
  const release = (name: string) => {
    const raw = unproven.get(name)
    if (raw !== undefined) slots.leave(raw)
    unproven.delete(name)
  }
  const admit = (raw: Socket) => {
    const name = nameOf(raw)
    unproven.set(name, raw)
    raw.once('close', () => unproven.get(name) === raw && release(name))
    slots.take(raw, raw.remoteAddress ?? '')
  }
  return createServer({ ...options, ...tcp }, (socket) => {
    release(nameOf(socket))
    const service = parseIdentity(identities.get(socket) ?? '')
    socket.on('error', () => undefined)
    if (service === null) socket.destroy()
    else serve(socket, service)
  })
    .on('connection', admit)
    .on('tlsClientError', (_error, socket) => socket.destroy())
}

/**
 * Connects to a validator's agent at `host:port`. It rejects if that is not reached within ten
 * seconds, or lacks the key.
 */
export function dialTunnel(
  key: TunnelKey,
  { validator, address }: { readonly validator: number; readonly address: string },
  service: Service,
): Promise<Socket> {
  const { promise, resolve, reject } = Promise.withResolvers<Socket>()
  const identity = formatIdentity(service)
  const colon = address.lastIndexOf(':')
  const socket = connect({
    ...TLS,
    host: address.slice(0, colon).replaceAll(/[[\]]/g, ''),
    port: Number(address.slice(colon + 1)),
    pskCallback: () => ({ identity, psk: derivePsk(key, validator, identity) }),
    // It is asked only about a certificate, which is no proof of the key.
    checkServerIdentity: () => new Error('it is no agent'),
    ca: [],
  })
  socket.allowHalfOpen = true
  socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS).on('error', reject)
  const timer = setTimeout(() => socket.destroy(new Error('no answer')), HANDSHAKE_MS)
  socket.once('secureConnect', () => resolve(socket))
  return promise.finally(() => clearTimeout(timer))
}
