import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Target } from '@shardnet/node/follow'
import { readBody } from '@shardnet/node/read-body'
import type { BlockExchange, FindSuccessor, ListTargets } from '../common/network.ts'
import { BlockSockets } from './block-sockets.ts'
import type { Coordinator } from './coordinator.ts'
import { parseJsonOrNull } from '../common/parsed-json.ts'
import { Successors, SUCCESSORS_PATH, listSuccessorTargets } from './successors.ts'

const SUCCESSORS_BYTES_MAX = 32 * 2 ** 20

/**
 * The HTTP server of a generator pod. It reports whether the load has started and what its clock
 * shows, and receives the successor networks from the operator. In the first pod it also
 * coordinates the other generators.
 */
export class PodServer {
  readonly #server: Server
  readonly #run: string
  #isStarted = false
  /** By the id of a network, the validators of the successor that a resharding has given it. */
  #successors = new Map<string, readonly Target[]>()
  /**
   * Maps the id of each successor network that the load has looked for to the id of its
   * predecessor.
   */
  readonly #predecessors = new Map<string, string>()

  /**
   * Creates the HTTP server of a generator pod.
   * @param run identifies this run; successors are accepted only from callers that know it.
   */
  constructor(run: string, coordinator: Coordinator | null) {
    this.#run = run
    this.#server = createServer((request, response) => {
      if (request.method === 'GET' && request.url === '/started') {
        response.writeHead(this.#isStarted ? 200 : 503).end(String(Date.now()))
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

  /** Looks a successor's validators up in the list that the operator sent last. */
  readonly findSuccessor: FindSuccessor = (predecessor, _signal, successor) => {
    this.#predecessors.set(successor, predecessor)
    return Promise.resolve(this.listTargets(successor))
  }

  /**
   * Lists the validators of a resharding's successor network, as the operator sent them last.
   * `findSuccessor` must have been asked for that network.
   */
  readonly listTargets: ListTargets = (successor) =>
    this.#successors.get(this.#predecessors.get(successor) ?? '') ?? []

  /** Creates the exchange of blocks with the generators at these addresses. */
  exchangeBlocks(peers: readonly string[]): BlockExchange {
    return new BlockSockets(this.#server, this.#run, peers)
  }

  /** Starts listening, and resolves with the port that was bound. */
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

  /** Marks the load as finished, so that `GET /started` answers 503 again. */
  ended(): void {
    this.#isStarted = false
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }

  async #takeSuccessors(request: IncomingMessage): Promise<boolean> {
    const body = await readBody(request, SUCCESSORS_BYTES_MAX)
    if (body.kind !== 'body') return false
    const parsed = Successors.safeParse(parseJsonOrNull(body.bytes.toString('utf8')))
    if (!parsed.success) return false
    this.#successors = new Map(
      parsed.data.map((each) => [each.predecessor, listSuccessorTargets(each)]),
    )
    return true
  }
}
