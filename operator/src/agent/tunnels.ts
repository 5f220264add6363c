import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { CLEAR_LINK, Link } from '../program/relay.ts'
import { dialTunnel, type Service, type TunnelKey } from './tunnel.ts'

/** Opens tunnels to the agent of one validator, and follows its pod to a new address. */
export class Tunnels {
  readonly validator: number
  /** Returns the `host:port` of the agent's tunnel; undefined while it has none. */
  readonly findAddress: () => string | undefined
  readonly #key: TunnelKey
  readonly #servers: Server[] = []

  constructor(key: TunnelKey, validator: number, findAddress: () => string | undefined) {
    this.#key = key
    this.validator = validator
    this.findAddress = findAddress
  }

  /** Opens a connection to a service of the agent. */
  dial(service: Service): Promise<Socket> {
    const { validator } = this
    const address = this.findAddress()
    if (address === undefined) return Promise.reject(new Error('it has no address yet'))
    return dialTunnel(this.#key, { validator, address }, service)
  }

  /** Returns a free port of `host` that leads to the validator's RPC, until `close`. */
  async forwardRpc(host = '127.0.0.1'): Promise<number> {
    const link = new Link(CLEAR_LINK)
    const server = createServer(LISTENER, (socket) => {
      void joinSockets(socket, this.dial({ kind: 'rpc' }), link, link)
    })
    this.#servers.push(server)
    await once(server.listen(0, host), 'listening')
    return (server.address() as AddressInfo).port
  }

  /** Closes the forwarded ports. */
  close(): void {
    for (const server of this.#servers.splice(0)) server.close()
  }
}

/** The options of a server whose connections go to {@link joinSockets}. */
export const LISTENER = { pauseOnConnect: true, allowHalfOpen: true } as const

/** Carries a connection's bytes to another and back, or closes it if the other does not open. */
export async function joinSockets(
  socket: Socket,
  opening: Promise<Socket>,
  there: Link,
  back: Link,
): Promise<void> {
  socket.pause().on('error', () => undefined)
  const other = await opening.catch(() => null)
  if (other === null) return void socket.destroy()
  there.carry(socket, other)
  back.carry(other, socket)
}
