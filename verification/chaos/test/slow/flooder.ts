// The flood of `flood.test.ts`, a process of its own. Its argument is a `FloodOrder` as JSON.
import { createConnection } from 'node:net'
import { constants, setPriority } from 'node:os'
import { messageOf, upgradeTo } from '../../src/attack/raw-client.ts'

/** What the requests of a flood are made of. */
export type FloodKind = keyof typeof REQUESTS

/** A flood against one port of 127.0.0.1. */
export interface FloodOrder {
  readonly kind: FloodKind
  readonly port: number
  readonly path: string
  readonly localAddress: string
  readonly connections: number
  /** The largest body that the path takes. */
  readonly bytes: number
  /** A call that the path answers, and the most calls that it takes in a batch. */
  readonly call: string
  readonly calls: number
}

/** The most parts that a client may have queued. */
const CHUNKS = 4_096

const REQUESTS = {
  'largest bodies': (order) => post(order, order.call.padEnd(order.bytes)),
  'bodies of many values': (order) => post(order, filled(order, '[', '{},', '{}]')),
  'bodies of escapes': (order) => post(order, filled(order, '"', '\\"', '"')),
  'bodies in small chunks': (order) => {
    const chunks = order.call.padEnd(CHUNKS).replaceAll(/./g, '1\r\n$&\r\n')
    return Buffer.from(`${headOf(order, 'Transfer-Encoding: chunked')}${chunks}0\r\n\r\n`)
  },
  batches: (order) => post(order, `[${Array(order.calls).fill(order.call).join()}]`),
  'largest WebSocket messages': (order) => messageOf(order.call.padEnd(order.bytes)),
  'small WebSocket messages': () => Buffer.concat(Array(CHUNKS).fill(messageOf('0'))),
} satisfies Record<string, (order: FloodOrder) => Uint8Array>

function filled({ bytes }: FloodOrder, start: string, part: string, end: string): string {
  return start + part.repeat((bytes - start.length - end.length) / part.length) + end
}

function headOf({ path }: FloodOrder, header: string): string {
  return `POST ${path} HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n${header}\r\n\r\n`
}

function post(order: FloodOrder, body: string): Uint8Array {
  return Buffer.from(headOf(order, `Content-Length: ${body.length}`) + body)
}

/** Sends the request again after each answer, and connects again when the server hangs up. */
function flood(order: FloodOrder, request: Uint8Array): void {
  const { port, localAddress, kind, path } = order
  const socket = createConnection({ host: '127.0.0.1', port, localAddress })
  socket.write(kind.includes('WebSocket') ? upgradeTo(path) : request)
  socket.on('data', () => socket.writableLength === 0 && socket.write(request))
  socket.on('error', () => undefined)
  socket.once('close', () => flood(order, request))
}

// A real flood comes from another machine, and its sender takes no processor from the server.
setPriority(constants.priority.PRIORITY_LOW)
process.once('disconnect', () => process.exit())
const order = JSON.parse(process.argv[2] ?? '') as FloodOrder
const request = REQUESTS[order.kind](order)
for (let count = 0; count < order.connections; count++) flood(order, request)
process.send?.('flooding')
