/** The calls of a load's pod to the agents of a program's validators. */
import { must } from '@shardnet/protocol/primitives'
import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { callbackify } from 'node:util'
import type { Caller } from '../program/calls.ts'
import type { ControlMethods } from './control.ts'
import { SCRIPT_MS_MAX } from './one-script.ts'
import { type AgentDirectory, followAgentAddresses } from './peer-addresses.ts'
import type { TunnelKey } from './tunnel.ts'
import { Tunnels } from './tunnels.ts'

const ANSWER_MS = 10_000
/** The methods that wait for a script. */
const SLOW_ANSWER_MS: Partial<Record<keyof ControlMethods, number>> = {
  upgrade: 70_000,
  shutDown: 70_000,
  check: SCRIPT_MS_MAX + 40_000,
}

/** Creates a client for the agent of each validator, in the order of their indexes. */
export async function connectAgents(network: TunnelKey & AgentDirectory): Promise<AgentClient[]> {
  const findAddress = await followAgentAddresses(network)
  return Array.from(
    { length: network.validators },
    (_, validator) => new AgentClient(network, validator, () => findAddress(validator)),
  )
}

/** A client of one validator's agent. */
export class AgentClient extends Tunnels {
  /** Keeps connections, since a handshake costs more than a call. */
  readonly #pool = new Agent({ keepAlive: true })

  constructor(key: TunnelKey, validator: number, findAddress: () => string | undefined) {
    super(key, validator, findAddress)
    const dial = callbackify(() => this.dial({ kind: 'control' }))
    this.#pool.createConnection = (_options, done) => {
      dial(must(done, 'a pool waits'))
      return null
    }
  }

  /** Calls a method of the agent. It rejects if the method throws, or no answer comes in time. */
  readonly call = ((method: keyof ControlMethods, argument: unknown = {}) =>
    this.#post(method, argument).catch((error: Error) => {
      throw new Error(`the agent of validator ${this.validator}: ${error.message}`)
    })) as Caller<ControlMethods>

  /** Closes the forwarded ports, and the connections of calls. */
  override close(): void {
    super.close()
    this.#pool.destroy()
  }

  async #post(method: keyof ControlMethods, argument: unknown): Promise<unknown> {
    const signal = AbortSignal.timeout(SLOW_ANSWER_MS[method] ?? ANSWER_MS)
    const sent = request({ agent: this.#pool, method: 'POST', path: `/v1/${method}`, signal })
    sent.on('error', () => undefined).end(JSON.stringify(argument))
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    const body = await text(response)
    if (response.statusCode !== 200) throw new Error(body)
    return (JSON.parse(body) as { readonly result: unknown }).result
  }
}
