import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { FindSuccessor } from '../network.ts'
import type { Coordinator } from './coordinator.ts'
import { bodyOf, parsedJson } from './request-body.ts'
import { Successors, SUCCESSORS_PATH, successorTargets } from './successors.ts'

const SUCCESSORS_BYTES_MAX = 32 * 2 ** 20

/**
 * The HTTP server of a generator. It shows whether the load has started, takes the operator's word
 * of successors, and the first of several generators meets the others here.
 */
export class PodServer {
  readonly #server: Server
  #isStarted = false
  #successors: Successors = []

  /** `run`: identifies this run; successors are taken only from whoever knows it. */
  constructor(run: string, coordinator: Coordinator | null) {
    this.#server = createServer((request, response) => {
      if (request.method === 'GET' && request.url === '/started') {
        response.writeHead(this.#isStarted ? 200 : 503).end()
        return
      }
      const isOurs = request.headers['shardnet-run'] === run
      if (request.method === 'PUT' && request.url === SUCCESSORS_PATH && isOurs) {
        this.#takeSuccessors(request)
          .then((isTaken) => response.writeHead(isTaken ? 204 : 400).end())
          .catch(() => response.destroy())
        return
      }
      if (coordinator === null) response.writeHead(404).end()
      else coordinator.answer(request, response).catch(() => response.destroy())
    })
  }

  /** By what the operator has said last. */
  readonly findSuccessor: FindSuccessor = (predecessor) =>
    Promise.resolve(successorTargets(this.#successors, predecessor))

  /** Resolves with the port. */
  async listen(port: number, host?: string): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.#server.once('error', reject)
    this.#server.listen(port, host, resolve)
    await promise
    // A server that listens has an address.
    return (this.#server.address() as AddressInfo).port
  }

  started(): void {
    this.#isStarted = true
  }

  /** The result is there, whatever the pod does until it goes. */
  ended(): void {
    this.#isStarted = false
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }

  async #takeSuccessors(request: IncomingMessage): Promise<boolean> {
    const body = await bodyOf(request, SUCCESSORS_BYTES_MAX)
    const parsed = Successors.safeParse(body && parsedJson(body.toString('utf8')))
    if (parsed.success) this.#successors = parsed.data
    return parsed.success
  }
}
